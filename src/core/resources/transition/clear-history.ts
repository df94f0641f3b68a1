/** Clears a resource's failures, or its whole operation history, from a node's status. */

import { failureAttributeResource, isForOperation } from "../../cib/operations/failure-attributes.js";
import { lockAttribute } from "../../cib/shutdown-locks.js";
import { lastFailureKey, type NodeStatus } from "../../cib/status.js";
import type { RecordsToClear } from "../../cib/status-changes.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import type { ClearAction } from "../scheduler/graph.js";

export function recordsToClear(
  { resource, scope }: ClearAction,
  { attributes, operations }: NodeStatus,
): RecordsToClear {
  const keys = Object.keys(operations).filter((key) => {
    const record = operations[key];
    return record?.resource === resource && (scope === "history" || key === lastFailureKey(resource));
  });
  const locks = scope === "history" && lockAttribute(resource) in attributes ? [lockAttribute(resource)] : [];
  return { attributes: [...resourceFailureAttributes(attributes, resource), ...locks], operations: keys };
}

/** Returns the attributes that count failures of a resource, or of one instance if the id has a number (`ip:1`). */
export function resourceFailureAttributes(attributes: NodeStatus["attributes"], id: ResourceId): readonly string[] {
  const resource = primitiveId(id);
  const names = failCountAttributes(attributes, (other) => other === resource);
  return resource === id ? names : names.filter((name) => name.split("#")[0]?.endsWith(id));
}

/** Returns the names of the failure attributes of all matching resources, optionally limited to one operation. */
export function failCountAttributes(
  attributes: NodeStatus["attributes"],
  matches: (resource: ResourceId) => boolean,
  operation?: string,
): readonly string[] {
  return Object.keys(attributes).filter((name) => {
    const resource = failureAttributeResource(name);
    return resource !== undefined && matches(resource) && isForOperation(name, operation);
  });
}
