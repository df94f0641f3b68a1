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
export function abortTransition(context: StepContext, reason: Cause): void {
  const why = traceCause(context, reason);
  const walk = context.dc.transition && markAborted(context.dc.transition, why);
  if (context.dc.transition && context.dc.transition.aborted === undefined) beginPatience(context);
  if (context.dc.rescheduleReason === undefined) journalTrigger(context);
  setControllerState(context, {
    rescheduleReason: context.dc.rescheduleReason ?? why,
    ...(walk ? { transition: walk } : {}),
  });
}

/** What was ordered is done, or has failed. */
export function completeAction(context: StepContext, id: number, succeeded: boolean): void {
  if (context.dc.transition)
    setControllerState(context, { transition: actionEnded(context.dc.transition, id, succeeded) });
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
export function requestFirstSchedulerRun(context: StepContext): void {
  const { epoch } = context.dc.view.id;
  setControllerState(context, { rescheduleReason: traceCause(context, cause("view", [epoch], `view ${epoch}`)) });
}
