import assert from "node:assert/strict";
import { test } from "node:test";
import { checkGoals } from "../../../../../lab/bench/peers/goals.js";
import type { Metrics } from "../../../../../lab/bench/peers/outcome.js";
import { buildTables, formatReport, type RunResult } from "../../../../../lab/bench/peers/report.js";
import { timelineSvg } from "../../../../../lab/bench/peers/timeline.js";

const result = (contender: string, run: number, metrics: Metrics): RunResult => ({
  scenario: "A",
  contender,
  run,
  load: run,
  metrics,
});

const RESULTS: readonly RunResult[] = [
  result("quorate-default", 1, { downtime: 1000 }),
  result("keepalived-tuned", 1, { downtime: 500 }),
  result("pacemaker-tuned", 1, { downtime: 2500 }),
  result("quorate-default", 2, { downtime: 3000 }),
  result("keepalived-tuned", 2, { downtime: 500 }),
  { ...result("pacemaker-tuned", 2, {}), error: "not recovered within 60 s" },
];

test("a stack is compared with keepalived at the same timing, and failed runs are listed separately", () => {
  const [table] = buildTables(RESULTS);
  assert.deepEqual(table?.rows, [
    { contender: "quorate-default", median: 2000, min: 1000, max: 3000, n: 2 },
    { contender: "pacemaker-tuned", median: 2500, min: 2500, max: 2500, n: 1, ratio: 5 },
    { contender: "keepalived-tuned", median: 500, min: 500, max: 500, n: 2, ratio: 1 },
  ]);
  const lines = formatReport(RESULTS, new Map([["A", "power cut"]]));
  assert.match(lines[0] ?? "", /load .*: 1.50 \[1.00..2.00\]/);
  assert.ok(lines.includes("  pacemaker-tuned, run 2: not recovered within 60 s"), lines.join("\n"));
});

test("there is no ratio if keepalived's median is 0", () => {
  const tables = buildTables([
    result("keepalived-default", 1, { failed: 0 }),
    result("pacemaker-default", 1, { failed: 7 }),
  ]);
  assert.deepEqual(
    tables[0]?.rows.map(({ ratio }) => ratio),
    [undefined, undefined],
  );
});

test("the timeline shows the run with the median outage, and no stack that never recovered", () => {
  const withTimeline = [100, 900, 300].map((downtime, index) => ({
    ...result("quorate-default", index + 1, { downtime }),
    timeline: { durationMs: 1000, outages: [{ fromMs: 0, toMs: downtime }], conflicts: [{ fromMs: 500, toMs: 1000 }] },
  }));
  const svg = timelineSvg([...withTimeline, ...RESULTS.slice(-1)], new Map([["A", "cable < 1 m"]]));
  // 300 of 1000 ms, on a width of 800.
  assert.match(svg, /width="240.0" height="13" fill="#c33"/);
  assert.match(svg, /width="400.0" height="5" fill="#e90"/, "two nodes had the address in the second half");
  assert.match(svg, />300 ms</);
  assert.doesNotMatch(svg, /pacemaker/);
  assert.match(svg, /cable &lt; 1 m/);
});

test("a goal is missed by a slow median, a single conflict, a failed request or a failed run", () => {
  const met = (...results: readonly RunResult[]) => checkGoals(results).map(({ isMet }) => isMet);
  const baseline = result("keepalived-tuned", 1, { downtime: 400, conflict: 900 });
  const fast = (metrics: Metrics) => result("quorate-lease-fast", 1, metrics);
  assert.deepEqual(met(baseline, fast({ downtime: 300, conflict: 0 })), [true, true]);
  assert.deepEqual(met(baseline, fast({ downtime: 301, conflict: 5 })), [false, false]);
  assert.deepEqual(met({ ...fast({ failed: 1 }), scenario: "J-DC" }), [false]);
  assert.deepEqual(met({ ...fast({}), error: "not recovered within 60 s" }), [false]);
});
