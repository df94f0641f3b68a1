import assert from "node:assert/strict";
import { test } from "node:test";
import type { Figures } from "../../../../../lab/bench/peers/outcome.js";
import { type Played, reportLines, tablesOf } from "../../../../../lab/bench/peers/report.js";
import { timelineSvg } from "../../../../../lab/bench/peers/timeline.js";

const played = (contender: string, run: number, figures: Figures): Played => ({
  scenario: "A",
  contender,
  run,
  load: run,
  figures,
});

const ALL: readonly Played[] = [
  played("quorate-default", 1, { away: 1000 }),
  played("quorate-tuned", 1, { away: 500 }),
  played("pacemaker-tuned", 1, { away: 2500 }),
  played("quorate-default", 2, { away: 3000 }),
  played("quorate-tuned", 2, { away: 500 }),
  { ...played("pacemaker-tuned", 2, {}), trouble: "not recovered within 60 s" },
];

test("a stack is compared with Quorate in the same profile, and failed runs are listed separately", () => {
  const [table] = tablesOf(ALL);
  assert.deepEqual(table?.rows, [
    { contender: "quorate-default", median: 2000, min: 1000, max: 3000, n: 2, ratio: 1 },
    { contender: "quorate-tuned", median: 500, min: 500, max: 500, n: 2, ratio: 1 },
    { contender: "pacemaker-tuned", median: 2500, min: 2500, max: 2500, n: 1, ratio: 5 },
  ]);
  const lines = reportLines(ALL, new Map([["A", "power cut"]]));
  assert.match(lines[0] ?? "", /load .*: 1.50 \[1.00..2.00\]/);
  assert.ok(lines.includes("  pacemaker-tuned, run 2: not recovered within 60 s"), lines.join("\n"));
});

test("there is no ratio if Quorate's median is 0", () => {
  const tables = tablesOf([played("quorate-default", 1, { failed: 0 }), played("pacemaker-default", 1, { failed: 7 })]);
  assert.deepEqual(
    tables[0]?.rows.map(({ ratio }) => ratio),
    [undefined, undefined],
  );
});

test("the timeline shows the run with the median outage, and no stack that never recovered", () => {
  const withCourse = [100, 900, 300].map((away, index) => ({
    ...played("quorate-default", index + 1, { away }),
    course: { lastedMs: 1000, away: [{ fromMs: 0, toMs: away }], shared: [{ fromMs: 500, toMs: 1000 }] },
  }));
  const svg = timelineSvg([...withCourse, ...ALL.slice(-1)], new Map([["A", "cable < 1 m"]]));
  // 300 of 1000 ms, on a width of 800.
  assert.match(svg, /width="240.0" height="13" fill="#c33"/);
  assert.match(svg, /width="400.0" height="5" fill="#e90"/, "two nodes had the address in the second half");
  assert.doesNotMatch(svg, /pacemaker/);
  assert.match(svg, /cable &lt; 1 m/);
});
