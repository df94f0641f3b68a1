/** What a change asks for in its own words, as opposed to what follows from it. */

import { parseBoolean } from "../model/boolean.js";
import { type NodeName, type ResourceId, sortedKeys } from "../model/names.js";
import { parseRole } from "../model/role.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { ClusterView } from "../scheduler/current.js";
import { isAttributeSet } from "../scheduler/observe/nodes.js";
import { isHelper } from "../scheduler/services.js";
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
 * Returns whether the consequence leaves a running service nowhere, although nobody has asked for an outage. Whoever stops a
 * resource or gives a ticket up also means what depends on it. `next` is the cluster right after the changes.
 */
export function isUnaskedOutage(
  consequence: Consequence,
  changes: readonly Change[],
  state: ClusterState,
  { settings }: ClusterView,
): boolean {
  if (consequence.kind !== "stop" && consequence.kind !== "demote") return false;
  const primitive = settings.resourcesById.get(consequence.resource);
  // A deletion has rules of its own.
  if (primitive?.kind !== "primitive" || isHelper(primitive)) return false;
  const isOrdered = (role: string | undefined) =>
    role === "Stopped" || (role === "Unpromoted" && consequence.kind === "demote");
  if (isOrdered(primitive.targetRole) || settings.options["stop-all-resources"]) return false;
  if (areAllNodes(changes.flatMap(nodesInStandby), state)) return false;
  return !changes.some((change) => ordersOutage(change) || asksForInterruption(change, consequence.resource, state));
}

function ordersOutage(change: Change): boolean {
  if (change.kind === "change-ticket")
    return (
      change.cleanup === true || parseBoolean(change.set.granted ?? "") === false || isAttributeSet(change.set.standby)
    );
  if (change.kind !== "edit" || change.edit.kind !== "resource-meta") return false;
  const role = parseRole(change.edit.set["target-role"] ?? "");
  return role === "Stopped" || role === "Unpromoted";
}
