/** Quorate rule: a move that an administrator asks for ends a drill's hold on the resource, and its way back. */

import type { LocationConstraint } from "../../cib/configuration.js";
import { isCliConstraint } from "../../cib/constraints/cli-constraints.js";
import { hasExpired } from "../../cib/constraints/constraint-expiry.js";
import { isDrillConstraint, isWayBack, listDrillConstraints } from "../../cib/constraints/drill-constraints.js";
import { append } from "../../model/collections.js";
import type { ResourceId } from "../../model/names.js";
import { INFINITY } from "../../model/score.js";
import type { ResourceSettings } from "../resolve/settings.js";
import { reachable } from "../solve/graphs.js";
import { colocationLinks } from "./colocations.js";
import { type CompileContext, instancesIn, needsPromotion, topLevelNamed, topLevelOf } from "./context.js";

/** Returns the drill's constraints on the resources that an administrator has moved, and on those that run with them. */
export function supersededDrillConstraints(context: CompileContext): LocationConstraint[] {
  const { configuration, status } = context.input;
  const own = listDrillConstraints(configuration.constraints);
  if (!own.some(isWayBack)) return [];
  const moved = status.oneShotRequests.flatMap((request) => (request.kind === "move" ? request.resource : []));
  const pins = configuration.constraints
    .filter(isCliConstraint)
    .filter((each) => each.score > 0 && !isDrillConstraint(each) && isPinInForce(context, each));
  const partners = findPartners(context);
  const superseded = own.filter(isWayBack).flatMap(({ resource, node: home }) => {
    const tied = [...reachable([resource], (id) => partners.get(id) ?? [])];
    const requested = [...moved, ...pins.flatMap((pin) => (pin.node === home ? [] : pin.resource))];
    return requested.some((id) => tied.includes(topLevelNamed(context, id)?.id ?? id)) ? tied : [];
  });
  return own.filter(({ resource }) => superseded.includes(resource));
}

/** Returns whether the resource is on the node of its pin. A pin that is not in force may be older than the drill. */
function isPinInForce(context: CompileContext, pin: LocationConstraint): boolean {
  const resource = topLevelNamed(context, pin.resource);
  if (!resource || !hasOneHolder(resource) || hasExpired(pin, context.settings.now)) return false;
  const pinned = context.settings.nodesByName.get(pin.node)?.index;
  return instancesIn(context, resource)
    .flatMap(({ active }) => active)
    .some(({ node, role }) => node === pinned && (role === "Promoted" || !needsPromotion(resource)));
}

/** Returns the top-level resources that each must run with. A clone such as a proxy does not tie its addresses. */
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

function hasOneHolder(resource: ResourceSettings): boolean {
  return resource.kind !== "clone" || resource.promotable || resource.cloneMax === 1;
}
