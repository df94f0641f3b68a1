/**
 * Quorate rule (`failure-retry-promote`): the cluster does not lift a ban by itself if that could lead to a promotion.
 * A banned replica misses writes. If it were promoted, the returning primary would discard them too.
 *
 * The rule covers the primitives of a promotable clone, and all that they need in order to start or to be promoted.
 */

import { append } from "../model/collections.js";
import type { ResourceId } from "../model/names.js";
import { memoize } from "../model/records.js";
import { INFINITY } from "../model/score.js";
import {
  allResources,
  type Configuration,
  type Constraint,
  type OrderAction,
  primitivesOf,
  type Resource,
  type ResourceSet,
} from "./configuration.js";
import { adjacentPairs } from "./constraints/resource-set.js";
import { listChecks, subjectsOf } from "./health/checks.js";
import { effectiveValues } from "./options/attribute-sets.js";
import { readOption } from "./options/option.js";
import { CLONE_META } from "./options/registry.js";

/** Ids of resources, tags or templates. */
type Dependency = readonly [prerequisite: ResourceId, dependent: ResourceId];

/** Returns the clones that could be promoted if a ban of this primitive ended, and that have not opted in to that. */
export function guardedClones(configuration: Configuration, primitive: ResourceId): readonly ResourceId[] {
  return clonesByPrimitive(configuration).get(primitive) ?? [];
}

/** Returns whether `failure-retry-promote` covers the bans of this primitive. */
export function guardsPromotion(configuration: Configuration, primitive: ResourceId): boolean {
  return clonesByPrimitive(configuration).has(primitive);
}

const clonesByPrimitive = memoize((configuration: Configuration): ReadonlyMap<ResourceId, readonly ResourceId[]> => {
  const result = new Map<ResourceId, ResourceId[]>();
  const clones = configuration.resources.filter((resource) => isGuardedClone(configuration, resource));
  if (clones.length === 0) return result;
  const prerequisites = directPrerequisites(configuration);
  for (const clone of clones) {
    const needed = new Set(primitivesOf(clone).map(({ id }) => id));
    for (const id of needed) {
      append(result, id, clone.id);
      for (const next of prerequisites.get(id) ?? []) needed.add(next);
    }
  }
  return result;
});

function isGuardedClone({ rscDefaults }: Configuration, resource: Resource): boolean {
  if (resource.kind !== "clone") return false;
  const meta = { ...effectiveValues(rscDefaults), ...effectiveValues(resource.meta) };
  return readOption(CLONE_META, meta, "promotable") && !readOption(CLONE_META, meta, "failure-retry-promote");
}

/**
 * Returns a map from each primitive to those that it needs because of a group, a mandatory constraint or a health
 * check.
 */
function directPrerequisites(configuration: Configuration): ReadonlyMap<ResourceId, readonly ResourceId[]> {
  const inGroups = allResources(configuration).flatMap((resource) =>
    resource.kind === "group" ? adjacentPairs(resource.members.map(({ id }) => id)) : [],
  );
  const onChecks = listChecks(configuration).flatMap(({ id, dependents }) =>
    dependents.filter(({ kind }) => kind !== "preference").map(({ resource }): Dependency => [id, resource]),
  );
  const inConstraints = configuration.constraints.flatMap(dependenciesIn);
  const expand = (id: ResourceId) => subjectsOf(configuration, { kind: "resource", id }).flatMap(primitivesOf);
  const result = new Map<ResourceId, ResourceId[]>();
  for (const [prerequisite, dependent] of [...inGroups, ...onChecks, ...inConstraints]) {
    const needed = expand(prerequisite);
    for (const { id } of expand(dependent)) for (const each of needed) append(result, id, each.id);
  }
  return result;
}

function dependenciesIn(constraint: Constraint): readonly Dependency[] {
  switch (constraint.kind) {
    case "colocation":
      return constraint.score >= INFINITY ? [[constraint.with, constraint.resource]] : [];
    case "colocation-set": {
      const isMandatory = [constraint, ...constraint.sets].some(({ score = 0 }) => score >= INFINITY);
      return isMandatory ? dependenciesInSets(constraint.sets.toReversed()) : [];
    }
    case "order": {
      const { orderKind, first, firstAction, then, thenAction, symmetrical } = constraint;
      if (orderKind !== "Mandatory" || activates(firstAction) !== activates(thenAction)) return [];
      if (activates(firstAction)) return [[first, then]];
      return symmetrical ? [[then, first]] : [];
    }
    case "order-set": {
      const { orderKind, sets } = constraint;
      const isMandatory = orderKind === "Mandatory" || sets.some(({ kind }) => kind === "Mandatory");
      return isMandatory ? dependenciesInSets(sets.filter(({ action }) => activates(action))) : [];
    }
    default:
      return [];
  }
}

function activates(action: OrderAction = "start"): boolean {
  return action === "start" || action === "promote";
}

/**
 * Returns the pairs of prerequisite and dependent that resource sets imply. Each set depends on the one before it, and
 * so does each member of a sequential set.
 */
function dependenciesInSets(sets: readonly ResourceSet[]): readonly Dependency[] {
  const within = sets.flatMap(({ members, sequential = true, ordering }) =>
    sequential ? adjacentPairs(ordering === "listed" ? members.toReversed() : members) : [],
  );
  const between = adjacentPairs(sets).flatMap(([earlier, later]) =>
    earlier.members.flatMap((prerequisite) => later.members.map((dependent): Dependency => [prerequisite, dependent])),
  );
  return [...within, ...between];
}
