/**
 * The canary test of a node in a rolling restart. A restart cannot be undone, so the test ends where that of a rollout
 * would return to the old files. See docs/internals/service-health.md.
 *
 * Never: a loss that clients can cause counts.
 */

import { traitsOf } from "../../cib/agent-traits.js";
import { findCheck } from "../../cib/health/checks.js";
import type { RestartResult } from "../../cib/health/conditions.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { advanceCanary, beginComparison, type Canary, type CanaryInput, SAMPLE_INTERVAL_MS } from "./canary.js";
import { type CanaryPlan, planCanary } from "./plan.js";

/** How long a server may take after its start until it listens and has found its backends. */
const STARTUP_MS: Millis = 15_000;
/** How often a node that is worse looks for its recovery. */
const WORSE_INTERVAL_MS: Millis = 15_000;

export interface RestartTest {
  /** The later stages are the states that the node reports. */
  readonly stage: "baseline" | RestartResult["state"];
  readonly canary: Canary;
  /** The monotonic time from which the canary test counts. */
  readonly since: number;
  /** The node had an address of the services when it took the baseline. */
  readonly wasHolder: boolean;
  /** The node's losses, until it passes. */
  readonly loss?: string | undefined;
}

/**
 * Returns the plan for a restart of `resources` on the node, or undefined if nothing can be measured. It omits what only
 * a primary does, because a restart ends that role.
 */
export function planRestartTest(
  cluster: Parameters<typeof planCanary>[0],
  node: NodeName,
  resources: readonly ResourceId[],
): CanaryPlan | undefined {
  const services = cluster.services.filter(
    ({ parts }) => !parts.some(({ id, mustBePromoted }) => mustBePromoted && resources.includes(id)),
  );
  const plan = planCanary({ ...cluster, services }, node, resources);
  return (
    plan && { ...plan, checks: plan.checks.filter((id) => findCheck(cluster.configuration, id)?.passesOn !== "one") }
  );
}

export function beginRestartTest(plan: CanaryPlan, now: number): RestartTest {
  const canary: Canary = {
    plan,
    isRollback: false,
    testsTraffic: false,
    intended: [],
    attempt: 1,
    phase: { kind: "baseline" },
  };
  return { stage: "baseline", canary, since: now, wasHolder: false };
}

/** Returns the test of a node that runs the resources again. Its stage must be `ready`. */
export function afterRestart(test: RestartTest, isHolder: boolean, now: number): RestartTest {
  const { plan, phase } = test.canary;
  if (phase.kind !== "new-files") return test;
  // Some servers, such as BIND, listen only on the addresses that their node has.
  const mayDropPorts =
    test.wasHolder && !isHolder && plan.servers.some(({ agent }) => traitsOf(agent).role !== "proxy");
  const baseline = mayDropPorts ? { ...phase.baseline, listeners: [], udpListeners: [] } : phase.baseline;
  const canary: Canary = { ...test.canary, phase: beginComparison(baseline) };
  return { ...test, stage: "testing", canary, since: now };
}

/** Returns the test after one more sample. A node that is `worse` passes as soon as it has recovered. */
export function advanceRestartTest(test: RestartTest, input: Omit<CanaryInput, "elapsedMs">, now: number): RestartTest {
  const elapsedMs = now - test.since;
  const canary = advanceCanary(test.canary, { ...input, elapsedMs });
  const { phase, plan } = canary;
  if (phase.kind === "passed") return { ...test, stage: "passed", canary, loss: undefined };
  if (phase.kind === "new-files" && test.stage === "baseline")
    return { ...test, stage: "ready", canary, wasHolder: input.isHolder };
  if (phase.kind !== "old-files") return { ...test, canary };
  const again: Canary = { ...canary, phase: beginComparison(phase.baseline) };
  // A check that has failed while the server was stopped needs time to pass again.
  if (test.stage === "testing" && elapsedMs < STARTUP_MS + plan.checkDelayMs) return { ...test, canary: again };
  return { ...test, stage: "worse", canary: again, since: now, loss: phase.suspects[0]?.reason };
}

/** Returns the pause before the next sample, or Infinity if the stage needs none. */
export function samplePauseMs({ stage, canary: { phase } }: RestartTest): Millis {
  if (stage === "ready" || stage === "passed") return Infinity;
  const isRecovering = phase.kind === "new-files" && phase.sound > 0;
  return stage === "worse" && !isRecovering ? WORSE_INTERVAL_MS : SAMPLE_INTERVAL_MS;
}
