// Tags: full
/** `crm cluster stop`, `--wait` and consent, on a node that is not the DC. The simulator cannot stop the local daemon. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { stoppingMembers } from "../../src/core/cib/node-stops.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const DATABASE = `primitive power stonith:fence_sim
primitive db ocf:test:Stateful op monitor interval=4s role=Promoted op monitor interval=5s role=Unpromoted
clone dbs db meta promotable=true notify=true
primitive ip ocf:test:Dummy
primitive app ocf:test:Dummy
group site ip app
location db-home dbs role=Promoted 100: lb2
location site-home site 100: lb2`;

async function open(context: TestContext): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.open(DATABASE, { localNode: "lb3" });
  context.after(() => cluster.close());
  cluster.stopClock();
  assert.equal(cluster.state.dc, "lb1");
  return cluster;
}

function dispatchedSince(cluster: SimulatedCluster, count: number): string[] {
  return cluster.journal
    .slice(count)
    .flatMap(({ event }) => (event.kind === "ordered" ? event.actions : []))
    .map(({ operation }) => operation);
}

test("a wait lasts until the last notification has ended", async (context) => {
  const cluster = await open(context);
  cluster.step("op-slow db notify takes=4s times=100");
  await cluster.crm("node standby lb1 --wait");
  assert.deepEqual(cluster.requestAs("root", { kind: "get-activity" }), { kind: "activity", text: "", operations: [] });
});

test("a stop that ends quorum starts and promotes nothing", async (context) => {
  const cluster = await open(context);
  cluster.step("op-slow db stop takes=4s times=100");
  const count = cluster.journal.length;
  assert.match(await cluster.crm("cluster stop lb1 lb2", ExitCode.unsafe), /the cluster will lose quorum/);
  const output = await cluster.crm("cluster stop lb1 lb2 --force --wait");
  assert.match(output, /stopped quorated on lb1\n.*stopped quorated on lb2/);
  cluster.settle();
  assert.deepEqual(new Set(dispatchedSince(cluster, count)), new Set(["demote", "stop"]));
  assert.deepEqual(cluster.state.status.fencing, []);
  assert.match(await cluster.crm("cluster stop lb1 --force"), /lb1 is already stopped/);
});

test("the prediction, the wait and the status name the same block, and the stop can be withdrawn", async (context) => {
  const cluster = await open(context);
  await cluster.crm("resource unmanage app");
  const block = /the stop of lb2 waits for ip, .*: app must stop first, but .*`crm resource manage app`/;
  assert.match(await cluster.crm("cluster stop lb2", ExitCode.unsafe), block);
  assert.deepEqual(stoppingMembers(cluster.state.status), []);

  const output = await cluster.crm("cluster stop lb2 --force", ExitCode.timeout);
  assert.match(output, block);
  assert.match(output, /the stop stands; .* to withdraw it, run: crm cluster start lb2/);
  const health = await cluster.crm("cluster health", ExitCode.error);
  assert.match(health, block);
  assert.match(health, /to withdraw the stop, run `crm cluster start lb2`/);

  assert.match(await cluster.crm("cluster start lb2"), /withdrew the stop of lb2/);
  await cluster.crm("resource manage app --wait");
  assert.equal(cluster.state.status.nodes.lb2?.state, "member");
  assert.match(await cluster.crm("resource locate app"), /lb2/);
});

test("a stop that fails while the command waits is reported, and a cleanup lets it go on", async (context) => {
  const cluster = await open(context);
  await cluster.crm("configure property stonith-enabled=false");
  cluster.step("op-fail app stop rc=1 on lb2");
  const cleanUp = () => cluster.requestAs("root", { kind: "cleanup", resource: "app" });
  cluster.duringWait.push(
    () => undefined,
    () => undefined,
    () => undefined,
    cleanUp,
  );
  const output = await cluster.crm("cluster stop lb2");
  assert.match(output, /WARNING: the stop of lb2 waits for app, .*`crm resource cleanup app lb2`/);
  assert.match(output, /stopped quorated on lb2/);
});

test("a stop of all nodes takes no names, and an error shows a negative value as it was typed", async (context) => {
  const cluster = await open(context);
  assert.match(await cluster.crm("cluster stop --all lb1", ExitCode.usage), /either --all or/);
  assert.match(await cluster.crm("node standby lb1 --drain -5", ExitCode.usage), /--drain '-5'/);
});

test("an interrupted stop is withdrawn", async (context) => {
  const cluster = await open(context);
  cluster.step("op-slow app stop takes=10s on lb2");
  cluster.duringWait.push(() => process.emit("SIGTERM"));
  assert.match(await cluster.crm("cluster stop lb2", ExitCode.error), /interrupted; the stop of lb2 was withdrawn/);
  cluster.settle();
  assert.equal(cluster.state.status.nodes.lb2?.state, "member");
  assert.match(await cluster.crm("resource locate app"), /lb2/);
});
