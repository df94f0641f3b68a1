/**
 * The test of a rolling restart, as the status shows it. Each node compares what it serves before and after its own
 * restart. See docs/internals/service-health.md.
 */
import { type NodeName, primitiveId, type ResourceId, sortedKeys } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { latestRecords, showsRunning } from "../operations/latest-records.js";
import { isFailedOperation } from "../operations/operation-result.js";
import {
  type ClusterStatus,
  type OneShotRequest,
  type OperationRecord,
  pendingRequests,
  type RestartRequest,
} from "../status.js";
import type { RestartResult } from "./conditions.js";

export type TestedRestart = RestartRequest & { readonly test: NonNullable<RestartRequest["test"]> };

export function isTestedRestart(request: OneShotRequest): request is TestedRestart {
  return request.kind === "restart" && request.test !== undefined;
}

/** Returns the node's result for this request, or undefined while the node takes its baseline. */
function resultOn({ nodes }: ClusterStatus, { test }: TestedRestart, node: NodeName): RestartResult | undefined {
  const result = getOwn(getOwn(nodes, node)?.conditions?.restarts, test.clone);
  return result?.test === test.id ? result : undefined;
}

/** Returns the starts and stops of the requested resources on the node since the request, including pending ones. */
function recordsSince({ nodes }: ClusterStatus, { test, after }: TestedRestart, node: NodeName): OperationRecord[] {
  return Object.values(getOwn(nodes, node)?.operations ?? {}).filter(
    ({ resource, operation, outcome, callId }) =>
      (operation === "start" || operation === "stop") &&
      test.resources.includes(primitiveId(resource)) &&
      (outcome === "pending" || callId > (getOwn(after, node) ?? Infinity)),
  );
}

/** Returns whether the node has stopped resources since the request, and runs all of them again. */
export function hasRestarted(status: ClusterStatus, request: TestedRestart, node: NodeName): boolean {
  const records = recordsSince(status, request, node);
  const nodeStatus = getOwn(status.nodes, node);
  if (!nodeStatus || records.length === 0 || records.some(({ outcome }) => outcome === "pending")) return false;
  const latest = latestRecords(nodeStatus);
  return records.every(({ resource }) => {
    const record = latest.get(primitiveId(resource));
    return record !== undefined && !isFailedOperation(record) && showsRunning(record, false);
  });
}

/** Returns whether the node's restart has begun, and the node has not passed the test yet. */
function isUnproven(status: ClusterStatus, request: TestedRestart, node: NodeName): boolean {
  if (!Object.hasOwn(request.test.incarnations, node)) return false;
  return recordsSince(status, request, node).length > 0 && resultOn(status, request, node)?.state !== "passed";
}

export function hasPassedEverywhere(status: ClusterStatus, request: TestedRestart): boolean {
  return Object.keys(request.test.incarnations).every((node) => resultOn(status, request, node)?.state === "passed");
}

/** Why a restart goes no further. A node that has `left`, or has restarted its daemon, has lost its baseline. */
export type RestartHalt =
  | { readonly kind: "worse"; readonly node: NodeName; readonly loss: string }
  | { readonly kind: "left"; readonly node: NodeName };

export function findRestartHalt(status: ClusterStatus, request: TestedRestart): RestartHalt | undefined {
  const { incarnations } = request.test;
  return sortedKeys(incarnations).flatMap((node): RestartHalt | [] => {
    const { state, incarnation } = getOwn(status.nodes, node) ?? {};
    if (state !== "member" || incarnation !== incarnations[node]) return { kind: "left", node };
    const result = resultOn(status, request, node);
    return result?.state === "worse" ? { kind: "worse", node, loss: result.loss ?? "" } : [];
  })[0];
}

/** Returns whether it can be the turn of `next`: all nodes have their baselines, and those before it have passed. */
export function mayRestartOn(status: ClusterStatus, request: TestedRestart, next: NodeName): boolean {
  const nodes = sortedKeys(request.test.incarnations);
  // A baseline that arrived later would abort the transition in the middle of a restart.
  if (findRestartHalt(status, request) || nodes.some((node) => !resultOn(status, request, node))) return false;
  if (nodes.some((node) => node !== next && isUnproven(status, request, node))) return false;
  const state = resultOn(status, request, next)?.state;
  return !nodes.includes(next) || state === "ready" || state === "passed";
}

/** Returns whether a node is about to report a result, so that the request must stay although nothing is scheduled. */
export function awaitsRestartResult(status: ClusterStatus, request: TestedRestart): boolean {
  if (findRestartHalt(status, request)) return false;
  return sortedKeys(request.test.incarnations).some(
    (node) =>
      !resultOn(status, request, node) || (isUnproven(status, request, node) && hasRestarted(status, request, node)),
  );
}

/**
 * Returns why the clone's replica on the node should not get an address, or undefined if no restart speaks against it.
 * A node stays `worse` after the request has ended.
 */
export function restartDoubt(
  status: ClusterStatus,
  clone: ResourceId,
  node: NodeName,
): "untested" | "worse" | undefined {
  const result = getOwn(getOwn(status.nodes, node)?.conditions?.restarts, clone);
  if (result?.loss !== undefined) return "worse";
  const isTesting = (each: TestedRestart) => each.test.clone === clone && isUnproven(status, each, node);
  const requests = pendingRequests(status).filter(isTestedRestart);
  return result?.state === "testing" || requests.some(isTesting) ? "untested" : undefined;
}
