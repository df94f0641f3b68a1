/** Finds the nodes on which a resource is active. */

import type { NodeName } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { instanceViews, type ResourceView } from "../../core/resources/scheduler/current.js";
import { buildStatusModel } from "../../status/model.js";
import { findResource } from "../../status/resources/resources.js";

/** Returns one line per node on which the resource is active. Only the Promoted role is named. */
export function locationLines(id: string, resource: ResourceView): string[] {
  const roles = new Map<string, string>();
  for (const { on } of instanceViews(resource))
    for (const { node, role } of on) roles.set(node, role === "Promoted" ? role : (roles.get(node) ?? ""));
  if (roles.size === 0) return [`resource ${id} is NOT running`];
  return [...roles].map(([node, role]) => `resource ${id} is running on: ${node} ${role}`);
}

/** Returns the nodes on which the resource is, or may be, active. `now` is in milliseconds since the epoch. */
export function findActiveNodes(resource: string, state: ClusterState, now: number): NodeName[] {
  const resourceView = findResource(buildStatusModel(state, now).view.resources, resource);
  const nodes = resourceView ? instanceViews(resourceView).flatMap((instance) => instance.on.map((on) => on.node)) : [];
  return [...new Set(nodes)];
}
