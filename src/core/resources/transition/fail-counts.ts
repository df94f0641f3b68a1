/**
 * How a failed operation changes the fail counts of its resource.
 *
 * Pacemaker Explained, "Failure Response": a failed stop counts as INFINITY, and so does a failed start with
 * `start-failure-is-fatal`. Quorate rule: with a `failure-timeout`, each failure expires on its own, so that rare
 * failures never add up to the `migration-threshold`.
 */
import type { Configuration, Values } from "../../cib/configuration.js";
import { failureAttributes } from "../../cib/operations/failure-attributes.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { OperationRecord } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import { addScores, formatScore, INFINITY, parseScore } from "../../model/score.js";

type FailedOperation = Pick<OperationRecord, "resource" | "operation" | "interval">;

/** Returns the node attributes to set. `now` is the DC's wall clock (ms), by which failures also expire. */
export function countFailure(
  configuration: Configuration,
  attributes: Values,
  record: FailedOperation,
  failureTimeoutMs: Millis,
  now: number,
): Values {
  const names = failureAttributes(`${record.resource}#${record.operation}_${record.interval}`);
  const previousCount = parseScore(attributes[names.count] ?? "0") ?? 0;
  const recordedTimes = failureTimeoutMs > 0 ? parseFailureTimes(attributes[names.times]) : [];
  const unexpiredTimes = recordedTimes.filter((timeSeconds) => timeSeconds * 1000 > now - failureTimeoutMs);
  const times = failureTimeoutMs > 0 ? [...unexpiredTimes, toSeconds(now)] : [];
  // Failures that were set manually, or counted before failure-timeout was set, have no timestamp and stay counted.
  const newCount = addScores(previousCount, 1 - (recordedTimes.length - unexpiredTimes.length));
  return {
    [names.count]: formatScore(isFatal(configuration, record) ? INFINITY : newCount),
    [names.last]: String(toSeconds(now)),
    ...(times.length > 0 ? { [names.times]: times.slice(-MAX_FAILURE_TIMES).join(" ") } : {}),
  };
}

/** Bounds the attribute's size. Higher than any realistic migration-threshold. */
const MAX_FAILURE_TIMES = 100;

/** Parses a `failure-times-` attribute into seconds since the epoch. */
function parseFailureTimes(text = ""): readonly number[] {
  return text.split(" ").filter(Boolean).map(Number);
}

function toSeconds(millis: number): number {
  return Math.floor(millis / 1000);
}

function isFatal(configuration: Configuration, record: FailedOperation): boolean {
  if (record.operation === "stop") return true;
  return record.operation === "start" && clusterProperty(configuration, "start-failure-is-fatal");
}
