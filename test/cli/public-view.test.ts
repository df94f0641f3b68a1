// Tags: full
/**
 * Plants a marker in every private place, drives a simulated cluster through failures, and searches everything that an
 * unprivileged user can read for it.
 */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { ClusterClient } from "../../src/client/cluster-client.js";
import { PUBLIC_PROJECTION, projectResponse } from "../../src/core/access/projection.js";
import type { Configuration } from "../../src/core/cib/configuration.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import type { Request, Response } from "../../src/core/protocol/client-api.js";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import { AccessControl } from "../../src/daemon/ipc/access-control.js";
import { configuration as configurationCodec } from "../../src/wire/codecs/configuration.js";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";
import { startWeb } from "./support/web-server.js";

const MARKER = "HIDDEN-4711";
/** Programs quote only a part of this value. */
const VALUE = `/bin/login --password=${MARKER}`;
/** A value that exists only in the status, and so in no revision. */
const TRANSIENT = "HIDDEN-0815";

const CONFIGURATION = `node lb1 utilization cpu=4 attributes rack=r1
primitive fence stonith:fence_sim
rsc_template base ocf:test:Dummy
primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease op monitor interval=10s
primitive proxy ocf:test:Checked op monitor interval=10s
primitive db @base op monitor interval=10s
primitive api ocf:test:Dummy
primitive cache ocf:test:Dummy
group web vip proxy
clone apis api
location web-first web 10: lb1
location db-first db 10: lb1
location db-checked db rule 5: #private-token ne 0 or defined token
location db-same db rule 5: login eq param{planted}
alert mail /bin/true to root
property readiness-check-interval=24h failure-retry-max-delay=0`;

/** Rebuilds plain data bottom-up. `key` is the name of the field that holds the value, or holds its array. */
function walk(value: unknown, visit: (value: unknown, key: string) => unknown, key = ""): unknown {
  if (Array.isArray(value)) return value.map((each) => walk(each, visit, key));
  if (typeof value !== "object" || value === null) return visit(value, key);
  const fields = Object.entries(value).map(([name, each]) => [name, walk(each, visit, name)]);
  return visit(Object.fromEntries(fields), key);
}

/** Adds a description to every object that has an id, and a value to every map of options. */
function plantInConfiguration(configuration: Configuration): Configuration {
  const planted = { planted: VALUE };
  const withSets = walk(configuration, (value) => {
    if (typeof value !== "object" || value === null) return value;
    const fields = Object.entries(value).map(([name, each]) => {
      const isEmptyOptions = Array.isArray(each) && each.length === 0 && /params|meta|attributes|Defaults/.test(name);
      return [name, isEmptyOptions ? optionsOf(planted) : each];
    });
    return { ...Object.fromEntries(fields), ...("id" in value && { description: VALUE }) };
  });
  const withValues = walk(withSets, (value, key) =>
    ["values", "options", "attributes", "meta"].includes(key) && !("id" in Object(value))
      ? { ...Object(value), ...planted }
      : value,
  ) as Configuration;
  // The codec drops the descriptions of objects that cannot have one.
  return configurationCodec.fromWire(configurationCodec.toWire(withValues));
}

/** Appends the marker to all text in the reports of the host, except where it repeats what the core has told it. */
function plantInInput(input: NodeInput): NodeInput {
  if (["heartbeat", "message", "request", "scheduler-finished", "time"].includes(input.kind)) return input;
  return walk(input, (value, key) => {
    const isText = typeof value === "string" && (value.includes(" ") || key === "output");
    return isText ? `${value} ${MARKER} ${TRANSIENT}` : value;
  }) as NodeInput;
}

const ATTRIBUTES = "token #private-token #other #health-x master-db servers.proxy.app fail-count-x".split(" ");

const REQUESTS: readonly Request[] = [
  {
    kind: "set-status-attributes",
    node: "lb1",
    set: { ...Object.fromEntries(ATTRIBUTES.map((name) => [name, TRANSIENT])), login: VALUE },
    remove: [],
  },
  { kind: "change-ticket", ticket: "site", set: { note: VALUE }, remove: [] },
  { kind: "change-secret", change: "set", resource: "db", name: "key", value: VALUE, comment: "a HIDDEN remark" },
  {
    kind: "edit",
    edit: { kind: "resource-params", resource: "HIDDEN-typo", set: { "HIDDEN-name": "" }, remove: [] },
    comment: "crm resource param HIDDEN-typo set HIDDEN-name",
  },
];

const FAILURES = [
  "gate broken lb2",
  "op-fail db start rc=1 on lb1",
  "crm resource restart db",
  "crm file push one cache /srv/a.cfg=good",
  "crm file push two cache /srv/a.cfg=invalid",
  "file lb2 /srv/a.cfg edited",
  "kill-resource vip on lb1 address",
  "precondition proxy missing lb1 lb2",
  "crm resource move web lb2",
  "fence-device fence fails",
  "crash lb3",
  "fence-device fence works",
];

const QUERIES = [{ kind: "get-state" }, { kind: "get-history" }, { kind: "get-journal" }] as const;

let cluster: SimulatedCluster;
let readOnlySocket: string;
/** What root gets for `QUERIES`, and the state after each failure. */
const fullResponses: Response[] = [];
/** The same from the read-only socket, with the states from a subscription. */
const publicResponses: unknown[] = [];

before(async () => {
  cluster = await SimulatedCluster.open(CONFIGURATION, {
    mapConfiguration: plantInConfiguration,
    mapInput: plantInInput,
  });
  cluster.stopClock();
  readOnlySocket = join(dirname(cluster.socket), "quorated.ro.sock");
  const root = await ClusterClient.open({ socket: cluster.socket });
  const reader = await ClusterClient.open({ socket: readOnlySocket });
  for (const request of REQUESTS) await root.request(request);
  const states = reader.watch()[Symbol.asyncIterator]();
  for (const line of FAILURES) {
    cluster.step(line);
    for (const ms of [3000, 10_000]) {
      cluster.runFor(ms);
      fullResponses.push({ kind: "state", state: cluster.state });
      publicResponses.push((await states.next()).value, await reader.request({ kind: "get-state" }));
    }
  }
  cluster.runFor(120_000);
  for (const query of QUERIES) {
    fullResponses.push(await root.request(query));
    publicResponses.push(await reader.request(query));
  }
  root.close();
  reader.close();
});
after(() => cluster.close());

function assertNoMarker(text: string, source: string): void {
  assert.equal(/.{0,100}HIDDEN.{0,20}/.exec(text)?.[0], undefined, source);
}

/** The names of the fields whose text contains `marker`. */
function fieldsWith(marker: string, data: unknown): Set<string> {
  const fields = new Set<string>();
  walk(data, (value, key) => typeof value === "string" && value.includes(marker) && fields.add(key));
  return fields;
}

test("root sees the marker in every kind of text", () => {
  const fields = fieldsWith("HIDDEN", fullResponses);
  const expected = "because comment description exitReason message names note planted reason what why";
  assert.deepEqual(
    [...expected.split(" "), ...ATTRIBUTES].filter((field) => !fields.has(field)),
    [],
  );
});

test("the read-only socket gives reasons, but no marker", () => {
  const text = JSON.stringify(publicResponses);
  assertNoMarker(text, "quorated.ro.sock");
  assert.match(text, /the start of db failed on lb1 \([a-z ]+\)/);
  assert.match(text, /the lease gate on lb2 does not work/);
});

test("a user whose roles hide a part of the CIB gets no marker, not even in a reply", () => {
  const { state } = cluster;
  const configuration = {
    ...state.revision.configuration,
    properties: optionsOf({ "enable-acl": "true" }),
    aclRoles: [{ id: "operator", permissions: ["read cib", "deny xpath://nvpair"] }],
    aclTargets: [{ id: "alice", roles: ["operator"] }],
  };
  const access = new AccessControl(() => ({ ...state, revision: { ...state.revision, configuration } }));
  const replies: Response[] = [
    { kind: "operation", timedOut: false, rc: 1, reason: MARKER },
    { kind: "refused", code: "failed", message: MARKER },
    { kind: "refused", code: "unsafe", message: MARKER },
  ];
  for (const response of [...fullResponses, ...replies]) {
    const filtered = access.filterResponse({ name: "alice" }, response);
    // The role may read the resources themselves, and so their descriptions.
    const withoutConfiguration = walk(filtered, (value, key) => (key === "configuration" ? undefined : value));
    assert.equal(filtered.kind, response.kind);
    assertNoMarker(JSON.stringify(withoutConfiguration), response.kind);
  }
});

test("of all the text in state, history and journal, only names are public", () => {
  // The reasons and messages whose type is PublicText, and the operands of rules.
  const provenPublic = /^(publicBecause|publicMessage|cause|note|quorumNote|value)$/;
  const isSentence = (value: unknown, key: string) =>
    typeof value === "string" && /[a-z] [a-z]/.test(value) && !provenPublic.test(key) && !/^(#|request$)/.test(key);
  const marked = walk(fullResponses, (value, key) => (isSentence(value, key) ? `${value} MARKED` : value));
  const projected = (marked as Response[]).map((response) => projectResponse(response, PUBLIC_PROJECTION));
  assert.deepEqual([...fieldsWith("MARKED", projected)], []);
});

const COMMANDS = [
  "crm status full",
  "crm configure show",
  "crm configure show yaml",
  "crm configure history",
  "crm history log --detail",
  "crm history log --output-as json",
  "crm history events",
  "crm history transitions",
  "crm history latest",
  "crm explain db",
  "crm explain web",
  "crm resource scores",
  "crm verify",
  "crm node show",
  "crm file list",
  "crm fence show",
  "crm_mon -1 --include=all --show-detail",
  "crm_mon --output-as=xml --include=all",
  "crm_mon --output-as=html --include=all",
  "crm_mon --output-as=json",
  "crm_simulate --live-check --simulate --show-scores",
  "crm_ticket --details",
  "cibadmin --query",
  "stonith_admin --history * --verbose",
];

test("no command shows the marker to a user of the read-only socket", async (context) => {
  const runner = await CommandRunner.start(readOnlySocket);
  context.after(() => runner.close());
  for (const line of COMMANDS) {
    const [tool = "", ...argv] = line.split(" ");
    const { stdout, stderr } = await runner.run(tool, argv);
    assert.notEqual(stdout, "", `${line}: ${stderr}`);
    assertNoMarker(stdout + stderr, line);
  }
});

test("root's report has the agents' output, but not the marker", async (context) => {
  const runner = await CommandRunner.start(cluster.socket);
  context.after(() => runner.close());
  const folder = join(runner.folder, "report");
  const { exitCode, stderr } = await runner.run("crm", ["report", "--directory", folder]);
  assert.equal(exitCode, 0, stderr);
  for (const file of readdirSync(folder)) assertNoMarker(readFileSync(join(folder, file), "utf8"), file);
  assert.match(readFileSync(join(folder, "journal.txt"), "utf8"), /because the start of db failed .*simulated: /);
});

test("quorate-web serves no marker, even as root with --show-details", async (context) => {
  for (const options of [[], ["--show-details"]]) {
    const web = await startWeb(context, cluster.socket, "--stale-after", "600", ...options);
    const { paths } = JSON.parse((await web.get("/api/v1/openapi.json")).body);
    assertNoMarker(await web.firstEvent(), "the stream");
    for (const route of Object.keys(paths).filter((path) => !path.endsWith("/stream"))) {
      const { status, body } = await web.get(route.replace("{id}", "db").replace("{name}", "lb1"));
      assert.ok(status === 200 || route.startsWith("/health"), `${route}: ${body}`);
      assertNoMarker(body, route);
    }
  }
});
