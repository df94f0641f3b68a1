/** `crm backend` on a real cluster under load. The proxy is not cloned, so that a failover starts a new HAProxy. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import { SOCKET } from "../../../lab/cluster/cluster-node.js";
import { programArgv } from "../../../lab/common/project.js";
import { startLoad } from "../../../lab/measure/load.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { backendServers } from "../../../src/status/health/backends.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

/**
 * Server `one` on port 8001 counts its requests. It holds those for /hold until port 8003 is asked to /release them.
 * The backlog is long, because HAProxy answers 502 or 503 if it overflows while this process waits for a processor.
 */
const SERVERS = `const { createServer } = require("node:http");
let requests = 0;
const held = [];
createServer(({ url }, response) => { requests++; url === "/hold" ? held.push(response) : response.end("one") }).listen(8001, 4096);
createServer((_, response) => response.end("two")).listen(8002, 4096);
createServer(({ url }, response) => {
  if (url === "/release") for (const each of held) each.end("one");
  response.end(String(url === "/held" ? held.length : requests));
}).listen(8003);`;

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("a drain fails no request, and survives a reload and a failover", { skip: missing("haproxy") }, async (t) => {
    const cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
    const client = await lab().startClient("client");
    client.spawn([process.execPath, "-e", SERVERS], "ignore");
    const get = (url: string) => client.runOrFail(["curl", "-sS", "--retry", "20", "--retry-connrefused", url]);
    const requestsToOne = async () => Number(await get("127.0.0.1:8003"));
    await requestsToOne();
    const conf = join(lab().settings.directory, "haproxy.cfg");
    writeFileSync(conf, haproxyConfiguration(client.address));
    const document = resources(conf, lab().fenceDevice(cluster.nodes.map(({ name }) => name)));
    await cluster.load(document);
    await cluster.waitFor("the servers are reported", (model) => backendServers(model).length === 2);
    const active = cluster.node(await cluster.waitUntilActive("vip"));
    const startRequests = () =>
      startLoad({ machine: client, host: SITE_ADDRESS, port: 80, rate: 200, keepAlive: 0, timeoutMs: 30_000 });
    const master = readFileSync(active.machine.pathInside("/run/proxy.pid"), "utf8").trim();
    const workers = () => active.machine.runOrFail(["pgrep", "-P", master]);
    const reload = async () => {
      assert.match(
        (await active.command("crm", "maintenance", "action", "proxy", "reload", "--force")).stdout,
        /returned 0 /,
      );
    };

    // One session stays on a worker from before a reload.
    await cluster.crm("backend", "weight", "app/two", "0", "--wait");
    const held = get(`${SITE_ADDRESS}/hold`);
    await eventually("the request is held", async () => assert.equal(await get("127.0.0.1:8003/held"), "1"));
    await reload();
    await cluster.crm("backend", "weight", "app/two", "default", "--wait");

    const stopLoad = startRequests();
    await eventually("the load reaches the server", async () => assert.ok((await requestsToOne()) > 200));
    const workersBefore = await workers();
    const drainArgv = programArgv("crm", "backend", "drain", "app/one", "--wait");
    const drain = active.machine.spawn(drainArgv, ["ignore", "ignore", "pipe"], { QUORATE_SOCKET: SOCKET });
    let progress = "";
    drain.stderr?.on("data", (chunk) => (progress += chunk));
    const drained = once(drain, "close");
    // The count alone can be 1 between two requests, before the drain is in force.
    await eventually("the server drains its last session", async () =>
      assert.match(await cluster.status(), /Server app\/one of proxy: drain, 1 session\n/),
    );
    await eventually("the command has seen that session", () => assert.match(progress, /1 session remains/));
    assert.equal(await workers(), workersBefore);
    await get("127.0.0.1:8003/release");
    assert.equal(await held, "one");
    await drained;
    assert.match(progress, /1 session remains.*no sessions remain/s);
    const drainedAt = await requestsToOne();

    await reload();
    await cluster.load(document);
    await reload();
    const { sent, failed, firstError } = await stopLoad();
    t.diagnostic(`${sent} requests, ${failed} failed`);
    assert.equal(failed, 0, firstError);
    assert.equal(await requestsToOne(), drainedAt);

    const stopFailoverLoad = startRequests();
    await active.machine.cutPower();
    await cluster.waitFor(
      "the other node serves",
      (model) => (activeNode(model, "vip") ?? active.name) !== active.name,
    );
    assert.equal(await get(SITE_ADDRESS), "two");
    await stopFailoverLoad();
    assert.equal(await requestsToOne(), drainedAt);

    await cluster.crm("backend", "enable", "app/one", "--wait");
    assert.match(await cluster.crm("backend", "list"), /app\/one +ready +up +3 /);
    await eventually("the server is used again", async () => assert.equal(await get(SITE_ADDRESS), "one"));
  });
});

/** After a reload, one failed health check marks a server down, and a check times out after `inter`. */
function haproxyConfiguration(address: string): string {
  return `global
  max-spread-checks 1ms
defaults
  mode http
  option idle-close-on-response
  timeout connect 30s
  timeout client 10m
  timeout server 10m
  default-server weight 3 inter 1m
listen app
  bind :80
  server one ${address}:8001 check # drained
  server two ${address}:8002 check
`;
}

function resources(conf: string, power: object): string {
  const op = { monitor: { interval: "1s", timeout: "20s" } };
  const proxy = { agent: "ocf:quorate:haproxy", params: { conf, pidfile: "/run/proxy.pid" }, op };
  const vip = { agent: "ocf:quorate:vip", params: { ip: SITE_ADDRESS, nic: "eth0" }, op };
  // The address comes first, so that requests are already arriving when HAProxy starts.
  return stringify({ resources: { power, site: { group: { vip, proxy }, meta: { requires: "fencing" } } } });
}
