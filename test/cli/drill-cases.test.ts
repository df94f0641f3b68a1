// Tags: full
/** What a drill tries, what it leaves alone, and what it leaves behind. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import {
  ADDRESS,
  LOAD_BALANCER,
  nodeOf,
  openCluster,
  openProbedCluster,
  setBackend,
} from "./support/served-cluster.js";
import type { SimulatedCluster } from "./support/simulated-cluster.js";

const FENCED = "primitive power stonith:fence_sim";
const address = (id: string, host: number) =>
  `primitive ${id} ocf:quorate:vip params ip=198.18.0.${host} meta client-ports=80 resource-stickiness=100`;
const UNIT = `${FENCED}\n${address("vip", 100)}\nprimitive server ocf:test:Dummy op monitor interval=10s\ngroup app server vip`;

function countWrites({ requests }: SimulatedCluster): number {
  return requests.filter(({ kind }) => kind === "replace-configuration").length;
}

/** Runs `action` once, as soon as a command finds `vip` on the node. */
function onArrival(cluster: SimulatedCluster, node: string, action: () => unknown): void {
  const poll = () => (nodeOf(cluster, "vip") === node ? action() : cluster.duringWait.push(poll));
  cluster.duringWait.push(poll);
}

test("a drill passes on every standby, and each is recorded as having served", async (context) => {
  const cluster = await openProbedCluster(context, address("vip", 100));
  const output = await cluster.crm("cluster drill");
  assert.match(output, /^vip will move to lb2, then to lb3, and back to lb1\.$/m);
  assert.match(
    output,
    /vip on lb2: passed.*vip on lb3: passed.*\nNo service was interrupted\.\nThe drill has passed\.\n$/s,
  );
  assert.doesNotMatch(output, /will restart/);
  for (const node of ["lb2", "lb3"])
    assert.ok(cluster.state.status.nodes[node]?.conditions?.comparisons?.vip?.servedAt, node);
});

test("a standby that is known to be worse fails without getting clients", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  setBackend(cluster, "app", 1, "lb1", "lb2");
  setBackend(cluster, "app", 0, "lb3");
  cluster.step("ports blocked lb2");
  const output = await cluster.crm("cluster drill", ExitCode.error);
  assert.match(
    output,
    /^vip on lb2: FAILED: it was not moved, because it would lose port 80: blocked by its firewall/m,
  );
  assert.match(output, /^vip on lb3: FAILED: it was not moved, because no server is up in backend app on lb3/m);
  assert.equal(countWrites(cluster), 0);
});

test("a drill skips a banned node and one in standby, and then has tested nothing", async (context) => {
  const cluster = await openProbedCluster(context, `${LOAD_BALANCER}\nlocation never vip -inf: lb2`);
  assert.match(await cluster.crm("cluster drill"), /^vip on lb2: skipped: it is banned by the constraint never$/m);
  await cluster.crm("node standby lb3 --wait");
  const output = await cluster.crm("cluster drill", ExitCode.untested);
  assert.match(output, /^vip on lb3: skipped: the node is in standby\nvip: not tested: it has no standby$/m);
});

test("a drill does not pass a service that it cannot probe", async (context) => {
  const cluster = await openProbedCluster(context, ADDRESS);
  const output = await cluster.crm("cluster drill", ExitCode.untested);
  assert.match(output, /^vip on lb2: not tested: it runs there, but /m);
  assert.match(output, /^vip: down for \d/m);
  assert.doesNotMatch(output, /passed|No service was interrupted/);
});

test("a drill states the restarts of a unit, and returns it after a failed start", async (context) => {
  const cluster = await openProbedCluster(context, UNIT);
  const home = nodeOf(cluster, "vip");
  assert.match(await cluster.crm("cluster drill", ExitCode.error, () => "n"), /^app will restart 3 times/m);
  assert.equal(countWrites(cluster), 0);
  cluster.step("op-fail server start rc=1 on lb3");
  const output = await cluster.crm("cluster drill", ExitCode.error);
  assert.match(output, /^app on lb3: FAILED: server has failed on lb3/m);
  assert.equal(nodeOf(cluster, "vip"), home);
  assert.match(
    await cluster.crm("cluster drill", ExitCode.error),
    /app on lb3: FAILED: it was not moved.*cleanup app lb3/,
  );
});

test("a drill promotes each replica, except one that its agent rules out", async (context) => {
  const database = `${FENCED}\n${address("vip", 100)}\nprimitive db ocf:test:Stateful\nclone dbs db meta promotable=true
colocation with-primary inf: vip dbs:Promoted`;
  const cluster = await openProbedCluster(context, database);
  for (const [node, score] of Object.entries({ lb1: 1000, lb2: 10, lb3: -1 }))
    cluster.step(`attribute ${node} master-db ${score}`);
  assert.equal(nodeOf(cluster, "db"), "lb1");
  cluster.runFor(7000);
  const output = await cluster.crm("cluster drill", ExitCode.error);
  assert.match(output, /^vip will restart 2 times/m);
  assert.match(output, /^vip on lb2: passed/m);
  assert.match(output, /^vip on lb3: FAILED: it was not moved, because its replica on lb3 cannot be promoted/m);
  assert.equal(nodeOf(cluster, "db"), "lb1");
});

test("a drill moves a service that is pinned and sticks, and keeps the administrator's pin", async (context) => {
  const cluster = await openProbedCluster(context, address("vip", 100).replace("=100", "=INFINITY"));
  await cluster.crm("resource move vip lb1 --pin");
  const { configuration } = cluster.state.revision;
  assert.match(await cluster.crm("cluster drill"), /vip on lb2: passed.*vip on lb3: passed/s);
  assert.equal(nodeOf(cluster, "vip"), "lb1");
  assert.deepEqual(cluster.state.revision.configuration, configuration);
});

test("services move together, and a node selects its own", async (context) => {
  const ids = ["a", "b", "c", "d", "e", "f"];
  const addresses = ids.map((id, index) => address(id, 100 + index)).join("\n");
  const cluster = await openProbedCluster(context, `${addresses}\ncolocation apart -inf: a b`);
  const homes = ids.map((id) => nodeOf(cluster, id));
  assert.equal((await cluster.crm("cluster drill")).match(/: passed/g)?.length, 12);
  assert.equal(countWrites(cluster), 4);
  const own = homes.filter((node) => node === "lb3").length;
  assert.equal((await cluster.crm("cluster drill lb3")).match(/: passed/g)?.length, 2 * own);
  assert.deepEqual(
    ids.map((id) => nodeOf(cluster, id)),
    homes,
  );
});

test("an address that follows a primary check is not tested", async (context) => {
  const cluster = await openCluster(context, "property stonith-enabled=false");
  await cluster.crm("setup address --name db --vip 198.18.0.100 --primary-check tcp://127.0.0.1:5432 --force");
  cluster.runFor(20_000);
  assert.match(
    await cluster.crm("cluster drill", ExitCode.untested),
    /^db-vip: not tested: it follows the primary check/m,
  );
});

test("an optional service does not decide the exit code", async (context) => {
  const optional = "primitive job ocf:quorate:Dummy meta requires=quorum critical=false";
  const cluster = await openProbedCluster(context, `${address("vip", 100)}\n${optional}`);
  assert.match(await cluster.crm("cluster drill"), /^job on lb\d: not tested: it runs there, but it has no address/m);
});

test("Ctrl-C takes the service back, and leaves no constraint", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  const { configuration } = cluster.state.revision;
  onArrival(cluster, "lb2", () => process.emit("SIGINT"));
  const output = await cluster.crm("cluster drill", ExitCode.error);
  assert.match(output, /the drill was interrupted/);
  assert.doesNotMatch(output, /moving vip to lb3|No service was interrupted/);
  assert.equal(nodeOf(cluster, "vip"), "lb1");
  assert.deepEqual(cluster.state.revision.configuration, configuration);
});

test("a service that no longer works where it began ends on a standby that has passed", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  onArrival(cluster, "lb2", () => cluster.step("ports filtered lb1"));
  assert.match(
    await cluster.crm("cluster drill", ExitCode.error),
    /vip does not work after its return to lb1: port 80/,
  );
  assert.equal(nodeOf(cluster, "vip"), "lb3");
});

test("the constraints of a drill are renewed during a slow start", async (context) => {
  const cluster = await openProbedCluster(context, `${UNIT}\nlocation first app 1000: lb1\nop_defaults timeout=200s`);
  cluster.step("op-slow server start takes=70s on lb2");
  assert.match(await cluster.crm("cluster drill"), /app on lb2: passed/);
});

test("the constraints of a drill that was killed expire, and the next drill removes them", async (context) => {
  const cluster = await openProbedCluster(context, `${LOAD_BALANCER}\nlocation first vip 1000: lb1`);
  const { configuration } = cluster.state.revision;
  let abandoned = configuration;
  onArrival(cluster, "lb2", () => {
    abandoned = cluster.state.revision.configuration;
    process.emit("SIGINT");
  });
  const start = cluster.now;
  await cluster.crm("cluster drill", ExitCode.error);
  // The restore sets the nodes' clocks back to the real time, by up to the virtual time that the drill has taken.
  const clockStepMs = cluster.now - start;
  cluster.restore(abandoned);
  assert.equal(nodeOf(cluster, "vip"), "lb2");
  assert.match(await cluster.crm("cluster drill", ExitCode.temporary), /another drill is running/);
  cluster.runFor(62_000 + clockStepMs);
  assert.equal(nodeOf(cluster, "vip"), "lb1");
  await cluster.crm("cluster drill");
  assert.deepEqual(cluster.state.revision.configuration, configuration);
});
