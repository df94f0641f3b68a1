/**
 * Backoff for operations that fail in one transition after another.
 *
 * Only the failing operation of that resource on that node is delayed, and only after its third failure. Scheduling,
 * fencing and all actions that do not depend on it proceed at once. A new view, a configuration change or a cleanup
 * resets the backoff.
 */

import { isProbe } from "../../cib/operations/operation-result.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { OperationRecord } from "../../cib/status.js";
import { formatDuration, type Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { cause } from "../../model/trace.js";
import { type Action, describeAction } from "../../resources/scheduler/graph.js";
import type { Transition } from "../../resources/transition/transition.js";
import { abortTransition } from "./abort.js";
import { type DcState, NO_BACKOFF, type StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

const IMMEDIATE_RETRIES = 2;
const FIRST_DELAY_MS = 1000;
const MAX_DELAY_MS = 30_000;
/** The count is reset if no further failure occurs within this time after the retry was due. */
const FAILURE_COUNT_RESET_MS = 60_000;

/** Returns the delay before a retry: 1 s for the first, doubling up to 30 s. */
export function retryDelayMs(retry: number): Millis {
  return Math.min(MAX_DELAY_MS, FIRST_DELAY_MS * 2 ** (retry - 1));
}

function backoffKey(operation: string, resource: string, node: NodeName): string {
  return `${operation} ${resource} on ${node}`;
}

function isStartFailureFatal({ dc }: StepContext): boolean {
  return clusterProperty(dc.replication.revision.configuration, "start-failure-is-fatal");
}

/** Counts the failure of an operation that a transition dispatched. */
export function recordFailureForBackoff(context: StepContext, node: NodeName, record: OperationRecord): void {
  // A delayed probe would hold up other resources, and a delayed migrate_from would leave this one between two nodes.
  if (isProbe(record) || record.operation === "migrate_from") return;
  // The node's readiness test decides when to try again.
  if (record.notReady) return;
  // The scheduler paces these attempts, and the status shows the time of the next one.
  if (record.isAddressConflict && record.operation === "start" && isStartFailureFatal(context)) return;
  // If the first monitor fails, the start or promotion has not worked. Delaying the monitor would only hide that.
  const monitoredOperation = record.expectedRc === OcfRc.promoted ? "promote" : "start";
  const key = backoffKey(record.interval > 0 ? monitoredOperation : record.operation, record.resource, node);
  const { mono } = context.now;
  const recent = Object.entries(context.dc.controller.backoff.operations).filter(
    ([, { retryAt }]) => mono < retryAt + FAILURE_COUNT_RESET_MS,
  );
  const operations = Object.fromEntries(recent);
  const failures = (operations[key]?.failures ?? 0) + 1;
  const delayMs = failures > IMMEDIATE_RETRIES ? retryDelayMs(failures - IMMEDIATE_RETRIES) : 0;
  operations[key] = { failures, retryAt: mono + delayMs };
  setControllerState(context, { backoff: { ...context.dc.controller.backoff, operations } });
  if (delayMs > 0)
    context.trace(
      "warn",
      "transition.backoff",
      { operation: key, failures, delay: formatDuration(delayMs) },
      `${key} has failed ${failures} times: backing off for ${formatDuration(delayMs)}`,
    );
}

export function isDelayed({ dc, now }: StepContext, action: Action): boolean {
  if (action.kind !== "resource") return false;
  const entry = dc.controller.backoff.operations[backoffKey(action.operation, action.resource, action.node)];
  return entry !== undefined && entry.retryAt > now.mono;
}

/**
 * Aborts a transition that has made progress and now only waits for a retry, because other resources may need a
 * further transition. Never aborts the same graph twice in a row. Call it when no action can start; true if aborted.
 */
export function abortIfOnlyDelayed(context: StepContext, { graph, progress, aborted }: Transition): boolean {
  if (aborted !== undefined || progress.anyRunning) return false;
  const progressed = graph.actions.some(({ kind, id }) => kind !== "pseudo" && progress.stateOf(id) === "done");
  const graphSignature = graph.actions.map(describeAction).join();
  if (
    context.dc.controller.lastInFlightResult === undefined &&
    (!progressed || graphSignature === context.dc.controller.backoff.lastAborted)
  )
    return false;
  setControllerState(context, { backoff: { ...context.dc.controller.backoff, lastAborted: graphSignature } });
  abortTransition(context, cause("only-retries-left", [], "only delayed operations remain"));
  return true;
}

/** Returns the monotonic time at which the next retry delay ends, or Infinity. */
export function backoffDeadline({ controller: { backoff } }: DcState, steppedAt: number): number {
  return Math.min(...Object.values(backoff.operations).flatMap(({ retryAt }) => (retryAt > steppedAt ? retryAt : [])));
}

/** Allows all failed operations to be retried at once. */
export function clearOperationBackoff(context: StepContext): void {
  setControllerState(context, { backoff: NO_BACKOFF });
}

/** Forgets the failures of one resource on one node. */
export function clearBackoffOf(context: StepContext, resource: string, node: NodeName): void {
  const { backoff } = context.dc.controller;
  const others = Object.entries(backoff.operations).filter(([key]) => !key.endsWith(backoffKey("", resource, node)));
  setControllerState(context, { backoff: { ...backoff, operations: Object.fromEntries(others) } });
}
