// Tags: nightly
/** Membership in a cluster that is too large for a readable scenario. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { memberNames } from "../../../../../src/core/cluster/membership/view.js";

const NODES = 128;
const CRASHED = 40;

test(`${NODES} nodes converge on one view and keep their DC after ${CRASHED} fail at once`, () => {
  const nodes = Array.from({ length: NODES }, (_, index) => `n${index + 1}`);
  const options = { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: Number.POSITIVE_INFINITY };
  const world = new World(productionCore, { ...options, links: 1 });
  for (const node of nodes) world.boot(node);
  world.runFor(1500);
  for (const node of nodes.slice(NODES - CRASHED)) world.crash(node);
  const crashTime = world.now;
  world.runFor(1500);

  const views = world.machines.flatMap(({ name }) => world.stateOf(name)?.view ?? []);
  assert.equal(views.length, NODES - CRASHED);
  assert.deepEqual(new Set(views.map((view) => JSON.stringify(view))).size, 1);
  assert.deepEqual([...memberNames(views[0])].sort(), nodes.slice(0, NODES - CRASHED).sort());
  assert.equal(views[0]?.id.node, "n1");
  const proposed = world.trace.filter(({ at, name }) => at >= crashTime && name === "membership.proposed");
  assert.equal(proposed.length, 1);
});
