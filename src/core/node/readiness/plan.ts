/** Keeps the list of tests in line with the configuration and with this node's attributes, which rules can use. */

import { hasDiskTest } from "../../cib/health/disk-tests.js";
import { WHOLE_NODE } from "../../cib/health/readiness.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { newestRevision } from "../context/queries.js";
import { computePlan, NOTHING_TO_TEST } from "../context/readiness-plan.js";
import { getTest, setTests } from "./schedule.js";
import type { NodeState, ReadinessTest, StepContext, TestPlan } from "./state.js";
import { setReadinessState } from "./writer.js";

/** After a change, this many tests start at once. Further ones, like periodic ones, average one per second. */
const BURST = 10;
const TEST_SPACING_MS: Millis = 1000;
/** The rest of the interval is for a read that hangs, and for the delay of an alert. */
const DISK_TESTS_PER_INTERVAL = 3;
/** The least time between two plans, for each configured resource. */
const PLAN_SPACING_MS: Millis = 20;

export function updatePlan(context: StepContext): void {
  const { state, now, self } = context;
  const previous = state.readiness.plan;
  const revision = newestRevision(state);
  const attributes = state.status.nodes[self]?.attributes;
  const isCurrent = previous?.revision === revision && previous.attributes === attributes;
  if (previous && ((isCurrent && now.wall < previous.expiresAt) || now.mono < previous.keepUntil)) return;
  const keepUntil = now.mono + Math.max(0, revision.configuration.resources.length - BURST) * PLAN_SPACING_MS;
  if (previous?.revision === revision && !previous.isPostponed && keepUntil > now.mono) {
    setReadinessState(context, { plan: { ...previous, keepUntil, isPostponed: true } });
    return;
  }
  const configuredMs = clusterProperty(revision.configuration, "readiness-check-interval");
  const reusable = previous && hasSameTargets(context, previous) ? previous : undefined;
  const { targets, expiresAt } = configuredMs > 0 ? (reusable ?? computePlan(context)) : NOTHING_TO_TEST;
  const ids = configuredMs > 0 ? [WHOLE_NODE, ...Object.keys(targets)] : [];
  const intervalMs = Math.max(configuredMs, (ids.length - BURST) * TEST_SPACING_MS);
  const diskIntervalMs = Math.ceil(configuredMs / DISK_TESTS_PER_INTERVAL);
  const plan = { targets, expiresAt, revision, attributes, intervalMs, diskIntervalMs, keepUntil };
  setReadinessState(context, { plan });
  const tests = ids.map((id, index) => {
    const delayMs = Math.max(0, index - BURST) * TEST_SPACING_MS;
    const due = now.mono + (hasDiskTest(targets[id]?.spec) ? delayMs % diskIntervalMs : delayMs);
    return [id, carryOver(getTest(context, id), due, id, previous, plan)];
  });
  setTests(context, Object.fromEntries(tests));
}

/**
 * Returns whether the plan is still valid. Planning costs about half a scheduler run. Many revisions change only
 * managed files, keys or the timing.
 */
function hasSameTargets({ state, now, self }: StepContext, { revision, attributes, expiresAt }: TestPlan): boolean {
  const newest = newestRevision(state);
  return (
    now.wall < expiresAt &&
    deepEqual(attributes, state.status.nodes[self]?.attributes) &&
    (["configuration", "secrets", "membership", "previousMembership"] as const).every((key) =>
      deepEqual(revision[key], newest[key]),
    )
  );
}

/** Returns the state of a resource's test under a new plan. A result for other parameters no longer applies. */
function carryOver(
  test: ReadinessTest | undefined,
  due: number,
  id: ResourceId,
  previous: TestPlan | undefined,
  plan: TestPlan,
): ReadinessTest {
  if (!test || !deepEqual(previous?.targets[id]?.spec, plan.targets[id]?.spec)) return { due };
  return previous?.revision === plan.revision ? test : { ...test, due: Math.min(test.due, due) };
}

/**
 * Returns whether the passing of time will make `updatePlan` plan again: it has postponed a change, or a rule has a
 * date.
 */
export function isPlanPending(state: NodeState): boolean {
  const { plan } = state.readiness;
  const attributes = state.status.nodes[state.settings.self]?.attributes;
  return plan?.revision !== newestRevision(state) || plan.attributes !== attributes || plan.expiresAt !== Infinity;
}
