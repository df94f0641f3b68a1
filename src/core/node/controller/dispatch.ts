/**
 * Dispatches the ready actions of a transition to the executors and the fencer.
 *
 * Never: an action that could activate a resource is sent before every member has recorded it as pending.
 */

import { forgettingChanges } from "../../cib/operations/migrations.js";
import { migrationEndpoints } from "../../cib/operations/operation-result.js";
import { lastFailureKey, type OperationRecord, operationKey } from "../../cib/status.js";
import { clearingChanges, type StatusChange } from "../../cib/status-changes.js";
import { invariant } from "../../model/invariant.js";
import { withEntry } from "../../model/records.js";
import { type Action, type ClearAction, describeAction, type ResourceAction } from "../../resources/scheduler/graph.js";
import { recordsToClear } from "../../resources/transition/clear-history.js";
import { actionStarted, readyActions, type Transition } from "../../resources/transition/transition.js";
import { isQuorate } from "../context/queries.js";
import { dispatchFenceAction } from "../fencer/dispatch.js";
import { journalDispatchedActions } from "../journal/dc-events.js";
import { changeStatus } from "../replication/broadcast.js";
import { completeAction } from "./abort.js";
import { isDelayed } from "./backoff.js";
import { callKey } from "./call-key.js";
import { adoptInFlightAction, dropInFlightActions, isReadOnly } from "./in-flight-actions.js";
import { awaitProviderSwitch } from "./provider-switch.js";
import { beginRetry, retriedFailureChanges } from "./retries.js";
import { currentSchedulerInput } from "./scheduler-input.js";
import { lockChanges } from "./shutdown-locks.js";
import { awaitStartDelay, endStartDelays } from "./start-delay.js";
import type { StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/** Bounds the duration of a step. A large transition has thousands of actions that are ready at once. */
const ACTIONS_PER_STEP = 32;

/**
 * Returns whether this step has dispatched as many actions as it may. If so, the node must be stepped again at once.
 */
export function isDispatchLimitReached(context: StepContext): boolean {
  return context.dispatched >= ACTIONS_PER_STEP;
}

/** Dispatches the actions whose dependencies are met. Returns false if there were none. */
export function dispatchReadyActions(context: StepContext, transition: Transition): boolean {
  const mustWait = (action: Action) =>
    isDelayed(context, action) || awaitProviderSwitch(context, action) || awaitStartDelay(context, action);
  const ready = readyActions(transition, mustWait).slice(0, ACTIONS_PER_STEP - context.dispatched);
  if (ready.length === 0) return false;
  context.dispatched += ready.length;
  setControllerState(context, {
    transition: ready.reduce((next, action) => actionStarted(next, action.id), transition),
  });
  endStartDelays(context, ready);
  journalDispatchedActions(context, ready);
  dispatchResourceActions(
    context,
    ready.filter((action) => action.kind === "resource"),
  );
  for (const action of ready) {
    if (action.kind === "pseudo") completeAction(context, action.id, true);
    if (action.kind === "clear") dispatchClear(context, action);
    if (action.kind === "fence") dispatchFenceAction(context, action, currentSchedulerInput(context));
  }
  return true;
}

function dispatchResourceActions(context: StepContext, ready: readonly ResourceAction[]): void {
  const actions = ready.filter((action) => !failIfLeaseDenied(context, action));
  const cancels = actions.filter((action) => action.operation === "cancel");
  for (const action of cancels) dispatchCancel(context, action);
  const calls = actions
    .filter((action) => action.operation !== "cancel" && !adoptInFlightAction(context, action))
    .map((action) => ({ action, callId: allocateCallId(context, action) }));
  const readOnly = calls.filter(({ action }) => isReadOnly(action));
  const mutating = calls.filter(({ action }) => !isReadOnly(action));
  sendOperations(
    context,
    readOnly.map(({ action, callId }) => ({ action: action.id, callId })),
  );
  if (mutating.length === 0) return;
  const takeovers = forgetFormerHolders(
    context,
    mutating.map(({ action }) => action),
  );
  changeStatus(
    context,
    takeovers.concat(
      mutating.flatMap(({ action, callId }) => [
        ...clearCancelledMonitors(context, action),
        ...lockChanges(context.state.status, action),
        buildPendingRecord(action, callId, context.now.wall),
      ]),
    ),
    { kind: "execute", calls: mutating.map(({ action, callId }) => ({ action: action.id, callId })) },
  );
}

/**
 * Fails an action that would activate a leased address without quorum, and returns true if it did.
 *
 * Without quorum the scheduler does not move a leased address, but it may restart it in place or finish a migration.
 * The failure does not trigger a scheduler run, which could produce the same action again in an endless loop.
 */
function failIfLeaseDenied(context: StepContext, { id, operation, resource, node, params }: ResourceAction): boolean {
  if (params.CRM_meta_requires !== "lease" || !ACTIVATING_OPERATIONS.has(operation) || isQuorate(context.state))
    return false;
  context.trace(
    "warn",
    "operation.lease-denied",
    { action: `${operation}:${resource}@${node}` },
    `cannot run ${operation} of ${resource} on ${node}: a leased address needs quorum`,
  );
  completeAction(context, id, false);
  return true;
}

const ACTIVATING_OPERATIONS: ReadonlySet<string> = new Set(["start", "migrate_from"]);

/**
 * Removes the records of absent nodes for the leased addresses that are about to start. The end of their leases has
 * proved the stop. That must stay known when the leases run again, after a restart or the loss of another node.
 */
function forgetFormerHolders({ state: { status } }: StepContext, actions: readonly ResourceAction[]): StatusChange[] {
  const addresses = actions.flatMap(({ operation, params, resource }) =>
    operation === "start" && params.CRM_meta_requires === "lease" ? resource : [],
  );
  if (addresses.length === 0 || !status.leases?.expired) return [];
  return Object.entries(status.nodes).flatMap(([node, before]) => {
    if (before.state !== "lost" && before.state !== "left") return [];
    const records = Object.entries(before.operations);
    const kept = records.filter(([, { resource }]) => !addresses.includes(resource));
    if (kept.length === records.length) return [];
    return { kind: "node", node, status: { ...before, operations: Object.fromEntries(kept) } };
  });
}

/**
 * Returns the changes that remove the records of the monitors that a promote or demote cancels. Otherwise the next
 * scheduler run would assume that they are active. A stop needs no such cleanup: its record implies the cancellation,
 * and the monitor records keep the earlier results.
 */
function clearCancelledMonitors(
  context: StepContext,
  { node, resource, operation }: ResourceAction,
): readonly StatusChange[] {
  if (operation !== "promote" && operation !== "demote") return [];
  const keys = Object.entries(context.state.status.nodes[node]?.operations ?? {})
    .filter(([key, record]) => record.resource === resource && record.interval > 0 && key !== lastFailureKey(resource))
    .map(([key]) => key);
  return clearingChanges(node, { attributes: [], operations: keys });
}

function dispatchClear(context: StepContext, action: ClearAction): void {
  const status = context.state.status.nodes[action.node];
  const changes = status && [
    ...forgettingChanges(context.state.status.nodes, action.node, recordsToClear(action, status)),
    ...beginRetry(context, action),
    ...retriedFailureChanges(context.state.status, action),
  ];
  if (changes) changeStatus(context, changes, { kind: "nothing" });
  completeAction(context, action.id, true);
}

function allocateCallId(context: StepContext, action: ResourceAction): number {
  const callId = context.dc.controller.nextCallId ?? firstCallId(context);
  setControllerState(context, {
    nextCallId: callId + 1,
    calls: withEntry(context.dc.controller.calls, callKey(action.node, callId, action), action.id),
  });
  return callId;
}

/**
 * Returns a call id above that of every recorded or running call, so that call ids order operations across nodes, which
 * clocks cannot.
 */
function firstCallId(context: StepContext): number {
  let highest = Math.max(0, ...Object.values(context.dc.reports).map(({ highestCallId }) => highestCallId));
  for (const { operations } of Object.values(context.state.status.nodes))
    for (const { callId } of Object.values(operations)) highest = Math.max(highest, callId);
  return highest + 1;
}

function buildPendingRecord(action: ResourceAction, callId: number, wallNowMs: number): StatusChange {
  const { resource, agent, operation, interval, expectedRc, digest } = action;
  const record: OperationRecord = {
    resource,
    agent,
    operation,
    interval,
    callId,
    outcome: "pending",
    rc: 0,
    expectedRc,
    exitReason: "",
    lastRcChange: wallNowMs,
    execMs: 0,
    queueMs: 0,
    digest,
    ...migrationEndpoints(action),
  };
  return { kind: "operation", node: action.node, key: operationKey(resource, operation, interval), record };
}

/** Sends operations to their executors. Any that can change a resource must already be pending on every member. */
export function sendOperations(
  context: StepContext,
  calls: readonly { readonly action: number; readonly callId: number }[],
): void {
  for (const { action: id, callId } of calls) {
    const action = context.dc.controller.transition?.graph.actions.find((candidate) => candidate.id === id);
    invariant(action?.kind === "resource", "a dispatched action must belong to the current transition", { id });
    const { resource, agent, operation, interval, timeoutMs, params, expectedRc, digest } = action;
    const spec = { resource, agent, operation, interval, timeoutMs, params };
    const fields = { action: `${operation}:${action.instance}@${action.node}`, interval: interval || undefined };
    context.trace(
      operation === "monitor" ? "debug" : "info",
      "operation.dispatched",
      fields,
      `dispatching ${describeAction(action)}`,
    );
    context.send([action.node], {
      kind: "execute",
      view: context.dc.view.id,
      callId,
      operation: spec,
      expectedRc,
      digest,
    });
  }
}

function dispatchCancel(context: StepContext, action: ResourceAction): void {
  const { node, resource, interval } = action;
  const operation = action.params.CRM_meta_name ?? "monitor";
  dropInFlightActions(context, action);
  context.send([node], { kind: "cancel", view: context.dc.view.id, resource, operation, interval });
  const keys = [operationKey(resource, operation, interval)];
  changeStatus(context, [{ kind: "clear-operations", node, keys }], { kind: "nothing" });
  completeAction(context, action.id, true);
}
