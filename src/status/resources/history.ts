/** Operation results, fail counts, failed actions and the bans that failures cause, for all renderers. */

import type { NodeConditions } from "../../core/cib/health/conditions.js";
import { preventsStart, readinessProblem } from "../../core/cib/health/readiness.js";
import { RETRY_AT_PREFIX } from "../../core/cib/operations/failure-attributes.js";
import { isDegraded, isFailedOperation, isProbe } from "../../core/cib/operations/operation-result.js";
import { isStartFailure } from "../../core/cib/operations/retried-failures.js";
import { lastFailureKey, type OperationRecord } from "../../core/cib/status.js";
import { compareNames, type NodeName, primitiveId, sortedKeys } from "../../core/model/names.js";
import { describeExitCode, OcfRc } from "../../core/model/ocf.js";
import { formatScore, INFINITY } from "../../core/model/score.js";
import { instanceViews } from "../../core/resources/scheduler/current.js";
import type {
  FailureBan as ObservedBan,
  ObservedInstance,
} from "../../core/resources/scheduler/observe/observation.js";
import type { DisplayOptions } from "../display-options.js";
import { isHistoryShown, isShown } from "../filter.js";
import type { BaseStatusModel, StatusModel } from "../model.js";

/** Pacemaker's labels for the execution status of an operation. */
export const OUTCOME_LABELS = {
  complete: "complete",
  pending: "pending",
  "timed-out": "Timed Out",
  "not-run": "Not run",
} as const;

/** The history of one resource on one node. */
export interface ResourceHistory {
  readonly instance: ObservedInstance;
  /** `lastFailure` is in seconds since the epoch, or 0 if unknown. */
  readonly failures: { readonly count: number; readonly lastFailure: number };
  readonly records: readonly OperationRecord[];
}

/** Returns the history of each resource on a node, sorted by resource. */
export function nodeHistory(name: NodeName, model: BaseStatusModel, options: DisplayOptions): ResourceHistory[] {
  const { settings, observation } = model.view;
  const nodeIndex = settings.nodesByName.get(name)?.index;
  const records = recordsByResource(name, model);
  return observation.instances
    .filter(
      (instance) => (instance.node ?? nodeIndex) === nodeIndex && isHistoryShown(instance.historyId, model, options),
    )
    .sort((a, b) => compareNames(a.historyId, b.historyId))
    .map((instance) => ({
      instance,
      failures: instance.failCounts.find((failCount) => failCount.node === nodeIndex) ?? { count: 0, lastFailure: 0 },
      records: records.get(instance.historyId) ?? [],
    }));
}

/** Returns a node's finished operations, by resource. Leaves out probes that found the resource stopped. */
function recordsByResource(node: NodeName, { state }: BaseStatusModel): Map<string, OperationRecord[]> {
  const records = finishedRecords(state?.status.nodes[node]?.operations ?? {});
  const shown = records.filter((record) => !isProbe(record) || record.rc !== OcfRc.notRunning);
  return Map.groupBy(shown, ({ resource }) => resource);
}

/** Lists each call once, although a failed call is also stored as the resource's last failure until cleanup. */
function finishedRecords(operations: Readonly<Record<string, OperationRecord>>): OperationRecord[] {
  const calls = new Map<string, OperationRecord>();
  for (const key of sortedKeys(operations)) {
    const record = operations[key];
    if (record && record.outcome !== "pending")
      calls.set(JSON.stringify([record.resource, record.operation, record.interval, record.callId]), record);
  }
  return [...calls.values()].sort((a, b) => a.callId - b.callId);
}

export interface FailedAction {
  readonly node: NodeName;
  readonly record: OperationRecord;
}

/** A failure that the cluster has recovered from is shown for this long, so that a periodic check notices it. */
const RESOLVED_SHOWN_MS = 5 * 60_000;

/**
 * Returns failed actions, sorted by resource. Degraded results are included, as in Pacemaker's crm_mon. Resolved
 * failures are left out after five minutes, unless the display has the fail counts or the operation history.
 */
export function failedActions(model: StatusModel, options: DisplayOptions): FailedAction[] {
  const { nodes } = model.state.status;
  const failed = sortedKeys(nodes).flatMap((node) =>
    [...retriedFailures(model, node), ...finishedRecords(nodes[node]?.operations ?? {})]
      .filter((record) => isFailedOperation(record) || isDegraded(record))
      .filter((record) => !record.notReady || isStillUnready(record, nodes[node]?.conditions))
      .filter(({ resource }) => isShown({ node, resource }, model, options))
      .map((record) => ({ node, record })),
  );
  const showsAll =
    model.state.status.imported || options.sections.has("failcounts") || options.sections.has("operations");
  return failed
    .filter(
      (action) => showsAll || model.now - action.record.lastRcChange < RESOLVED_SHOWN_MS || !isResolved(action, model),
    )
    .sort((a, b) => compareNames(a.record.resource, b.record.resource) || compareNames(a.node, b.node));
}

/** Returns the failures that retries have cleared on the node, unless the resource has failed there again. */
export function retriedFailures({ state, now }: StatusModel, node: NodeName): OperationRecord[] {
  const { operations = {}, conditions } = state.status.nodes[node] ?? {};
  const hasFailedAgain = ({ resource }: OperationRecord) =>
    Object.values(operations).some((record) => record.resource === resource && isFailedOperation(record));
  return Object.values(conditions?.retried ?? {})
    .filter((failure) => isStartFailure(failure) || now - failure.lastRcChange < RESOLVED_SHOWN_MS)
    .filter((failure) => !hasFailedAgain(failure));
}

/**
 * Returns whether a failure is over: the resource runs again, or is disabled, and the failure does not keep it off the
 * node.
 */
function isResolved({ node, record }: FailedAction, model: StatusModel): boolean {
  const instances = model.view.resources
    .flatMap(instanceViews)
    .filter(({ historyId }) => historyId === record.resource);
  return (
    !isDegraded(record) &&
    instances.some(({ on, disabled }) => on.some(({ pending }) => pending !== "Starting") || disabled) &&
    instances.every(
      ({ on, blocked }) => !blocked && on.every(({ failed, failureIgnored }) => !failed && !failureIgnored),
    ) &&
    !failureBans(model).some((ban) => ban.node === node && ban.resource === record.resource)
  );
}

/**
 * Returns whether the readiness problem that the node had at the time of the operation still prevents a start. A
 * missing precondition needs no cleanup, so its failures are shown only while the same problem lasts.
 */
function isStillUnready({ resource, lastRcChange }: OperationRecord, conditions: NodeConditions | undefined): boolean {
  const problem = readinessProblem(conditions, primitiveId(resource));
  return preventsStart(problem) && problem.since * 1000 <= lastRcChange;
}

export interface FailureBan {
  readonly resource: string;
  readonly node: NodeName;
  readonly reason: string;
  /** Expiry time in milliseconds since the epoch, or 0 if the ban lasts until cleanup. */
  readonly until: number;
  /** When the DC will lift the ban for a retry, in milliseconds since the epoch; 0 if it has no such plan. */
  readonly retryAt: number;
  /** Whether another host answered for the resource's address. Such a ban needs no cleanup. */
  readonly isConflict: boolean;
}

/** Returns the bans that fail counts and hard errors cause: at most one per resource and node, sorted by node. */
export function failureBans({ state, view }: BaseStatusModel): FailureBan[] {
  const { nodes, instances } = view.observation;
  const banned = instances.filter(({ bans }) => bans.length > 0);
  return nodes.flatMap(({ index, name }) =>
    banned.flatMap(({ historyId, bans, failCounts, node = index }): FailureBan[] => {
      const nodeBans = bans.filter((ban) => node === index && ban.node === index && ban.kind !== "on-fail-stop");
      const ban = nodeBans.find(({ kind }) => kind === "threshold") ?? nodeBans[0];
      const until = failCounts.find((count) => count.node === index)?.expiresAt ?? 0;
      const retryAt = 1000 * Number(view.settings.nodes[index]?.attributes[RETRY_AT_PREFIX + historyId]) || 0;
      if (!ban) return [];
      const failure = state?.status.nodes[name]?.operations[lastFailureKey(historyId)];
      const place = { resource: historyId, node: name, until };
      if (!failure?.isAddressConflict) return [{ ...place, reason: describeBan(ban), retryAt, isConflict: false }];
      const reason = "another host answers for its address";
      return [{ ...place, reason, retryAt: Math.min(retryAt || until, until), isConflict: true }];
    }),
  );
}

function describeBan(ban: ObservedBan): string {
  if (ban.kind !== "threshold") return `${operationName(ban.record)}: ${describeExitCode(ban.record.rc)}`;
  const thresholdText = ban.threshold < INFINITY ? ` migration-threshold=${ban.threshold}` : "";
  return `fail-count=${formatScore(ban.count)}${thresholdText}`;
}

export function operationName(record: Pick<OperationRecord, "operation" | "interval">): string {
  return isProbe(record) ? "probe" : record.operation;
}
