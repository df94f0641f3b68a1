/** The transition under way, as whatever happens meanwhile changes it: it is to be given up, or one of its actions has ended. */

import { operationKey } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";
import { type Cause, cause, traceCause } from "../../model/trace.js";
import { actionEnded, markAborted } from "../../transition/transition.js";
import type { StepContext } from "../context/step-context.js";
import { journalTrigger } from "../journal/dc-events.js";
import { beginPatience } from "./in-flight-actions.js";
import { setControllerState } from "./writer.js";

/** Something is not as the last decision assumed. */
export function abortTransition(turn: StepContext, reason: Cause): void {
  const why = traceCause(turn, reason);
  const walk = turn.dc.walk && markAborted(turn.dc.walk, why);
  if (turn.dc.walk && turn.dc.walk.aborted === undefined) beginPatience(turn);
  if (turn.dc.wanted === undefined) journalTrigger(turn);
  setControllerState(turn, { wanted: turn.dc.wanted ?? why, ...(walk ? { walk } : {}) });
}

/** What was ordered is done, or has failed. */
export function completeAction(turn: StepContext, id: number, succeeded: boolean): void {
  if (turn.dc.walk) setControllerState(turn, { walk: actionEnded(turn.dc.walk, id, succeeded) });
}

/** A number alone is not enough: a former DC may have given the same one to a monitor that is still under way. */
export function callKey(
  node: NodeName,
  callId: number,
  what: { resource: string; operation: string; interval: number },
): string {
  return `${node}:${callId}:${operationKey(what.resource, what.operation, what.interval)}`;
}

/** Requests the first scheduler run of a view. Unlike an abort, it keeps the view's journal entry as the trigger. */
export function requestFirstSchedulerRun(turn: StepContext): void {
  const { epoch } = turn.dc.view.id;
  setControllerState(turn, { wanted: traceCause(turn, cause("view", [epoch], `view ${epoch}`)) });
}
