/** Queries about the resources of the status model. */

import type { Role } from "../../core/model/role.js";
import { instanceViews, type ResourceView } from "../../core/resources/scheduler/current.js";
import type { StatusModel } from "../model.js";

/** Finds a resource at any depth. The id of a clone's child resolves to the clone. */
export function findResource(resources: readonly ResourceView[], id: string): ResourceView | undefined {
  for (const resource of resources) {
    if (resource.id === id) return resource;
    const descendant = findResource(childViews(resource), id);
    if (descendant) return descendant;
    if (resource.kind === "clone" && resource.child === id) return resource;
  }
  return undefined;
}

function childViews(resource: ResourceView): readonly ResourceView[] {
  if (resource.kind === "primitive") return [];
  return resource.kind === "group" ? resource.members : resource.replicas;
}

/** Returns the role to display. A started instance of a promotable clone is displayed as Unpromoted. */
export function displayRole(role: Role, promotable: boolean): Role {
  return promotable && role === "Started" ? "Unpromoted" : role;
}

export function resourceCounts({ view }: StatusModel): { total: number; disabled: number; blocked: number } {
  const instances = view.resources.flatMap(instanceViews).filter((instance) => !instance.orphan);
  return {
    total: instances.length,
    disabled: instances.filter((instance) => instance.disabled).length,
    blocked: instances.filter((instance) => instance.blocked).length,
  };
}
