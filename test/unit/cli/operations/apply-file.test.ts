import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../../../src/cli/common/exit-codes.js";
import { IdealCluster } from "../../../cli/support/ideal-cluster.js";

test("a file can be planned and applied before the cluster has loaded its own", async (context) => {
  const cluster = new IdealCluster(context);
  cluster.awaitsFile = true;
  const file = cluster.writeFile("setup:\n  - address: { vip: 198.18.0.100 }\n");
  await cluster.crm(`configure plan ${file}`);
  await cluster.crm(`configure apply ${file}`);
  assert.ok(cluster.state.revision.configuration.resources.some(({ id }) => id === "address-vip"));
});

test("--no-delete keeps the last fence device of a node", async (context) => {
  const cluster = new IdealCluster(context);
  const apply = (text: string, flags: string, code?: number) =>
    cluster.crm(`configure apply ${cluster.writeFile(text)} --as a.yaml ${flags}`, code);
  await apply("resources: { power: { agent: stonith:fence_x, params: { pcmk_host_list: lb2 } } }", "--force");
  assert.match(
    await apply("setup: []", "--prune --no-delete", ExitCode.unsafe),
    /would leave lb2 without a fence device/,
  );
});
