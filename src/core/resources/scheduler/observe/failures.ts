/** Fail counts, their expiry, and the bans that failures cause (Pacemaker Explained, "Handling Resource Failure"). */

import { implementsLease } from "../../../cib/agent-traits.js";
import type { Values } from "../../../cib/configuration.js";
import type { Millis } from "../../../model/duration.js";
import type { ResourceId } from "../../../model/names.js";
import { addScores, parseScore, type Score } from "../../../model/score.js";
import type { OperationHistory } from "../node-reports.js";
import type { PrimitiveSettings } from "../resolve/settings.js";
import type { Failure, FailureBan, NodeIndex } from "./observation.js";
import { classifyResult, failureSeverity, sortChronologically } from "./results.js";

/** The fail count of one operation on one node. */
export interface FailCounter {
  readonly resource: ResourceId;
  readonly operation: string;
  readonly interval: Millis;
  readonly count: Score;
  /** Seconds since the epoch; 0 if unknown. */
  readonly lastFailure: number;
}

/** The fail counts of a resource on one node, and the settings by which they are judged. */
export interface CountedFailures {
  readonly resource: PrimitiveSettings;
  readonly counters: readonly FailCounter[];
}

const FAIL_COUNT = /^fail-count-(([^#]+)(?:#(.+)_(\d+))?)$/;

/** Returns the counters above zero among a node's attributes. */
export function readCounters(attributes: Values): readonly FailCounter[] {
  return Object.keys(attributes).flatMap((name) => {
    const [, key, resource, operation = "monitor", interval = 0] = FAIL_COUNT.exec(name) ?? [];
    if (resource === undefined) return [];
    const count = parseScore(attributes[name] ?? "") ?? 0;
    const lastFailure = Number(attributes[`last-failure-${key}`]) || 0;
    return count > 0 ? [{ resource, operation, interval: Number(interval), count, lastFailure }] : [];
  });
}

export function totalCount(counters: readonly FailCounter[]): Score {
  return counters.reduce((sum, { count }) => addScores(sum, count), 0);
}

/** Returns when (ms) all counters of a resource on a node expire together. Infinity if they never do. */
export function countExpiry({ resource, counters }: CountedFailures, records: readonly OperationHistory[]): number {
  const failures = records.filter((record) => classifyResult(record) === "failure");
  if (failures.some((record) => blocksUntilCleanup(resource, record))) return Infinity;
  const last = sortChronologically(failures).at(-1);
  // A fail count outlives its record if the daemon restarts. The failed start of an address may then have been a conflict.
  const isConflict = last
    ? last.isAddressConflict === true
    : implementsLease(resource.agent) && counters.some(({ operation }) => operation === "start");
  return expiryAfter(resource, isConflict, latestFailure(counters));
}

/**
 * Returns when (ms) a failed operation expires: not before the fail count that includes it. Infinity if it never does.
 */
export function recordExpiry({ resource, counters }: CountedFailures, record: OperationHistory): number {
  if (blocksUntilCleanup(resource, record)) return Infinity;
  const counted = counters.some(
    ({ operation, interval }) => operation === record.operation && interval === record.interval,
  );
  const failedAt = Math.max(record.changedAt, counted ? latestFailure(counters) : 0);
  return expiryAfter(resource, record.isAddressConflict === true, failedAt);
}

/** Returns the time of the latest failure in seconds since the epoch; 0 if unknown. */
export function latestFailure(counters: readonly FailCounter[]): number {
  return Math.max(0, ...counters.map(({ lastFailure }) => lastFailure));
}

/** Quorate rule: an address conflict is a passing condition of the network, so it expires without a `failure-timeout`. */
const CONFLICT_TIMEOUT_MS: Millis = 15_000;

function expiryAfter({ failureTimeout }: PrimitiveSettings, isConflict: boolean, failedAtSeconds: number): number {
  const limitMs = isConflict ? CONFLICT_TIMEOUT_MS : Infinity;
  return failedAtSeconds > 0 ? failedAtSeconds * 1000 + Math.min(failureTimeout || Infinity, limitMs) : Infinity;
}

/**
 * Returns whether the operation's failure lasts until a cleanup. Quorate rule: an explicit `on-fail=block` asks for an
 * administrator's attention, so it does not time out.
 */
function blocksUntilCleanup(resource: PrimitiveSettings, { operation, interval }: OperationHistory): boolean {
  return resource.operation(operation, interval).meta["on-fail"] === "block";
}

/**
 * Returns a ban if the fail count has reached `migration-threshold`. Ignored failures do not count (Pacemaker
 * Explained, "Resource Meta-Attributes").
 */
export function thresholdBans({ resource, counters }: CountedFailures, node: NodeIndex): FailureBan[] {
  const needsRecovery = ({ operation, interval }: FailCounter) => {
    const { onFail } = resource.operation(operation, interval);
    return onFail !== "ignore" && (interval === 0 || operation === "monitor");
  };
  const count = totalCount(counters.filter(needsRecovery));
  const threshold = resource.migrationThreshold;
  return threshold > 0 && count >= threshold ? [{ kind: "threshold", node, everywhere: false, count, threshold }] : [];
}

/**
 * Returns the ban that lasts until this failure is cleaned up. A node that cannot stop a resource must not run it
 * again.
 */
export function failureBans({ record, recovery }: Failure, node: NodeIndex): FailureBan[] {
  const severity = failureSeverity(record);
  if (severity === "fatal") return [{ kind: "fatal-error", node, everywhere: true, record }];
  if (recovery === "stop") return [{ kind: "on-fail-stop", node, everywhere: true, record }];
  const hard = severity === "hard" || record.operation === "stop";
  return hard ? [{ kind: "hard-error", node, everywhere: false, record }] : [];
}
