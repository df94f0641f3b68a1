/**
 * A retry clears the history of a resource, and its start may take minutes to fail again. Meanwhile the node's conditions
 * keep the last failure for the displays.
 *
 * Never: a kept failure affects placement.
 */
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import {
  type ClusterStatus,
  isLastFailureKey,
  lastFailureKey,
  type NodeStatus,
  type OperationRecord,
} from "../status.js";
import { conditionsChange, type StatusChange } from "../status-changes.js";
import { isProbe } from "./operation-result.js";

/** Returns the newest of a resource's records on the node that `matches`. The failure that a retry has cleared counts too. */
export function newestRecord(
  { operations, conditions }: NodeStatus,
  resource: ResourceId,
  matches: (record: OperationRecord) => boolean,
): OperationRecord | undefined {
  const current = Object.entries(operations).flatMap(([key, record]) => (isLastFailureKey(key) ? [] : record));
  const saved = [operations[lastFailureKey(resource)], getOwn(conditions?.retried, resource)];
  // A monitor keeps its call id when it passes again, so its current record must precede the saved failure.
  return [...current, ...saved.filter((record) => record !== undefined)]
    .filter((record) => record.resource === resource && matches(record))
    .sort((a, b) => b.callId - a.callId)[0];
}

/** Returns whether a successful start disproves the failure. A resource that fails while it runs may well start. */
export function isStartFailure(record: OperationRecord): boolean {
  return record.operation === "start" || isProbe(record);
}

/** Returns the change that keeps a failure, in place of the previous one of its resource. */
export function keepRetriedFailure(status: ClusterStatus, node: NodeName, failure: OperationRecord): StatusChange {
  const retried = { ...status.nodes[node]?.conditions?.retried, [failure.resource]: failure };
  return conditionsChange(status, node, { retried });
}

/** Returns the changes that drop the matching failures from those that the node keeps. */
export function dropRetriedFailures(
  status: ClusterStatus,
  node: NodeName,
  matches: (failure: OperationRecord) => boolean,
): StatusChange[] {
  const all = Object.entries(status.nodes[node]?.conditions?.retried ?? {});
  const kept = all.filter(([, failure]) => !matches(failure));
  return kept.length < all.length ? [conditionsChange(status, node, { retried: Object.fromEntries(kept) })] : [];
}
