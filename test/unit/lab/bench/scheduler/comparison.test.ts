/** Tests the comparison of two programs' costs, including timeouts and crashes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Cost } from "../../../../../lab/bench/scheduler/command-cost.js";
import { costRatio, type Row, timeWithoutStartup } from "../../../../../lab/bench/scheduler/comparison.js";
import { GROWTHS, growthExponent } from "../../../../../lab/bench/scheduler/sizes.js";
import { formatGrowth, formatRow } from "../../../../../lab/bench/scheduler/table.js";

function finished(ms: number, mib = 100): Cost {
  return { ms, mib, status: { kind: "succeeded" } };
}

const TIMED_OUT: Cost = { ms: 120_000, mib: 300, status: { kind: "timed-out" } };
const CRASHED: Cost = { ms: 9000, mib: 700, status: { kind: "failed", reason: "crashed (SIGSEGV)" } };

function row(ours: readonly Cost[], theirs: readonly Cost[]): Row {
  return { size: "16x1000", mode: "-S", node: [finished(100), finished(120), finished(110)], ours, theirs };
}

test("ratios compare medians", () => {
  const measured = row(
    [finished(1000, 100), finished(3000, 120), finished(2000, 110)],
    [finished(8000, 330), finished(8000, 330)],
  );
  assert.deepEqual(costRatio(measured, "ms"), { value: 4, isLowerBound: false });
  assert.deepEqual(costRatio(measured, "mib"), { value: 3, isLowerBound: false });
  assert.equal(timeWithoutStartup(measured), 1890);
});

test("a timeout gives a lower bound, even if another run finished", () => {
  assert.deepEqual(costRatio(row([finished(2000)], [TIMED_OUT]), "ms"), { value: 60, isLowerBound: true });
  assert.deepEqual(costRatio(row([finished(2000)], [finished(110_000), TIMED_OUT]), "ms"), {
    value: 60,
    isLowerBound: true,
  });
});

test("there is no ratio after a crash, without a measurement, or if our command timed out", () => {
  assert.equal(costRatio(row([finished(2000)], [CRASHED]), "ms"), undefined);
  assert.equal(costRatio(row([finished(2000)], []), "ms"), undefined);
  assert.equal(costRatio(row([TIMED_OUT], [finished(2000)]), "ms"), undefined);
  assert.equal(timeWithoutStartup(row([TIMED_OUT], [])), undefined);
});

test("a row shows each program's time, timeout or crash", () => {
  const line = (theirs: readonly Cost[]) => formatRow(row([finished(2000)], theirs)).replace(/ +/g, " ");
  assert.equal(line([finished(8000, 330)]), "16x1000 -S 1 2.00 1.89 100 8.00 330 4.00 3.30");
  assert.equal(line([TIMED_OUT]), "16x1000 -S 1 2.00 1.89 100 more than 120 300 over 60.0 over 3.00");
  assert.equal(line([CRASHED]), "16x1000 -S 1 2.00 1.89 100 crashed (SIGSEGV) 700 - -");
  assert.equal(line([]), "16x1000 -S 1 2.00 1.89 100 - - - -");
});

test("the growth exponent comes from the first and last known sizes", () => {
  const nodes = GROWTHS.find(({ dimension }) => dimension === "nodes");
  assert.ok(nodes);
  assert.equal(growthExponent(nodes, [10, 20, 40, 80]), 1);
  assert.equal(growthExponent(nodes, [10, undefined, 160, undefined]), 2);
  assert.equal(growthExponent(nodes, [10, undefined, undefined, undefined]), undefined);
  const rows = nodes.sizes.map((_, index) =>
    row([finished(100 * (index + 1))], index < 3 ? [finished(1000)] : [TIMED_OUT]),
  );
  assert.match(formatGrowth(nodes, rows).join("\n"), /Pacemaker's -R +1000 +1000 +1000 +- {3}~ n\^0\.0$/);
});
