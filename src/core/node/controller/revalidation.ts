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
import { lastEntry } from "../journal/replication.js";
import { abortTransition } from "./abort.js";
import type { Revalidation } from "./state.js";
import { setControllerState } from "./writer.js";

export function reconsider(turn: StepContext, why: Cause): void {
  const { walk, wanted, secondThought: before } = turn.dc;
  if (!walk || wanted !== undefined) abortTransition(turn, why);
  else if (before) setControllerState(turn, { secondThought: { ...before, again: before.ticket !== undefined } });
  else setControllerState(turn, { secondThought: { why, trigger: lastEntry(turn), ticket: undefined, again: false } });
}

/** Once the change is in the table. */
export function askAgain(turn: StepContext): void {
  const { secondThought, basis } = turn.dc;
  if (!secondThought || secondThought.ticket !== undefined || !basis) return;
  const ticket = turn.takeTicket();
  setControllerState(turn, { secondThought: { ...secondThought, ticket } });
  turn.emit({ kind: "think", ticket, question: { kind: "decide", input: asKnownNow(basis, turn.state.table) } });
}

function asKnownNow(basis: TableFacts, { nodes }: ClusterStatus): TableFacts {
  const rows = Object.entries(basis.status.nodes).map(([name, row]) => {
    return [name, { ...row, attributes: nodes[name]?.attributes ?? row.attributes }];
  });
  return { ...basis, status: { ...basis.status, nodes: Object.fromEntries(rows) } };
}

/** False: that was asked for another reason. `decision` is undefined if the scheduler failed. */
export function takeSecondThought(turn: StepContext, ticket: number, decision: TransitionPlan | undefined): boolean {
  const { secondThought, walk } = turn.dc;
  if (secondThought?.ticket !== ticket) return false;
  const holds = walk !== undefined && JSON.stringify(decision?.graph) === JSON.stringify(walk.graph);
  setControllerState(turn, {
    secondThought: holds && secondThought.again ? { ...secondThought, ticket: undefined, again: false } : undefined,
  });
  if (!holds) wantAnyway(turn, secondThought);
  return true;
}

function wantAnyway(turn: StepContext, { why, trigger }: Revalidation): void {
  const isFirst = turn.dc.wanted === undefined;
  abortTransition(turn, why);
  if (isFirst && trigger) setTransitionTrigger(turn, trigger);
}

/** The transition is over: what was asked is looked at with all the rest. */
export function endSecondThought(turn: StepContext): void {
  const { secondThought } = turn.dc;
  if (!secondThought) return;
  setControllerState(turn, { secondThought: undefined });
  wantAnyway(turn, secondThought);
}
