/**
 * Applies the `start-delay` of operations that do not recur. The executor delays recurring ones (first-run.ts).
 *
 * The DC waits before it dispatches the operation, so a delayed start can still be abandoned, and never runs on a node
 * that has lost its membership in the meantime. The wait continues across transitions; a new view restarts it.
 */
import { startDelayMs } from "../../cib/options/first-run.js";
import { formatDuration } from "../../model/duration.js";
import { type Action, describeAction } from "../../resources/scheduler/graph.js";
import { isInFlight } from "./in-flight-actions.js";
import type { DcState, StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/** These complete something that has already begun, so a delay from `op_defaults` must not hold them up. */
const NEVER_DELAYED: readonly string[] = ["migrate_from", "notify", "cancel"];

/** Returns whether an action whose dependencies are met must still wait. The first call starts the wait. */
export function awaitStartDelay(context: StepContext, action: Action): boolean {
  if (action.kind !== "resource" || action.interval > 0 || NEVER_DELAYED.includes(action.operation)) return false;
  const delayMs = startDelayMs(action.params);
  if (delayMs === 0 || isInFlight(context, action)) return false;
  const key = describeAction(action);
  const until = context.dc.controller.startDelays[key];
  if (until !== undefined) return until > context.now.mono;
  setControllerState(context, {
    startDelays: { ...context.dc.controller.startDelays, [key]: context.now.mono + delayMs },
  });
  const delay = formatDuration(delayMs);
  const fields = { action: `${action.operation}:${action.instance}@${action.node}`, delay };
  context.trace("info", "operation.delayed", fields, `waiting ${delay} before ${key} (start-delay)`);
  return true;
}

/** Forgets the start delays of dispatched actions, so that the next such action waits again. */
export function endStartDelays(context: StepContext, dispatched: readonly Action[]): void {
  filterDelays(context, dispatched, false);
}

/** Forgets the waits of actions that a new transition no longer contains. */
export function pruneStartDelays(context: StepContext, planned: readonly Action[]): void {
  filterDelays(context, planned, true);
}

function filterDelays(context: StepContext, actions: readonly Action[], keepListed: boolean): void {
  const delays = Object.entries(context.dc.controller.startDelays);
  if (delays.length === 0) return;
  const listed = new Set(actions.map(describeAction));
  setControllerState(context, {
    startDelays: Object.fromEntries(delays.filter(([key]) => listed.has(key) === keepListed)),
  });
}

/** Returns the monotonic time at which the next start delay ends, or Infinity. */
export function startDelayDeadline({ controller: { startDelays } }: DcState, steppedAt: number): number {
  return Math.min(...Object.values(startDelays).filter((until) => until > steppedAt));
}
