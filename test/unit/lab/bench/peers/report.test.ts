import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  type Contender,
  KEEPALIVED_HTTP,
  KEEPALIVED_PAIR,
  KEEPALIVED_TUNED,
  KEEPALIVED_TWO_NETWORKS,
  QUORATE,
  QUORATE_FAST,
  QUORATE_HTTP,
  QUORATE_HTTP_TWO_NETWORKS,
  QUORATE_NO_CHECK,
  QUORATE_PAIR,
  QUORATE_TEN_CHECKS,
  QUORATE_TWO_NETWORKS,
} from "../../../../../lab/bench/peers/contenders.js";
import type { Metrics, Outcome } from "../../../../../lab/bench/peers/outcome.js";
import {
  formatCheckComparison,
  formatComparison,
  formatOverview,
  formatPairComparison,
  isStable,
} from "../../../../../lab/bench/peers/report.js";
import { replaceSection } from "../../../../../lab/bench/publishing.js";

function powerCuts({ name }: Contender, ...runs: readonly Metrics[]): Outcome[] {
  return runs.map((metrics) => ({ contender: name, scenario: "power-cut", metrics }));
}

test("a goal compares medians, and is not judged without both figures", () => {
  const report = formatComparison([
    ...powerCuts(QUORATE_FAST, { outageMs: 100 }, { outageMs: 900 }, { outageMs: 120 }),
    ...powerCuts(KEEPALIVED_TUNED, { outageMs: 300 }),
  ]);
  assert.match(report, /^\| Power cut: fast profile .* \| 0\.4 \| 0\.5 \| met \|$/m);
  assert.match(report, /^\| Quorate, fast profile \| 120 \(100 to 900\) \|.* 3 \|$/m);
  assert.match(report, /^\| Power cut: 250 addresses .* not measured \|$/m);
});

test("one conflict of Quorate's misses the goal, and a failed run is reported", () => {
  const report = formatComparison([
    ...powerCuts(QUORATE_FAST, { totalConflictMs: 0 }, { totalConflictMs: 1 }, { totalConflictMs: 0 }),
    ...powerCuts(KEEPALIVED_TUNED, { totalConflictMs: 50 }),
    { contender: "Pacemaker", scenario: "idle", metrics: {}, error: "no DC" },
  ]);
  assert.match(report, /between 3 faults, ms \| 1 \| 0 \| \*\*missed\*\* \|/);
  assert.match(report, /A run failed.*Pacemaker; idle.*no DC/);
});

test("the overview has the rows of the README's table, and only default settings", () => {
  const overview = formatOverview([
    ...powerCuts(QUORATE, { outageMs: 1000 }),
    ...powerCuts(QUORATE_FAST, { outageMs: 233 }),
  ]);
  const titles = (text = "") => text.match(/^\|[^|]*/gm);
  const published = /<!-- overview -->.*<!-- \/overview -->/s.exec(readFileSync("README.md", "utf8"))?.[0];
  assert.deepEqual(titles(overview), titles(published));
  assert.match(overview, /^\| Outage after a power cut \| 1000 ms \|/m);
  assert.doesNotMatch(overview, /233/);
});

test("a pair misses its goal with a longer outage, unless no request failed", () => {
  const theirs = powerCuts(KEEPALIVED_PAIR, { outageMs: 100, failedRequests: 20 });
  const result = (ours: Metrics) =>
    /^\| Power cut .* (\S+) \|$/m.exec(formatPairComparison([...powerCuts(QUORATE_PAIR, ours), ...theirs]))?.[1];
  assert.equal(result({ outageMs: 90, failedRequests: 18 }), "met");
  assert.equal(result({ outageMs: 110, failedRequests: 22 }), "**missed**");
  assert.equal(result({ outageMs: 110, failedRequests: 0 }), "met");
});

test("one run without service misses the goal for a pulled cable", () => {
  const scenario = "holder-inner-cable";
  const served = [QUORATE_HTTP_TWO_NETWORKS, QUORATE_TWO_NETWORKS, KEEPALIVED_TWO_NETWORKS].map(
    ({ name }): Outcome => ({ contender: name, scenario, metrics: { outageMs: 3000 } }),
  );
  const down: Outcome = { contender: QUORATE_TWO_NETWORKS.name, scenario, metrics: {}, error: "timed out" };
  assert.match(formatPairComparison(served), /holder's inner cable .* met \|/);
  assert.match(formatPairComparison([...served, down]), /holder's inner cable .* \*\*missed\*\* \|/);
  assert.match(formatPairComparison(served.slice(1)), /holder's inner cable .* not measured \|/);
});

test("the cost of checks is shown beside that of a cluster without any", () => {
  const report = formatCheckComparison([
    { contender: QUORATE_TEN_CHECKS.name, scenario: "idle", metrics: { holderCpu: 31 } },
    { contender: QUORATE_NO_CHECK.name, scenario: "idle", metrics: { holderCpu: 20 } },
    { contender: QUORATE_HTTP.name, scenario: "crash-between-checks", metrics: { outageMs: 500 } },
    { contender: KEEPALIVED_HTTP.name, scenario: "crash-between-checks", metrics: { outageMs: 1000 } },
  ]);
  assert.match(report, /^\| Quorate, 10 HTTP checks \| 31 \|.*\n\| Quorate, no check \| 20 \|/m);
  assert.match(report, /^\| Outage with an HTTP check .* \| 0\.5 \| 0\.6 \| met \|$/m);
  assert.match(report, /^\| keepalived, curl \| 1000 \|/m);
});

test("a token is unstable if the membership changed, even if no client noticed", () => {
  const soak: Outcome = { contender: "", scenario: "soak", metrics: { failedRequests: 0, moves: 0, viewChanges: 0 } };
  assert.equal(isStable(soak), true);
  assert.equal(isStable({ ...soak, metrics: { ...soak.metrics, viewChanges: 1 } }), false);
  assert.equal(isStable({ ...soak, metrics: {}, error: "timed out" }), false);
});

test("publishing replaces only the marked section", () => {
  assert.equal(replaceSection("a<!-- x -->\nold\n<!-- /x -->b", "x", "new"), "a<!-- x -->\n\nnew\n\n<!-- /x -->b");
  assert.throws(() => replaceSection("a", "x", "new"), /no section/);
});
