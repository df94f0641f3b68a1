/**
 * Keeps slow actions from delaying work that does not depend on them. The stop of a proxy is slow if it waits for a
 * drain, and that of an address if it waits for a provider. Fencing counts as slow in a cluster with leases.
 *
 * A transition lasts as long as its slowest action, so it is aborted when only slow actions remain. If the whole next
 * graph waits for them, the cluster counts as idle for shutdowns and for requests that the graph does not affect.
 */

import { HELD_CONNECTIONS_ATTRIBUTE } from "../../addresses/handover/settings.js";
import { isDrainingStop } from "../../cib/agent-traits.js";
import { awaitsRestartResult, isTestedRestart } from "../../cib/health/restart-results.js";
import { type OneShotRequest, pendingRequests } from "../../cib/status.js";
import { cause } from "../../model/trace.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { belongsTo } from "../../resources/scheduler/compile/policy.js";
import type { Action, TransitionGraph } from "../../resources/scheduler/graph.js";
import { describeSuspension } from "../../resources/scheduler/suspension.js";
import {
  actionEnded,
  actionStarted,
  anyReady,
  readyActions,
  runningActions,
  type Transition,
} from "../../resources/transition/transition.js";
import { usesLeases } from "../leases/addresses.js";
import { abortTransition } from "./abort.js";
import { isInFlight } from "./in-flight-actions.js";
import { waitsOnlyForProvider, waitsWithoutLimit } from "./provider-switch.js";
import { currentSchedulerInput } from "./scheduler-input.js";
import type { StepContext } from "./state.js";

/**
 * Aborts a transition that has made progress and now only waits for slow actions, and returns whether it did. Call it when
 * no action can start.
 */
export function abortIfOnlySlowActions(context: StepContext, transition: Transition): boolean {
  if (transition.aborted !== undefined) return false;
  const running = runningActions(transition);
  if (running.length === 0 || running.some((action) => !isSlow(context, action))) return false;
  const { graph, progress } = transition;
  // Notifications leave the status as it is, so the next graph would repeat them.
  const progressed = graph.actions.some(
    (action) => action.kind === "resource" && action.operation !== "notify" && progress.stateOf(action.id) === "done",
  );
  if (!progressed && context.dc.controller.lastInFlightResult === undefined) return false;
  const reason = running.some(({ kind }) => kind === "fence")
    ? cause("only-fencing-left", [], "the remaining actions wait for fencing")
    : cause("only-drains-left", [], "the remaining actions wait for a drain");
  abortTransition(context, reason);
  return true;
}

/** Returns whether a transition that has not begun can do nothing before a node has been fenced or a drain has ended. */
export function waitsOnlyForSlowActions(context: StepContext, transition: Transition): boolean {
  if (!transition.graph.actions.some((action) => isSlow(context, action))) return false;
  for (let current = transition; ;) {
    const ready = readyActions(current).filter(
      (action) => (action.kind === "fence" && action.action === "on") || !isSlow(context, action),
    );
    if (ready.length === 0) return true;
    if (ready.some(({ kind }) => kind !== "pseudo")) return false;
    for (const { id } of ready) current = actionEnded(actionStarted(current, id), id, true);
  }
}

/** Returns whether a running transition can do nothing before a drain has ended, or a provider has switched. */
export function waitsOnlyForDrains(context: StepContext, transition: Transition): boolean {
  const running = runningActions(transition);
  if (running.length === 0) return waitsOnlyForProvider(context, transition);
  return running.every((action) => isDraining(context, action)) && !anyReady(transition);
}

function isSlow(context: StepContext, action: Action): boolean {
  if (action.kind === "fence") return usesLeases(context.state);
  return isDraining(context, action) || waitsWithoutLimit(context, action);
}

/** Returns whether the action is the stop of a proxy that has begun, on a node that reports a drain. */
function isDraining(context: StepContext, action: Action): boolean {
  if (action.kind !== "resource" || !isDrainingStop(action) || !isInFlight(context, action)) return false;
  const names = Object.keys(context.state.status.nodes[action.node]?.attributes ?? {});
  return names.some((name) => name.startsWith(HELD_CONNECTIONS_ATTRIBUTE));
}

/** Returns the requests that the graph may still have to carry out. */
export function unfinishedRequests(context: StepContext, { actions }: TransitionGraph): readonly OneShotRequest[] {
  const requests = pendingRequests(context.state.status);
  const testing = requests.filter((request) => awaitsTest(context, request));
  if (actions.length === 0 || requests.length === 0) return testing;
  const instances = tryView(currentSchedulerInput(context))?.observation.instances;
  if (!instances) return requests;
  const changing = new Set(actions.flatMap((action) => (action.kind === "resource" ? [action.resource] : [])));
  return requests.filter(
    (request) =>
      request.kind === "fence" ||
      testing.includes(request) ||
      instances.some((instance) => belongsTo(instance, request.resource) && changing.has(instance.historyId)),
  );
}

/** Returns whether a restart waits for a node's test. Maintenance may pause the checks that the test waits for. */
function awaitsTest(context: StepContext, request: OneShotRequest): boolean {
  if (!isTestedRestart(request) || !awaitsRestartResult(context.state.status, request)) return false;
  const view = tryView(currentSchedulerInput(context));
  const exists = view?.observation.instances.some(
    (instance) => instance.resource.clone?.id === request.test.clone && belongsTo(instance, request.resource),
  );
  return view !== undefined && exists === true && describeSuspension(view, request.resource) === undefined;
}
