/** Which top-level resources move together. A clone such as a proxy does not tie its addresses. */

import { append, reachable } from "../../../model/collections.js";
import type { ResourceId } from "../../../model/names.js";
import { INFINITY } from "../../../model/score.js";
import type { ResourceSettings } from "../resolve/settings.js";
import { colocationLinks } from "./colocations.js";
import { type CompileContext, topLevelOf } from "./context.js";

/** Returns the top-level resource `id`, and those that mandatory colocations keep with it. */
export function tiedResources(context: CompileContext, id: ResourceId): ResourceId[] {
  const partners = findPartners(context);
  return [...reachable([id], (each) => partners.get(each) ?? [])];
}

function findPartners(context: CompileContext): ReadonlyMap<ResourceId, readonly ResourceId[]> {
  const partners = new Map<ResourceId, ResourceId[]>();
  for (const constraint of context.input.configuration.constraints) {
    if (constraint.kind !== "colocation" && constraint.kind !== "colocation-set") continue;
    for (const { dependents, primaries, score } of colocationLinks(context, constraint)) {
      const tied = score >= INFINITY ? [...dependents, ...primaries].map(topLevelOf).filter(hasOneHolder) : [];
      for (const one of tied) for (const other of tied) append(partners, one.id, other.id);
    }
  }
  return partners;
}

export function hasOneHolder(resource: ResourceSettings): boolean {
  return resource.kind !== "clone" || resource.promotable || resource.cloneMax === 1;
}
