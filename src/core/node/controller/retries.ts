/** Announces and records the retries that the scheduler plans for resources that can run nowhere. */

import { RETRY_AT_PREFIX, retryCountAttribute } from "../../cib/operations/failure-attributes.js";
import { showsRunning } from "../../cib/operations/latest-records.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import {
  dropRetriedFailures,
  isStartFailure,
  keepRetriedFailure,
  newestRecord,
} from "../../cib/operations/retried-failures.js";
import {
  type ClusterStatus,
  NEW_NODE_STATUS,
  type NodeStatus,
  type OperationRecord,
  operationKey,
} from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { formatDuration } from "../../model/duration.js";
import { sortedKeys } from "../../model/names.js";
import type { TransitionPlan } from "../../resources/planner/scheduler-job.js";
import type { ClearAction } from "../../resources/scheduler/graph.js";
import { appendEntry } from "../journal/replication.js";
import { changeStatus } from "../replication/broadcast.js";
import { clearBackoffOf } from "./backoff.js";
import type { StepContext } from "./state.js";

type ScheduledRetry = TransitionPlan["retries"][number];

/** Brings the status up to date with a scheduler result, and journals each retry that is new in it. */
export function publishRetries(context: StepContext, retries: readonly ScheduledRetry[]): void {
  const changes = Object.entries(context.state.status.nodes).flatMap(
    ([node, { state, attributes }]): StatusChange[] => {
      if (state !== "member") return [];
      const planned = retries.filter((retry) => retry.node === node);
      const added = planned.filter((retry) => attributes[attributeName(retry)] !== attributeValue(retry));
      const remove = Object.keys(attributes).filter(
        (name) => name.startsWith(RETRY_AT_PREFIX) && !planned.some((retry) => attributeName(retry) === name),
      );
      if (added.length + remove.length === 0) return [];
      for (const retry of added) announceRetry(context, retry);
      const set = Object.fromEntries(added.map((retry) => [attributeName(retry), attributeValue(retry)]));
      return [{ kind: "attributes", node, set, remove }];
    },
  );
  if (changes.length > 0) changeStatus(context, changes, { kind: "nothing" });
}

function attributeName({ resource }: ScheduledRetry): string {
  return RETRY_AT_PREFIX + resource;
}

function attributeValue({ dueAt }: ScheduledRetry): string {
  return String(Math.ceil(dueAt / 1000));
}

function announceRetry(context: StepContext, { resource, node, attempt, dueAt }: ScheduledRetry): void {
  const delayMs = Math.max(0, Math.ceil((dueAt - context.now.wall) / 1000) * 1000);
  const delay = formatDuration(delayMs);
  appendEntry(context, { kind: "retry", resource, node, attempt, delayMs });
  context.trace(
    "warn",
    "transition.retry-scheduled",
    { resource, node, attempt, delay },
    `failures keep a service from running anywhere: retry ${attempt} of ${resource} on ${node} in ${delay}`,
  );
}

/** Returns the status changes that count the retry, if the action is one. Its start is not delayed a second time. */
export function beginRetry(context: StepContext, { resource, node, retry }: ClearAction): StatusChange[] {
  if (!retry) return [];
  clearBackoffOf(context, resource, node);
  return [{ kind: "attributes", node, set: retryCountAttribute(resource, retry), remove: [] }];
}

/** Returns the changes that keep the failure which the action clears, if another attempt follows. */
export function retriedFailureChanges(status: ClusterStatus, action: ClearAction): StatusChange[] {
  const { node, resource } = action;
  const failure = retriedFailure(status.nodes[node] ?? NEW_NODE_STATUS, action);
  if (failure) return [keepRetriedFailure(status, node, failure)];
  return dropRetriedFailures(status, node, (each) => each.resource === resource);
}

function retriedFailure(status: NodeStatus, { resource, scope, retry }: ClearAction): OperationRecord | undefined {
  if (retry) return newestRecord(status, resource, isFailedOperation);
  // The expiry of a failed start leads to another attempt too, whose record replaces that of the failure.
  const start = status.operations[operationKey(resource, "start", 0)];
  return scope === "failures" && start && isFailedOperation(start) ? start : undefined;
}

/** Returns the changes that drop the kept start failures of a resource, if the result shows that it runs. */
export function endRetries(status: ClusterStatus, result: OperationRecord): StatusChange[] {
  const isConclusive = result.operation === "start" || result.operation === "monitor";
  if (!isConclusive || isFailedOperation(result) || !showsRunning(result, false)) return [];
  return sortedKeys(status.nodes).flatMap((node) =>
    dropRetriedFailures(status, node, (failure) => failure.resource === result.resource && isStartFailure(failure)),
  );
}
