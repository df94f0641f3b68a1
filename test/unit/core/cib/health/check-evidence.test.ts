import assert from "node:assert/strict";
import { test } from "node:test";
import { isConfirmedDifference, peerSeries, withEvidence } from "../../../../../src/core/cib/health/check-evidence.js";
import {
  applyAttempt,
  type CheckProgress,
  type CheckResults,
} from "../../../../../src/core/cib/health/check-results.js";
import { parseCheck } from "../../../../../src/core/cib/health/check-settings.js";
import { NO_CONDITIONS } from "../../../../../src/core/cib/health/conditions.js";
import { idleStatus, NEW_NODE_STATUS } from "../../../../../src/core/cib/status.js";
import { publicText } from "../../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../../src/core/model/records.js";

test("a difference counts once each node has confirmed it, even with clocks that run backwards", () => {
  const parsed = parseCheck("check", "app", { target: "tcp://127.0.0.1:80" });
  assert.ok(parsed.ok);
  const progress: Record<string, CheckProgress> = {};
  const resultOf = (node: string) => ({ node, result: progress[node]?.result });
  let clock = 1000;
  /** Returns whether the difference is confirmed afterwards. */
  const attempt = (node: string, hasPassed: boolean) => {
    const nodes = mapValues(progress, ({ result }) => {
      const checks: CheckResults = result ? { app: result } : {};
      return { ...NEW_NODE_STATUS, state: "member" as const, conditions: { ...NO_CONDITIONS, checks } };
    });
    const before = progress[node] ?? { startedAt: 0 };
    const after = applyAttempt(before, { hasPassed, reason: publicText`test` }, --clock, parsed.settings);
    progress[node] = withEvidence(
      before,
      after,
      clock,
      peerSeries({ ...idleStatus([]), nodes }, node, "app", () => true),
    );
    return isConfirmedDifference(resultOf("holder"), resultOf("standby"));
  };
  attempt("standby", true);
  assert.equal(attempt("holder", false), false, "the standby has not passed since");
  assert.equal(attempt("standby", true), true);
  attempt("standby", false);
  assert.equal(attempt("standby", true), false, "the holder may have recovered too");
  assert.equal(attempt("holder", false), true);
});

test("an answer to a failure stays after the address has left, so that the result is not published again", () => {
  const member = (state: "passing" | "failing", after: string[]) => {
    const checks: CheckResults = { app: { state, since: 0, reason: publicText`test`, evidence: { series: 1, after } } };
    return { ...NEW_NODE_STATUS, state: "member" as const, conditions: { ...NO_CONDITIONS, checks } };
  };
  const nodes = { a: member("failing", []), b: member("passing", ["a 1"]), c: member("passing", []) };
  const failuresFor = (node: string) => peerSeries({ ...idleStatus([]), nodes }, node, "app", () => false).failing;
  assert.deepEqual([failuresFor("b"), failuresFor("c")], [["a 1"], []]);
});
