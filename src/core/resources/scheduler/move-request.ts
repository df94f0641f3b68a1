/** Resolves a request to move a resource, for the DC and for predictions. A promotable clone is where its primary is. */

import { isFailedOperation } from "../../cib/operations/operation-result.js";
import { nameInCommand } from "../../cib/setups/resource-names.js";
import type { OneShotRequest, OperationRecord } from "../../cib/status.js";
import { at } from "../../model/collections.js";
import { type NodeName, primitiveId, type ResourceId, sortedNames } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { shellLine } from "../../model/shell.js";
import { instancesIn, needsPromotion, topLevelNamed, topLevelOf } from "./compile/context.js";
import { supersededDrillConstraints } from "./compile/superseded-drills.js";
import { tiedResources } from "./compile/tied-resources.js";
import type { ClusterView } from "./current.js";
import { withStatus } from "./input.js";
import { primitivesIn, type ResourceSettings } from "./resolve/settings.js";
import { findServices } from "./services.js";

export type OneShotMove = Extract<OneShotRequest, { kind: "move" }>;

/** Returns the move as the status stores it, or why there is nothing to move. */
export function resolveMove(
  view: ClusterView,
  { resource, to, from }: OneShotMove,
): OneShotMove | ({ readonly kind: "refused" } & Refusal) {
  const top = topLevelNamed(view, resource);
  if (!top) return { kind: "refused", code: "no-such-object", message: `Resource '${resource}' not found` };
  const node = to ?? from ?? "";
  if (!view.settings.nodesByName.has(node))
    return { kind: "refused", code: "no-such-object", message: `Node "${node}" is not a cluster node` };
  if (to === undefined) return { kind: "move", resource: top.id, from: node };

  const immobility = describeImmobileClone(view, resource, to);
  if (immobility) return { kind: "refused", code: "unsafe", message: immobility };
  const holders = holdersOf(view, top.id);
  const isAnonymous = top.kind === "clone" && !top.unique;
  const move: OneShotMove = { kind: "move", resource: top.id, to };
  if (holders.includes(to) && (holders.length === 1 || isAnonymous) && !endsDrill(view, move)) {
    const message = `${resource} is already ${needsPromotion(top) ? "promoted " : ""}on ${to}`;
    return { kind: "refused", code: "already-exists", message };
  }
  return move;
}

/** Returns whether the move ends a drill's hold on the resource. It then has an effect even if nothing moves. */
function endsDrill(view: ClusterView, move: OneShotMove): boolean {
  const input = withStatus(view.input, { oneShotRequests: [move] });
  return supersededDrillConstraints({ ...view, input }).some(({ resource }) => resource === move.resource);
}

const ARRIVING_OPERATIONS: readonly string[] = ["start", "migrate_from", "promote"];

/** Returns whether the record shows that the moved resource, or one that must run with it, has failed to arrive on `node`. */
export function isFailedArrival(
  view: ClusterView,
  move: OneShotMove,
  node: NodeName,
  record: OperationRecord,
): boolean {
  if (!ARRIVING_OPERATIONS.includes(record.operation) || !isFailedOperation(record)) return false;
  if (move.to === undefined ? node === move.from : node !== move.to) return false;
  const failed = topLevelNamed(view, primitiveId(record.resource));
  const moved = topLevelNamed(view, move.resource);
  return failed !== undefined && moved !== undefined && tiedResources(view, moved.id).includes(failed.id);
}

/** Returns the nodes on which the resource is or may be active. For a promotable clone, returns those of its primaries. */
export function holdersOf(view: ClusterView, id: ResourceId): NodeName[] {
  const resource = view.settings.resourcesById.get(id);
  if (!resource) return [];
  const activities = instancesIn(view, resource)
    .flatMap(({ active }) => active)
    .filter(({ role }) => role === "Promoted" || !needsPromotion(topLevelOf(resource)));
  return sortedNames(new Set(activities.map(({ node }) => at(view.observation.nodes, node).name)));
}

/**
 * Returns an error if the resource belongs to a clone, such as that of a proxy, for which a move to `node` would do
 * nothing. The error names the commands that move its services.
 */
export function describeImmobileClone(view: ClusterView, id: ResourceId, node: NodeName): string | undefined {
  const clone = topLevelNamed(view, id);
  if (clone?.kind !== "clone" || clone.unique || clone.cloneMax <= 1 || needsPromotion(clone)) return undefined;
  const followers = servicesOf(view, clone).filter((service) => service.id !== clone.id);
  const fitsEverywhere = clone.cloneMax >= view.settings.nodes.length;
  if (!fitsEverywhere && !(followers.length > 0 && holdersOf(view, clone.id).includes(node))) return undefined;
  const names = new Set(followers.map((service) => nameInCommand(view.input.configuration, service.id, "leader")));
  const commands = [...names].map((name) => shellLine(["crm", "resource", "move", name, node]));
  const advice =
    commands.length > 0
      ? `to move the service, run: ${commands.join("; ")}`
      : "to keep it off a node, use `crm resource ban`";
  return `${id} is cloned to run on several nodes, so a move would change nothing; ${advice}`;
}

function servicesOf(view: ClusterView, resource: ResourceSettings) {
  const ids = primitivesIn(resource).map(({ id }) => id);
  return findServices(view).filter(({ parts }) => parts.some(({ id }) => ids.includes(id)));
}

/** Returns whether the resource is a promotable clone, or follows the primary of one. */
export function movesPrimary(view: ClusterView, resource: ResourceSettings): boolean {
  return (
    needsPromotion(resource) ||
    servicesOf(view, resource).some(({ parts }) => parts.some(({ mustBePromoted }) => mustBePromoted))
  );
}
