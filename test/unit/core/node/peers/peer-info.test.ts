import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { clusterState, type NodeState } from "../../../../../src/core/node/node.js";

function reportedSkewSeconds(world: World<NodeState>): readonly number[] {
  const state = world.machine("a").daemon?.state;
  assert.ok(state);
  return clusterState(state).peers.map(({ clockAheadMs }) => Math.round(clockAheadMs / 1000));
}

test("clock skew is reported once it persists, and cleared when the clock is corrected", () => {
  const nodes = ["a", "b", "c"];
  const world = new World(productionCore, { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 1000 });
  for (const node of nodes) world.boot(node);
  world.runFor(5000);
  assert.deepEqual(reportedSkewSeconds(world), [0, 0]);
  world.machine("b").wallOffsetMs = 60_000;
  world.runFor(5000);
  assert.deepEqual(reportedSkewSeconds(world), [0, 0]);
  world.runFor(10_000);
  assert.deepEqual(reportedSkewSeconds(world), [60, 0]);
  world.machine("b").wallOffsetMs = 0;
  world.runFor(1000);
  assert.deepEqual(reportedSkewSeconds(world), [0, 0]);
});
