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

function loseServers(cluster: SimulatedCluster, ...nodes: readonly string[]): void {
  for (const node of nodes) {
    cluster.step(`attribute ${node} servers-up.proxy.app 0`);
    cluster.step(`attribute ${node} servers-down.proxy.app 1`);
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
  loseServers(cluster, "lb2", "lb3");
  assert.match(await cluster.crm("node standby lb1 --wait", ExitCode.error), /made, but vip is down: no server is up/);
  assert.match(await cluster.crm("node standby lb3 --wait"), /WARNING: vip is down: no server is up/);
  assert.match(
    await cluster.crm("resource restart vip", ExitCode.error),
    /restarted, but vip is down: no server is up/,
  );
});
