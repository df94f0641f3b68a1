// Tags: full
/** The cluster takes the services of a killed drill back, unless that would do harm. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { isWayBack, listDrillConstraints } from "../../src/core/cib/constraints/drill-constraints.js";
import { buildStatusModel } from "../../src/status/model.js";
import { plainText } from "../../src/status/text/lines.js";
import { serviceLines } from "../../src/status/text/service-lines.js";
import { LOAD_BALANCER, nodeOf, openProbedCluster, setBackend } from "./support/served-cluster.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const FENCED_ADDRESS = `primitive power stonith:fence_sim
primitive vip ocf:quorate:vip params ip=198.18.0.100 meta client-ports=80`;
const DATABASE = `${FENCED_ADDRESS}
primitive db ocf:test:Stateful
clone dbs db meta promotable=true
location first dbs 1: lb1
colocation with-primary inf: vip dbs:Promoted
rsc_defaults resource-stickiness=100`;
const UNIT = `${FENCED_ADDRESS}
primitive server ocf:test:Dummy
group app server vip
location first app 10: lb1
primitive job ocf:test:Dummy meta critical=false
colocation with-app inf: job app
rsc_defaults resource-stickiness=INFINITY`;

/** Runs `action` once, as soon as a command finds `vip` on lb2. */
function onArrival(cluster: SimulatedCluster, action: () => unknown): void {
  const poll = () => (nodeOf(cluster, "vip") === "lb2" ? action() : cluster.duringWait.push(poll));
  cluster.duringWait.push(poll);
}

/** Returns a cluster with the constraints that a drill had written when `vip` arrived on lb2. */
async function afterKilledDrill(context: TestContext, configuration: string): Promise<SimulatedCluster> {
  const cluster = await openProbedCluster(context, configuration);
  assert.equal(nodeOf(cluster, "vip"), "lb1");
  let abandoned = cluster.state.revision.configuration;
  onArrival(cluster, () => {
    abandoned = cluster.state.revision.configuration;
    process.emit("SIGINT");
  });
  await cluster.crm("cluster drill", ExitCode.error);
  // The restore sets the nodes' clocks back to the real time.
  const until = new Date(Date.now() + 60_000).toISOString();
  const constraints = abandoned.constraints.map((each) => ("until" in each ? { ...each, until } : each));
  cluster.restore({ ...abandoned, constraints });
  assert.equal(nodeOf(cluster, "vip"), "lb2");
  return cluster;
}

function assertEndsOn(cluster: SimulatedCluster, node: string): void {
  cluster.runFor(70_000);
  assert.equal(nodeOf(cluster, "vip"), node);
  assert.deepEqual(listDrillConstraints(cluster.state.revision.configuration.constraints), []);
}

function statusOf(cluster: SimulatedCluster): string {
  return serviceLines(buildStatusModel(cluster.state, Date.now())).map(plainText).join("\n");
}

for (const [job, configuration] of Object.entries({ proxy: LOAD_BALANCER, database: DATABASE, unit: UNIT })) {
  test(`the cluster takes a ${job} back, and leaves no constraint`, async (context) => {
    const cluster = await afterKilledDrill(context, configuration);
    assert.match(statusOf(cluster), /^(vip|app) returns to lb1 at /m);
    assertEndsOn(cluster, "lb1");
  });

  test(`a ${job} stays where an administrator has moved it since`, async (context) => {
    const cluster = await afterKilledDrill(context, configuration.replace("INFINITY", "100"));
    await cluster.crm("resource move vip lb3 --wait");
    assertEndsOn(cluster, "lb3");
  });

  test(`a move to its present node keeps a ${job} there`, async (context) => {
    const cluster = await afterKilledDrill(context, configuration);
    assert.match(await cluster.crm("resource move vip lb2 --wait"), /stays on lb2, and the drill no longer moves it/);
    assertEndsOn(cluster, "lb2");
    await cluster.crm("resource move vip lb2", ExitCode.alreadyExists);
  });
}

test("a pin outweighs the way back", async (context) => {
  const cluster = await afterKilledDrill(context, LOAD_BALANCER);
  await cluster.crm("resource move vip lb3 --pin");
  assertEndsOn(cluster, "lb3");
});

for (const [command, reversal] of [
  ["node standby lb1", "node online lb1"],
  ["node maintenance lb1", "node ready lb1"],
  ["resource ban vip lb1", "resource clear vip"],
  ["maintenance on", "maintenance off"],
] as const)
  test(`the service stays after ${command}, also once that has ended`, async (context) => {
    const cluster = await afterKilledDrill(context, LOAD_BALANCER);
    await cluster.crm(command);
    assert.doesNotMatch(statusOf(cluster), /returns to/);
    assertEndsOn(cluster, "lb2");
    await cluster.crm(reversal);
    assertEndsOn(cluster, "lb2");
  });

test("the service does not return to a node without servers", async (context) => {
  const cluster = await afterKilledDrill(context, LOAD_BALANCER);
  setBackend(cluster, "app", 1, "lb2", "lb3");
  setBackend(cluster, "app", 0, "lb1");
  assertEndsOn(cluster, "lb2");
});

test("the service does not return to a node that blocks its port", async (context) => {
  const cluster = await afterKilledDrill(context, LOAD_BALANCER);
  cluster.step("ports blocked lb1");
  assertEndsOn(cluster, "lb2");
});

test("a service that no client reaches tries another standby if it cannot return", async (context) => {
  const cluster = await afterKilledDrill(context, LOAD_BALANCER);
  cluster.step("ports filtered lb2");
  await cluster.crm("node standby lb1");
  assertEndsOn(cluster, "lb3");
});

for (const obstacle of ["standby", "lack of servers"])
  test(`a service with one failing port tries another standby after its former node's ${obstacle}`, async (context) => {
    const cluster = await afterKilledDrill(context, LOAD_BALANCER);
    cluster.step("listen 80 5432");
    cluster.runFor(7000);
    cluster.step("ports filtered lb2 only=80");
    if (obstacle === "standby") await cluster.crm("node standby lb1");
    else {
      setBackend(cluster, "app", 1, "lb2", "lb3");
      setBackend(cluster, "app", 0, "lb1");
    }
    cluster.runFor(20_000);
    assert.match(statusOf(cluster), /^vip cannot return to lb1, and moves to lb3 at /m);
    assertEndsOn(cluster, "lb3");
  });

test("a replica that its agent rules out is not promoted again", async (context) => {
  const cluster = await afterKilledDrill(context, DATABASE);
  cluster.step("attribute lb1 master-db -1");
  assertEndsOn(cluster, "lb2");
});

test("a running drill gives up a service that an administrator moves", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  onArrival(cluster, () => cluster.requestAs("root", { kind: "move", resource: "vip", to: "lb3" }));
  assert.match(await cluster.crm("cluster drill", ExitCode.untested), /not tested: another command has moved it/);
  assertEndsOn(cluster, "lb3");
});

test("a drill warns of a node with another version, and stores no way back", async (context) => {
  const cluster = await SimulatedCluster.open(LOAD_BALANCER, {
    mapInput(input) {
      if (input.kind !== "heartbeat" || input.from !== "lb3") return input;
      return { ...input, heartbeat: { ...input.heartbeat, peerInfo: { version: "0.3.0", clock: Date.now() } } };
    },
  });
  context.after(() => cluster.close());
  cluster.stopClock();
  cluster.step("listen 80");
  cluster.runFor(7000);
  assert.match(await cluster.crm("cluster drill"), /WARNING: if this command is killed, the cluster will not take/);
  const written = cluster.requests.flatMap((each) => ("configuration" in each ? each.configuration.constraints : []));
  assert.ok(!written.some(isWayBack));
});
