/** Lists resources with their paths in the cluster YAML document, for use in validation issues. */
import { type Configuration, childResources, type OperationConfig, type Resource } from "../configuration.js";
import type { Path } from "../path.js";

export interface ResourceWithPath {
  readonly path: Path;
  readonly resource: Resource;
}

/** Returns all resources with their paths, each parent before its children. */
export function resourcesWithPaths(configuration: Configuration): readonly ResourceWithPath[] {
  return configuration.resources.flatMap((resource) => withPaths(resource, ["resources"]));
}

function withPaths(resource: Resource, parentPath: Path): ResourceWithPath[] {
  const path = [...parentPath, resource.id];
  return [{ path, resource }, ...childResources(resource).flatMap((child) => withPaths(child, path))];
}

/**
 * Returns the path of each operation of the resource at `path`. As in the cluster YAML document, the path has an index
 * only if several operations have the same name.
 */
export function operationPaths(path: Path, operations: readonly Pick<OperationConfig, "name">[]): Path[] {
  const byName = Map.groupBy(operations, ({ name }) => name);
  const countsByName = new Map<string, number>();
  return operations.map(({ name }) => {
    const position = countsByName.get(name) ?? 0;
    countsByName.set(name, position + 1);
    const isOnlyOne = byName.get(name)?.length === 1;
    return [...path, "op", name, ...(isOnlyOne ? [] : [String(position)])];
  });
}
