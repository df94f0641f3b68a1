/** Commands in a new cluster that has not loaded its quorate.yaml yet. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { openFixture } from "./support/cluster-fixture.js";

const VIP = "primitive vip ocf:quorate:vip params ip=198.18.0.100";
const OTHER = "primitive other ocf:quorate:vip params ip=198.18.0.101";

async function boot(context: TestContext, nodes: readonly string[], elapsedMs: number) {
  const { cluster, runner } = await openFixture(VIP, { isNew: true }, context);
  cluster.stopClock();
  for (const node of nodes) cluster.step(`boot ${node}`);
  cluster.runFor(elapsedMs);
  const file = join(temporaryDirectory(context), "input.crm");
  return {
    status: async () => (await runner.run("crm", ["status"])).stdout,
    resources: () => cluster.state.revision.configuration.resources.map(({ id }) => id).sort(),
    configure(command: string, text: string) {
      writeFileSync(file, text);
      return runner.run("crm", ["--force", "configure", ...command.split(" "), file]);
    },
  };
}

test("a change just after all nodes have joined follows the file", async (context) => {
  const { status, configure, resources } = await boot(context, ["lb1", "lb2", "lb3"], 500);
  const early = await status();
  const { exitCode, stderr } = await configure("load update", OTHER);
  assert.equal(exitCode, 0, stderr);
  assert.deepEqual(resources(), ["other", "vip"]);
  assert.match(early, /No configuration yet.*is about to be loaded/s);
});

test("the file can be applied while it is about to be loaded", async (context) => {
  const { configure, resources } = await boot(context, ["lb1", "lb2", "lb3"], 500);
  const { exitCode, stderr } = await configure("apply", VIP);
  assert.equal(exitCode, 0, stderr);
  assert.deepEqual(resources(), ["vip"]);
});

test("a majority can go ahead with a file, but not with another change", async (context) => {
  const { status, configure, resources } = await boot(context, ["lb1", "lb2"], 5000);
  assert.match(await status(), /start lb3 .*crm configure apply/s);
  assert.match((await configure("load update", OTHER)).stderr, /before quorate.yaml is loaded/);
  await configure("apply", VIP);
  assert.deepEqual(resources(), ["vip"]);
});

test("a node without quorum names all absent nodes, and suggests no change", async (context) => {
  const output = await (await boot(context, ["lb1"], 5000)).status();
  assert.match(output, /start lb2, lb3 with the same file/);
  assert.doesNotMatch(output, /configure apply/);
});
