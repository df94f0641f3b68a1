/** Distinguishes the consequences that a change requests from its side effects. */

import { parseBoolean } from "../model/boolean.js";
import { type NodeName, type ResourceId, sortedKeys } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { Model } from "../resources/scheduler/compile/model.js";
import { isAttributeSet } from "../resources/scheduler/observe/nodes.js";
import { directDependencies } from "../resources/scheduler/readiness-plan.js";
import type { Settings } from "../resources/scheduler/resolve/settings.js";
import { isHelper } from "../resources/scheduler/services.js";
import { type Change, isPartOf } from "./change.js";
import type { Consequence } from "./consequence.js";

/** Returns whether the change names the resource, or the node that the resource leaves. */
export function asksForMove(
  change: Change,
  { resource, from }: Extract<Consequence, { kind: "move" }>,
  state: ClusterState,
): boolean {
  const named = change.kind === "edit" ? change.edit : change;
  switch (named.kind) {
    case "stop-nodes":
      return from.some((node) => named.nodes.includes(node));
    case "fence":
      return from.includes(named.node);
    case "node-attribute":
    case "set-status-attributes":
      return "standby" in named.set && from.includes(named.node);
    case "move":
    case "add-location":
    case "clear-locations": {
      const service = state.revision.configuration.resources.find(({ id }) => isPartOf(state, named.resource, id));
      return service !== undefined && isPartOf(state, resource, service.id);
    }
    default:
      return false;
  }
}

/** Returns whether the change names the resource, or stops the whole cluster. */
export function asksForInterruption(change: Change, resource: ResourceId, state: ClusterState): boolean {
  const named = change.kind === "edit" ? change.edit : change;
  switch (named.kind) {
    case "resource-meta":
      return "target-role" in named.set && isPartOf(state, resource, named.resource);
    case "restart":
    case "fail":
      return isPartOf(state, resource, named.resource);
    case "stop-nodes":
      return areAllNodes(named.nodes, state);
    case "switch-ticket":
      return true;
    default:
      return false;
  }
}

function areAllNodes(nodes: readonly NodeName[], { membership }: ClusterState): boolean {
  return sortedKeys(membership.nodes).every((node) => nodes.includes(node));
}

function nodesInStandby(change: Change): readonly NodeName[] {
  const named = change.kind === "edit" ? change.edit : change;
  const isAttribute = named.kind === "node-attribute" || named.kind === "set-status-attributes";
  return isAttribute && isAttributeSet(named.set.standby) ? [named.node] : [];
}

/**
 * Marks the consequences that leave a running service nowhere, although nobody has asked for an outage. Whoever stops a
 * resource or gives a ticket up also means what depends on it. `model` is that of the cluster right after the changes.
 */
export function markUnaskedOutages(
  consequences: readonly Consequence[],
  changes: readonly Change[],
  state: ClusterState,
  before: Settings,
  model: Model,
): readonly Consequence[] {
  const { resourcesById, options } = model.settings;
  const asksForAll = options["stop-all-resources"] || areAllNodes(changes.flatMap(nodesInStandby), state);
  if (asksForAll || changes.some(givesTicketUp)) return consequences;
  const dependents = dependentsOfLoweredRoles(before, model);
  return consequences.map((each) => {
    if (each.kind !== "stop" && each.kind !== "demote") return each;
    const primitive = resourcesById.get(each.resource);
    // A deletion has rules of its own.
    if (primitive?.kind !== "primitive" || isHelper(primitive)) return each;
    const isAsked =
      primitive.targetRole === "Stopped" ||
      (primitive.targetRole === "Unpromoted" && each.kind === "demote") ||
      dependents.has(each.resource) ||
      changes.some((change) => asksForInterruption(change, each.resource, state));
    return isAsked ? each : { ...each, isUnasked: true };
  });
}

/** Returns the primitives that newly have a target role of Stopped or Unpromoted, and all that depend on them. */
function dependentsOfLoweredRoles(before: Settings, model: Model): ReadonlySet<ResourceId> {
  const lowered = model.settings.primitives.filter(({ id, targetRole }) => {
    const former = before.resourcesById.get(id);
    const isLow = targetRole === "Stopped" || targetRole === "Unpromoted";
    return isLow && former?.kind === "primitive" && former.targetRole !== targetRole;
  });
  const reached = new Set(lowered.map(({ id }) => id));
  const links = reached.size > 0 ? [...directDependencies(model)] : [];
  for (const id of reached)
    for (const [dependent, primaries] of links) if (primaries.includes(id)) reached.add(dependent.id);
  return reached;
}

function givesTicketUp(change: Change): boolean {
  if (change.kind !== "change-ticket") return false;
  return (
    change.cleanup === true || parseBoolean(change.set.granted ?? "") === false || isAttributeSet(change.set.standby)
  );
}
