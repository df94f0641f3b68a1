/** Combines one node's history and fail counts of a resource with the resource's current definition. */

import { implementsLease } from "../../../cib/agent-traits.js";
import { type AgentName, isSameAgent } from "../../../cib/configuration.js";
import { isProbe } from "../../../cib/operations/operation-result.js";
import { ExecutionStatus } from "../../../cib/status.js";
import { OcfRc } from "../../../model/ocf.js";
import type { OperationHistory, ResourceHistory } from "../node-reports.js";
import type { NodeSettings, PrimitiveSettings } from "../resolve/settings.js";
import { detectDrift, hasHiddenValues } from "./drift.js";
import {
  type CountedFailures,
  countExpiry,
  failureBans,
  latestFailure,
  recordExpiry,
  thresholdBans,
  totalCount,
} from "./failures.js";
import { foldHistory, type LocalState, NO_HISTORY } from "./history.js";
import type {
  Activity,
  Cleanup,
  FailCount,
  FailureBan,
  Monitor,
  ObservedNode,
  RetryableFailure,
} from "./observation.js";
import { classifyResult } from "./results.js";

/** The report of one node about one instance. */
export interface InstanceReport extends CountedFailures {
  readonly node: ObservedNode;
  readonly nodeSettings: NodeSettings;
  readonly history: ResourceHistory | undefined;
}

export interface LocalStatus {
  readonly report: InstanceReport;
  readonly state: Readonly<LocalState>;
  readonly activity: Activity | undefined;
  readonly monitors: readonly Monitor[];
  /** Undefined if nothing has failed. */
  readonly penalties: Penalties | undefined;
}

/** The effects of failures that outlast their recovery. */
interface Penalties {
  readonly failCount: FailCount | undefined;
  readonly bans: readonly FailureBan[];
  /** Why the fail count no longer applies. */
  readonly reset: Cleanup["cause"] | undefined;
  /** Wall-clock time (ms) at which the next of these effects ends, or Infinity. */
  readonly expiresAt: number;
}

/**
 * Returns the state of an instance on one node, from its history and fail counts. `nowMs` is wall-clock time. It
 * decides which failures have expired.
 */
export function computeLocalStatus(report: InstanceReport, nowMs: number): LocalStatus {
  const { resource, node, nodeSettings, history, counters } = report;
  const isExpired = (record: OperationHistory) =>
    (recordExpiry(report, record) <= nowMs && !awaitsStop(report, record)) ||
    (classifyResult(record) === "unusable" && isOutdated(report, record));
  const folded = history ? foldHistory(history.operations, { resource, isExpired }) : NO_HISTORY;
  const agent = history?.agent ?? resource.agent;
  // Results of a previous agent say nothing about the configured one, but a service it started must still be stopped.
  const state = folded.role === "Stopped" && isReplaced(resource, agent) ? NO_HISTORY : folded;
  const monitors = state.monitors.map((record) => {
    const expired = classifyResult(record) === "failure" && isExpired(record);
    const stale = expired || detectDrift(record, resource, nodeSettings) !== undefined;
    return { node: node.index, operation: record.operation, interval: record.interval, stale };
  });
  const failed = counters.length > 0 || state.failures.length > 0;
  return {
    report,
    state,
    activity: state.role === "Stopped" ? undefined : buildActivity(report, state, agent),
    monitors,
    penalties: failed ? computePenalties(report, state, nowMs) : undefined,
  };
}

/**
 * Returns whether a failure is the only evidence that the resource may be active or promoted. Quorate rule: such a
 * failure does not expire before the recovery. A failed stop or probe on an online node expires, so that it is repeated.
 */
function awaitsStop({ node, history }: InstanceReport, failure: OperationHistory): boolean {
  if (failure.interval > 0 || failure.imported || classifyResult(failure) !== "failure") return false;
  const isRepeatable = failure.operation === "stop" || (isProbe(failure) && !failure.owesStop);
  // A probe finds whatever the failed start of an address has left behind.
  if (node.presence === "online" && (isRepeatable || implementsLease(failure.agent))) return false;
  return !history?.operations.some(
    (later) => later.callId > failure.callId && later.interval === 0 && classifyResult(later) === "success",
  );
}

/**
 * Returns whether a history only says that a probe found the resource stopped. Most histories of a large cluster do.
 */
export function isNeverStarted(
  resource: PrimitiveSettings,
  { operations, agent, shutdownLock }: ResourceHistory,
): boolean {
  const soleRecord = operations.length === 1 ? operations[0] : undefined;
  if (soleRecord?.rc !== OcfRc.notRunning || soleRecord.status !== ExecutionStatus.done || !isProbe(soleRecord))
    return false;
  return shutdownLock === undefined && isSameAgent(resource.agent, agent);
}

function isReplaced(resource: PrimitiveSettings, agent: AgentName): boolean {
  return !resource.orphan && !isSameAgent(resource.agent, agent);
}

/** Returns whether the operation is known to have run with other parameters than the current ones. */
function isOutdated({ resource, nodeSettings }: InstanceReport, record: OperationHistory | undefined): boolean {
  if (!record || record.operation === "stop" || hasHiddenValues(resource.parametersOn(nodeSettings))) return false;
  return detectDrift(record, resource, nodeSettings) !== undefined;
}

/**
 * Returns whether the resource is blocked by parameters that its agent rejects, and has since been changed or deleted.
 * A deletion ends no block after a failed start, because no later stop would follow.
 */
export function isRejectionOutdated({ report: { resource, nodeSettings }, state }: LocalStatus): boolean {
  const stop = state.failure?.record;
  if (!stop?.neverStarted || state.pending) return false;
  if (resource.orphan) return !stop.isExcused;
  if (resource.operation("stop", 0).meta["on-fail"] !== undefined) return false;
  if (isReplaced(resource, stop.agent)) return true;
  return (
    !hasHiddenValues(resource.parametersOn(nodeSettings)) && detectDrift(stop, resource, nodeSettings) !== undefined
  );
}

function buildActivity(report: InstanceReport, state: Readonly<LocalState>, agent: AgentName): Activity {
  const { resource, node, nodeSettings } = report;
  const { role, pending, failure, failureIgnored, definition } = state;
  return {
    node: node.index,
    role: role === "Promoted" ? role : resource.clone?.promotable ? "Unpromoted" : "Started",
    pending: pending?.operation,
    // The loss of a node takes precedence: fencing recovers the resource whatever `on-fail` says.
    failure: node.unclean && node.presence !== "online" ? undefined : failure,
    failureIgnored,
    ...(state.demoteFailed && { demoteFailed: true }),
    drift: isReplaced(resource, agent) ? "restart" : definition && detectDrift(definition, resource, nodeSettings),
    agent,
  };
}

/**
 * Returns the bans that an instance's failures cause on a node, and when its fail counts are reset. Quorate rule: a
 * changed definition may have fixed the cause of a failure, so the resource gets another attempt.
 */
function computePenalties(report: InstanceReport, state: Readonly<LocalState>, nowMs: number): Penalties {
  const { resource, node, history, counters } = report;
  const current = state.failures.filter(({ record }) => !isOutdated(report, record));
  const outdated =
    current.at(-1) !== state.failures.at(-1) ||
    isOutdated(report, state.definition) ||
    isReplaced(resource, history?.agent ?? resource.agent);
  const changed = outdated && resource.managed && state.failure?.recovery !== "block";
  const expiry = countExpiry(report, history?.operations ?? []);
  const reset = expiry <= nowMs ? "expired" : changed ? "definition-changed" : undefined;
  const counted = reset ? [] : counters;
  const count = totalCount(counted);
  const expiries = state.failures.map(({ record }) => recordExpiry(report, record));
  const expiresAt = expiry < Infinity ? expiry : undefined;
  return {
    failCount: count > 0 ? { node: node.index, count, lastFailure: latestFailure(counted), expiresAt } : undefined,
    bans: [
      ...current.flatMap((failure) => failureBans(failure, node.index)),
      ...thresholdBans({ resource, counters: counted }, node.index),
    ],
    reset: counters.length > 0 ? reset : undefined,
    expiresAt: Math.min(reset ? Infinity : expiry, ...expiries),
  };
}

/**
 * Returns the failure that bans the resource from the node, if it may be retried. It may not after a failed stop, or if
 * `on-fail` is `block`, `stop`, `standby` or `fence`.
 */
export function retryableFailure(
  resource: PrimitiveSettings,
  { report: { node, counters }, state, activity, penalties }: LocalStatus,
): RetryableFailure | undefined {
  if (!penalties?.bans.length || activity || state.pending) return undefined;
  if (node.presence !== "online" || node.unclean || node.maintenance) return undefined;
  const records = state.failures.map(({ record }) => record);
  const permitsRetry = ({ operation, interval }: { operation: string; interval: number }) =>
    operation !== "stop" && ["restart", "demote", "ignore"].includes(resource.operation(operation, interval).onFail);
  if (![...counters, ...records].every(permitsRetry)) return undefined;
  // Fail counts and failed probes are timed by the DC's clock, but other records by the node's.
  const failedAt = latestFailure(counters) || Math.max(0, ...records.map(({ changedAt }) => changedAt));
  return { node: node.index, failedAt };
}
