// Tags: full
/** A command says beforehand what clients may notice, also when it is not a dry run (S10). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { openFixture } from "./support/cluster-fixture.js";
import { WEB } from "./support/proxy-file.js";
import { nodeOf, openCluster } from "./support/served-cluster.js";

const noQuestion = () => assert.fail("it asks");

const APP = `primitive app ocf:test:Dummy meta requires=quorum resource-stickiness=100
location never app -inf: lb3`;
const INTERRUPTION = /WARNING: app will move from lb1 to lb2; sessions will end/g;

for (const line of ["resource move app lb2", "resource move app lb2 --pin"])
  test(`crm ${line} says that sessions end, and does not ask`, async (context) => {
    const cluster = await openCluster(context, APP);
    const output = await cluster.crm(line.replace("lb2", "lb2 --dry-run"));
    assert.match(output, /Impact:\s+app will move from lb1 to lb2; sessions will end/);
    assert.doesNotMatch(output, INTERRUPTION);
    const moved = await cluster.crm(line, ExitCode.ok, noQuestion);
    assert.equal(moved.match(INTERRUPTION)?.length, 1, moved);
    assert.equal(nodeOf(cluster, "app"), "lb2");
  });

test("a question includes the interruption, once", async (context) => {
  const cluster = await openCluster(context, APP);
  const declined = await cluster.crm("node standby lb1", ExitCode.error, () => "n");
  assert.match(declined, /will no longer fail over/);
  assert.equal(declined.match(INTERRUPTION)?.length, 1, declined);
  const accepted = await cluster.crm("node standby lb1", ExitCode.ok, () => "y");
  assert.equal(accepted.match(INTERRUPTION)?.length, 1, accepted);
});

test("a script is told of the interruption, and needs no option", async (context) => {
  const { crm } = await openFixture(APP, {}, context);
  assert.equal((await crm("node standby lb1")).match(INTERRUPTION)?.length, 1);
});

test("the move of a check, or one that keeps the sessions, is not announced", async (context) => {
  const check = "primitive seen ocf:quorate:check params target=tcp://127.0.0.1:80\nlocation near seen 100: lb1";
  const cluster = await openCluster(context, `${WEB}\n${check}`);
  assert.match(await cluster.crm("node standby lb1 --dry-run"), /seen will move.*/);
  assert.doesNotMatch(await cluster.crm("node standby lb1", ExitCode.ok, noQuestion), /WARNING/);
});
