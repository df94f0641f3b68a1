/**
 * Lifts the ban after a failed start when the node's readiness problem ends.
 *
 * A failure is not counted if a test explains it at once (results.ts). But a missing name server, for example, makes
 * the test too slow for that, or makes the start time out.
 */
import type { Configuration } from "../../cib/configuration.js";
import {
  preventsStart,
  type ReadinessProblem,
  type ReadinessProblems,
  unlessAwaiting,
} from "../../cib/health/readiness.js";
import { configuredOptions } from "../../cib/operations/configured-operations.js";
import { failureAttributes } from "../../cib/operations/failure-attributes.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import { guardsPromotion } from "../../cib/promotion-guard.js";
import { lastFailureKey, type NodeStatus, operationKey } from "../../cib/status.js";
import type { RecordsToClear } from "../../cib/status-changes.js";
import { primitiveId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";

/**
 * Returns the records of failed starts to clear, because the readiness problem that explains them has ended. `problems`
 * are about to replace those in `status`.
 */
export function explainedFailures(
  configuration: Configuration,
  status: NodeStatus,
  problems: ReadinessProblems,
): RecordsToClear {
  const attributes: string[] = [];
  const operations: string[] = [];
  for (const [key, { resource, operation, notReady, rc, callId }] of Object.entries(status.operations)) {
    if (key !== lastFailureKey(resource) || operation !== "start" || rc === OcfRc.notConfigured) continue;
    const counters = failureAttributes(`${resource}#start_0`);
    // A failure that was not counted may have replaced the record of one that was.
    if (notReady && getOwn(status.attributes, counters.count) === undefined) continue;
    const id = primitiveId(resource);
    if (!hasEnded(getOwn(status.conditions?.readiness, id), getOwn(problems, id))) continue;
    if ((configuredOptions(configuration, id, "start")["on-fail"] ?? "restart") !== "restart") continue;
    if (guardsPromotion(configuration, id)) continue;
    attributes.push(...Object.values(counters));
    operations.push(key);
    // Until the resource has stopped, the record of the start says that it may be active.
    const startKey = operationKey(resource, "start", 0);
    const stop = status.operations[operationKey(resource, "stop", 0)];
    const hasStopped = stop?.outcome === "complete" && stop.callId > callId && !isFailedOperation(stop);
    if (hasStopped && status.operations[startKey]?.callId === callId) operations.push(startKey);
  }
  return { attributes, operations };
}

/**
 * Returns whether a readiness problem has gone, or no longer prevents a start. A warning counts too, because that is
 * the result of a test that times out.
 */
export function hasEnded(before: ReadinessProblem | undefined, after: ReadinessProblem | undefined): boolean {
  if (!unlessAwaiting(before)) return false;
  return !unlessAwaiting(after) || (preventsStart(before) && !preventsStart(after));
}
