/**
 * Dispatches the ready actions of a transition to the executors and the fencer.
 *
 * Never: an action that could activate a resource is sent before every member has recorded it as pending.
 */

import { leavesRecord, migrationEndpoints } from "../../cib/operation-result.js";
import { lastFailureKey, type OperationRecord, operationKey } from "../../cib/status.js";
import { clearingChanges, type StatusChange } from "../../cib/status-changes.js";
import { invariant } from "../../model/invariant.js";
import { describeAction, type ForgetAction, type ResourceAction } from "../../scheduler/graph.js";
import { recordsToClear } from "../../transition/clear-history.js";
import { actionStarted, readyActions, type Transition } from "../../transition/transition.js";
import { isQuorate } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { fence } from "../fencer/dispatch.js";
import { journalOrders } from "../journal/dc-events.js";
import { changeStatus } from "../replication/broadcast.js";
import { callKey, completeAction } from "./abort.js";
import { isDelayed } from "./backoff.js";
import { goOnWith, overtake } from "./in-flight-actions.js";
import { scheduleInput } from "./scheduler-input.js";
import { setControllerState } from "./writer.js";

/** Bounds the duration of a step. A large transition has thousands of actions that are ready at once. */
const ACTIONS_PER_STEP = 32;

/** If true, the node must be stepped again at once. */
export function isDispatchLimitReached(turn: StepContext): boolean {
  return turn.dispatched >= ACTIONS_PER_STEP;
}

/** Starts what is ready; false when nothing was. */
export function dispatch(turn: StepContext, walk: Transition): boolean {
  const ready = readyActions(walk, (action) => isDelayed(turn, action)).slice(0, ACTIONS_PER_STEP - turn.dispatched);
  if (ready.length === 0) return false;
  turn.dispatched += ready.length;
  setControllerState(turn, { walk: ready.reduce((next, action) => actionStarted(next, action.id), walk) });
  journalOrders(turn, ready);
  order(
    turn,
    ready.filter((action) => action.kind === "resource"),
  );
  for (const action of ready) {
    if (action.kind === "pseudo") completeAction(turn, action.id, true);
    if (action.kind === "forget") forget(turn, action);
    if (action.kind === "fence") fence(turn, action, scheduleInput(turn));
  }
  return true;
}

function order(turn: StepContext, ready: readonly ResourceAction[]): void {
  const actions = ready.filter((action) => !isWithoutLease(turn, action));
  const cancels = actions.filter((action) => action.operation === "cancel");
  for (const action of cancels) orderCancel(turn, action);
  const calls = actions
    .filter((action) => action.operation !== "cancel" && !goOnWith(turn, action))
    .map((action) => ({ action, callId: takeCallId(turn, action) }));
  const harmless = calls.filter(({ action }) => changesNothing(action));
  const intents = calls.filter(({ action }) => !changesNothing(action));
  orderCalls(
    turn,
    harmless.map(({ action, callId }) => ({ action: action.id, callId })),
  );
  if (intents.length === 0) return;
  changeStatus(
    turn,
    intents.flatMap(({ action, callId }) => [...endedMonitors(turn, action), intentOf(action, callId, turn.now.wall)]),
    { kind: "execute", calls: intents.map(({ action, callId }) => ({ action: action.id, callId })) },
  );
}

/**
 * The scheduler gives a leased address no new place without quorum, but may restart it where it is, or end a migration. Nothing is decided anew
 * because of that: the same could come out again, without end.
 */
function isWithoutLease(turn: StepContext, { id, operation, resource, node, params }: ResourceAction): boolean {
  if (params.CRM_meta_requires !== "lease" || !ARRIVALS.has(operation) || isQuorate(turn.state)) return false;
  turn.trace(
    "warn",
    "operation.lease-denied",
    { action: `${operation}:${resource}@${node}` },
    `no ${operation} of ${resource} on ${node}: there is no quorum, so it gets no lease`,
  );
  completeAction(turn, id, false);
  return true;
}

const ARRIVALS: ReadonlySet<string> = new Set(["start", "migrate_from"]);

function changesNothing(action: ResourceAction): boolean {
  return action.operation === "monitor" || !leavesRecord(action);
}

/**
 * What recurs no longer must not look as if it did to whoever decides next. A stop says that by itself, and what was found before it
 * is told by those records.
 */
function endedMonitors(turn: StepContext, { node, resource, operation }: ResourceAction): readonly StatusChange[] {
  if (operation !== "promote" && operation !== "demote") return [];
  const keys = Object.entries(turn.state.table.nodes[node]?.operations ?? {})
    .filter(([key, record]) => record.resource === resource && record.interval > 0 && key !== lastFailureKey(resource))
    .map(([key]) => key);
  return clearingChanges(node, { attributes: [], operations: keys });
}

function forget(turn: StepContext, action: ForgetAction): void {
  const status = turn.state.table.nodes[action.node];
  if (status) changeStatus(turn, clearingChanges(action.node, recordsToClear(action, status)), { kind: "nothing" });
  completeAction(turn, action.id, true);
}

function takeCallId(turn: StepContext, action: ResourceAction): number {
  const callId = turn.dc.nextCallId ?? firstCallId(turn);
  setControllerState(turn, {
    nextCallId: callId + 1,
    calls: { ...turn.dc.calls, [callKey(action.node, callId, action)]: action.id },
  });
  return callId;
}

/** Higher than every recorded or running call, so that call ids order operations across nodes, which clocks cannot. */
function firstCallId(turn: StepContext): number {
  let highest = Math.max(0, ...Object.values(turn.dc.reports).map(({ highestCallId }) => highestCallId));
  for (const { operations } of Object.values(turn.state.table.nodes)) {
    for (const { callId } of Object.values(operations)) highest = Math.max(highest, callId);
  }
  return highest + 1;
}

function intentOf(action: ResourceAction, callId: number, now: number): StatusChange {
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
    lastRcChange: now,
    execMs: 0,
    queueMs: 0,
    digest,
    ...migrationEndpoints(action),
  };
  return { kind: "operation", node: action.node, key: operationKey(resource, operation, interval), record };
}

/** Every member has the intent: the nodes are told. */
export function orderCalls(
  turn: StepContext,
  calls: readonly { readonly action: number; readonly callId: number }[],
): void {
  for (const { action: id, callId } of calls) {
    const action = turn.dc.walk?.graph.actions.find((candidate) => candidate.id === id);
    invariant(action?.kind === "resource", "a transition waits for what it ordered", { id });
    const { resource, agent, operation, interval, timeoutMs, params, expectedRc, digest } = action;
    const spec = { resource, agent, operation, interval, timeoutMs, params };
    const fields = { action: `${operation}:${action.instance}@${action.node}`, interval: interval || undefined };
    turn.trace(
      operation === "monitor" ? "debug" : "info",
      "operation.dispatched",
      fields,
      `orders ${describeAction(action)}`,
    );
    turn.send([action.node], { kind: "execute", view: turn.dc.view.id, callId, operation: spec, expectedRc, digest });
  }
}

function orderCancel(turn: StepContext, action: ResourceAction): void {
  const { node, resource, interval } = action;
  const operation = action.params.CRM_meta_name ?? "monitor";
  overtake(turn, action);
  turn.send([node], { kind: "cancel", view: turn.dc.view.id, resource, operation, interval });
  const keys = [operationKey(resource, operation, interval)];
  changeStatus(turn, [{ kind: "forget-operations", node, keys }], { kind: "nothing" });
  completeAction(turn, action.id, true);
}
