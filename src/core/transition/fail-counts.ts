/**
 * How a failed operation changes the fail counts of its resource.
 *
 * Pacemaker Explained, "Failure Response": a failed stop counts as INFINITY, and so does a failed start with
 * `start-failure-is-fatal`. Quorate rule: with a `failure-timeout`, each failure expires on its own, so that rare
 * failures never add up to the `migration-threshold`.
 */
import type { Configuration, Values } from "../cib/configuration.js";
import { failureAttributes } from "../cib/failure-attributes.js";
import { clusterProperty } from "../cib/option-tables.js";
import type { OperationRecord } from "../cib/status.js";
import type { Millis } from "../model/duration.js";
import { addScores, formatScore, INFINITY, parseScore } from "../model/score.js";

type FailedOperation = Pick<OperationRecord, "resource" | "operation" | "interval">;

/** Returns the node attributes to set. `now` is the DC's clock (ms), because that is the clock by which failures expire. */
export function countFailure(
  configuration: Configuration,
  attributes: Values,
  record: FailedOperation,
  failureTimeout: Millis,
  now: number,
): Values {
  const names = failureAttributes(`${record.resource}#${record.operation}_${record.interval}`);
  const before = parseScore(attributes[names.count] ?? "0") ?? 0;
  const known = failureTimeout > 0 ? timesIn(attributes[names.times]) : [];
  const recent = known.filter((at) => at * 1000 > now - failureTimeout);
  const times = failureTimeout > 0 ? [...recent, seconds(now)] : [];
  // What somebody has set, or was counted before there was a failure-timeout, has no time and does not get old.
  const counted = addScores(before, 1 - (known.length - recent.length));
  return {
    [names.count]: formatScore(isFatal(configuration, record) ? INFINITY : counted),
    [names.last]: String(seconds(now)),
    ...(times.length > 0 ? { [names.times]: times.slice(-MOST_TIMES).join(" ") } : {}),
  };
}

/** More than any threshold that makes sense. */
const MOST_TIMES = 100;

/** In seconds. */
function timesIn(text = ""): readonly number[] {
  return text.split(" ").filter(Boolean).map(Number);
}

function seconds(millis: number): number {
  return Math.floor(millis / 1000);
}

function isFatal(configuration: Configuration, record: FailedOperation): boolean {
  if (record.operation === "stop") return true;
  return record.operation === "start" && clusterProperty(configuration, "start-failure-is-fatal");
}
