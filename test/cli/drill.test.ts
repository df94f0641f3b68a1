// Tags: long
import assert from "node:assert/strict";
import { test } from "node:test";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

test("a half of a drill that interrupts nothing speaks only for itself", async (context) => {
  const cluster = await SimulatedCluster.open(
    "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta allow-migrate=false resource-stickiness=100",
  );
  const runner = await CommandRunner.start(cluster.socket);
  context.after(async () => {
    await runner.close();
    await cluster.close();
  });
  const { stdout } = await runner.run("crm", ["--yes", "cluster", "drill"]);
  assert.match(stdout, /vip: down for .*\nNo service was interrupted by bringing lb1 back online\.\n$/);
});
