/**
 * Tracks operations that outlive an aborted transition.
 *
 * An aborted transition waits briefly for its running operations, because most are short. It does not wait for all: a
 * database that takes a minute to start must not delay the recovery of an address.
 *
 * The scheduler sees such operations as pending records. It schedules a pending start again, so that dependent actions
 * wait for it. If the next transition contains the same action, it adopts the running operation and dispatches nothing.
 * An operation that changes a resource is recognized by its pending record, which outlasts a change of the DC. Its
 * parameters do not matter: its result has the old digest, so the next scheduler run applies any change.
 *
 * Never: a transition ends during a migration, whose two halves belong together; or while an operation is waiting for
 * the members to acknowledge its pending record.
 */

import { isSameAgent } from "../../cib/configuration.js";
import { isRecordedInStatus } from "../../cib/operations/operation-result.js";
import { operationKey } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import { getOwn, withoutKey } from "../../model/records.js";
import { type Cause, traceCause } from "../../model/trace.js";
import type { Action, ResourceAction } from "../../resources/scheduler/graph.js";
import { runningActions, type Transition } from "../../resources/transition/transition.js";
import { callKey } from "./call-key.js";
import type { DcState, StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/** How long an aborted transition waits for its running operations. */
const ABORT_WAIT_MS: Millis = 200;

export function startAbortTimer(context: StepContext): void {
  setControllerState(context, { abortDeadline: context.now.mono + ABORT_WAIT_MS });
}

/** Returns the monotonic time at which an aborted transition stops waiting for its actions, or Infinity. */
export function abortTimerDeadline({ controller: { transition, abortDeadline } }: DcState, steppedAt: number): number {
  return transition?.aborted !== undefined && abortDeadline > steppedAt ? abortDeadline : Number.POSITIVE_INFINITY;
}

/** Returns true if an aborted transition must still wait for this running action. */
export function mustWaitFor({ dc, now }: StepContext, action: Action): boolean {
  if (action.kind === "fence") return false;
  if (now.mono < dc.controller.abortDeadline || action.kind !== "resource" || action.operation.startsWith("migrate_"))
    return true;
  return Object.values(dc.replication.pendingBroadcasts).some(({ then }) => then.kind === "execute");
}

/** Moves the running operations of a finished transition to `inFlightActions`. */
export function trackInFlightActions(context: StepContext, transition: Transition): void {
  const running = new Map(
    runningActions(transition).flatMap((each) => (each.kind === "resource" ? [[each.id, each]] : [])),
  );
  const inFlight = Object.entries(context.dc.controller.calls).flatMap(([key, id]) => {
    const action = running.get(id);
    return action ? [[key, action] as const] : [];
  });
  setControllerState(context, {
    calls: {},
    inFlightActions: { ...context.dc.controller.inFlightActions, ...Object.fromEntries(inFlight) },
  });
}

/**
 * Attaches `action` to the same operation if that is already running, and returns true. Otherwise the caller
 * dispatches the action, which supersedes the resource's in-flight operations on that node.
 */
export function adoptInFlightAction(context: StepContext, action: ResourceAction): boolean {
  const key = findRunningCall(context, action);
  if (key === undefined) {
    dropInFlightActions(context, action);
    return false;
  }
  setControllerState(context, {
    calls: { ...context.dc.controller.calls, [key]: action.id },
    inFlightActions: withoutKey(context.dc.controller.inFlightActions, key),
  });
  return true;
}

export function isInFlight(context: StepContext, action: ResourceAction): boolean {
  return findRunningCall(context, action) !== undefined;
}

/** Returns whether the operation changes no resource, and therefore gets no pending record. */
export function isReadOnly(action: ResourceAction): boolean {
  return action.operation === "monitor" || !isRecordedInStatus(action);
}

/** Returns the `callKey` of the running operation that does the work of `action`. */
function findRunningCall({ dc, state }: StepContext, action: ResourceAction): string | undefined {
  if (isReadOnly(action) || action.interval > 0)
    return Object.entries(dc.controller.inFlightActions).find(([, inFlight]) => isSameAction(inFlight, action))?.[0];
  const { node, resource, operation } = action;
  const operations = state.status.nodes[node]?.operations ?? {};
  const record = operations[operationKey(resource, operation, 0)];
  if (record?.outcome !== "pending") return undefined;
  if (operation === "reload-agent" && record.digest !== action.digest) return undefined;
  const isSuperseded = Object.values(operations).some(
    (other) => other.resource === resource && other.outcome === "pending" && other.callId > record.callId,
  );
  return isSuperseded ? undefined : callKey(node, record.callId, record);
}

/** Stops tracking the resource's in-flight operations on the node: a cancelled operation may never report a result. */
export function dropInFlightActions(context: StepContext, { node, resource }: ResourceAction): void {
  const entries = Object.entries(context.dc.controller.inFlightActions);
  const others = entries.filter(([, inFlight]) => inFlight.node !== node || inFlight.resource !== resource);
  if (others.length < entries.length) setControllerState(context, { inFlightActions: Object.fromEntries(others) });
}

function isSameOperation(a: ResourceAction, b: ResourceAction): boolean {
  return a.node === b.node && a.resource === b.resource && a.operation === b.operation && a.interval === b.interval;
}

function isSameAction(a: ResourceAction, b: ResourceAction): boolean {
  return (
    isSameOperation(a, b) && isSameAgent(a.agent, b.agent) && JSON.stringify(a.params) === JSON.stringify(b.params)
  );
}

/** Returns whether the transition would change a resource again with an operation that has just finished. */
function wouldRepeat({ graph, progress }: Transition, finished: ResourceAction): boolean {
  return (
    !isReadOnly(finished) &&
    graph.actions.some(
      (action) =>
        action.kind === "resource" && isSameOperation(action, finished) && progress.stateOf(action.id) === "waiting",
    )
  );
}

/**
 * Handles the result of an in-flight operation, identified by its `callKey`. Returns true if the current transition can
 * continue, in which case the scheduler runs again when it ends.
 */
export function completeInFlightAction(context: StepContext, key: string, result: Cause): boolean {
  const { inFlightActions, transition } = context.dc.controller;
  const finished = getOwn(inFlightActions, key);
  if (!finished) return false;
  setControllerState(context, {
    inFlightActions: withoutKey(inFlightActions, key),
    lastInFlightResult: transition && traceCause(context, result),
  });
  return transition !== undefined && !wouldRepeat(transition, finished);
}
