/** The delays of two nodes that try to fence each other, including when they disagree about each other's load. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type RaceNode, raceDelay } from "../../../../../src/core/resources/fencing/race.js";

const DEFAULTS = {
  noCarrier: false,
  delayConfigured: false,
  tokenMs: 1000,
  lastFencingMs: undefined,
  timeoutMs: 60_000,
};
const NODE_1: RaceNode = { id: 1, priority: 0, running: 0 };
const NODE_2: RaceNode = { id: 2, priority: 0, running: 0 };

function totalDelay(own: RaceNode, other: RaceNode, overrides: Partial<typeof DEFAULTS> = {}): number {
  return raceDelay({ ...DEFAULTS, ...overrides, self: own, other }).reduce((sum, { ms }) => sum + ms, 0);
}

test("the busier node goes first: by priority, then resource count, then lower id", () => {
  const busy = (node: RaceNode) => ({ ...node, running: 3 });
  const withPriority = (node: RaceNode) => ({ ...node, priority: 10, running: 1 });
  const pairs: readonly (readonly [RaceNode, RaceNode])[] = [
    [busy(NODE_1), NODE_2],
    [busy(NODE_2), NODE_1],
    [withPriority(NODE_2), busy(NODE_1)],
    [NODE_1, NODE_2],
  ];
  for (const [first, second] of pairs)
    assert.ok(totalDelay(first, second) + 3000 <= totalDelay(second, first), JSON.stringify(first));
});

test("the two delays differ even if the nodes disagree about each other's load", () => {
  const loadEstimates = [0, 1, 2].flatMap((own) => [0, 1, 2].map((peer) => [own, peer] as const));
  for (const [a, b] of loadEstimates) {
    for (const [c, d] of loadEstimates) {
      const first = totalDelay({ ...NODE_1, running: a }, { ...NODE_2, running: b });
      const second = totalDelay({ ...NODE_2, running: c }, { ...NODE_1, running: d });
      assert.ok(Math.abs(first - second) >= 3000, `${a} ${b} ${c} ${d}`);
    }
  }
});

test("a node without carrier waits for stonith-timeout, even if delays are configured", () => {
  const busy = { ...NODE_2, running: 5 };
  assert.ok(totalDelay(busy, NODE_1, { noCarrier: true }) >= totalDelay(NODE_1, busy) + 54_000);
  assert.equal(totalDelay(NODE_1, busy, { delayConfigured: true }), 0);
  assert.equal(totalDelay(NODE_1, busy, { delayConfigured: true, noCarrier: true }), 60_000);
});

test("the delay step depends on the duration of recent fencing actions", () => {
  const busy = { ...NODE_2, running: 5 };
  assert.equal(totalDelay(NODE_1, busy), 2 * 3000);
  assert.equal(raceDelay({ ...DEFAULTS, self: NODE_1, other: busy, lastFencingMs: 100 })[0]?.ms, 2 * 1200);
  assert.equal(raceDelay({ ...DEFAULTS, self: NODE_1, other: busy, lastFencingMs: 9000 })[0]?.ms, 2 * 3000);
});
