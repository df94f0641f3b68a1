/**
 * Runs one-off and recurring resource operations on this node and reports their results to the DC. A recurring monitor
 * reports only when its result changes.
 *
 * Never: an operation dispatched in another view is run; two runs of a recurring monitor overlap; its schedule drifts.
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

/** Operations that change the resource's role or location, after which its monitors would get unexpected results. */
const ENDING_MONITORS: ReadonlySet<string> = new Set([
  ...["start", "stop", "promote", "demote"],
  ...["migrate_to", "migrate_from"],
]);
/** Operations whose success shows that the resource is active. */
const SHOWING: readonly string[] = ["start", "migrate_from", "monitor", "promote", "demote", "reload-agent"];
/** Operations after which the resource runs with the operation's parameters. */
const BEGINNING: readonly string[] = ["start", "migrate_from", "reload-agent"];
/** Operations that use the parameters of the active resource, even if the configuration has changed since. */
const ENDING: readonly string[] = ["stop", "demote"];
/** Exit codes that mean that the resource is active. */
const RUNNING: readonly ExitCode[] = [OcfRc.ok, OcfRc.promoted, OcfRc.degraded, OcfRc.degradedPromoted];

/** Starts an operation that the DC has dispatched. */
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
 * Stop and demote use the parameters that the resource was started with. For example, after a change of address the
 * stop must remove the old one, and a deleted resource has no configured parameters at all.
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

/** Cancels the resource's recurring monitors and discards their outstanding results. The DC restarts those it needs. */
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

/** Stops all resources at once, without involving a DC. If a resource is starting, its stop runs after the start. */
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

/** Looks up agent tracing for every run, so that a change also applies to monitors that are already recurring. */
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
  if (call.repeats && !current) return; // The monitor was cancelled while it ran.
  const before = context.state.status.nodes[context.self]?.operations[key];
  const judged = withTolerance(result, recurring?.misses ?? NO_MISSES, call.spec.params, call.expectedRc);
  if (recurring && judged.tolerated) traceCause(context, judged.tolerated);
  const record = recordOf(context, call, recurring ? judged.result : result, before);
  if (!call.repeats || !(isAway || sameResult(before, record))) report(context, key, record, !call.repeats);
  if (recurring && current) rearm(context, key, { ...recurring, misses: judged.misses });
}

/**
 * True if the resource's address is being restored, or will be. A monitor would only report the known absence, so its
 * result is ignored; the next run shows whether the repair worked.
 */
function isMomentarilyAway({ state }: StepContext, resource: ResourceId): boolean {
  if (state.leases.lapsed.includes(resource)) return true;
  return Object.values(state.execution.calls).some(({ spec, repair }) => repair && spec.resource === resource);
}

/** Tracks which resources may be active here, and with which parameters they were started or found. */
function noteActive(context: StepContext, spec: OperationSpec, { kind, rc }: OperationResult): void {
  const { execution } = context.state;
  const { [spec.resource]: known, ...others } = execution.active;
  const runs = RUNNING.includes(rc) && kind === "exited" && SHOWING.includes(spec.operation);
  const ended = kind === "exited" && (spec.operation === "stop" ? rc === OcfRc.ok : rc === OcfRc.notRunning);
  // After a failed stop or a failed start, the resource may be active.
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

/** Recurring operations need no restart digest, because any parameter change restarts them. */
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
 * Returns this node's operation records for the join report. A pending record that a previous DC wrote but never
 * dispatched is replaced by the record that it superseded: an earlier call that is still running or has finished.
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

/** Schedules the next run a whole number of intervals after the first, so that a slow run does not shift later ones. */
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

/** Runs the resource's recurring monitors now, for example because its process has exited. */
export function triggerMonitor(context: StepContext, resource: ResourceId): void {
  for (const [key, recurring] of Object.entries(context.state.execution.recurring)) {
    if (recurring.call.spec.resource !== resource) continue;
    const next = recurring.running ? { ...recurring, again: true } : { ...recurring, due: context.now.mono };
    setRecurring(context, key, next);
  }
  runDue(context);
}

/** Monotonic time at which the next recurring operation is due. Called after every step, so it avoids allocation. */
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

/**
 * Cancels the monitors whose records are cleared. The DC dispatches them again; results of the old monitor would have a
 * lower call ID than the new probe and count as outdated.
 */
export function stopForgotten(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "clear-operations" || change.node !== context.self) continue;
    for (const key of change.keys) stopRecurring(context, key);
  }
}
