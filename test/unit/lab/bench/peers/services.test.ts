import assert from "node:assert/strict";
import { test } from "node:test";
import { DOMParser } from "@xmldom/xmldom";
import {
  type Contender,
  keepalivedWithServices,
  quorateWithServices,
} from "../../../../../lab/bench/peers/contenders.js";
import { parseOptions } from "../../../../../lab/bench/peers/options.js";
import type { Metrics, Outcome, ScenarioName } from "../../../../../lab/bench/peers/outcome.js";
import { drawChart } from "../../../../../lab/bench/peers/services/chart.js";
import { formatServices } from "../../../../../lab/bench/peers/services/report.js";

function runs({ name }: Contender, scenario: ScenarioName, ...all: readonly Metrics[]): Outcome[] {
  return all.map((metrics) => ({ contender: name, scenario, metrics }));
}

function assertRows(outcomes: readonly Outcome[], ...rows: readonly string[]): void {
  const report = formatServices(outcomes);
  for (const row of rows) assert.ok(report.includes(row), `${row} is not in:\n${report}`);
}

const CRASHES = [
  ...runs(quorateWithServices(30), "proxy-crash", { outageMs: 300 }, { outageMs: 400 }, { outageMs: 900 }),
  ...runs(quorateWithServices(100), "proxy-crash", { outageMs: 2000, leaseLapses: 0, needlessMoves: 2 }),
  ...runs(keepalivedWithServices(30), "proxy-crash", { outageMs: 1600 }),
];

test("ratios compare medians, and are not judged without both figures", () => {
  assertRows(
    CRASHES,
    "crash: outage / keepalived's | 0.25 | 0.33 | met",
    "crashes: 100 services / 30 | 5 | 4 | **missed**",
    "Power cut: 30 services / one |  | 1.2 | not measured",
  );
});

test("a standby is judged by its delay, and one failed request misses the goal", () => {
  const standbys = [0, 0, 1].map((failedRequests) => ({ failedRequests, slowestMs: 150, outageMs: 200 }));
  assertRows(
    [
      ...runs(quorateWithServices(30), "planned-move", ...standbys),
      ...runs(keepalivedWithServices(30), "planned-move", { outageMs: 600, slowestMs: 5 }),
    ],
    "failed requests | 1 | 0 | **missed**",
    "longest delay / keepalived's outage | 0.25 | 0.5 | met",
  );
});

test("a hundred services are not called stable if a run has failed", () => {
  assertRows(CRASHES, "lease lapses | 0 | 0 | met", "moves without a cause | 2 | 0 | **missed**");
  const failed = runs(quorateWithServices(100), "power-cut", {}).map((each) => ({ ...each, error: "timed out" }));
  assertRows([...CRASHES, ...failed], "lease lapses |  | 0 | not measured", "**A run failed**");
});

test("the chart has a point for each median, on a scale that starts at zero", () => {
  const svg = drawChart(CRASHES, [1, 30, 100]);
  assert.doesNotMatch(svg, /NaN|Infinity|undefined/);
  const circles = [...new DOMParser().parseFromString(svg, "image/svg+xml").getElementsByTagName("circle")];
  const zero = Number(/class="grid" d="M\d+ (\d+)/.exec(svg)?.[1]);
  const heights = circles.map((circle) => zero - Number(circle.getAttribute("cy")));
  assert.deepEqual(
    heights.map((height) => height / Math.max(...heights)),
    [0.2, 1, 0.8],
  );
  assert.match(svg, />0\.40<.*>2\.00<.*>1\.60</s);
});

test("counts, faults and runs have defaults, and can be selected", () => {
  const parse = (line: string) => {
    const { services, faults, runs } = parseOptions(line.split(" "));
    return [services, faults, runs];
  };
  assert.deepEqual(parse("--services"), [[1, 10, 30, 100], undefined, 2]);
  assert.deepEqual(parse("--services 30,4 --faults standby --runs 1"), [[4, 30], ["planned-move"], 1]);
});
