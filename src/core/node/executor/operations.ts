/**
 * Runs one-off and recurring resource operations on this node and reports their results to the DC. A recurring monitor
 * reports only when its result changes.
 *
 * Never: an operation dispatched in another view is run; two runs of a recurring monitor overlap; its schedule drifts.
 */

import { changesAddresses, PREVIOUS_ADDRESSES, possibleAddresses } from "../../cib/addresses/address-operations.js";
import { mayBeUnit, traitsOf } from "../../cib/agent-traits.js";
import { configuredOptions, withTimeoutFrom } from "../../cib/operations/configured-operations.js";
import {
  isDegraded,
  isFailedOperation,
  isProbe,
  isRecordedInStatus,
  migrationEndpoints,
} from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { firstRunDelayMs } from "../../cib/options/first-run.js";
import { traceForRun } from "../../cib/options/tracing.js";
import { secretNames } from "../../cib/secrets/secret-values.js";
import { type NodeStatus, type OperationRecord, operationKey } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { unmanagedPrimitives } from "../../cib/unmanaged.js";
import { addressState } from "../../cluster/lease/state.js";
import { actingView } from "../../cluster/membership/membership.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn, withEntry, withoutKey, withoutValues } from "../../model/records.js";
import { traceCause } from "../../model/trace.js";
import type { OperationResult, OperationRun } from "../../protocol/host-io.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { computeNamedDigest } from "../../resources/scheduler/resolve/digest.js";
import { newestRevision } from "../context/queries.js";
import { alertOnOperation } from "../journal/alerts.js";
import { recordOwnResult } from "../replication/status-replica.js";
import { ACTIVE_CODES, recordActive, recordStart, STARTS, setActive, trackActiveResource } from "./active-resources.js";
import {
  definitionDigest,
  definitionOf,
  foundNothing,
  isDefinedBy,
  probeStartDefinition,
  setDefinition,
  trackDefinition,
  withStartDefinition,
} from "./definitions.js";
import { withDeletion } from "./deleted-proxies.js";
import { judgeFailedStop, needsProbeAfterStop } from "./excused-stops.js";
import { logOperationResult } from "./local-log.js";
import { endProbeRequest, trackRestoration, withTakeoverReason } from "./lost-addresses.js";
import { checkFailure, NO_MONITOR_FAILURES, withTolerance } from "./monitor-tolerance.js";
import { withOtherUnits } from "./other-units.js";
import { beginOwedStop, inheritOwedStop, owedStopOf, trackOwedStop, withOwedStop } from "./owed-stops.js";
import { answerRequestedStarts } from "./requested-starts.js";
import { withResumption } from "./resumable-stops.js";
import { noteGivenUp, RETRY_MS } from "./shortage.js";
import { monitorWaitLimit } from "./shortage-timeouts.js";
import { updateStartGuards } from "./start-guards.js";
import type { Call, ExecutionState, RecurringOperation, StepContext } from "./state.js";
import { admitRun, takeDueRuns } from "./waiting-runs.js";
import { setExecutorState } from "./writer.js";

/** Operations that change the resource's role or location, after which its monitors would get unexpected results. */
export const CANCELS_MONITORS: ReadonlySet<string> = new Set([
  ...["start", "stop", "promote", "demote"],
  ...["migrate_to", "migrate_from"],
]);
const NOTHING_TO_STOP = { kind: "exited", rc: OcfRc.ok, exitReason: "" } as const;
/** Each report aborts the transition, and a reason may contain a measurement that differs at every run. */
const WARNING_UPDATE_INTERVAL_MS = 10_000;

/** Starts an operation that the DC has dispatched. `adjust` may add parameters to those that the agent gets. */
export function executeOperation(
  context: StepContext,
  message: MessageOf<"execute">,
  adjust = (spec: OperationSpec) => spec,
): void {
  const { callId, expectedRc, digest } = message;
  const spec = adjust(withStartDefinition(context.state, message.operation));
  if (CANCELS_MONITORS.has(spec.operation)) {
    stopMonitors(context, spec.resource);
    endWithdrawal(context, spec.resource);
  }
  if (changesAddresses(spec)) beginAddressChange(context, spec);
  endProbeRequest(context, spec);
  const call: Call = { callId, spec, expectedRc, digest, isRepeat: false };
  const delayMs = spec.interval > 0 ? firstRunDelayMs(spec, context.now.wall) : 0;
  if (spec.interval > 0)
    setRecurring(context, specKey(spec), {
      call: { ...call, isRepeat: delayMs > 0 },
      due: context.now.mono + delayMs,
      running: delayMs === 0,
      rerun: false,
      failures: NO_MONITOR_FAILURES,
    });
  if (delayMs > 0) confirmDelayedMonitor(context, call);
  else startCall(context, probeStartDefinition(context.state, call));
}

/**
 * Records a monitor that has no usable result yet with its expected one, so that the transition does not wait for it,
 * possibly for hours. The next run reports if it disagrees.
 */
function confirmDelayedMonitor(context: StepContext, call: Call): void {
  const result = { kind: "exited", rc: call.expectedRc, exitReason: "", execMs: 0, queueMs: 0 } as const;
  reportResult(context, specKey(call.spec), buildRecord(context, call, result, undefined), true);
}

/** Tells the reload of an address resource which addresses it has had, if they change. */
export function withPreviousAddresses({ state }: StepContext, spec: OperationSpec): OperationSpec {
  if (spec.operation !== "reload-agent") return spec;
  // A meta-attribute of this name must not make the agent remove an address.
  const { [PREVIOUS_ADDRESSES]: _configured, ...params } = spec.params;
  const active = getOwn(state.executor.execution.active, spec.resource);
  const previous = traitsOf(spec.agent).reloadsAddresses ? active?.params.ip : undefined;
  const isChange = previous !== undefined && previous !== params.ip;
  return { ...spec, params: isChange ? { ...params, [PREVIOUS_ADDRESSES]: previous } : params };
}

/**
 * Updates the recorded parameters of a resource when a reload begins to change its addresses. Until the reload has
 * succeeded, a stop must remove both the old and the new addresses. The next run of a monitor comes after the reload,
 * so it must not expect the old ones.
 */
function beginAddressChange(context: StepContext, reload: OperationSpec): void {
  const withAddresses = (spec: OperationSpec, ip = "") => ({ ...spec, params: { ...spec.params, ip } });
  const { active, recurring } = context.state.executor.execution;
  const running = getOwn(active, reload.resource) ?? reload;
  const withBoth = withAddresses(running, possibleAddresses(reload).join(" "));
  setActive(context, reload.resource, withBoth);
  setDefinition(context, reload.resource, { kind: "started", spec: withBoth });
  for (const [key, monitor] of Object.entries(recurring)) {
    if (monitor.call.spec.resource !== reload.resource) continue;
    const spec = withAddresses(monitor.call.spec, reload.params.ip);
    setRecurring(context, key, { ...monitor, call: { ...monitor.call, spec } });
  }
}

export function highestCallId({ calls, recurring }: ExecutionState): number {
  const monitors = Object.values(recurring).map(({ call }) => call);
  return [...Object.values(calls), ...monitors].reduce((highest, { callId }) => Math.max(highest, callId), 0);
}

/** Cancels the monitors of resources that are known to be gone from this node, and no longer counts them as active. */
export function forgetResources(context: StepContext, resources: readonly ResourceId[]): void {
  for (const resource of resources) {
    stopMonitors(context, resource);
    setActive(context, resource, undefined);
    endWithdrawal(context, resource);
  }
}

export function endWithdrawal(context: StepContext, resource: ResourceId): void {
  const { withdrawnAddresses } = context.state.executor;
  if (Object.hasOwn(withdrawnAddresses, resource))
    setExecutorState(context, { withdrawnAddresses: withoutKey(withdrawnAddresses, resource) });
}

/** Cancels the resource's recurring monitors and discards their outstanding results. The DC restarts those it needs. */
function stopMonitors(context: StepContext, resource: ResourceId): void {
  dropRecurring(context, (recurring) => recurring.call.spec.resource === resource);
  discardMonitorResults(context, resource);
}

function discardMonitorResults(context: StepContext, resource: ResourceId): void {
  const { calls } = context.state.executor.execution;
  setCalls(
    context,
    withoutValues(calls, ({ spec }) => spec.interval > 0 && spec.resource === resource),
  );
}

/** Cancels a recurring operation. `interval` is in milliseconds. */
export function cancelOperation(context: StepContext, resource: ResourceId, operation: string, interval: number): void {
  stopRecurring(context, operationKey(resource, operation, interval));
}

/** Stops all resources at once, without involving a DC. If a resource is starting, its stop runs after the start. */
export function stopAllResources(context: StepContext): void {
  dropRecurring(context, () => true);
  const { active, calls } = context.state.executor.execution;
  const inFlight = Object.values(calls).map(({ spec }) => [spec.resource, spec] as const);
  const specs = new Map([...inFlight, ...Object.entries(active)]).values();
  const lastCalls = new Map(inFlight);
  const { configuration } = newestRevision(context.state);
  for (const spec of specs) {
    if (lastCalls.get(spec.resource)?.operation === "stop") continue;
    const options = configuredOptions(configuration, primitiveId(spec.resource), "stop");
    startCall(context, {
      callId: 0,
      spec: withStartDefinition(context.state, withTimeoutFrom(options, { ...spec, operation: "stop", interval: 0 })),
      expectedRc: 0,
      digest: "",
      isRepeat: false,
    });
  }
}

export function hasNoRunningOperations(context: StepContext): boolean {
  return Object.keys(context.state.executor.execution.calls).length === 0;
}

function stopRecurring(context: StepContext, key: string): void {
  dropRecurring(context, (recurring) => specKey(recurring.call.spec) === key);
}

/** Runs `spec`, whose result becomes that of the call. */
export function startCall(context: StepContext, call: Call, spec = call.spec): void {
  const correlationId = addCall(context, call);
  recordStart(context, spec);
  if (STARTS.includes(spec.operation)) setDefinition(context, spec.resource, { kind: "started", spec });
  beginOwedStop(context, spec);
  runOperation(
    context,
    correlationId,
    withTrace(context, withManagedState(context, withResumption(context, withDeletion(context.state, spec)))),
  );
}

/**
 * Probes a resource that has left the configuration, which the DC does not do. `spec` has its definition. The result
 * overrules the records with a lower `callId`.
 */
export function probeDeleted(context: StepContext, spec: OperationSpec, callId = 0): void {
  const probe = { ...spec, operation: "monitor", interval: 0 };
  startCall(context, { callId, spec: probe, expectedRc: OcfRc.notRunning, digest: "", isRepeat: false });
}

/** Passes an operation to the host. Every operation takes this path, so none can add a leased address for good. */
export function runOperation(context: StepContext, correlationId: number, run: OperationRun): void {
  if (admitRun(context, correlationId, run)) passToHost(context, correlationId, run);
}

/** Repeats the operations that a shortage has prevented, and starts those that waited for them. Called after every step. */
export function retryWaitingRuns(context: StepContext): void {
  for (const { id, run } of takeDueRuns(context)) passToHost(context, id, run);
}

function passToHost(context: StepContext, correlationId: number, run: OperationRun): void {
  if (run.interval === 0) updateStartGuards(context);
  const operation = withOtherUnits(context.state, withCurrentLease(context, run));
  context.emit({ kind: "run-operation", correlationId, operation });
}

/**
 * Returns `spec`, marked as unmanaged if it monitors an unmanaged proxy or unit. Those are still probed and monitored,
 * but that must neither reload a proxy nor override the `Restart=` of a unit.
 */
function withManagedState({ state }: StepContext, spec: OperationSpec): OperationSpec {
  if (spec.operation !== "monitor" || (traitsOf(spec.agent).role !== "proxy" && !mayBeUnit(spec.agent))) return spec;
  const isUnmanaged = unmanagedPrimitives(newestRevision(state).configuration).has(primitiveId(spec.resource));
  return isUnmanaged ? { ...spec, params: { ...spec.params, CRM_meta_is_managed: "false" } } : spec;
}

/**
 * Returns `spec` with a `CRM_meta_requires` that says whether the resource is leased now. The lease may have begun or
 * ended since the operation was planned, or since the start that a repair repeats.
 */
function withCurrentLease({ state }: StepContext, spec: OperationSpec): OperationSpec {
  const { CRM_meta_requires: planned, ...params } = spec.params;
  const isLeased = state.leases.holder.leased.includes(primitiveId(spec.resource));
  if (isLeased === (planned === "lease")) return spec;
  return { ...spec, params: isLeased ? { ...params, CRM_meta_requires: "lease" } : params };
}

/** Returns the call's correlation ID. */
function addCall(context: StepContext, call: Call): number {
  const correlationId = context.allocateCorrelationId();
  setCalls(context, { ...context.state.executor.execution.calls, [correlationId]: call });
  return correlationId;
}

/** Looks up agent tracing for every run, so that a change also applies to monitors that are already recurring. */
function withTrace(context: StepContext, spec: OperationSpec): OperationRun {
  const { configuration } = newestRevision(context.state);
  const resource = primitiveId(spec.resource);
  const trace = traceForRun(configuration, resource, spec);
  return trace ? { ...spec, trace: { ...trace, hidden: secretNames(configuration, resource) } } : spec;
}

export function handleOperationFinished(context: StepContext, correlationId: number, outcome: OperationResult): void {
  const { [correlationId]: call, ...calls } = context.state.executor.execution.calls;
  if (!call) return;
  setCalls(context, calls);
  if (outcome.shortage && call.spec.interval > 0) {
    postponeMonitor(context, call, outcome);
    return;
  }
  const renamed = inheritOwedStop(context, call.spec);
  // The status would otherwise keep the former name as blocked.
  if (renamed && foundNothing(outcome)) probeDeleted(context, renamed, call.callId);
  const result = withOwedStop(context.state, call, outcome);
  if (call.configuredProbe && foundNothing(result)) {
    trackResult(context, call, result);
    startCall(context, call.configuredProbe);
  } else if (call.failedStop) {
    completeFailedStop(context, call, call.failedStop, result);
  } else if (needsProbeAfterStop(context.state, call.spec, result)) {
    const probe = { ...call.spec, operation: "monitor", params: { ...call.spec.params, CRM_meta_name: "monitor" } };
    startCall(context, { ...call, failedStop: result }, probe);
  } else {
    completeCall(context, call, result);
  }
}

/** Handles the result of a call that is not running. */
export function reportResultOf(context: StepContext, call: Call, result: OperationResult): void {
  handleOperationFinished(context, addCall(context, call), result);
}

/** Repeats a monitor that a shortage has prevented. Its last result stands, until it has waited too long. */
function postponeMonitor(context: StepContext, call: Call, result: OperationResult): void {
  const { state, now, self } = context;
  const key = specKey(call.spec);
  const recurring = state.executor.execution.recurring[key];
  const isCurrent = recurring?.call.callId === call.callId;
  if (!call.isRepeat && !state.fenced) confirmDelayedMonitor(context, call);
  if (!recurring || !isCurrent) return;
  const repeat = { ...recurring.call, isRepeat: true };
  const notRunSince = recurring.notRunSince ?? now.mono;
  const waiting = { ...recurring, call: repeat, notRunSince, due: now.mono + RETRY_MS, running: false, rerun: false };
  setRecurring(context, key, waiting);
  const record = context.state.status.nodes[self]?.operations[key];
  // A failure that is known already must keep its record.
  const isActive = call.expectedRc !== OcfRc.notRunning && record !== undefined && !isFailedOperation(record);
  if (!isActive || state.fenced || now.mono - notRunSince < monitorWaitLimit(recurring)) return;
  if (isBeingRestored(context, call.spec.resource)) return;
  noteGivenUp(context, call.spec.resource);
  const failure = buildRecord(context, repeat, { ...result, notReady: true }, record);
  logOperationResult(context, call.spec, failure, record);
  reportResult(context, key, failure, false);
}

function completeFailedStop(context: StepContext, call: Call, stop: OperationResult, probe: OperationResult): void {
  const { state } = context;
  const verdict = judgeFailedStop(state, call.spec, stop, probe);
  if (verdict !== "excused") {
    completeCall(context, call, verdict === "stopped" ? { ...stop, ...NOTHING_TO_STOP } : stop);
    return;
  }
  // The DC's digest is that of the configured definition, which may have been corrected since the start.
  const digest = isDefinedBy(state, newestRevision(state), call.spec)
    ? call.digest
    : definitionDigest(state, call.spec);
  completeCall(context, { ...call, digest, isExcused: true }, stop);
}

/**
 * Returns whether this is the stop of a resource whose definition has only ever failed its probe. See
 * `OperationRecord.neverStarted`. Call it after `trackDefinition`.
 */
function isRejectedAfterFailedProbe({ state }: StepContext, spec: OperationSpec): boolean {
  return spec.operation === "stop" && definitionOf(state, spec.resource)?.kind === "probe-failed";
}

function trackResult(context: StepContext, call: Call, result: OperationResult): void {
  const { spec } = call;
  trackDefinition(context, call, result);
  trackActiveResource(context, spec, result);
  trackOwedStop(context, call, result);
  // The next daemon would take the record for that of a started resource.
  if (isRejectedAfterFailedProbe(context, spec)) recordActive(context, spec.resource, undefined);
}

function completeCall(context: StepContext, call: Call, outcome: OperationResult): void {
  const result = trackRestoration(context, call.spec, withTakeoverReason(context, call, outcome));
  answerRequestedStarts(context, call.spec, result);
  const restoring = call.spec.interval > 0 && isBeingRestored(context, call.spec.resource);
  if (!restoring) trackResult(context, call, result);
  if (context.state.fenced) {
    if (!call.isRepeat) logOperationResult(context, call.spec, buildRecord(context, call, result, undefined));
    return;
  }
  const key = specKey(call.spec);
  const recurring = context.state.executor.execution.recurring[key];
  const isCurrentMonitor = recurring?.call.callId === call.callId;
  if (call.isRepeat && !isCurrentMonitor) return; // The monitor was cancelled while it ran.
  const previousRecord = context.state.status.nodes[context.self]?.operations[key];
  const evaluated = withTolerance(
    result,
    recurring?.failures ?? NO_MONITOR_FAILURES,
    call.spec.params,
    call.expectedRc,
  );
  if (recurring && evaluated.tolerated) traceCause(context, evaluated.tolerated);
  const seemsActive = recurring && ACTIVE_CODES.includes(evaluated.result.rc);
  const failedCheck = seemsActive ? checkFailure(context.state.executor.checks, call.spec.resource) : undefined;
  const record = buildRecord(context, call, failedCheck ?? (recurring ? evaluated.result : result), previousRecord);
  if (restoring) {
    if (!call.isRepeat) confirmDelayedMonitor(context, call);
  } else if (!call.isRepeat || !sameResult(previousRecord, record)) {
    logOperationResult(context, call.spec, record, call.isRepeat ? previousRecord : undefined);
    reportResult(context, key, record, !call.isRepeat);
  }
  if (recurring && isCurrentMonitor) scheduleNextRun(context, key, { ...recurring, failures: evaluated.failures });
}

/**
 * Returns true if the resource's address is being restored, or will be. A monitor would only report the known absence,
 * so its result is ignored; the next run shows whether the repair worked.
 */
function isBeingRestored({ state }: StepContext, resource: ResourceId): boolean {
  if (addressState(state.leases.holder, resource)?.kind === "expired") return true;
  if (Object.hasOwn(state.executor.withdrawnAddresses, resource)) return true;
  return Object.values(state.executor.execution.calls).some(({ spec, repair }) => repair && spec.resource === resource);
}

function buildRecord(
  context: StepContext,
  call: Call,
  result: OperationResult,
  previousRecord: OperationRecord | undefined,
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
    ...restartDigestFields(spec, result),
    ...migrationEndpoints(spec),
    ...((call.isExcused || isRejectedAfterFailedProbe(context, spec)) && { neverStarted: true }),
    ...(call.isExcused && { isExcused: true }),
    ...(isProbe(spec) && result.rc === OcfRc.error && owedStopOf(context.state, spec.resource) && { owesStop: true }),
    ...(spec.operation === "stop" && spec.params.CRM_meta_on_fail === "block" && { blocksOnFailure: true }),
    ...(result.notReady && { notReady: true }),
    ...(result.isAddressConflict && { isAddressConflict: true }),
    ...(result.expiredStartPeriodMs && { expiredStartPeriodMs: result.expiredStartPeriodMs }),
  };
  const unchanged = previousRecord?.callId === call.callId && sameResult(previousRecord, record);
  return unchanged ? { ...record, lastRcChange: previousRecord.lastRcChange } : record;
}

/**
 * Returns a record's fields for the parameters whose change needs a restart. Recurring operations need no restart
 * digest, because any parameter change restarts them.
 */
function restartDigestFields(
  { agent, interval, params }: OperationSpec,
  { restartNames }: OperationResult,
): Pick<OperationRecord, "restartDigest" | "restartNames"> {
  if (!restartNames || interval > 0) return {};
  const names = traitsOf(agent).reloadsAddresses ? restartNames.filter((name) => name !== "ip") : restartNames;
  return { restartDigest: computeNamedDigest(params, names), restartNames: names };
}

function sameResult(a: OperationRecord | undefined, b: OperationRecord): boolean {
  return a?.outcome === b.outcome && a.rc === b.rc && a.callId === b.callId && !hasNewWarning(a, b);
}

/**
 * Returns whether a degraded result has a new reason that is due to be reported. The reason of a degraded result tells
 * the user what to do, so the status must not keep an outdated one.
 */
function hasNewWarning(previous: OperationRecord, record: OperationRecord): boolean {
  const isDue = Math.abs(record.lastRcChange - previous.lastRcChange) >= WARNING_UPDATE_INTERVAL_MS;
  return isDegraded(record) && record.exitReason !== previous.exitReason && isDue;
}

function reportResult(context: StepContext, key: string, record: OperationRecord, isFirstRun: boolean): void {
  if (isRecordedInStatus(record)) recordOwnResult(context, key, record);
  alertOnOperation(context, record, isFirstRun);
  const view = actingView(context.state.membership);
  if (view) context.send([view.id.node], { kind: "executed", view: view.id, record });
}

/**
 * Returns this node's operation records for the join report. A pending record that a previous DC wrote but never
 * dispatched is replaced by the record that it superseded: an earlier call that is still running or has finished.
 */
export function ownOperations(context: StepContext): NodeStatus["operations"] {
  const existing = context.state.status.nodes[context.self]?.operations ?? {};
  const entries = Object.entries(existing).flatMap(([key, record]) => {
    const effectiveRecord = isUndispatched(context, record) ? findSupersededRecord(context, key, record) : record;
    return effectiveRecord ? [[key, effectiveRecord] as const] : [];
  });
  return Object.fromEntries(entries);
}

function isUndispatched(context: StepContext, { outcome, callId }: OperationRecord): boolean {
  return (
    outcome === "pending" &&
    !Object.values(context.state.executor.execution.calls).some((call) => call.callId === callId)
  );
}

function findSupersededRecord(
  context: StepContext,
  key: string,
  pending: OperationRecord,
): OperationRecord | undefined {
  const { calls } = context.state.executor.execution;
  // A repair reports no result, so the DC would wait for it forever.
  const inFlight = Object.values(calls).filter((call) => !call.repair && specKey(call.spec) === key);
  const callId = Math.max(...inFlight.map((call) => call.callId));
  return inFlight.length > 0 ? { ...pending, callId } : context.state.replication.supersededResults[key];
}

/** Schedules the next run a whole number of intervals after the first, so that a slow run does not shift later ones. */
function scheduleNextRun(context: StepContext, key: string, recurring: RecurringOperation): void {
  const { interval } = recurring.call.spec;
  const lateMs = Math.max(0, context.now.mono - recurring.due);
  const due = recurring.rerun ? context.now.mono : recurring.due + (Math.floor(lateMs / interval) + 1) * interval;
  const call = { ...recurring.call, isRepeat: true };
  const { failures, rerun: isSuspect } = recurring;
  setRecurring(context, key, { call, due, failures, isSuspect, running: false, rerun: false });
  runDueMonitors(context);
}

export function runDueMonitors(context: StepContext): void {
  for (const [key, recurring] of Object.entries(context.state.executor.execution.recurring)) {
    if (recurring.running || recurring.due > context.now.mono) continue;
    setRecurring(context, key, { ...recurring, running: true });
    startCall(context, recurring.call);
  }
}

/**
 * Runs the resource's recurring operations again after a process has exited. A run in progress may have seen the process
 * alive, so its result is discarded. With `known`, the monitors report that result without calling the agent.
 */
export function restartMonitors(context: StepContext, resource: ResourceId, known: OperationResult | undefined): void {
  discardMonitorResults(context, resource);
  for (const [key, recurring] of Object.entries(context.state.executor.execution.recurring)) {
    if (recurring.call.spec.resource !== resource) continue;
    setRecurring(context, key, { ...recurring, due: context.now.mono, running: true, rerun: false, isSuspect: true });
    const call: Call = { ...recurring.call, followsExit: true };
    if (known && call.spec.operation === "monitor") reportResultOf(context, call, known);
    else startCall(context, call);
  }
}

/** Runs the resource's recurring monitors within `delayMs`, for example because its interface has lost carrier. */
export function triggerMonitor(context: StepContext, resource: ResourceId, delayMs = 0): void {
  for (const [key, recurring] of Object.entries(context.state.executor.execution.recurring)) {
    if (recurring.call.spec.resource !== resource) continue;
    const due = Math.min(recurring.due, context.now.mono + delayMs);
    const next = recurring.running ? { ...recurring, rerun: true } : { ...recurring, due };
    setRecurring(context, key, { ...next, isSuspect: true });
  }
  runDueMonitors(context);
}

/**
 * Returns the monotonic time at which the next recurring operation is due, or Infinity. Called after every step, so it
 * avoids allocation.
 */
export function executionDeadline({ recurring }: ExecutionState): number {
  let deadline = Number.POSITIVE_INFINITY;
  for (const key in recurring) {
    const monitor = recurring[key];
    if (monitor && !monitor.running && monitor.due < deadline) deadline = monitor.due;
  }
  return deadline;
}

function dropRecurring(context: StepContext, predicate: (recurring: RecurringOperation) => boolean): void {
  const { execution } = context.state.executor;
  setExecutorState(context, { execution: { ...execution, recurring: withoutValues(execution.recurring, predicate) } });
}

function setRecurring(context: StepContext, key: string, recurring: RecurringOperation): void {
  const monitors = withEntry(context.state.executor.execution.recurring, key, recurring);
  setExecutorState(context, { execution: { ...context.state.executor.execution, recurring: monitors } });
}

function setCalls(context: StepContext, calls: Readonly<Record<number, Call>>): void {
  setExecutorState(context, { execution: { ...context.state.executor.execution, calls } });
}

function specKey(spec: OperationSpec): string {
  return operationKey(spec.resource, spec.operation, spec.interval);
}

/**
 * Cancels the monitors whose records are cleared. The DC dispatches them again; results of the old monitor would have a
 * lower call ID than the new probe and count as outdated.
 *
 * A monitor in its first run continues. The cleared record is its predecessor's, and its result will tell the DC that it runs.
 */
export function stopClearedMonitors(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "clear-operations" || change.node !== context.self) continue;
    dropRecurring(context, ({ call }) => call.isRepeat && change.keys.includes(specKey(call.spec)));
  }
}
