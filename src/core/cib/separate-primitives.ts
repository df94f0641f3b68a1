/** Which primitives the cluster may run on different nodes, for decisions that a node makes without the scheduler. */
import type { ResourceId } from "../model/names.js";
import { memoize } from "../model/records.js";
import { INFINITY } from "../model/score.js";
import {
  type Clone,
  type Configuration,
  type Constraint,
  type Primitive,
  primitivesOf,
  type Resource,
  type Values,
} from "./configuration.js";
import { subjectsOf } from "./health/checks.js";
import { effectiveValues, primitiveValues } from "./options/attribute-sets.js";
import { readOption } from "./options/option.js";
import { CLONE_META } from "./options/registry.js";

/**
 * Returns the primitives that must run on only one node, and that no chain of groups and mandatory colocations ties to
 * the primitive `id`. Returns none if that is not configured. Rules are not evaluated.
 */
export function separatePrimitives(configuration: Configuration, id: ResourceId): Primitive[] {
  const own = tiesOf(configuration).get(id);
  return own ? [...exclusivePrimitives(configuration)].filter((each) => !own.has(each.id)) : [];
}

/** Returns the primitives that must run on only one node, including those of a clone with `clone-max=1`. Rules are not evaluated. */
export const exclusivePrimitives = memoize((configuration: Configuration): ReadonlySet<Primitive> => {
  const primitives = configuration.resources.flatMap((resource) => {
    if (hasSeveralInstances(resource, configuration)) return [];
    const inherited = resource.kind === "clone" ? cloneMeta(resource, configuration) : defaultMeta(configuration);
    return primitivesOf(resource).filter((each) => {
      const requires = (primitiveValues(each, configuration).meta.requires ?? inherited.requires)?.toLowerCase();
      return requires !== "quorum" && requires !== "nothing";
    });
  });
  return new Set(primitives);
});

function hasSeveralInstances(resource: Resource, configuration: Configuration): boolean {
  return resource.kind === "clone" && readOption(CLONE_META, cloneMeta(resource, configuration), "clone-max") !== 1;
}

function cloneMeta({ meta }: Clone, configuration: Configuration): Values {
  return { ...defaultMeta(configuration), ...effectiveValues(meta) };
}

function defaultMeta({ rscDefaults }: Configuration): Values {
  return effectiveValues(rscDefaults);
}

/** Returns a map from each primitive to those that are tied to it, including itself. */
const tiesOf = memoize((configuration: Configuration): ReadonlyMap<ResourceId, ReadonlySet<ResourceId>> => {
  const ties = new Map<ResourceId, ReadonlySet<ResourceId>>();
  const tie = (ids: readonly ResourceId[]) => {
    const sets = new Set(ids.map((id) => ties.get(id) ?? [id]));
    const merged = new Set([...sets].flatMap((set) => [...set]));
    for (const id of merged) ties.set(id, merged);
  };
  // An ordinary clone runs on several nodes, so two resources that run with it need not meet.
  const spread = new Set<ResourceId>();
  for (const resource of configuration.resources) {
    const ids = primitivesOf(resource).map(({ id }) => id);
    tie(ids);
    const isPromotable = readOption(CLONE_META, effectiveValues(resource.meta), "promotable");
    if (hasSeveralInstances(resource, configuration) && !isPromotable) for (const id of ids) spread.add(id);
  }
  const expand = (id: ResourceId) => subjectsOf(configuration, { kind: "resource", id }).flatMap(primitivesOf);
  for (const constraint of configuration.constraints) {
    const primitives = colocatedIn(constraint).flatMap(expand);
    tie(primitives.flatMap(({ id }) => (spread.has(id) ? [] : id)));
  }
  return ties;
});

/** Returns the resources, tags and templates of a mandatory colocation, and none for any other constraint. */
function colocatedIn(constraint: Constraint): readonly ResourceId[] {
  if (constraint.kind === "colocation")
    return constraint.score >= INFINITY ? [constraint.resource, constraint.with] : [];
  if (constraint.kind !== "colocation-set") return [];
  const isMandatory = [constraint, ...constraint.sets].some(({ score = 0 }) => score >= INFINITY);
  return isMandatory ? constraint.sets.flatMap(({ members }) => members) : [];
}
