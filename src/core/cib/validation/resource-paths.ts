/** Lists resources with their paths in the cluster YAML document, for use in validation issues. */
import type { Clone, Configuration, Resource } from "../configuration.js";
import type { Path } from "../path.js";

export interface ResourceWithPath {
  readonly path: Path;
  readonly resource: Resource;
}

/** All resources with their paths, each parent before its children. */
export function resourcesWithPaths(configuration: Configuration): readonly ResourceWithPath[] {
  return configuration.resources.flatMap((resource) => withPaths(resource, ["resources"]));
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

function withPaths(resource: Resource, parentPath: Path): ResourceWithPath[] {
  const path = [...parentPath, resource.id];
  return [{ path, resource }, ...childrenOf(resource).flatMap((child) => withPaths(child, path))];
}
