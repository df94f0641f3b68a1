// Tags: full
/** Runs `quorate-web` against a fake daemon. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { Ajv2020 } from "ajv/dist/2020.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import type { JournalEntry } from "../../src/core/journal/entry.js";
import {
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  member,
  NOW,
  record,
  running,
  VIP,
} from "../unit/status/cluster-states.js";
import { cannedDaemon } from "./support/canned-daemon.js";
import { withThreeServices } from "./support/three-services.js";
import { startWeb, WEB_LAUNCHER } from "./support/web-server.js";

/** On a loaded machine, the fake daemon could be taken for a frozen one. */
const LONG_STALE_TIMEOUT = ["--stale-after", "600"];

const JOURNAL: readonly JournalEntry[] = [
  {
    id: { view: { epoch: 2, node: "lb1", incarnation: 1 }, number: 1 },
    time: NOW,
    node: "lb1",
    event: { kind: "view", members: ["lb1", "lb2"], joined: [], lost: ["lb3"], left: [] },
  },
  {
    id: { view: { epoch: 2, node: "lb1", incarnation: 1 }, number: 2 },
    time: NOW,
    node: "lb1",
    event: { kind: "serving", periods: [{ service: "g-web", since: NOW, isLeased: false, wasFound: false }] },
  },
];

async function serve(context: TestContext, state = clusterState(), ...args: readonly string[]) {
  const daemon = await cannedDaemon(state, () => ({ kind: "journal", entries: JOURNAL }));
  context.after(() => daemon.close());
  return { daemon, ...(await startWeb(context, daemon.socket, ...LONG_STALE_TIMEOUT, ...args)) };
}

test("every object has a series, and quorate_up is 0 once the daemon is gone", async (context) => {
  const departedNode = { ...member([]), state: "left" as const };
  const serverAttributes = { "servers-up.haproxy.app": "2", "servers-down.haproxy.app": "1" };
  const daemon = await cannedDaemon(
    clusterState({ nodes: { lb2: member(running(VIP), { attributes: serverAttributes }), lb3: departedNode } }),
  );
  context.after(() => daemon.close());
  const web = await startWeb(context, daemon.socket, ...LONG_STALE_TIMEOUT);
  const { body: metrics } = await web.get("/metrics");
  for (const line of [
    "quorate_up 1",
    "quorate_health 2",
    'quorate_info{cluster="web",node="lb1",version="0.1.0"} 1',
    'quorate_votes{kind="needed"} 2',
    'quorate_node{node="lb1",state="online"} 1',
    'quorate_node{node="lb3",state="online"} 0',
    'quorate_node{node="lb3",state="unclean"} 0',
    'quorate_resource_active{resource="vip",node="lb1"} 1',
    'quorate_resource_active{resource="vip",node="lb3"} 0',
    'quorate_resource_promoted{resource="vip",node="lb1"} 0',
    'quorate_resource_banned{resource="api",node="lb2"} 0',
    'quorate_fencing_actions{node="lb3",state="failed"} 0',
    'quorate_resource_fail_count{resource="vip",node="lb3"} 0',
    'quorate_backend_servers{node="lb2",backend="haproxy.app",state="down"} 1',
    'quorate_backend_servers{node="lb3",backend="haproxy.app",state="up"} 0',
  ]) {
    assert.ok(metrics.includes(`\n${line}\n`), `${line} is not in\n${metrics}`);
  }
  await daemon.close();
  await web.waitForLog(/^quorate-web: cannot connect to quorated at /m);
  assert.deepEqual((await web.get("/metrics")).body.match(/^[^#\n].*/gm), ["quorate_up 0"]);
  for (const path of ["/health", "/health/resources/vip", "/api/v1/status"])
    assert.equal((await web.get(path)).status, 503, path);
  web.child.kill("SIGTERM");
  assert.deepEqual(await once(web.child, "close"), [0, null]);
});

test("the name of a set-up has a health endpoint, an explanation and actions", async (context) => {
  const configuration = withThreeServices(CONFIGURATION);
  const { get } = await serve(context, clusterState({ configuration }));
  const health = await get("/health/resources/lb");
  assert.deepEqual([health.status, health.body], [503, (await get("/health/resources/lb-vip")).body]);
  const { command, actions } = JSON.parse((await get("/api/v1/resources/lb/explanation")).body);
  assert.equal(command, "crm why lb");
  assert.match(JSON.stringify(actions), /"crm resource stop lb"/);
});

test("every response matches the OpenAPI description", async (context) => {
  const { get } = await serve(context, FAILING_CLUSTER);
  const api = JSON.parse((await get("/api/v1/openapi.json")).body);
  const ajv = new Ajv2020({ strict: false, validateFormats: false });
  const seen = new Set<number | undefined>();
  for (const template of Object.keys(api.paths).filter((path) => path !== "/api/v1/stream")) {
    for (const [id = "", name = ""] of [
      ["vip", "lb1"],
      ["haproxy", "lb3"],
      ["constructor", "__proto__"],
    ]) {
      const path = template.replace("{id}", id).replace("{name}", name);
      const { status = 0, headers, body } = await get(path);
      assert.equal(status === 404, (path.includes(id) && id === "constructor") || path.includes("__proto__"), path);
      const type = headers["content-type"]?.split(";")[0] ?? "";
      const { schema } = api.paths[template].get.responses[status].content[type];
      const data = type === "application/json" ? JSON.parse(body) : body;
      assert.ok(ajv.validate({ ...schema, components: api.components }, data), `${path}: ${ajv.errorsText()}`);
      assert.notDeepEqual(data, [], path);
      seen.add(status);
    }
  }
  assert.deepEqual([...seen].sort(), [200, 404, 503]);
});

test("health checks take GET, HEAD and OPTIONS from any host name; the rest resists DNS rebinding", async (context) => {
  const { get, daemon } = await serve(context);
  const headers = { host: "localhost.example.org" };
  for (const method of ["GET", "HEAD", "OPTIONS"]) {
    assert.equal((await get("/health", { method, headers })).status, 200);
    assert.equal((await get("/health/resources/g-web", { method, headers })).status, 200);
  }
  for (const query of ["role=master", "rol=replica", "role=replica"])
    assert.equal((await get(`/health/resources/vip?${query}`)).status, 400, query);
  for (const path of ["/", "/metrics", "/api/v1/status", "/api/v1/stream", "/health/../metrics"])
    assert.equal((await get(path, { headers })).status, 403, path);
  const status = await get("/api/v1/status", { headers: { host: "[::1]:8000" } });
  assert.equal(status.status, 200);
  assert.match(String(status.headers["content-security-policy"]), /default-src 'none'/);
  assert.equal((await get("/api/v1/status", { method: "POST" })).status, 405);
  assert.deepEqual([...new Set(daemon.requests.map(({ kind }) => kind))], ["get-journal"]);
});

test("the stream sends the overview, and then reports the loss of the daemon", async (context) => {
  const { open, daemon } = await serve(context);
  const events = [];
  const stream = await open("/api/v1/stream");
  for await (const line of createInterface(stream)) {
    if (!line.startsWith("data: ")) continue;
    events.push(JSON.parse(line.slice("data: ".length)));
    if (!events.at(-1).connected) break;
    await daemon.close();
  }
  stream.destroy();
  assert.deepEqual([events[0].overview.self, events[0].incidents[0].kind], ["lb1", "node-loss"]);
  assert.match(events.at(-1).error, /daemon|quorated/);
});

test("values that the daemon shows to root are not served, and exit reasons only on request", async (context) => {
  const failure = record(VIP, "start", { rc: 1, exitReason: "cannot log in with LEAK1 or LEAK2" });
  const state = clusterState({
    configuration: {
      ...CONFIGURATION,
      resources: [{ ...VIP, params: optionsOf({ dsn: "LEAK1", stashed: "lrm://" }) }],
    },
    nodes: { lb1: member([failure], { attributes: { note: "LEAK3" } }) },
  });
  const revision = {
    ...state.revision,
    comment: "crm resource param vip set a LEAK4",
    secrets: { vip: { stashed: "LEAK2" } },
  };
  const paths = ["status", "resources/vip/explanation", "nodes/lb1/failure-simulation"];
  for (const args of [[], ["--show-details"]]) {
    const { get, firstEvent } = await serve(context, { ...state, revision }, ...args);
    const responses = await Promise.all(
      ["/metrics", ...paths.map((path) => `/api/v1/${path}`)].map((path) => get(path)),
    );
    assert.ok(responses.every(({ status }) => status === 200));
    const text = [...responses.map(({ body }) => body), await firstEvent()].join();
    assert.doesNotMatch(text, /LEAK/);
    assert.equal(text.includes("cannot log in"), args.length > 0);
  }
});

test("a client that pipelines many requests is disconnected", async (context) => {
  const { port, get } = await serve(context);
  const socket = connect(port, "127.0.0.1").on("error", () => undefined);
  let received = "";
  socket.on("data", (chunk) => {
    received += chunk;
  });
  socket.write("GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(100));
  await new Promise((resolve) => socket.once("close", resolve));
  assert.ok(received.split("200 OK").length < 50);
  assert.equal((await get("/health")).status, 200);
});

test("a simulated failure that costs the quorum stops the resources on other nodes", async (context) => {
  const { get } = await serve(context, clusterState({ nodes: { lb3: { ...member([]), state: "left" } } }));
  const { steps } = JSON.parse((await get("/api/v1/nodes/lb2/failure-simulation")).body);
  assert.ok(steps.includes("stop vip on lb1"), steps.join());
});

test("invalid options are usage errors", () => {
  for (const [args, message] of [
    ["--listen lb1:http", /invalid listen address 'lb1:http': use \[ADDRESS:\]PORT/],
    ["--listen 0.0.0.0:9665", /--tls-cert and --token-file are required/],
    ["--listen [::]:9665 --token-file x", /--tls-cert and --token-file are required/],
    ["--listen 127.example.org:9665 --tls-cert x", /--tls-cert and --token-file are required/],
    ["--stale-after soon", /invalid --stale-after/],
  ] as const) {
    const { status, stderr } = spawnSync(process.execPath, [WEB_LAUNCHER, ...args.split(" ")], { encoding: "utf8" });
    assert.match(stderr, message);
    assert.equal(status, 64);
  }
});
