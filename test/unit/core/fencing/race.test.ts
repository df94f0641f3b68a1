/** The delays of two nodes that try to fence each other, including when they disagree about each other's load. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type RaceNode, raceDelay } from "../../../../src/core/fencing/race.js";

const DEFAULTS = {
  noCarrier: false,
  delayConfigured: false,
  tokenMs: 1000,
  lastFencingMs: undefined,
  timeoutMs: 60_000,
};
const ONE: RaceNode = { id: 1, priority: 0, running: 0 };
const TWO: RaceNode = { id: 2, priority: 0, running: 0 };

function totalDelay(own: RaceNode, other: RaceNode, more: Partial<typeof DEFAULTS> = {}): number {
  return raceDelay({ ...DEFAULTS, ...more, own, other }).reduce((sum, { ms }) => sum + ms, 0);
}

test("the busier node goes first: by priority, then resource count, then lower id", () => {
  const busy = (node: RaceNode) => ({ ...node, running: 3 });
  const important = (node: RaceNode) => ({ ...node, priority: 10, running: 1 });
  const pairs: readonly (readonly [RaceNode, RaceNode])[] = [
    [busy(ONE), TWO],
    [busy(TWO), ONE],
    [important(TWO), busy(ONE)],
    [ONE, TWO],
  ];
  for (const [first, second] of pairs)
    assert.ok(totalDelay(first, second) + 3000 <= totalDelay(second, first), JSON.stringify(first));
});

test("the two delays differ even if the nodes disagree about each other's load", () => {
  const loadEstimates = [0, 1, 2].flatMap((own) => [0, 1, 2].map((peer) => [own, peer] as const));
  for (const [a, b] of loadEstimates) {
    for (const [c, d] of loadEstimates) {
      const first = totalDelay({ ...ONE, running: a }, { ...TWO, running: b });
      const second = totalDelay({ ...TWO, running: c }, { ...ONE, running: d });
      assert.ok(Math.abs(first - second) >= 3000, `${a} ${b} ${c} ${d}`);
    }
  }
});

test("a node without carrier waits for stonith-timeout, even if delays are configured", () => {
  const busy = { ...TWO, running: 5 };
  assert.ok(totalDelay(busy, ONE, { noCarrier: true }) >= totalDelay(ONE, busy) + 54_000);
  assert.equal(totalDelay(ONE, busy, { delayConfigured: true }), 0);
  assert.equal(totalDelay(ONE, busy, { delayConfigured: true, noCarrier: true }), 60_000);
});

test("the delay step depends on the duration of recent fencing actions", () => {
  const busy = { ...TWO, running: 5 };
  assert.equal(totalDelay(ONE, busy), 2 * 3000);
  assert.equal(raceDelay({ ...DEFAULTS, own: ONE, other: busy, lastFencingMs: 100 })[0]?.ms, 2 * 1200);
  assert.equal(raceDelay({ ...DEFAULTS, own: ONE, other: busy, lastFencingMs: 9000 })[0]?.ms, 2 * 3000);
});
