import type { Clone, Configuration, Resource } from "./configuration.js";
import type { Path } from "./path.js";

export interface PlacedResource {
  readonly path: Path;
  readonly resource: Resource;
}

/** All resources with their paths, each parent before its children. */
export function placedResources(configuration: Configuration): readonly PlacedResource[] {
  return configuration.resources.flatMap((resource) => placed(resource, ["resources"]));
}

function childrenOf(resource: Resource): readonly Clone["child"][] {
  switch (resource.kind) {
    case "primitive":
      return [];
    case "group":
      return resource.members;
    case "clone":
      return [resource.child];
  }
}

function placed(resource: Resource, above: Path): PlacedResource[] {
  const path = [...above, resource.id];
  return [{ path, resource }, ...childrenOf(resource).flatMap((child) => placed(child, path))];
}
