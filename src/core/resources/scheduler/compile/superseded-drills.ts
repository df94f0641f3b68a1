/** Quorate rule: a move that an administrator asks for ends a drill's hold on the resource, and its way back. */

import type { LocationConstraint } from "../../../cib/configuration.js";
import { isCliConstraint } from "../../../cib/constraints/cli-constraints.js";
import { hasExpired } from "../../../cib/constraints/constraint-expiry.js";
import { isDrillConstraint, isWayBack, listDrillConstraints } from "../../../cib/constraints/drill-constraints.js";
import { type CompileContext, instancesIn, needsPromotion, topLevelNamed } from "./context.js";
import { hasOneHolder, tiedResources } from "./tied-resources.js";

/** Returns the drill's constraints on the resources that an administrator has moved, and on those that run with them. */
export function supersededDrillConstraints(context: CompileContext): LocationConstraint[] {
  const { configuration, status } = context.input;
  const own = listDrillConstraints(configuration.constraints);
  if (!own.some(isWayBack)) return [];
  const moved = status.oneShotRequests.flatMap((request) => (request.kind === "move" ? request.resource : []));
  const pins = configuration.constraints
    .filter(isCliConstraint)
    .filter((each) => each.score > 0 && !isDrillConstraint(each) && isPinInForce(context, each));
  const superseded = own.filter(isWayBack).flatMap(({ resource, node: home }) => {
    const tied = tiedResources(context, resource);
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
