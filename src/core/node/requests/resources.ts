/** Requests that act on resources: move, restart, cleanup, refresh and fail. */

import { allResources } from "../../cib/configuration.js";
import { forgettingChanges } from "../../cib/operations/migrations.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import { dropRetriedFailures } from "../../cib/operations/retried-failures.js";
import { lastFailureKey, type OperationRecord } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { memberNames } from "../../cluster/membership/view.js";
import { type NodeName, primitiveId, type ResourceId, sortedKeys } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import type { Refusal } from "../../model/refusal.js";
import { cause, traceCause } from "../../model/trace.js";
import type { QueuedRequest, RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { checkedView, tryView } from "../../resources/scheduler/checked-view.js";
import { planRestartRequest } from "../../resources/scheduler/compile/changed-proxies.js";
import { instanceViews } from "../../resources/scheduler/current.js";
import { holdersOf, type OneShotMove, resolveMove } from "../../resources/scheduler/move-request.js";
import type { ObservedInstance } from "../../resources/scheduler/observe/observation.js";
import { findRestartObstacle } from "../../resources/scheduler/request-obstacles.js";
import { failCountAttributes } from "../../resources/transition/clear-history.js";
import { isQuorate } from "../context/queries.js";
import { abortTransition } from "../controller/abort.js";
import { handleOperationResult } from "../controller/action-results.js";
import { clearOperationBackoff } from "../controller/backoff.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { releaseLocks } from "../controller/shutdown-locks.js";
import { keepsDeletedResource } from "../executor/deleted-resources.js";
import { retestUnreadyNodes } from "../readiness/dc.js";
import { changeStatus } from "../replication/broadcast.js";
import { planRequestTest } from "../restarts/plan.js";
import { forgetOutages, noteRequestedMove } from "../standbys/records.js";
import {
  answerValidation,
  isNode,
  nodeNotFound,
  refuseUnreachable,
  requestClient,
  resourceNotFound,
  runJournaled,
} from "./common.js";
import { recordRequest } from "./deduplication.js";
import { addOneShotRequest } from "./one-shot.js";
import type { StepContext } from "./state.js";
import { setRequestsDcState } from "./writer.js";

export type MoveRequest = RequestOf<"move">;

/** Starts a scheduler job that checks whether the move would have a lasting effect. `handleMoveChecked` continues. */
export function moveResource(context: StepContext, queued: QueuedRequest, request: MoveRequest): void {
  const move = resolveMove(checkedView(currentSchedulerInput(context)), request);
  if (move.kind === "refused") {
    if (request.validateOnly) answerValidation(context, requestClient(queued), move);
    else runJournaled(context, queued, () => move);
    return;
  }
  const correlationId = context.allocateCorrelationId();
  setRequestsDcState(context, {
    pendingMoves: { ...context.dc.requests.pendingMoves, [correlationId]: { queued, move } },
  });
  context.emit({
    kind: "run-scheduler",
    correlationId,
    job: { kind: "check-move", input: currentSchedulerInput(context), move: move },
  });
}

/** Accepts or refuses a move request when its check has finished. */
export function handleMoveChecked(context: StepContext, correlationId: number, refusal: Refusal | undefined): void {
  const { [correlationId]: pending, ...moves } = context.dc.requests.pendingMoves;
  if (!pending) return;
  setRequestsDcState(context, { pendingMoves: moves });
  const { queued, move } = pending;
  if (queued.request.validateOnly) {
    answerValidation(context, requestClient(queued), refusal);
    return;
  }
  runJournaled(context, queued, () => {
    if (refusal) return refusal;
    addOneShotRequest(context, requestClient(queued), move, describeMove(context, move), recordRequest(queued.request));
    noteRequestedMove(context, move);
    return undefined;
  });
}

function describeMove(context: StepContext, { resource, to, from }: OneShotMove): string {
  const view = tryView(currentSchedulerInput(context));
  if (view && holdersOf(view, resource).join() === to)
    return `${resource} stays on ${to}, and the drill no longer moves it`;
  return `${resource} moves ${to === undefined ? `away from ${from}` : `to ${to}`}`;
}

export function restartResource(
  context: StepContext,
  client: RequestOrigin,
  { resource: id, skipsCanary }: RequestOf<"restart">,
): Refusal | undefined {
  const exists = allResources(context.dc.replication.revision.configuration).some((resource) => resource.id === id);
  if (!exists) return resourceNotFound(id);
  const view = checkedView(currentSchedulerInput(context));
  const obstacle = findRestartObstacle(view, id);
  if (obstacle) return obstacle;
  const test = skipsCanary ? undefined : planRequestTest(context, id);
  const request = { ...planRestartRequest(view, id), ...(test && { test }) };
  addOneShotRequest(context, client, request, `${id} will be restarted`);
  return undefined;
}

export function clearResourceHistory(
  context: StepContext,
  client: RequestOrigin,
  request: RequestOf<"cleanup" | "refresh">,
): Refusal | undefined {
  const { resource, node } = request;
  if (node !== undefined && !isNode(context, node)) return nodeNotFound(node);
  const unreachable = refuseUnreachable(context, node);
  if (unreachable) return unreachable;
  const ids = resource === undefined ? undefined : historyIds(context, resource);
  if (resource !== undefined && ids?.length === 0) return resourceNotFound(resource);
  const nodes = node === undefined ? sortedKeys(context.state.status.nodes) : [node];
  const instances = tryView(currentSchedulerInput(context))?.observation.instances ?? [];
  const changes = nodes.flatMap((name) => historyClearingChanges(context, name, { ids, instances }, request));
  // As in Pacemaker, only a refresh that names both the resource and the node releases a shutdown lock.
  if (request.kind === "refresh" && ids && node !== undefined)
    changes.push(...releaseLocks(context.state.status, node, ids));
  // The missing nodes may form a cluster of their own, which keeps its failures.
  const reached = isQuorate(context.state) ? "all nodes" : memberNames(context.dc.view).join(", ");
  const scope = `${resource ?? "all resources"} on ${node ?? reached}`;
  const mayClearDeleted = instances.some(({ resource }) => resource.orphan);
  changeStatus(context, changes, { kind: "reply", to: client, message: `Cleaned up ${scope}`, mayClearDeleted });
  clearOperationBackoff(context);
  retestUnreadyNodes(context);
  if (request.kind === "refresh" || !request.isAutomatic) forgetOutages(context, ids, nodes);
  abortTransition(context, cause(request.kind, [resource, node], `${request.kind} of ${scope}`));
  return undefined;
}

/**
 * Keeps pending records, and those of a draining migration: probes would find that resource active on two nodes.
 * An active orphan keeps its records too, because the DC does not probe it. If it has failed, its node does that.
 */
function historyClearingChanges(
  context: StepContext,
  node: NodeName,
  {
    ids,
    instances,
  }: { readonly ids: readonly ResourceId[] | undefined; readonly instances: readonly ObservedInstance[] },
  request: RequestOf<"cleanup" | "refresh">,
): readonly StatusChange[] {
  const includeHealthy = request.kind === "refresh";
  const cleanup = request.kind === "cleanup" ? request : undefined;
  const isRequested = !cleanup?.isAutomatic;
  const status = context.state.status.nodes[node];
  if (!status) return [];
  const isSelected = (id: ResourceId) => ids === undefined || ids.includes(id);
  const records = Object.entries(status.operations).filter(([, record]) => record.outcome !== "pending");
  const failed = new Set(
    records
      .filter(([key, record]) => key === lastFailureKey(record.resource) || isFailedOperation(record))
      .map(([, record]) => record.resource),
  );
  const draining = instances.flatMap(({ danglingSources, historyId }) => (danglingSources.length > 0 ? historyId : []));
  const orphans = instances.flatMap(({ kind, historyId }) => (kind === "orphan" ? historyId : []));
  const isCleared = (id: ResourceId) => {
    if (!orphans.includes(id)) return includeHealthy || failed.has(id);
    return keepsDeletedResource(context.state, node, id) ? includeHealthy : failed.has(id);
  };
  const keys = records
    .filter(([, record]) => isSelected(record.resource) && isCleared(record.resource))
    .filter(([, record]) => !draining.includes(record.resource) || !isSuccessfulMigration(record))
    .map(([key]) => key);
  const attributes = failCountAttributes(status.attributes, isSelected, cleanup?.operation);
  return [
    ...forgettingChanges(context.state.status.nodes, node, { attributes, operations: keys, isRequested }),
    ...dropRetriedFailures(context.state.status, node, ({ resource }) => isSelected(resource)),
  ];
}

function isSuccessfulMigration(record: OperationRecord): boolean {
  return record.operation.startsWith("migrate_") && !isFailedOperation(record);
}

/** Injects a failed monitor result. Later successful monitors do not erase the recorded failure. */
export function failResource(
  context: StepContext,
  queued: QueuedRequest,
  { resource, node }: RequestOf<"fail">,
): Refusal | undefined {
  if (!isNode(context, node)) return nodeNotFound(node);
  const unreachable = refuseUnreachable(context, node);
  if (unreachable) return unreachable;
  const ids = historyIds(context, resource);
  if (ids.length === 0) return resourceNotFound(resource);
  const instances = checkedView(currentSchedulerInput(context))
    .resources.flatMap(instanceViews)
    .filter(({ historyId, on }) => ids.includes(historyId) && on.some((active) => active.node === node));
  const monitor = Object.values(context.state.status.nodes[node]?.operations ?? {}).find(
    ({ resource: id, interval }) => interval > 0 && instances.some(({ historyId }) => historyId === id),
  );
  if (!monitor)
    return {
      code: "no-such-object",
      message: `${resource} is not active on ${node} or has no recurring monitor there`,
    };
  const exitReason = traceCause(context, cause("failed-by", [queued.author], `marked as failed by ${queued.author}`));
  handleOperationResult(context, node, { ...monitor, rc: OcfRc.error, exitReason, lastRcChange: context.now.wall });
  const message = `${monitor.resource} on ${node} is marked as failed`;
  changeStatus(context, [], { kind: "reply", to: requestClient(queued), message });
  return undefined;
}

/** Returns the IDs under which the status records operations of a resource and its children, including orphans. */
function historyIds(context: StepContext, id: ResourceId): readonly ResourceId[] {
  const views = checkedView(currentSchedulerInput(context)).resources;
  const exactMatch = views.find((view) => view.id === id);
  const instances = (exactMatch ? [exactMatch] : views).flatMap(instanceViews);
  const selected = exactMatch
    ? instances
    : instances.filter((instance) => [instance.id, instance.historyId, primitiveId(instance.historyId)].includes(id));
  return selected.map((instance) => instance.historyId);
}
