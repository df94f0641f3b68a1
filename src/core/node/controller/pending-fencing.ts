/**
 * Keeps slow or failing fencing from holding up a cluster with leases, where most work does not depend on it.
 *
 * A transition with a fence action lasts as long as the fencing. So it is aborted when it has done everything else, and
 * a graph in which everything waits for fencing counts as idle for shutdowns and for requests that it does not affect.
 */

import type { OneShotRequest } from "../../cib/status.js";
import { cause } from "../../model/trace.js";
import { tryView } from "../../scheduler/checked-view.js";
import { belongsTo } from "../../scheduler/compile/policy.js";
import type { TransitionGraph } from "../../scheduler/graph.js";
import {
  actionEnded,
  actionStarted,
  readyActions,
  runningActions,
  type Transition,
} from "../../transition/transition.js";
import { usesLeases } from "../leases/addresses.js";
import { abortTransition } from "./abort.js";
import { currentSchedulerInput } from "./scheduler-input.js";
import type { StepContext } from "./state.js";

/**
 * Aborts a transition that has made progress and now only waits for fencing, and returns whether it did. Call it when
 * no action can start.
 */
export function abortIfOnlyFencing(context: StepContext, transition: Transition): boolean {
  if (transition.aborted !== undefined || !usesLeases(context.state)) return false;
  const running = runningActions(transition);
  if (running.length === 0 || running.some(({ kind }) => kind !== "fence")) return false;
  const { graph, progress } = transition;
  // Notifications leave the status as it is, so the next graph would repeat them.
  const progressed = graph.actions.some(
    (action) => action.kind === "resource" && action.operation !== "notify" && progress.stateOf(action.id) === "done",
  );
  if (!progressed && context.dc.controller.lastInFlightResult === undefined) return false;
  abortTransition(context, cause("only-fencing-left", [], "the remaining actions wait for fencing"));
  return true;
}

/** Returns whether a transition that has not begun can do nothing before a node has been fenced. */
export function waitsOnlyForFencing(context: StepContext, transition: Transition): boolean {
  if (!usesLeases(context.state)) return false;
  for (let current = transition; ; ) {
    const ready = readyActions(current).filter((action) => action.kind !== "fence" || action.action === "on");
    if (ready.length === 0) return true;
    if (ready.some(({ kind }) => kind !== "pseudo")) return false;
    for (const { id } of ready) current = actionEnded(actionStarted(current, id), id, true);
  }
}

/** Returns the requests that the graph may still have to carry out. */
export function unfinishedRequests(context: StepContext, { actions }: TransitionGraph): readonly OneShotRequest[] {
  const requests = context.state.status.oneShotRequests;
  if (actions.length === 0 || requests.length === 0) return [];
  const instances = tryView(currentSchedulerInput(context))?.observation.instances;
  if (!instances) return requests;
  const changing = new Set(actions.flatMap((action) => (action.kind === "resource" ? [action.resource] : [])));
  return requests.filter(
    (request) =>
      request.kind === "fence" ||
      instances.some((instance) => belongsTo(instance, request.resource) && changing.has(instance.historyId)),
  );
}
