// Tags: full
/** `crm cluster timing` on a pair. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { ADDRESS } from "./support/served-cluster.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

test("a change of the timing says that it waits for the lost node of a pair", async (context) => {
  const cluster = await SimulatedCluster.open(ADDRESS);
  context.after(() => cluster.close());
  cluster.stopClock();
  cluster.step("shutdown lb3");
  cluster.settle();
  await cluster.crm("node delete lb3");
  cluster.runFor(10_000);
  await cluster.crm("cluster quorum set two_node true");
  cluster.runFor(10_000);
  await cluster.crm("configure property two-node-mode=availability");
  cluster.runFor(10_000);
  cluster.step("crash lb2");
  cluster.runFor(10_000);
  const output = await cluster.crm("cluster timing relaxed", ExitCode.timeout);
  assert.match(output, /INFO: waiting: .*until lb2 returns.*crm node clearstate lb2/);
  await cluster.crm("node clearstate lb2");
  assert.match(await cluster.crm("cluster timing relaxed"), /Timing: +relaxed\n/);
});
