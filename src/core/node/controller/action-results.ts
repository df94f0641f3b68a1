/** Processes operation results on the DC: updates the status, fail counts, journal and current transition. */

import type { Configuration } from "../../cib/configuration.js";
import { arrivedDuringStop, unconfirmedOnCompletion } from "../../cib/operations/migrations.js";
import { isFailedOperation, isProbe, isRecordedInStatus } from "../../cib/operations/operation-result.js";
import { lastFailureKey, type NodeStatus, type OperationRecord, operationKey } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, primitiveId } from "../../model/names.js";
import { withoutKey } from "../../model/records.js";
import { cause, storedText, type TraceFields } from "../../model/trace.js";
import { trySettings, tryView } from "../../resources/scheduler/checked-view.js";
import { isFailedArrival } from "../../resources/scheduler/move-request.js";
import { countFailure } from "../../resources/transition/fail-counts.js";
import { reprobeAndReplicate } from "../executor/interrupted-migrations.js";
import { journalResult } from "../journal/dc-events.js";
import { broadcastResult } from "../replication/broadcast.js";
import { abortTransition, completeAction } from "./abort.js";
import { recordFailureForBackoff } from "./backoff.js";
import { callKey } from "./call-key.js";
import { completeInFlightAction } from "./in-flight-actions.js";
import { endRetries } from "./retries.js";
import { currentSchedulerInput } from "./scheduler-input.js";
import type { StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/** Records a result from `node`. An unexpected result aborts the transition. */
export function handleOperationResult(context: StepContext, node: NodeName, record: OperationRecord): void {
  if (context.dc.phase !== "ready") {
    setControllerState(context, { earlyResults: [...context.dc.controller.earlyResults, { node, record }] });
    return;
  }
  if (!isRecordedInStatus(record)) {
    handleNotifyResult(context, node, record);
    return;
  }
  const status = context.state.status.nodes[node];
  const key = operationKey(record.resource, record.operation, record.interval);
  if (record.outcome === "pending") {
    // The node has begun to probe a deleted resource (executor/deleted-resources.ts).
    broadcastResult(context, [{ kind: "operation", node, key, record }]);
    const subject = `${record.resource}@${node}`;
    abortTransition(
      context,
      cause("monitor", [subject, "pending"], `${node} probes the deleted resource ${record.resource}`),
    );
    return;
  }
  const { configuration } = context.dc.replication.revision;
  const failureTimeoutMs = isFailedOperation(record) ? getFailureTimeout(context, record) : 0;
  const failures = failureChanges(configuration, node, status, record, failureTimeoutMs, context.now.wall);
  // A failed probe has no fail count, so it expires by its own timestamp, which must use the DC's clock.
  const stored =
    isProbe(record) && record.rc !== record.expectedRc ? { ...record, lastRcChange: context.now.wall } : record;
  const outdated = [
    ...clearOutdatedMonitors(node, status, record),
    ...clearOwedStop(node, status, record),
    ...endRetries(context.state.status, record),
    ...endFailedMoves(context, node, record),
  ];
  broadcastResult(context, [{ kind: "operation", node, key, record: stored }, ...failures, ...outdated]);

  const failed = isFailedOperation(record);
  // A probe that finds the resource running, or a degraded result, is not a failure but is still unexpected.
  const unexpected = failed || record.rc !== record.expectedRc;
  const text = `${record.operation} ${record.resource} on ${node}: ${describeResult(record)}`;
  // The executor has already warned of a failure on this node.
  const level = failed && node !== context.self ? "warn" : unexpected ? "info" : "debug";
  context.trace(level, "operation.result", resultFields(node, record), text);
  const outcome = record.outcome === "complete" ? `rc=${record.rc}` : record.outcome;
  const resultCause = cause(record.operation, [`${record.resource}@${node}`, outcome], text);
  const actionId = takeActionId(context, node, record);
  journalResult(context, node, record, actionId !== undefined, unexpected);
  const isFromEarlierView = record.callId <= (context.dc.reports[node]?.highestCallId ?? 0);
  if (actionId === undefined || isFromEarlierView) {
    // This transition has not dispatched the operation. A stop may have run before an incoming migration arrived.
    if (record.operation === "stop")
      reprobeAndReplicate(context, arrivedDuringStop(context.state.status.nodes, node, record.resource));
    reprobeAndReplicate(context, unconfirmedOnCompletion(context.state.status.nodes, record));
  }
  if (actionId === undefined) {
    const transitionContinues = completeInFlightAction(context, callKey(node, record.callId, record), resultCause);
    if (unexpected || !transitionContinues) abortTransition(context, resultCause);
    return;
  }
  if (failed) recordFailureForBackoff(context, node, record);
  completeAction(context, actionId, !failed || isProbe(record));
  if (unexpected) abortTransition(context, resultCause);
}

/**
 * Returns the changes that restart the monitors from before a probe that has found the resource active. Such a monitor
 * was in flight during a cleanup. Its failures would count as older than the probe, and so cause no recovery.
 */
function clearOutdatedMonitors(
  node: NodeName,
  status: NodeStatus | undefined,
  probe: OperationRecord,
): readonly StatusChange[] {
  if (!isProbe(probe) || probe.rc === probe.expectedRc || isFailedOperation(probe)) return [];
  const keys = Object.entries(status?.operations ?? {})
    .filter(
      ([, { resource, interval, callId }]) => resource === probe.resource && interval > 0 && callId < probe.callId,
    )
    .filter(([, monitor]) => !isFailedOperation(monitor))
    .map(([key]) => key);
  return keys.length > 0 ? [{ kind: "clear-operations", node, keys }] : [];
}

/** Returns the change that removes the failed probe of an owed stop, or none unless `stop` is a successful stop. */
function clearOwedStop(node: NodeName, status: NodeStatus | undefined, stop: OperationRecord): readonly StatusChange[] {
  if (stop.operation !== "stop" || isFailedOperation(stop)) return [];
  const key = operationKey(stop.resource, "monitor", 0);
  return status?.operations[key]?.owesStop ? [{ kind: "clear-operations", node, keys: [key] }] : [];
}

/**
 * Returns the change that drops the move requests whose attempt has failed with this result. Each further attempt would
 * interrupt the service again, after it has recovered elsewhere.
 */
function endFailedMoves(context: StepContext, node: NodeName, record: OperationRecord): readonly StatusChange[] {
  const requests = context.state.status.oneShotRequests;
  const view = requests.length > 0 && isFailedOperation(record) ? tryView(currentSchedulerInput(context)) : undefined;
  if (!view) return [];
  const oneShotRequests = requests.filter((each) => each.kind !== "move" || !isFailedArrival(view, each, node, record));
  return oneShotRequests.length < requests.length ? [{ kind: "one-shot-requests", oneShotRequests }] : [];
}

/** Returns the id of the running action that has this result, and forgets its call. Undefined if there is none. */
function takeActionId(context: StepContext, node: NodeName, record: OperationRecord): number | undefined {
  const { calls } = context.dc.controller;
  const key = callKey(node, record.callId, record);
  if (calls[key] !== undefined) setControllerState(context, { calls: withoutKey(calls, key) });
  return calls[key];
}

/** Returns the resource's failure-timeout; 0 means that failures count until they are cleaned up. */
function getFailureTimeout(context: StepContext, { resource: id, agent }: OperationRecord): Millis {
  const settings = trySettings(currentSchedulerInput(context));
  const configured = settings?.resourcesById.get(primitiveId(id));
  return (configured?.kind === "primitive" ? configured : settings?.orphan(id, agent))?.failureTimeout ?? 0;
}

/** Completes a notify action. A failed notification is logged but does not block the action that it announces. */
function handleNotifyResult(context: StepContext, node: NodeName, record: OperationRecord): void {
  const failed = isFailedOperation(record);
  context.trace(
    failed ? "warn" : "debug",
    "operation.result",
    resultFields(node, record),
    `notify ${record.resource} on ${node}: ${describeResult(record)}`,
  );
  const actionId = takeActionId(context, node, record);
  if (failed) journalResult(context, node, record, actionId !== undefined, true);
  if (actionId === undefined) {
    completeInFlightAction(
      context,
      callKey(node, record.callId, record),
      cause("notify", [`${record.resource}@${node}`], `notify ${record.resource} on ${node}`),
    );
    return;
  }
  completeAction(context, actionId, true);
}

/** Processes the results that arrived during the join phase. */
export function handleEarlyResults(context: StepContext): void {
  const { earlyResults } = context.dc.controller;
  setControllerState(context, { earlyResults: [] });
  for (const { node, record } of earlyResults) handleOperationResult(context, node, record);
}

function describeResult(record: OperationRecord): string {
  const reason = record.exitReason && ` (${record.exitReason})`;
  return record.outcome === "complete" ? `exit code ${record.rc}${reason}` : `${record.outcome}${reason}`;
}

function resultFields(node: NodeName, { operation, resource, outcome, rc, exitReason }: OperationRecord): TraceFields {
  const result = outcome === "complete" ? { rc } : { outcome };
  return { action: `${operation}:${resource}@${node}`, ...result, cause: storedText(exitReason) };
}

// The status changes that record a failed operation.

/**
 * Returns the status changes that record a failed operation, or none for a success or a probe. `wallNowMs` is in
 * milliseconds since the epoch.
 */
export function failureChanges(
  configuration: Configuration,
  node: NodeName,
  status: NodeStatus | undefined,
  record: OperationRecord,
  failureTimeout: Millis,
  wallNowMs: number,
): readonly StatusChange[] {
  if (!isFailedOperation(record) || isProbe(record)) return [];
  const lastFailure = { kind: "operation", node, key: lastFailureKey(record.resource), record } as const;
  if (record.notReady) return [lastFailure];
  const set = countFailure(configuration, status?.attributes ?? {}, record, failureTimeout, wallNowMs);
  return [{ kind: "attributes", node, set, remove: [] }, lastFailure];
}
