/**
 * Avoids needless aborts when node attributes or conditions change.
 *
 * Agents update attributes often (load, connectivity), and most updates affect no placement. So the transition
 * continues while the scheduler runs again on the original input with the new attribute values. The transition is
 * aborted only if the graph differs.
 *
 * Never: more than one revalidation runs at a time; a revalidation outlives its transition.
 */

import type { ClusterStatus } from "../../cib/status.js";
import type { Cause } from "../../model/trace.js";
import type { TransitionPlan } from "../../planner/scheduler-job.js";
import type { TransitionGraph } from "../../scheduler/graph.js";
import type { ScheduleInput } from "../../scheduler/input.js";
import { lastEntryId } from "../journal/replication.js";
import { abortTransition } from "./abort.js";
import { scoresOfRestarts } from "./promotion-scores.js";
import type { StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/** Requests a revalidation after an attribute change, or an ordinary scheduler run if no transition is active. */
export function requestRevalidation(context: StepContext, reason: Cause): void {
  const { transition, rescheduleReason, revalidation: pending } = context.dc.controller;
  if (!transition || rescheduleReason !== undefined) abortTransition(context, reason);
  else if (pending)
    setControllerState(context, { revalidation: { ...pending, stale: pending.correlationId !== undefined } });
  else
    setControllerState(context, {
      revalidation: { reason, trigger: lastEntryId(context), correlationId: undefined, stale: false },
    });
}

/** Starts the scheduler job of a requested revalidation. The status must already contain the change. */
export function startRevalidation(context: StepContext): void {
  const { revalidation, lastSchedulerInput, transition } = context.dc.controller;
  if (!revalidation || revalidation.correlationId !== undefined || !lastSchedulerInput) return;
  const correlationId = context.allocateCorrelationId();
  setControllerState(context, { revalidation: { ...revalidation, correlationId } });
  context.emit({
    kind: "run-scheduler",
    correlationId,
    job: { kind: "decide", input: withCurrentAttributes(lastSchedulerInput, context.state.status, transition?.graph) },
  });
}

function withCurrentAttributes(
  input: ScheduleInput,
  { nodes }: ClusterStatus,
  graph: TransitionGraph | undefined,
): ScheduleInput {
  const entries = Object.entries(input.status.nodes).map(([name, nodeStatus]) => {
    const { attributes, conditions } = nodes[name] ?? nodeStatus;
    const scores = graph && scoresOfRestarts(graph, input.status, name);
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
