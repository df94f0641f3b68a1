/**
 * Second thoughts about the transition under way. Agents set attributes of their nodes all the time (how busy it is, how many servers answer), and
 * most of them decide nothing. So the transition goes on while the scheduler is asked: had that been known, what would have been decided?
 *
 * In: attributes have changed.   Out: nothing where it is the same; else a new decision is wanted, as after any other change.
 * Never: more than one such question at a time; one that outlives its transition, after which all is looked at anyway.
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

export function reconsider(context: StepContext, why: Cause): void {
  const { transition, rescheduleReason, revalidation: before } = context.dc;
  if (!transition || rescheduleReason !== undefined) abortTransition(context, why);
  else if (before) setControllerState(context, { revalidation: { ...before, again: before.ticket !== undefined } });
  else
    setControllerState(context, {
      revalidation: { why, trigger: lastEntryId(context), ticket: undefined, again: false },
    });
}

/** Once the change is in the table. */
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

/** False: that was asked for another reason. `decision` is undefined if the scheduler failed. */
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

/** The transition is over: what was asked is looked at with all the rest. */
export function endSecondThought(context: StepContext): void {
  const { revalidation } = context.dc;
  if (!revalidation) return;
  setControllerState(context, { revalidation: undefined });
  wantAnyway(context, revalidation);
}
