/**
 * Avoids needless aborts when node attributes or conditions change.
 *
 * Agents update attributes often (load, connectivity), and most updates affect no placement. So the transition
 * continues while the scheduler runs again on the original input with the new attribute values. The transition is
 * aborted only if the graph differs.
 *
 * A change during a scheduler run discards that run. With many services some attribute may change during every run, so
 * after a few attempts a harmless plan is used, and revalidated as if the change had come just after it.
 *
 * Never: more than one revalidation runs at a time; a revalidation outlives its transition.
 */

import { isAddressAgent, isStateless } from "../../cib/agent-traits.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { Cause } from "../../model/trace.js";
import type { TransitionPlan } from "../../resources/planner/scheduler-job.js";
import type { Action, TransitionGraph } from "../../resources/scheduler/graph.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { lastEntryId } from "../journal/replication.js";
import { abortTransition } from "./abort.js";
import { scoresOfRestarts } from "./promotion-scores.js";
import type { StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

const MAX_DISCARDED_RUNS = 2;

/** Requests a revalidation after an attribute change, or an ordinary scheduler run if no transition is active. */
export function requestRevalidation(context: StepContext, reason: Cause): void {
  const { transition, rescheduleReason, revalidation: pending, schedulerRun, discardedRuns } = context.dc.controller;
  const keepsRun = schedulerRun !== undefined && discardedRuns >= MAX_DISCARDED_RUNS;
  if (!(transition || keepsRun) || rescheduleReason !== undefined) abortTransition(context, reason);
  else if (pending)
    setControllerState(context, { revalidation: { ...pending, stale: pending.correlationId !== undefined } });
  else
    setControllerState(context, {
      revalidation: { reason, trigger: lastEntryId(context), correlationId: undefined, stale: false },
    });
}

/** Returns whether the plan changes only resources that have no state to lose. An empty one would show the cluster as idle. */
export function mayStartOutdated({ graph: { actions } }: TransitionPlan): boolean {
  const isHarmless = (action: Action) =>
    action.kind === "resource"
      ? action.operation === "monitor" || isAddressAgent(action.agent) || isStateless(action.agent)
      : action.kind !== "fence";
  return actions.length > 0 && actions.every(isHarmless);
}

/** Starts the scheduler job of a requested revalidation. The status must already contain the change. */
export function startRevalidation(context: StepContext): void {
  const { revalidation, lastSchedulerInput, transition, schedulerRun } = context.dc.controller;
  if (!transition && !schedulerRun) cancelRevalidation(context);
  if (!transition || !revalidation || revalidation.correlationId !== undefined || !lastSchedulerInput) return;
  const correlationId = context.allocateCorrelationId();
  setControllerState(context, { revalidation: { ...revalidation, correlationId } });
  context.emit({
    kind: "run-scheduler",
    correlationId,
    job: { kind: "decide", input: withCurrentAttributes(lastSchedulerInput, context.state.status, transition.graph) },
  });
}

function withCurrentAttributes(input: ScheduleInput, { nodes }: ClusterStatus, graph: TransitionGraph): ScheduleInput {
  const entries = Object.entries(input.status.nodes).map(([name, nodeStatus]) => {
    const { attributes, conditions } = nodes[name] ?? nodeStatus;
    const scores = scoresOfRestarts(graph, input.status, name);
    return [name, { ...nodeStatus, attributes: { ...scores, ...attributes }, conditions }];
  });
  return { ...input, status: { ...input.status, nodes: Object.fromEntries(entries) } };
}

/** Returns false if the job was not a revalidation. `plan` is undefined if the scheduler failed. */
export function handleRevalidationResult(
  context: StepContext,
  correlationId: number,
  plan: TransitionPlan | undefined,
): boolean {
  const { revalidation, transition } = context.dc.controller;
  if (revalidation?.correlationId !== correlationId) return false;
  const unchanged = transition !== undefined && JSON.stringify(plan?.graph) === JSON.stringify(transition.graph);
  setControllerState(context, {
    revalidation:
      unchanged && revalidation.stale ? { ...revalidation, correlationId: undefined, stale: false } : undefined,
  });
  if (!unchanged) abortTransition(context, revalidation.reason, revalidation.trigger);
  return true;
}

/** Replaces an unfinished revalidation with an ordinary scheduler run when the transition ends. */
export function cancelRevalidation(context: StepContext): void {
  const { revalidation } = context.dc.controller;
  if (!revalidation) return;
  setControllerState(context, { revalidation: undefined });
  abortTransition(context, revalidation.reason, revalidation.trigger);
}
