/** Removes resources that the reader may not see from the status. They would otherwise be displayed as orphans. */

import type { NodeConditions } from "../cib/health/conditions.js";
import { failureAttributeResource } from "../cib/operations/failure-attributes.js";
import type { ClusterStatus, FencingRecord, NodeStatus } from "../cib/status.js";
import { primitiveId, type ResourceId } from "../model/names.js";

export function visibleStatus(status: ClusterStatus, hidden: ReadonlySet<ResourceId>): ClusterStatus {
  if (hidden.size === 0) return status;
  return {
    ...status,
    nodes: Object.fromEntries(Object.entries(status.nodes).map(([name, node]) => [name, visibleNode(node, hidden)])),
    oneShotRequests: status.oneShotRequests.filter(
      (request) => request.kind === "fence" || !hidden.has(request.resource),
    ),
    fencing: status.fencing.map((record) => visibleFencing(record, hidden)),
  };
}

function visibleFencing(record: FencingRecord, hidden: ReadonlySet<ResourceId>): FencingRecord {
  return {
    ...record,
    ...(hidden.has(record.device) && { device: "" }),
    ...(record.failedDevices && { failedDevices: record.failedDevices.filter((id) => !hidden.has(id)) }),
  };
}

function visibleNode(node: NodeStatus, hidden: ReadonlySet<ResourceId>): NodeStatus {
  const operations = Object.entries(node.operations);
  const attributes = Object.entries(node.attributes);
  return {
    ...node,
    ...(node.conditions && { conditions: visibleConditions(node.conditions, hidden) }),
    // Strip the instance number of a clone instance.
    operations: Object.fromEntries(operations.filter(([, { resource }]) => !hidden.has(primitiveId(resource)))),
    attributes: Object.fromEntries(attributes.filter(([name]) => !hidden.has(failureAttributeResource(name) ?? ""))),
  };
}

function visibleConditions(conditions: NodeConditions, hidden: ReadonlySet<ResourceId>): NodeConditions {
  const visible = <T>(byResource: Readonly<Record<ResourceId, T>>) =>
    Object.fromEntries(Object.entries(byResource).filter(([resource]) => !hidden.has(resource)));
  const { readiness, outdated, addresses, checks } = conditions;
  return {
    ...conditions,
    readiness: visible(readiness),
    outdated: visible(outdated),
    addresses: visible(addresses),
    checks: visible(checks),
    ...(conditions.restarts && { restarts: visible(conditions.restarts) }),
  };
}
