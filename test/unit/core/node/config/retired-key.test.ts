/** The node `b` has a retired key. The other simulated machines share that key, and so play the removed nodes. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { installNode } from "../../../../../sim/world/joining.js";
import { membershipConfig } from "../../../../../sim/world/options.js";
import { World } from "../../../../../sim/world/world.js";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { memberNames } from "../../../../../src/core/cluster/membership/view.js";
import type { SealedAnnouncement } from "../../../../../src/core/protocol/announcement.js";
import type { NodeInput } from "../../../../../src/core/protocol/host-io.js";

const NODES = ["a", "b", "c"];
const FILE = { configuration: EMPTY_CONFIGURATION, digest: "file" };

function createCluster(initialNodes = NODES) {
  const injected: NodeInput[] = [];
  const step: typeof productionCore.step = (state, input, now) => {
    const extra = state.settings.self === "b" ? injected.shift() : undefined;
    const first = extra ? productionCore.step(state, extra, now) : { state, effects: [] };
    const second = productionCore.step(first.state, input, now);
    return { state: second.state, effects: [...first.effects, ...second.effects] };
  };
  const options = { seed: 1, nodes: NODES, initialNodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 5000 };
  const world = new World({ ...productionCore, step }, options);
  world.clusterKey = "1".repeat(64);
  for (const node of initialNodes) installNode(world, node, world.membership, FILE);
  for (const node of initialNodes) world.boot(node);
  world.runFor(4000);
  const state = () => world.reportOf("b") ?? assert.fail("b is down");
  return {
    world,
    members: () => memberNames(state().view),
    reinstall(listed: readonly string[]) {
      world.crash("b");
      world.runFor(2000);
      installNode(world, "b", membershipConfig(options, listed), FILE);
      world.boot("b");
    },
    reboot() {
      world.crash("b");
      world.boot("b");
      world.runFor(4000);
    },
    tellRetired(from: string, key: Omit<SealedAnnouncement, "announcement"> = {}) {
      const content = { kind: "rejection", node: "b", reason: "retired-key" } as const;
      const announcement = { from, revision: { epoch: 1, number: 1 }, content };
      injected.push({ kind: "announcement", link: 0, address: "198.18.0.1", announcement, ...key });
      world.runFor(4000);
    },
    assertWaiting(advice: RegExp) {
      assert.deepEqual(world.machine("b").disk.revisions, []);
      assert.equal(state().quorate, false);
      assert.match(JSON.stringify(state().mismatches), advice);
    },
  };
}

test("a reinstalled node follows only a node that its file lists", () => {
  const { world, reinstall, assertWaiting, members } = createCluster();
  world.crash("a");
  reinstall(["a", "b"]);
  world.runFor(4000);
  assertWaiting(/c claims to belong to sim, but quorate.yaml on b does not list it/);
  world.boot("a");
  world.runFor(4000);
  assert.deepEqual(members(), NODES);
});

for (const { listed, toldAfterMs } of [
  { listed: NODES, toldAfterMs: 300 },
  { listed: ["a", "b"], toldAfterMs: 300 },
  { listed: ["b"], toldAfterMs: 1200 },
]) {
  test(`a reinstalled node that lists ${listed} takes nothing under a retired key, even after a reboot`, () => {
    const { world, reinstall, tellRetired, assertWaiting, reboot, members } = createCluster();
    reinstall(listed);
    world.runFor(toldAfterMs);
    tellRetired("a");
    assertWaiting(/former key.*copy the key file/);
    reboot();
    assertWaiting(/former key.*copy the key file/);
    world.clusterKey = "2".repeat(64);
    reboot();
    assert.deepEqual(members(), NODES);
  });
}

test("a node that is told late leaves its view, although heartbeats arrive in the sender's name", () => {
  const { tellRetired, reboot, members } = createCluster();
  tellRetired("a");
  assert.deepEqual(members(), ["b"]);
  reboot();
  assert.deepEqual(members(), ["b"]);
});

test("a member is not isolated by an unlisted node, or by the retirement of another key", () => {
  const { tellRetired, members } = createCluster();
  tellRetired("a", { retiredKey: "old" });
  tellRetired("a", { isAlternateKey: true });
  assert.deepEqual(members(), NODES);
  const other = createCluster(["a", "b"]);
  other.tellRetired("c");
  assert.deepEqual(other.members(), ["a", "b"]);
});
