// Tags: full
/** The commands that `crm why` advises for the constraints of a set-up. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setupOfConstraint } from "../../src/core/cib/setups/constraint-owner.js";
import { runTool } from "./support/run-tool.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

test("crm why advises deleting only the constraints that an administrator has added", async (context) => {
  const cluster = await SimulatedCluster.open("property two-node-mode=auto");
  context.after(() => cluster.close());
  const crm = async (line: string) => {
    const { stdout, stderr, exitCode } = await runTool("crm", line.split(" "), cluster.socket);
    assert.equal(exitCode, 0, stderr);
    return stdout;
  };
  const unset = "setup address --name shop --unset prefer";
  await crm("setup address --yes --name shop --vip 198.18.0.53,fd00::53 --check tcp://127.0.0.1:53 --prefer lb2");
  assert.match(await crm("why shop"), new RegExp(`crm ${unset}`));
  assert.doesNotMatch(await crm("why shop-vip6 lb1"), /configure delete/);
  await crm("configure location mine shop-vip rule -inf: #uname eq lb3");
  assert.match(await crm("why shop lb3"), /crm configure delete mine/);
  const { configuration } = cluster.state.revision;
  const added = configuration.constraints.filter((each) => !setupOfConstraint(configuration, each));
  assert.deepEqual(
    added.map(({ id }) => id),
    ["mine"],
  );
  await crm(`${unset} --yes`);
  assert.doesNotMatch(await crm("why shop"), /shop-prefer/);
});
