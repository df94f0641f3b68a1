/**
 * Execution: the operations that this node runs, once or again and again.
 *
 * In: what the DC orders, how operations end, the time.   Out: operations to run, results for the DC.
 * Never: an order of another view is carried out; a recurring monitor runs twice at a time, or drifts.
 * A result of a recurring monitor is reported when it differs from the last one: silence means "as before".
 */

import { leavesRecord, migrationEndpoints } from "../../cib/operation-result.js";
import type { OperationSpec } from "../../cib/operation-spec.js";
import { traceForRun } from "../../cib/options/tracing.js";
import { secretNames } from "../../cib/secret-values.js";
import { type NodeStatus, type OperationRecord, operationKey } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { actingView } from "../../membership/membership.js";
import type { ResourceId } from "../../model/names.js";
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import { traceCause } from "../../model/trace.js";
import type { OperationResult, OperationRun } from "../../protocol/host-io.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import { digestOfNamed } from "../../scheduler/resolve/digest.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { alertOnOperation } from "../journal/alerts.js";
import { recordOwnResult } from "../replication/status-replica.js";
import { NO_MISSES, withTolerance } from "./monitor-tolerance.js";
import type { Call, ExecutionState, Recurring } from "./state.js";
import { setExecutorState } from "./writer.js";

/** Afterwards the resource has another role, or is not there: what recurred would find what it does not expect. */
const ENDING_MONITORS: ReadonlySet<string> = new Set([
  ...["start", "stop", "promote", "demote"],
  ...["migrate_to", "migrate_from"],
]);
/** Operations after which a resource runs, if they have not failed. */
const SHOWING: readonly string[] = ["start", "migrate_from", "monitor", "promote", "demote", "reload-agent"];
/** Operations after which it runs with the parameters that they were given. */
const BEGINNING: readonly string[] = ["start", "migrate_from", "reload-agent"];
/** Operations on what runs with the parameters that it has, whatever the configuration says by now. */
const ENDING: readonly string[] = ["stop", "demote"];
/** Exit codes of what has not failed to run. */
const RUNNING: readonly ExitCode[] = [OcfRc.ok, OcfRc.promoted, OcfRc.degraded, OcfRc.degradedPromoted];

export function execute(context: StepContext, order: Extract<PeerMessage, { kind: "execute" }>): void {
  const { callId, expectedRc, digest } = order;
  const spec = asItRuns(context, order.operation);
  if (ENDING_MONITORS.has(spec.operation)) stopMonitors(context, spec.resource);
  const call: Call = { callId, spec, expectedRc, digest, repeats: false };
  if (spec.interval > 0)
    setRecurring(context, keyOf(spec), { call, due: context.now.mono, running: true, again: false, misses: NO_MISSES });
  start(context, call);
}

/**
 * What is stopped because it is to have another address still has the old one, and what was removed from the configuration has no
 * parameters there any more.
 */
function asItRuns({ state }: StepContext, spec: OperationSpec): OperationSpec {
  const active = state.execution.active[spec.resource];
  if (!active || !ENDING.includes(spec.operation)) return spec;
  const isMeta = ([name]: readonly [string, string]) => name.startsWith("CRM_meta_");
  const own = Object.entries(active.params).filter((param) => !isMeta(param));
  return { ...spec, params: Object.fromEntries([...own, ...Object.entries(spec.params).filter(isMeta)]) };
}

export function highestCallId({ calls, recurring }: ExecutionState): number {
  const monitors = Object.values(recurring).map(({ call }) => call);
  return [...Object.values(calls), ...monitors].reduce((highest, { callId }) => Math.max(highest, callId), 0);
}

/** The DC orders anew what it still wants. */
export function stopMonitors(context: StepContext, resource: ResourceId): void {
  dropRecurring(context, (recurring) => recurring.call.spec.resource === resource);
  const calls = Object.entries(context.state.execution.calls).filter(
    ([, { spec }]) => spec.interval === 0 || spec.resource !== resource,
  );
  setCalls(context, Object.fromEntries(calls));
}

export function cancel(context: StepContext, resource: ResourceId, operation: string, interval: number): void {
  stopRecurring(context, operationKey(resource, operation, interval));
}

/**
 * All that runs here, at once and without being asked by a DC: this node is to run nothing any more. The stop of a resource
 * that is being started comes after its start.
 */
export function stopEverything(context: StepContext): void {
  dropRecurring(context, () => true);
  const { active, calls } = context.state.execution;
  const underWay = Object.values(calls).map(({ spec }) => [spec.resource, spec] as const);
  const specs = Object.values({ ...Object.fromEntries(underWay), ...active });
  for (const spec of specs) {
    start(context, {
      callId: 0,
      spec: { ...spec, operation: "stop", interval: 0 },
      expectedRc: 0,
      digest: "",
      repeats: false,
    });
  }
}

/** Nothing is under way. */
export function isEmptied(context: StepContext): boolean {
  return Object.keys(context.state.execution.calls).length === 0;
}

function stopRecurring(context: StepContext, key: string): void {
  dropRecurring(context, (recurring) => keyOf(recurring.call.spec) === key);
}

export function start(context: StepContext, call: Call): void {
  const ticket = context.allocateCorrelationId();
  setCalls(context, { ...context.state.execution.calls, [ticket]: call });
  context.emit({ kind: "run-operation", correlationId: ticket, operation: withTrace(context, call.spec) });
}

/** Asked for each run, so that it counts at once, and for what was ordered long ago, too. */
function withTrace(context: StepContext, spec: OperationSpec): OperationRun {
  const { configuration } = newestRevision(context.state);
  const resource = spec.resource.replace(/:\d+$/, "");
  const trace = traceForRun(configuration, resource, spec);
  return trace ? { ...spec, trace: { ...trace, hidden: secretNames(configuration, resource) } } : spec;
}

export function operationFinished(context: StepContext, ticket: number, result: OperationResult): void {
  const { [ticket]: call, ...calls } = context.state.execution.calls;
  if (!call) return;
  setCalls(context, calls);
  const isAway = call.repeats && isMomentarilyAway(context, call.spec.resource);
  if (!isAway) noteActive(context, call.spec, result);
  if (context.state.fenced) return;
  const key = keyOf(call.spec);
  const recurring = context.state.execution.recurring[key];
  const current = recurring?.call.callId === call.callId;
  if (call.repeats && !current) return; // cancelled meanwhile: nobody waits for it
  const before = context.state.status.nodes[context.self]?.operations[key];
  const judged = withTolerance(result, recurring?.misses ?? NO_MISSES, call.spec.params, call.expectedRc);
  if (recurring && judged.tolerated) traceCause(context, judged.tolerated);
  const record = recordOf(context, call, recurring ? judged.result : result, before);
  if (!call.repeats || !(isAway || sameResult(before, record))) report(context, key, record, !call.repeats);
  if (recurring && current) rearm(context, key, { ...recurring, misses: judged.misses });
}

/** It is being put back, or will be. What a monitor finds now is known, and will be true no longer; the next look says what came of it. */
function isMomentarilyAway({ state }: StepContext, resource: ResourceId): boolean {
  if (state.leases.lapsed.includes(resource)) return true;
  return Object.values(state.execution.calls).some(({ spec, repair }) => repair && spec.resource === resource);
}

/** What runs here, with the parameters that it was started, or found, with. */
function noteActive(context: StepContext, spec: OperationSpec, { kind, rc }: OperationResult): void {
  const { execution } = context.state;
  const { [spec.resource]: known, ...others } = execution.active;
  const runs = RUNNING.includes(rc) && kind === "exited" && SHOWING.includes(spec.operation);
  const ended = kind === "exited" && (spec.operation === "stop" ? rc === OcfRc.ok : rc === OcfRc.notRunning);
  // What could not be stopped runs, and what could not be started may.
  const wasBegun = ["start", "migrate_from"].includes(spec.operation) && rc !== OcfRc.notInstalled;
  const mayRun = !ended && (spec.operation === "stop" || wasBegun);
  if (ended && known) setExecutorState(context, { execution: { ...execution, active: others } });
  const begins = runs && BEGINNING.includes(spec.operation);
  if (begins || ((runs || mayRun) && !known))
    setExecutorState(context, { execution: { ...execution, active: { ...others, [spec.resource]: spec } } });
}

function recordOf(
  context: StepContext,
  call: Call,
  result: OperationResult,
  before: OperationRecord | undefined,
): OperationRecord {
  const { spec } = call;
  const record: OperationRecord = {
    resource: spec.resource,
    agent: spec.agent,
    operation: spec.operation,
    interval: spec.interval,
    callId: call.callId,
    outcome: result.kind === "exited" ? "complete" : result.kind,
    rc: result.rc,
    expectedRc: call.expectedRc,
    exitReason: result.exitReason,
    lastRcChange: context.now.wall,
    execMs: result.execMs,
    queueMs: result.queueMs,
    digest: call.digest,
    ...restartFacts(spec, result),
    ...migrationEndpoints(spec),
  };
  const unchanged = before?.callId === call.callId && sameResult(before, record);
  return unchanged ? { ...record, lastRcChange: before.lastRcChange } : record;
}

/** A recurring operation is begun anew with new parameters, whatever they are: nothing else is to be told apart. */
function restartFacts(
  { interval, params }: OperationSpec,
  { restartNames }: OperationResult,
): Pick<OperationRecord, "restartDigest" | "restartNames"> {
  return restartNames && interval === 0 ? { restartDigest: digestOfNamed(params, restartNames), restartNames } : {};
}

function sameResult(a: OperationRecord | undefined, b: OperationRecord): boolean {
  return a?.outcome === b.outcome && a.rc === b.rc && a.callId === b.callId;
}

function report(context: StepContext, key: string, record: OperationRecord, first: boolean): void {
  if (leavesRecord(record)) recordOwnResult(context, key, record);
  alertOnOperation(context, record, first);
  const view = actingView(context.state.membership);
  if (view) context.send([view.id.node], { kind: "executed", view: view.id, record });
}

/**
 * This node's operations as they are, without those that a former DC meant to run and never ordered: in place of such a
 * one stands what it would have replaced, an earlier call that is still under way or has ended meanwhile.
 */
export function ownOperations(context: StepContext): NodeStatus["operations"] {
  const known = context.state.status.nodes[context.self]?.operations ?? {};
  const entries = Object.entries(known).flatMap(([key, record]) => {
    const last = isOnlyMeant(context, record) ? beforeIntent(context, key, record) : record;
    return last ? [[key, last] as const] : [];
  });
  return Object.fromEntries(entries);
}

function isOnlyMeant(context: StepContext, { outcome, callId }: OperationRecord): boolean {
  return outcome === "pending" && !Object.values(context.state.execution.calls).some((call) => call.callId === callId);
}

function beforeIntent(context: StepContext, key: string, intent: OperationRecord): OperationRecord | undefined {
  const { calls } = context.state.execution;
  const underWay = Object.values(calls).filter((call) => keyOf(call.spec) === key);
  const callId = Math.max(...underWay.map((call) => call.callId));
  return underWay.length > 0 ? { ...intent, callId } : context.state.supersededResults[key];
}

/** The next run is due a whole number of intervals after the first: a slow run delays nothing but itself. */
function rearm(context: StepContext, key: string, recurring: Recurring): void {
  const { interval } = recurring.call.spec;
  const behind = Math.max(0, context.now.mono - recurring.due);
  const due = recurring.again ? context.now.mono : recurring.due + (Math.floor(behind / interval) + 1) * interval;
  const call = { ...recurring.call, repeats: true };
  setRecurring(context, key, { ...recurring, call, due, running: false, again: false });
  runDue(context);
}

export function runDue(context: StepContext): void {
  for (const [key, recurring] of Object.entries(context.state.execution.recurring)) {
    if (recurring.running || recurring.due > context.now.mono) continue;
    setRecurring(context, key, { ...recurring, running: true });
    start(context, recurring.call);
  }
}

/** The process of a running resource is gone: its monitors look at once instead of at their next turn. */
export function triggerMonitor(context: StepContext, resource: ResourceId): void {
  for (const [key, recurring] of Object.entries(context.state.execution.recurring)) {
    if (recurring.call.spec.resource !== resource) continue;
    const next = recurring.running ? { ...recurring, again: true } : { ...recurring, due: context.now.mono };
    setRecurring(context, key, next);
  }
  runDue(context);
}

/** Asked after every step. */
export function executionDeadline({ recurring }: ExecutionState): number {
  let deadline = Number.POSITIVE_INFINITY;
  for (const key in recurring) {
    const one = recurring[key];
    if (one && !one.running && one.due < deadline) deadline = one.due;
  }
  return deadline;
}

function dropRecurring(context: StepContext, which: (recurring: Recurring) => boolean): void {
  const kept = Object.entries(context.state.execution.recurring).filter(([, recurring]) => !which(recurring));
  setExecutorState(context, { execution: { ...context.state.execution, recurring: Object.fromEntries(kept) } });
}

function setRecurring(context: StepContext, key: string, recurring: Recurring): void {
  const all = { ...context.state.execution.recurring, [key]: recurring };
  setExecutorState(context, { execution: { ...context.state.execution, recurring: all } });
}

function setCalls(context: StepContext, calls: Readonly<Record<number, Call>>): void {
  setExecutorState(context, { execution: { ...context.state.execution, calls } });
}

function keyOf(spec: OperationSpec): string {
  return operationKey(spec.resource, spec.operation, spec.interval);
}

/** A monitor that is forgotten is asked for again; if the old one went on, its results would count as older than the new probe. */
export function stopForgotten(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "clear-operations" || change.node !== context.self) continue;
    for (const key of change.keys) stopRecurring(context, key);
  }
}
