import assert from "node:assert/strict";
import { test } from "node:test";
import { findLosses } from "../../../../../src/core/health/canary/losses.js";
import type { CanaryPlan } from "../../../../../src/core/health/canary/plan.js";
import { takeSample } from "../../../../../src/core/health/canary/sample.js";
import { EMPTY_SURVEY, type SurveyedBackend } from "../../../../../src/core/health/survey/survey.js";
import { CONFIGURATION } from "../../../status/cluster-states.js";

/** `text` has one `NAME:STATE[:UNUSED]` for each backend. */
function sampleOf(text: string) {
  const backends = text.split(" ").map((entry) => {
    const [backend, state, unused] = entry.split(":");
    return { resource: "haproxy", backend, state, unused } as SurveyedBackend;
  });
  // The plan only selects from the node's status, which is empty.
  const plan = { servers: [] } as unknown as CanaryPlan;
  return takeSample(plan, { ...EMPTY_SURVEY, reporting: ["haproxy"], backends }, CONFIGURATION, { attributes: {} }, 0);
}

const CASES = [
  ["helpers take turns", "app:up a:up:helper b:empty:helper", "app:up a:empty:helper b:up:helper", /^$/],
  ["all helpers fail", "app:up a:up:helper b:empty:helper", "app:up a:empty:helper b:empty:helper", /backend a$/],
  ["an idle backend fails", "app:up old:up:idle", "app:up old:empty:idle", /^$/],
  ["the last route is dropped", "app:up a:up:helper", "app:up:idle a:up:helper", /no backend of haproxy/],
  ["one route is dropped", "app:up api:up", "app:up api:up:idle", /no frontend sends clients to backend api/],
  ["clients switch to a sound backend", "blue:up green:up:idle", "blue:up:idle green:up", /^$/],
  [
    "clients switch to an empty backend",
    "app:up blue:up green:empty:idle",
    "app:up blue:up:idle green:empty",
    /backend green/,
  ],
  ["a backend breaks as it gets clients", "app:up new:up:idle", "app:up new:empty", /backend new/],
] as const;

for (const [name, before, after, expected] of CASES) {
  test(`the losses when ${name}`, () => {
    const reasons = findLosses(sampleOf(before), sampleOf(after)).map(({ reason }) => reason);
    assert.match(reasons.join(), expected);
  });
}
