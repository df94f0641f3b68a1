/**
 * The DC's second duty: decide, and have it carried out.
 *
 * A change makes a decision wanted. While a transition is under way it is aborted (nothing new starts), and the next
 * decision waits for what runs already; only a shot does not hold it up, since it goes on by itself and the next graph
 * needs it just the same.
 * Never: an action that could make something active, or a shot, is ordered before every member has its intent.
 */

import {
  pendingMigrationsTo,
  reprobeChanges,
  unconfirmedAtTarget,
  unconfirmedFromSource,
} from "../../cib/migrations.js";
import { leavesRecord, migrationEndpoints } from "../../cib/operation-result.js";
import { clusterProperty } from "../../cib/options/registry.js";
import {
  describeSchedulerError,
  lastFailureKey,
  type NodeStatus,
  type OperationRecord,
  operationKey,
} from "../../cib/status.js";
import { clearingChanges, type StatusChange } from "../../cib/status-changes.js";
import { fencerDeadline, nextFencingTry } from "../../fencing/fencer.js";
import type { FencerState } from "../../fencing/fencer-state.js";
import { memberNames } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import { invariant } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import { cause, storedText, traceCause } from "../../model/trace.js";
import type { TransitionPlan } from "../../planner/scheduler-job.js";
import { tryView } from "../../scheduler/checked-view.js";
import { instanceViews } from "../../scheduler/current.js";
import {
  type Change,
  changeCode,
  describeAction,
  type ForgetAction,
  type ResourceAction,
  type SummaryLine,
} from "../../scheduler/graph.js";
import { clusterOptions } from "../../scheduler/resolve/cluster-options.js";
import type { TableFacts } from "../../scheduler/table-input.js";
import { recordsToClear } from "../../transition/clear-history.js";
import {
  actionStarted,
  anyReady,
  beginTransition,
  isComplete,
  isFinished,
  readyActions,
  runningActions,
  type Transition,
} from "../../transition/transition.js";
import type { DcState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { driveFencer, fence } from "../fencer/dispatch.js";
import { journalDecision, journalEnd, journalOrders } from "../journal/dc-events.js";
import { journal } from "../journal/replication.js";
import { isQuorate } from "../quorum/quorum-status.js";
import { passOver } from "../quorum/uncommitted-members.js";
import { changeStatus } from "../replication/broadcast.js";
import { abortTransition, callKey, endAction } from "./abort.js";
import { backoffDeadline, endIfOnlyDelayed, isDelayed, retryDelay } from "./backoff.js";
import { goOnWith, isWaitedFor, leaveBehind, overtake, patienceDeadline } from "./in-flight-actions.js";
import { lookAgainAt } from "./interrupted-migrations.js";
import { askAgain, endSecondThought, takeSecondThought } from "./revalidation.js";
import { scheduleInput } from "./scheduler-input.js";

/** More than clocks drift between two decisions: somebody has set the clock. */
const CLOCK_SET_MS = 5000;

/** Bounds the duration of a step. A large transition has thousands of actions that are ready at once. */
const ACTIONS_PER_STEP = 32;

/** If true, the node must be stepped again at once. */
export function isDispatchLimitReached(turn: StepContext): boolean {
  return turn.dispatched >= ACTIONS_PER_STEP;
}

/** Decides and orders as far as is possible now. */
export function advanceTransition(turn: StepContext): void {
  while (turn.state.dc?.phase === "ready" && !isDispatchLimitReached(turn)) {
    askAgain(turn);
    const walk = turn.dc.walk;
    if (walk && !canFinish(turn, walk)) {
      if (!dispatch(turn, walk) && !endIfOnlyDelayed(turn, walk)) return;
    } else if (walk) {
      finish(turn, walk);
    } else if (turn.dc.wanted !== undefined && turn.dc.thinking === undefined) {
      decide(turn, turn.dc.wanted);
    } else {
      return;
    }
  }
}

function canFinish(turn: StepContext, walk: Transition): boolean {
  if (walk.aborted === undefined) return isFinished(walk);
  return !anyReady(walk) && !runningActions(walk).some((action) => isWaitedFor(turn, action));
}

function finish(turn: StepContext, walk: Transition): void {
  const how = isComplete(walk)
    ? "complete"
    : walk.aborted === undefined
      ? "ended with failures"
      : `stopped: ${walk.aborted}`;
  const outcome = isComplete(walk) ? "complete" : walk.aborted === undefined ? "failed" : "aborted";
  const abortCause = outcome === "aborted" ? storedText(walk.aborted ?? "") : undefined;
  turn.trace("info", `transition.${outcome}`, { id: walk.id, cause: abortCause }, `${walk.id} ${how}`);
  journalEnd(turn, walk, walk.aborted);
  endSecondThought(turn);
  leaveBehind(turn, walk);
  const acted = walk.graph.actions.some((action) => action.kind !== "pseudo");
  const done =
    isComplete(walk) && acted
      ? traceCause(turn, cause("transition-complete", [], "the transition is complete"))
      : undefined;
  turn.updateDc({
    walk: undefined,
    wanted: turn.dc.wanted ?? turn.dc.endedMeanwhile ?? done,
    endedMeanwhile: undefined,
  });
}

function decide(turn: StepContext, why: string): void {
  turn.updateDc({ wanted: undefined });
  passOver(turn);
  const input = scheduleInput(turn);
  const patience = waitsForNodes(turn, input);
  if (patience > 0) {
    turn.updateDc({ recheckAt: turn.now.mono + patience });
    return;
  }
  const ticket = turn.takeTicket();
  turn.updateDc({ thinking: { ticket, why }, basis: input, clockOffset: clockOffset(turn) });
  turn.emit({ kind: "think", ticket, question: { kind: "decide", input } });
}

/** The scheduler's answer. What it rests on may have changed meanwhile: then it is asked again. */
export function takeDecision(turn: StepContext, ticket: number, decision: TransitionPlan): void {
  if (takeSecondThought(turn, ticket, decision)) return;
  const { thinking, wanted } = turn.dc;
  if (thinking?.ticket !== ticket) return;
  turn.updateDc({ thinking: undefined, schedulerFailures: 0 });
  reportSchedulerError(turn, decision.error);
  if (wanted === undefined) follow(turn, decision, thinking.why);
}

/** Leaves all resources as they are. The scheduler runs again after the next change, or after a backoff. */
export function takeSchedulerFailure(turn: StepContext, ticket: number, error: string): void {
  if (takeSecondThought(turn, ticket, undefined) || turn.dc.thinking?.ticket !== ticket) return;
  const schedulerFailures = turn.dc.schedulerFailures + 1;
  turn.updateDc({ thinking: undefined, schedulerFailures, recheckAt: turn.now.mono + retryDelay(schedulerFailures) });
  reportSchedulerError(turn, error);
}

/** Updates status, journal and log when the error changes. Undefined: the scheduler works. */
function reportSchedulerError(turn: StepContext, error: string | undefined): void {
  if (error === turn.state.table.schedulerError) return;
  const event = { kind: "scheduler", ...(error === undefined ? {} : { error }) } as const;
  changeStatus(turn, [event], { kind: "nothing" });
  journal(turn, event);
  turn.trace(
    error === undefined ? "info" : "error",
    error === undefined ? "transition.scheduler-recovered" : "transition.scheduler-failed",
    {},
    describeSchedulerError(error),
  );
}

function follow(turn: StepContext, decision: TransitionPlan, why: string): void {
  const targets = decision.graph.actions.flatMap((action) => (action.kind === "fence" ? [action.node] : []));
  driveFencer(turn, { kind: "decided", targets });
  turn.updateDc({ recheckAt: turn.now.mono + recheckDelay(turn, decision) });
  logNewWarnings(turn, decision);
  if (decision.graph.actions.length === 0) {
    settle(turn);
    return;
  }
  const walk = beginTransition(turn.dc.nextWalk, decision.graph);
  turn.updateDc({ walk, nextWalk: walk.id + 1 });
  announce(turn, walk, decision, why);
  journalDecision(turn, walk, decision, why);
}

/** Time until the scheduler runs again without an event; Infinity for never. */
function recheckDelay({ dc, now }: StepContext, { recheckAt = Number.POSITIVE_INFINITY }: TransitionPlan): Millis {
  const interval = clusterProperty(dc.revision.configuration, "cluster-recheck-interval") || Number.POSITIVE_INFINITY;
  // A time that had already passed when the scheduler ran would make the DC spin.
  const isFuture = recheckAt > (dc.basis?.now ?? now.wall);
  return Math.min(interval, isFuture ? Math.max(0, recheckAt - now.wall) : retryDelay(1));
}

function logNewWarnings(turn: StepContext, { warnings }: TransitionPlan): void {
  for (const warning of warnings)
    if (!turn.dc.warnings.includes(warning)) turn.trace("warn", "transition.warning", {}, warning);
  turn.updateDc({ warnings });
}

/**
 * How long to wait for nodes that were never seen. After a start of all some boot more slowly than others: they are
 * given dc-deadtime before they count as lost (and are fenced), and nothing is started that they might be running.
 */
function waitsForNodes(turn: StepContext, { configuration, status, quorate, now }: TableFacts): number {
  const unseen = Object.values(status.nodes).some((node) => node.state === "unseen");
  const until = turn.state.startedAt + clusterProperty(configuration, "dc-deadtime");
  const mayRecover = quorate || clusterOptions(configuration, now)["no-quorum-policy"] === "ignore";
  return unseen && mayRecover ? until - turn.now.mono : 0;
}

function announce(turn: StepContext, walk: Transition, decision: TransitionPlan, why: string): void {
  const clears = decision.graph.actions.filter((action) => action.kind === "forget");
  const forgets = clears.map(describeAction);
  const actions = [
    ...decision.summary.map(changeCode),
    ...clears.map(({ what, resource, node }) => `clear-${what}:${resource}@${node}`),
  ];
  const changes = [...decision.summary.map(describeLine), ...forgets].join("; ") || "look and watch";
  turn.trace(
    "info",
    "transition.started",
    { id: walk.id, cause: storedText(why), actions },
    `${walk.id} begins (${why}): ${changes}`,
  );
  for (const line of decision.summary) {
    const because = line.because.join("; ");
    const fields = { action: changeCode(line), because: line.causes };
    if (because)
      turn.trace("info", "transition.reason", fields, `${walk.id}: ${describeLine(line)} because ${because}`);
  }
}

/** Of what stays where it is there is one place to name. */
const IN_PLACE: readonly Change[] = ["promote", "demote", "reload"];

function describeLine(line: SummaryLine): string {
  const from = line.from === undefined ? "" : ` from ${line.from}`;
  const to = line.to === undefined ? "" : ` to ${line.to}`;
  if (IN_PLACE.includes(line.change) && line.to === line.from) return `${line.change} ${line.subject} on ${line.to}`;
  if (line.change === "start" && line.to !== undefined) return `start ${line.subject} on ${line.to}`;
  if (line.change === "stop" && line.from !== undefined) return `stop ${line.subject} on ${line.from}`;
  return `${line.change} ${line.subject}${from}${to}`;
}

/** Nothing is left to do: wishes are fulfilled (or cannot be), and who wishes to stop may. */
function settle(turn: StepContext): void {
  const status = turn.state.table;
  if (status.wishes.length > 0) {
    changeStatus(turn, [{ kind: "wishes", wishes: [] }], { kind: "nothing" });
    abortTransition(turn, cause("requests-done", [], "what was asked for is done"));
    return;
  }
  const leaving = memberNames(turn.dc.view).filter((node) => status.nodes[node]?.attributes.shutdown !== undefined);
  const drained = leaving
    .filter((name) => isDrained(turn, name))
    .sort((a, b) => Number(a === turn.self) - Number(b === turn.self));
  const arrivals = drained.flatMap((node) => unconfirmedAtTarget(status.nodes, node));
  lookAgainAt(turn, arrivals);
  if (arrivals.length > 0) return;
  const [node] = drained.filter((name) => !isAwaitingMore(turn, name));
  if (node !== undefined) grantShutdown(turn, node);
}

function isAwaitingMore(turn: StepContext, node: NodeName): boolean {
  const coming = pendingMigrationsTo(turn.state.table.nodes, node);
  if (coming.length > 0)
    turn.trace(
      "info",
      "node.shutdown-delayed",
      { node, arriving: coming },
      `${node} cannot stop yet: ${coming.join(", ")} is on its way there`,
    );
  return coming.length > 0;
}

/**
 * Nothing of what the cluster manages can be active there. Something may be, although nothing is left to do: its stop
 * failed and the node cannot be fenced. What an administrator has taken out of our hands may stay.
 */
function isDrained(turn: StepContext, node: NodeName): boolean {
  const view = tryView(scheduleInput(turn));
  if (!view) return false;
  const left = view.resources
    .flatMap(instanceViews)
    .filter((instance) => instance.agent.class !== "stonith" && (instance.managed || instance.blocked))
    .filter((instance) => instance.on.some((active) => active.node === node));
  if (left.length > 0) {
    const ids = left.map((instance) => instance.id).join(", ");
    turn.trace(
      "warn",
      "node.shutdown-blocked",
      { node, active: left.map(({ id }) => id) },
      `${node} cannot stop: ${ids} may still be active there`,
    );
  }
  return left.length === 0;
}

/** It leaves with nothing running: when every member knows that, it may go. */
function grantShutdown(turn: StepContext, node: NodeName): void {
  const known = turn.state.table.nodes[node];
  const granted = Object.values(turn.dc.waiting).some(
    ({ then }) => then.kind === "grant-shutdown" && then.node === node,
  );
  if (granted || !known || known.state === "left") return;
  const status: NodeStatus = { ...known, state: "left", attributes: {}, operations: {} };
  // With it goes the knowledge of what it has sent away.
  const arrivals = unconfirmedFromSource(turn.state.table.nodes, known).flatMap(reprobeChanges);
  changeStatus(turn, [{ kind: "node", node, status }, ...arrivals], { kind: "grant-shutdown", node });
}

// --- orders -------------------------------------------------------------------------------------------------------

/** Starts what is ready; false when nothing was. */
function dispatch(turn: StepContext, walk: Transition): boolean {
  const ready = readyActions(walk, (action) => isDelayed(turn, action)).slice(0, ACTIONS_PER_STEP - turn.dispatched);
  if (ready.length === 0) return false;
  turn.dispatched += ready.length;
  turn.updateDc({ walk: ready.reduce((next, action) => actionStarted(next, action.id), walk) });
  journalOrders(turn, ready);
  order(
    turn,
    ready.filter((action) => action.kind === "resource"),
  );
  for (const action of ready) {
    if (action.kind === "pseudo") endAction(turn, action.id, true);
    if (action.kind === "forget") forget(turn, action);
    if (action.kind === "fence") fence(turn, action);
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
  endAction(turn, id, false);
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
  endAction(turn, action.id, true);
}

function takeCallId(turn: StepContext, action: ResourceAction): number {
  const callId = turn.dc.nextCallId ?? firstCallId(turn);
  turn.updateDc({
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
  endAction(turn, action.id, true);
}

// --- time ---------------------------------------------------------------------------------------------------------

export function decisionDeadline(dc: DcState, fencer: FencerState, steppedAt: number): number {
  if (dc.phase !== "ready") return Number.POSITIVE_INFINITY;
  const patience = patienceDeadline(dc, steppedAt);
  return Math.min(
    dc.recheckAt,
    fencerDeadline(fencer),
    nextFencingTry(fencer, steppedAt),
    patience,
    backoffDeadline(dc, steppedAt),
  );
}

/** Failures are forgiven, and pins end, by the wall clock; when that is set, what was worked out from it is worth nothing. */
function clockOffset({ now }: StepContext): number {
  return now.wall - now.mono;
}

export function decisionTime(turn: StepContext): void {
  const { mono } = turn.now;
  if (fencerDeadline(turn.state.fencer) <= mono) driveFencer(turn, { kind: "time" });
  if (Math.abs(clockOffset(turn) - turn.dc.clockOffset) > CLOCK_SET_MS) {
    turn.updateDc({ clockOffset: clockOffset(turn) });
    abortTransition(turn, cause("clock-changed", [], "the clock of the DC was set"));
  }
  if (turn.dc.recheckAt <= mono) {
    turn.updateDc({ recheckAt: Number.POSITIVE_INFINITY });
    abortTransition(turn, cause("recheck-timer", [], "a timeout or a pin has run out"));
  }
  if (nextFencingTry(turn.state.fencer, turn.state.steppedAt) <= mono)
    abortTransition(turn, cause("fencing-retry", [], "a node that could not be fenced is tried again"));
}
