// Tags: full
/** A resource that is deleted after its start and its stop have failed may have left a process behind. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { openFixture } from "./support/cluster-fixture.js";

test("a deleted resource whose stop has failed stays in the status until a cleanup", async (context) => {
  const { cluster, crm, run } = await openFixture("primitive power stonith:fence_sim", {}, context);
  cluster.step("op-fail db start rc=1");
  cluster.step("op-fail db stop rc=1 times=100");
  await crm("--yes --wait configure primitive db ocf:quorate:process params command=/bin/typo", 1);
  await crm("--yes configure delete db");
  assert.match(await run("crm_mon -s", 1), /blocked resource: db/);
  assert.match(await crm("why db"), /create it again .* db may still be running on lb\d\. .*: crm resource cleanup db/);
  await crm("resource cleanup db");
  assert.doesNotMatch(await crm("status"), /ORPHANED|resource: db/);
  assert.deepEqual(cluster.state.status.fencing, []);
});

test("a new group that puts it in front of a service is undone, and the block stays", async (context) => {
  const before = "primitive power stonith:fence_sim\nprimitive app ocf:quorate:Dummy";
  const { cluster, crm, run } = await openFixture(before, {}, context);
  cluster.step("op-fail db start rc=1");
  cluster.step("op-fail db stop rc=1 times=100");
  const file = join(temporaryDirectory(context), "new.crm");
  writeFileSync(file, "primitive db ocf:quorate:process params command=/bin/typo\ngroup site db app\n");
  assert.match(await crm(`--yes configure load update ${file}`, 69), /undone/);
  cluster.runFor(2000);
  assert.match(await run("crm_mon -s", 1), /blocked resource: db/);
  assert.match(await crm("resource locate app"), /is running on/);
  assert.deepEqual(cluster.state.status.fencing, []);
});
