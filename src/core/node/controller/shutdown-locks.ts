/** Takes and releases shutdown locks (cib/shutdown-locks.ts) on the DC. */
import { lockAttribute } from "../../cib/shutdown-locks.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { ResourceAction } from "../../resources/scheduler/graph.js";

/**
 * Returns the changes to replicate with the action's pending record, so that a later DC knows the lock of any stop that
 * ran. A start releases the lock even if it fails, so that the resource can be recovered elsewhere.
 */
export function lockChanges(status: ClusterStatus, action: ResourceAction): readonly StatusChange[] {
  const { node, resource, operation, shutdownLock } = action;
  if (shutdownLock)
    return [{ kind: "attributes", node, set: { [lockAttribute(resource)]: String(shutdownLock) }, remove: [] }];
  if (operation !== "start" && operation !== "stop") return [];
  return Object.keys(status.nodes).flatMap((holder) => releaseLocks(status, holder, [resource]));
}

export function releaseLocks(
  status: ClusterStatus,
  node: NodeName,
  resources: readonly ResourceId[],
): readonly StatusChange[] {
  const remove = resources.map(lockAttribute).filter((name) => status.nodes[node]?.attributes[name] !== undefined);
  return remove.length > 0 ? [{ kind: "attributes", node, set: {}, remove }] : [];
}
