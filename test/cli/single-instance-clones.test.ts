/** A clone with `clone-max=1` depends on one node, like a plain resource. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

const { crm } = await openFixture(`primitive power stonith:fence_sim
primitive db systemd:db
clone dbs db meta clone-max=1 globally-unique=true`);

test("a change that ends its failover says so", async () => {
  assert.match(await crm("--dry-run resource stop power"), /db will no longer fail over/);
});

test("a second unique instance of a unit is refused", async () => {
  assert.match(await crm("resource meta dbs set clone-max 2", 78), /remove globally-unique from dbs/);
});

test("a cleanup accepts the name of a unique clone's primitive", async () => {
  assert.match(await crm("resource cleanup db"), /Cleaned up db/);
});
