/** Transforms resources at any depth of the resource tree, children first. */
import type { ResourceId } from "../../model/names.js";
import type { Configuration, Primitive, Resource } from "../configuration.js";

/** Returns the changed resource, which must be of the same kind. */
export type ResourceChange = (resource: Resource) => Resource;

export function mapResources(configuration: Configuration, change: ResourceChange): Configuration {
  return { ...configuration, resources: configuration.resources.map((resource) => mapTree(resource, change)) };
}

export function withPrimitive(
  configuration: Configuration,
  id: ResourceId,
  change: (primitive: Primitive) => Primitive,
): Configuration {
  return mapResources(configuration, (each) => (each.id === id && each.kind === "primitive" ? change(each) : each));
}

function mapTree<R extends Resource>(resource: R, change: ResourceChange): R {
  return change(mapChildren(resource, (child) => mapTree(child, change))) as R;
}

/** Transforms the members of a group, or the child of a clone, but not what they contain. */
export function mapChildren<R extends Resource>(resource: R, change: ResourceChange): R {
  if (resource.kind === "group") return { ...resource, members: resource.members.map((member) => change(member)) };
  return resource.kind === "clone" ? { ...resource, child: change(resource.child) } : resource;
}
