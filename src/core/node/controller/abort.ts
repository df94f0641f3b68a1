/** Aborts the current transition and completes its actions. Other subsystems call these through the step context. */

import { type Cause, cause, traceCause } from "../../model/trace.js";
import { actionEnded, markAborted } from "../../resources/transition/transition.js";
import { journalTrigger } from "../journal/dc-events.js";
import { lastEntryId } from "../journal/replication.js";
import { startAbortTimer } from "./in-flight-actions.js";
import type { StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/**
 * Aborts the current transition, if any, and requests a scheduler run. Call it when the scheduler's input has changed.
 * `trigger` is the journal entry of that change.
 */
export function abortTransition(context: StepContext, reason: Cause, trigger = lastEntryId(context)): void {
  const reasonText = traceCause(context, reason);
  const transition = context.dc.controller.transition && markAborted(context.dc.controller.transition, reasonText);
  if (context.dc.controller.transition && context.dc.controller.transition.aborted === undefined)
    startAbortTimer(context);
  journalTrigger(context, trigger, context.dc.controller.rescheduleReason === undefined);
  setControllerState(context, {
    rescheduleReason: context.dc.controller.rescheduleReason ?? reasonText,
    ...(transition ? { transition } : {}),
  });
}

/** Marks an action of the current transition as succeeded or failed. */
export function completeAction(context: StepContext, id: number, succeeded: boolean): void {
  if (context.dc.controller.transition)
    setControllerState(context, { transition: actionEnded(context.dc.controller.transition, id, succeeded) });
}

/** Requests the first scheduler run of a view. Unlike an abort, it keeps the view's journal entry as the trigger. */
export function requestFirstSchedulerRun(context: StepContext): void {
  const { epoch } = context.dc.view.id;
  setControllerState(context, { rescheduleReason: traceCause(context, cause("view", [epoch], `view ${epoch}`)) });
}
