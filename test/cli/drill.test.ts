// Tags: long
/** A drill, a restart and `--wait` succeed only if clients are served afterwards. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const ADDRESS = "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta allow-migrate=false resource-stickiness=100";
const LOAD_BALANCER = `${ADDRESS}
primitive proxy ocf:quorate:haproxy meta requires=nothing op monitor interval=10s
clone proxies proxy meta interleave=true
colocation with-proxy inf: vip proxies`;

async function openCluster(context: TestContext, configuration: string): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.open(configuration);
  context.after(() => cluster.close());
  cluster.stopClock();
  return cluster;
}

function setBackend(cluster: SimulatedCluster, name: string, up: 0 | 1, ...nodes: readonly string[]): void {
  for (const node of nodes) {
    cluster.step(`attribute ${node} servers-up.proxy.${name} ${up}`);
    cluster.step(`attribute ${node} servers-down.proxy.${name} ${1 - up}`);
  }
  cluster.settle();
}

test("a half of a drill that interrupts nothing speaks only for itself", async (context) => {
  const cluster = await openCluster(context, ADDRESS);
  const output = await cluster.crm("cluster drill");
  assert.match(output, /vip: down for .*\nINFO.*\nNo service was interrupted by bringing lb1 back online\.\n$/);
});

test("a drill fails if only the drilled node serves, and brings that node back", async (context) => {
  const cluster = await openCluster(context, `${ADDRESS}\nlocation only vip rule -inf: #uname ne lb1`);
  const output = await cluster.crm("cluster drill lb1", ExitCode.error);
  assert.match(output, /vip: down for .*\nERROR.* after putting lb1 in standby, vip is down: vip not running.*\n$/);
});

test("a command fails if its service runs without servers, unless it only works on a standby", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  setBackend(cluster, "app", 0, "lb2", "lb3");
  assert.match(await cluster.crm("node standby lb1 --wait", ExitCode.error), /made, but vip is down: no server is up/);
  assert.match(await cluster.crm("node standby lb3 --wait"), /WARNING: vip is down: no server is up/);
  assert.match(
    await cluster.crm("resource restart vip", ExitCode.error),
    /restarted, but vip is down: no server is up/,
  );
});

test("a drill only warns of an optional service", async (context) => {
  const optional = "primitive job ocf:quorate:Dummy meta requires=quorum critical=false";
  const cluster = await openCluster(context, `${ADDRESS}\n${optional}\nlocation only job rule -inf: #uname ne lb1`);
  assert.match(await cluster.crm("cluster drill lb1"), /WARNING: job is down/);
});

test("--wait fails if a move loses one of two backends, but not if that was lost before", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  setBackend(cluster, "app", 1, "lb1", "lb2", "lb3");
  setBackend(cluster, "api", 1, "lb1");
  setBackend(cluster, "api", 0, "lb2", "lb3");
  assert.match(await cluster.crm("node standby lb1 --wait", ExitCode.error), /vip is degraded: .* backend api on lb2/);
  await cluster.crm("node standby lb2 --wait");
});

test("--wait only warns if a drain leaves a backend with its backup server", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  setBackend(cluster, "app", 1, "lb1", "lb2", "lb3");
  cluster.duringWait.push(() => {
    for (const node of ["lb1", "lb2", "lb3"]) cluster.step(`attribute ${node} servers-backup.proxy.app 1`);
  });
  const output = await cluster.crm("resource param proxy set server_states app/web=drain --wait");
  assert.match(output, /WARNING: vip .*only backup servers are up/);
});

test("a set-up neither waits for a drain, nor tries its check on the node in standby", async (context) => {
  const cluster = await openCluster(context, "property stonith-enabled=false");
  await cluster.crm("setup load-balancer --vip 198.18.0.100 --proxy haproxy");
  cluster.step("op-slow lb-proxy stop takes=200s on lb1");
  await cluster.crm("node standby lb1");
  cluster.runFor(1000);
  cluster.step("attribute lb1 held-connections.lb-vip 1");
  cluster.step(`attribute lb1 drain-deadline.lb-vip ${Math.round(Date.now() / 1000) + 300}`);
  cluster.runFor(1000);
  const startedAt = cluster.now;
  const output = await cluster.crm("setup load-balancer --check http://127.0.0.1/health");
  assert.ok(cluster.now - startedAt < 60_000, output);
  assert.match(output, /Checks:\n {2}lb2: ok\n {2}lb3: ok\n.*haproxy runs on lb2, lb3\./s);
});

test("a restart does not wait for a quorum that is lost during its watch", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  // Each poll takes half a second.
  cluster.duringWait[7] = () => cluster.step("crash lb2 lb3");
  assert.match(await cluster.crm("resource restart proxy", ExitCode.error), /vip is unknown: lb1 has no quorum/);
});
