// Tags: full
/** A move of a promotable clone is a move of its primary, and a clone that runs everywhere cannot move. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { buildStatusModel } from "../../src/status/model.js";
import { plainText } from "../../src/status/text/lines.js";
import { serviceLines } from "../../src/status/text/service-lines.js";
import { LOAD_BALANCER, nodeOf, openCluster } from "./support/served-cluster.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const DATABASE = `primitive power stonith:fence_sim
primitive db ocf:test:Stateful
clone dbs db meta promotable=true notify=true
primitive vip ocf:quorate:vip params ip=198.18.0.100 meta allow-migrate=false
colocation with-primary inf: vip dbs:Promoted
order promote-first Mandatory: dbs:promote vip:start`;

/** Commands run on lb3, which is not the DC. */
async function openDatabase(context: TestContext, extra = ""): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.open(`${DATABASE}\n${extra}`, { localNode: "lb3" });
  context.after(() => cluster.close());
  cluster.stopClock();
  if (nodeOf(cluster, "db") !== "lb1") await cluster.crm("resource move dbs lb1 --wait");
  return cluster;
}

test("the primary moves, whether the command names its clone, its primitive or its address", async (context) => {
  const cluster = await openDatabase(context);
  cluster.step("op-slow db promote takes=8s on lb2");
  for (const [name, node] of Object.entries({ dbs: "lb2", db: "lb3", vip: "lb1" })) {
    await cluster.crm(`resource move ${name} ${node} --wait`);
    assert.deepEqual([nodeOf(cluster, "db"), nodeOf(cluster, "vip")], [node, node]);
  }
  assert.match(await cluster.crm("resource move dbs lb1", ExitCode.alreadyExists), /dbs is already promoted on lb1/);
});

test("a primary that moves away leaves a running replica", async (context) => {
  const cluster = await openDatabase(context);
  assert.match(await cluster.crm("resource move dbs force --wait"), /dbs moves away from lb1/);
  const primary = nodeOf(cluster, "db");
  assert.notEqual(primary, "lb1");
  await cluster.crm("resource move dbs force --for 1h --wait");
  assert.notEqual(nodeOf(cluster, "db"), primary);
  const records = Object.values(cluster.state.status.nodes).flatMap(({ operations }) => Object.values(operations));
  assert.ok(!records.some(({ resource, operation }) => resource === "db" && operation === "stop"));
  const status = serviceLines(buildStatusModel(cluster.state, Date.now())).map(plainText).join("\n");
  assert.match(status, /^the primary of dbs is banned from lb\d until .* \(to remove: crm resource clear dbs\)$/m);
});

for (const role of ["", " --promoted"])
  test(`a move against an earlier one with --for${role} names its constraint`, async (context) => {
    const cluster = await openDatabase(context);
    await cluster.crm(`resource move dbs lb2 --for 1h --wait${role}`);
    for (const line of ["dbs lb1", "vip lb1"])
      assert.match(await cluster.crm(`resource move ${line}`, ExitCode.unsafe), /cli-prefer-dbs/);
    await cluster.crm("resource move dbs lb1 --for 1h --wait");
    assert.equal(nodeOf(cluster, "db"), "lb1");
  });

test("a move that a promotion score, a ban or a colocation defeats is refused", async (context) => {
  const cluster = await openDatabase(context, "location no-clients vip -inf: lb3");
  cluster.step("attribute lb2 master-db -1");
  cluster.settle();
  for (const option of ["", " --pin", " --for 1h"]) {
    assert.match(
      await cluster.crm(`resource move dbs lb2${option}`, ExitCode.unsafe),
      /dbs cannot be promoted on lb2 now: .*promotion score of -1/,
    );
    assert.match(await cluster.crm(`resource move dbs lb3${option}`, ExitCode.unsafe), /no-clients/);
  }
  cluster.step("attribute lb3 master-db -1");
  cluster.settle();
  for (const option of ["", " --for 1h"])
    assert.match(await cluster.crm(`resource move dbs force${option}`, ExitCode.unsafe), /dbs cannot leave lb1/);
  assert.match(
    await cluster.crm("resource move dbs lb2 --pin --force --wait", ExitCode.error),
    /made, but db is not promoted on lb2/,
  );
  assert.equal(nodeOf(cluster, "db"), "lb1");
});

test("a pin of the primary is refused while its address is pinned elsewhere", async (context) => {
  const cluster = await openDatabase(context);
  await cluster.crm("resource move vip lb2 --for 1h --wait");
  assert.match(await cluster.crm("resource move dbs lb1 --pin", ExitCode.unsafe), /cli-prefer-vip/);
});

test("a move that a preference would undo names that preference", async (context) => {
  const cluster = await openDatabase(context, "location first dbs role=Promoted 5000: lb1");
  assert.match(await cluster.crm("resource move dbs lb2", ExitCode.unsafe), /straight back to lb1.*constraint first/);
});

test("a move of a proxy's clone is refused with the command that moves the service", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  for (const line of ["proxies lb2", "proxy lb2", "proxies lb2 --pin --force", "proxy lb2 --for 1h"])
    assert.match(
      await cluster.crm(`resource move ${line}`, ExitCode.unsafe),
      /would change nothing; to move the service, run: crm resource move vip lb2$/m,
    );
  assert.equal(cluster.requestAs("root", { kind: "move", resource: "proxy", to: "lb2" })?.kind, "refused");
});

for (const line of ["dbs lb2", "vip lb2", "dbs force"])
  test(`a failed promotion ends \`move ${line}\` after one attempt`, async (context) => {
    const cluster = await openDatabase(context);
    await cluster.crm("node standby lb3 --wait");
    cluster.step("op-fail db promote rc=1 times=9 on lb2");
    assert.match(
      await cluster.crm(`resource move ${line} --wait`, ExitCode.error),
      /the promotion of db failed on lb2, and the primary is now on lb1; for details, run: crm why db$/m,
    );
    assert.deepEqual([nodeOf(cluster, "db"), nodeOf(cluster, "vip")], ["lb1", "lb1"]);
    assert.equal(cluster.state.status.nodes.lb2?.attributes["fail-count-db#promote_0"], "1");
  });

test("a failed start ends a move after one attempt", async (context) => {
  const cluster = await openCluster(
    context,
    `primitive power stonith:fence_sim
primitive app ocf:test:Dummy meta resource-stickiness=100
location first app 10: lb1
property start-failure-is-fatal=false`,
  );
  cluster.step("op-fail app start rc=1 times=9 on lb2");
  assert.match(
    await cluster.crm("resource move app lb2 --wait", ExitCode.error),
    /the start of app failed on lb2, and app is now on lb1/,
  );
});

test("a refused move away names what rules out the other nodes", async (context) => {
  const cluster = await openDatabase(context);
  for (const node of ["lb2", "lb3"]) await cluster.crm(`node standby ${node} --wait`);
  for (const line of ["dbs force", "dbs force --for 1h", "vip force"]) {
    const output = await cluster.crm(`resource move ${line}`, ExitCode.unsafe);
    assert.match(output, /cannot leave lb1 now: lb2 is in standby; lb3 is in standby\. /);
  }
});

test("a move that a pin defeats names the pin first, and the command that removes it", async (context) => {
  const cluster = await openDatabase(context);
  await cluster.crm("resource move vip lb2 --for 1h --wait");
  for (const option of ["", " --pin"]) {
    const output = await cluster.crm(`resource move dbs lb1${option}`, ExitCode.unsafe);
    assert.match(output, /now: constraint cli-prefer-vip .*, run: crm resource clear vip$/m);
    assert.doesNotMatch(output, /promoted-max|stickiness/);
  }
});
