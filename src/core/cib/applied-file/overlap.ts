/** Finds what a file has in common with the other applied files, so that `crm configure apply` can warn or refuse. */
import { allResources, type Configuration, formatAgent, type Resource } from "../configuration.js";
import { differingObjects } from "../objects.js";
import { addressesOf } from "../setups/setups.js";
import { type DeclaredFile, declarationKeys, objectKeyOf, resourceKey } from "./declarations.js";
import type { FileIdentity } from "./record.js";

export interface Overlap {
  /** The name of the other file. */
  readonly name: string;
  /** The keys of the other file that stay although this file lacks them, without the options of such objects. */
  readonly kept: readonly string[];
  /** Whether this file is new and shares a resource with the other, so that it may be a version of it. */
  readonly mayBeSameFile: boolean;
  /** The ids of the other file's resources and constraints that change. */
  readonly changed: readonly string[];
  /** The addresses and agents that the other file's resources lose, because this file begins to use the same ids. */
  readonly lost: readonly string[];
}

/** Returns one entry for each other file. `after` is the result of applying `file` to `before`. */
export function findOverlaps(
  before: Configuration,
  after: Configuration,
  { own, others }: FileIdentity,
  file: DeclaredFile,
): Overlap[] {
  if (others.length === 0) return [];
  const inFile = new Set(declarationKeys(file.configuration));
  const omitted = new Set(declarationKeys(after).filter((key) => !inFile.has(key)));
  const outermost = [...omitted].filter((key) => objectKeyOf(key) === key || !omitted.has(objectKeyOf(key)));
  const differing = differingObjects(before, after).map((path) => ({ section: path[0], id: path.at(-1) ?? "" }));
  const remaining = new Set(allResources(after).flatMap(essentialsOf));
  const owned = new Set(own?.declared);
  return others.map(({ name = "", declared }) => {
    const keys = new Set(declared);
    const resources = allResources(before).filter((resource) => keys.has(resourceKey(resource)));
    return {
      name,
      kept: outermost.filter((key) => keys.has(key)),
      mayBeSameFile: !own && resources.some((resource) => inFile.has(resourceKey(resource))),
      changed: differing.filter(({ section, id }) => keys.has(`${section}/${id}`)).map(({ id }) => id),
      lost: resources
        .filter((resource) => !owned.has(resourceKey(resource)))
        .flatMap(essentialsOf)
        .filter((each) => !remaining.has(each)),
    };
  });
}

/** Returns the names of the things without which the resource would be another service. */
function essentialsOf(resource: Resource): string[] {
  if (resource.kind !== "primitive") return [];
  const addresses = addressesOf(resource);
  return addresses.length > 0 ? [...addresses] : [`${resource.id} (${formatAgent(resource.agent)})`];
}
