/**
 * Avoids needless aborts when node attributes change.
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
import type { TableFacts } from "../../scheduler/table-input.js";
import type { StepContext } from "../context/step-context.js";
import { setTransitionTrigger } from "../journal/dc-events.js";
import { lastEntryId } from "../journal/replication.js";
import { abortTransition } from "./abort.js";
import type { Revalidation } from "./state.js";
import { setControllerState } from "./writer.js";

/** Requests a revalidation after an attribute change, or an ordinary scheduler run if no transition is active. */
export function reconsider(context: StepContext, why: Cause): void {
  const { transition, rescheduleReason, revalidation: before } = context.dc;
  if (!transition || rescheduleReason !== undefined) abortTransition(context, why);
  else if (before) setControllerState(context, { revalidation: { ...before, again: before.ticket !== undefined } });
  else
    setControllerState(context, {
      revalidation: { why, trigger: lastEntryId(context), ticket: undefined, again: false },
    });
}

/** Starts the scheduler job of a requested revalidation. The status must already contain the change. */
export function askAgain(context: StepContext): void {
  const { revalidation, lastSchedulerInput } = context.dc;
  if (!revalidation || revalidation.ticket !== undefined || !lastSchedulerInput) return;
  const ticket = context.allocateCorrelationId();
  setControllerState(context, { revalidation: { ...revalidation, ticket } });
  context.emit({
    kind: "run-scheduler",
    correlationId: ticket,
    job: { kind: "decide", input: asKnownNow(lastSchedulerInput, context.state.status) },
  });
}

function asKnownNow(basis: TableFacts, { nodes }: ClusterStatus): TableFacts {
  const rows = Object.entries(basis.status.nodes).map(([name, row]) => {
    return [name, { ...row, attributes: nodes[name]?.attributes ?? row.attributes }];
  });
  return { ...basis, status: { ...basis.status, nodes: Object.fromEntries(rows) } };
}

/** Returns false if the job was not a revalidation. `plan` is undefined if the scheduler failed. */
export function takeSecondThought(context: StepContext, ticket: number, decision: TransitionPlan | undefined): boolean {
  const { revalidation, transition } = context.dc;
  if (revalidation?.ticket !== ticket) return false;
  const holds = transition !== undefined && JSON.stringify(decision?.graph) === JSON.stringify(transition.graph);
  setControllerState(context, {
    revalidation: holds && revalidation.again ? { ...revalidation, ticket: undefined, again: false } : undefined,
  });
  if (!holds) wantAnyway(context, revalidation);
  return true;
}

function wantAnyway(context: StepContext, { why, trigger }: Revalidation): void {
  const isFirst = context.dc.rescheduleReason === undefined;
  abortTransition(context, why);
  if (isFirst && trigger) setTransitionTrigger(context, trigger);
}

/** Replaces an unfinished revalidation with an ordinary scheduler run when the transition ends. */
export function endSecondThought(context: StepContext): void {
  const { revalidation } = context.dc;
  if (!revalidation) return;
  setControllerState(context, { revalidation: undefined });
  wantAnyway(context, revalidation);
}
