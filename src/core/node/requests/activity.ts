/**
 * The DC's answer to `get-activity`.
 *
 * Never: the answer is "idle" before the scheduler has planned for every change that the DC has confirmed. A change
 * requests a scheduler run before its reply, and so does every new view.
 */

import { type Activity, plannedActivity } from "../../protocol/activity.js";
import { describeTransition } from "../../resources/transition/transition.js";
import { isWriting } from "../config/commit.js";
import type { StepContext } from "./state.js";

export function currentActivity(context: StepContext): Activity {
  const unplanned = describeUnplannedWork(context);
  if (unplanned !== undefined) return { text: unplanned };
  const { transition, inFlightActions } = context.dc.controller;
  const unfinished = transition?.graph.actions.filter(({ id }) => transition.progress.stateOf(id) !== "done") ?? [];
  // The notifications and probes of an aborted transition have no pending record.
  const inFlight = Object.values(inFlightActions).filter(({ interval }) => interval === 0);
  const operations = [...unfinished, ...inFlight]
    .filter((action) => action.kind === "resource")
    .map(({ resource, operation, node }) => ({ resource, operation, node }));
  return plannedActivity(context.state.status, transition && describeTransition(transition), operations);
}

function describeUnplannedWork(context: StepContext): string | undefined {
  const { phase, controller, requests } = context.dc;
  if (phase !== "ready") return "synchronising members";
  if (isWriting(context) || requests.queue.length > 0) return "a change of the configuration is being written";
  const { transition, rescheduleReason, schedulerRun, revalidation, isPlanned } = controller;
  if (rescheduleReason !== undefined || revalidation)
    return transition ? describeTransition(transition) : (rescheduleReason ?? revalidation?.reason.text);
  if (schedulerRun) return schedulerRun.reason;
  return isPlanned || context.state.status.schedulerError ? undefined : "the DC waits for absent nodes";
}
