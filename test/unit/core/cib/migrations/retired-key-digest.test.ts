import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { memberNames } from "../../../../../src/core/cluster/membership/view.js";
import { openFrozenState, readFrozen } from "../../../../compatibility/frozen-cluster.js";
import { RELEASES } from "../../../../compatibility/releases.js";

/** Returns the view of a node that has stored this digest. The others have the same key, as a removed node would. */
function findMembers(retiredKeyDigest: string, key: string): readonly string[] {
  const nodes = ["a", "b", "c"];
  const world = new World(productionCore, { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 5000 });
  world.clusterKey = key;
  const { disk } = world.machine("b");
  disk.preload({ epoch: 0, storageHealth: "empty", damage: [], revisions: [], retiredKeyDigest });
  for (const node of nodes) world.boot(node);
  world.runFor(6000);
  return memberNames(world.reportOf("b")?.view);
}

for (const release of RELEASES) {
  test(`a key that was retired under ${release.commit} stays retired until it is replaced`, async (context) => {
    const { disk } = await openFrozenState(context, release, "lb3");
    const digest = disk.retiredKeyDigest ?? assert.fail("no retired key");
    assert.deepEqual(findMembers(digest, readFrozen(release, "lb3/etc/quorate/key").trim()), ["b"]);
    assert.deepEqual(findMembers(digest, readFrozen(release, "lb1/etc/quorate/key").trim()), ["a", "b", "c"]);
  });
}
