// Tags: nightly
/** Cuts random pairs of nodes. The views must stop changing, and must merge into one after the network heals. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { Random } from "../../../../../sim/random.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";

const CASES: readonly (readonly [nodes: number, cut: number, networks: number])[] = [
  [4, 0.4, 6],
  [8, 0.2, 6],
  [8, 0.4, 12],
  [8, 0.6, 6],
  [12, 0.3, 4],
  [24, 0.3, 1],
];

for (const [nodeCount, cutProbability, seedCount] of CASES) {
  test(`${nodeCount} nodes converge when ${100 * cutProbability} % of their pairs are cut`, () => {
    for (let seed = 1; seed <= seedCount; seed++) {
      const world = startCluster(nodeCount, seed);
      const random = new Random(seed, "cuts");
      for (const [a, b] of nodePairs(world)) {
        if (random.chance(cutProbability)) for (const link of linksBetween(world, a, b)) link.cut = true;
      }
      world.runFor(40_000);
      const convergedAt = world.now;
      world.runFor(10_000);
      assert.deepEqual(viewsSince(world, convergedAt), [], `network ${seed}`);

      world.network.heal();
      world.runFor(10_000);
      const views = world.machines.map(({ name }) => JSON.stringify(world.stateOf(name)?.view));
      assert.equal(new Set(views).size, 1, `network ${seed}: ${views.join("\n")}`);
    }
  });
}

function startCluster(nodeCount: number, seed: number): World<ReturnType<typeof productionCore.create>["state"]> {
  const nodes = Array.from({ length: nodeCount }, (_, index) => `n${index + 1}`);
  const options = { seed, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: Number.POSITIVE_INFINITY };
  const world = new World(productionCore, { ...options, links: 1 });
  for (const node of nodes) world.boot(node);
  world.runFor(3000);
  return world;
}

function nodePairs({ machines }: ReturnType<typeof startCluster>): readonly (readonly [string, string])[] {
  return machines.flatMap((a, index) => machines.slice(0, index).map((b) => [a.name, b.name] as const));
}

function linksBetween({ network }: ReturnType<typeof startCluster>, a: string, b: string) {
  return [...network.links(a, b), ...network.links(b, a)];
}

function viewsSince(world: ReturnType<typeof startCluster>, since: number): readonly string[] {
  return world.trace
    .filter(({ at, name }) => at >= since && (name === "membership.proposed" || name === "membership.installed"))
    .map(({ at, node, text }) => `${at} ${node} ${text}`);
}
