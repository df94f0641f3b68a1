/** Compares a command's request with the predicted or actual state of the resources. See docs/internals/changes.md. */

import { isStateless } from "../cib/agent-traits.js";
import { whyCommand } from "../cib/setups/resource-names.js";
import { parseBoolean } from "../model/boolean.js";
import { at } from "../model/collections.js";
import { type NodeName, primitiveId, type ResourceId } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { INFINITY } from "../model/score.js";
import type { ClusterState } from "../protocol/client-api.js";
import { needsPromotion, topLevelOf } from "../resources/scheduler/compile/context.js";
import { belongsTo } from "../resources/scheduler/compile/policy.js";
import { compileTickets } from "../resources/scheduler/compile/tickets.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { isAttributeSet } from "../resources/scheduler/observe/nodes.js";
import type { ObservedInstance } from "../resources/scheduler/observe/observation.js";
import { planReadiness } from "../resources/scheduler/readiness-plan.js";
import { describeSuspension, unmonitoredNodes } from "../resources/scheduler/suspension.js";
import type { Change } from "./change.js";
import type { Consequence } from "./consequence.js";
import { describeFailedMove } from "./failed-moves.js";

export const ARRIVALS: readonly Consequence["kind"][] = ["start", "restart", "move", "reload", "promote"];

/** The state of one primitive. `active` includes the nodes where it has failed, and `running` does not. */
interface Outcome {
  readonly instance: ObservedInstance;
  readonly active: readonly NodeName[];
  readonly running: readonly NodeName[];
  readonly promoted: readonly NodeName[];
  /** The nodes on which it runs with a definition that differs from the configured one. */
  readonly outdated: readonly NodeName[];
  /** The tickets that it still uses, although the site has given them up. */
  readonly lostTickets: readonly string[];
}

/** The changes of a command, and their predicted consequences. */
export interface Intent {
  readonly changes: readonly Change[];
  readonly impact?: readonly Consequence[];
  /** The cluster before the changes. Without it, a new failure cannot be told from an old one. */
  readonly before?: ClusterState | undefined;
}

interface Shortfall {
  /** A primitive. */
  readonly resource: ResourceId;
  /** Completes "RESOURCE ...". */
  readonly problem: string;
  /** The cause and its remedy, or a command that shows them. */
  readonly reason: string;
}

/** Returns the primitives of an idle cluster that are not as asked or as predicted. */
export function findShortfalls({ changes, impact = [], before }: Intent, view: ClusterView): Shortfall[] {
  return outcomes(view).flatMap(([resource, outcome]) => {
    const predicted = impact.filter((each) => "resource" in each && each.resource === resource);
    const problem = [
      ...changes.map((change) => unmetRequest(change, outcome, view)),
      ...predicted.map((consequence) => unmetPrediction(consequence, outcome)),
    ].find(Boolean);
    if (!problem) return [];
    const deferral = predicted.find((each) => each.kind === "deferred-start");
    // If there are several changes, a change is blamed only if it names the resource.
    const failure = changes
      .filter((change) => changes.length === 1 || unmetRequest(change, outcome, view))
      .map((change) => before && describeFailedMove(change, before.status, view))
      .find(Boolean);
    const reason = deferral?.reason ?? describeSuspension(view, resource) ?? failure ?? adviseWhy(view, resource);
    return { resource, problem, reason };
  });
}

export function adviseWhy({ input }: ClusterView, resource: ResourceId): string {
  return `for the reason, run: ${whyCommand(input.configuration, resource)}`;
}

/**
 * Returns the shortfalls of a forecast in which something is unmanaged or in maintenance. They may concern a managed
 * resource too, because its stop waits for those that depend on it.
 */
export function deferredRequests(changes: readonly Change[], future: ClusterView): Consequence[] {
  if (!hasSuspension(future)) return [];
  const shortfalls = findShortfalls({ changes }, future);
  return shortfalls.map(({ resource, reason }) => ({ kind: "deferred-request", resource, reason }));
}

/**
 * Returns the new primitives that a forecast leaves stopped because of maintenance. Omits those for which the change
 * itself asks for that. A fence device works without a start.
 */
export function deferredStarts(current: ClusterView, future: ClusterView): Consequence[] {
  if (!hasSuspension(current) || !hasSuspension(future)) return [];
  const isNew = (id: ResourceId) => !current.settings.resourcesById.has(id) && future.settings.resourcesById.has(id);
  return outcomes(future).flatMap(([id, { instance, active }]) => {
    const { targetRole, isFenceDevice, group, meta, originOf } = instance.resource;
    if (!isNew(id) || active.length > 0 || targetRole === "Stopped" || isFenceDevice) return [];
    const asksFor = (option: string, value: boolean) =>
      parseBoolean(meta[option] ?? "") === value && isNew(originOf(option) ?? "");
    if (asksFor("is-managed", false) || asksFor("maintenance", true)) return [];
    // Its group or a constraint can tie it to a node in maintenance.
    const suspension = describeSuspension(future, id) ?? (group && describeSuspension(future, group.id));
    if (!suspension && !future.observation.nodes.some(({ maintenance }) => maintenance)) return [];
    return { kind: "deferred-start", resource: id, reason: suspension ?? adviseWhy(future, id) };
  });
}

/** Returns whether the cluster, a node or a resource is in maintenance, or a resource is unmanaged. */
export function hasSuspension({ settings, observation: { instances, nodes } }: ClusterView): boolean {
  return (
    settings.options["maintenance-mode"] ||
    instances.some(({ resource }) => !resource.managed) ||
    nodes.some(({ maintenance }) => maintenance)
  );
}

function outcomes(view: ClusterView): (readonly [string, Outcome])[] {
  const { instances, nodes } = view.observation;
  const restrictions = compileTickets(view);
  return [...Map.groupBy(instances, ({ resource }) => primitiveId(resource.id))].map(([id, all]) => {
    const active = all.flatMap((each) => each.active).map((each) => ({ ...each, name: at(nodes, each.node).name }));
    const running = active.filter(({ failure }) => !failure);
    const names = (some: typeof active) => some.map(({ name }) => name);
    const promoted = names(running.filter(({ role }) => role === "Promoted"));
    const instance = at(all, 0);
    const outdated = names(active.filter(({ drift }) => drift));
    const lostTickets = all
      .flatMap((each) => restrictions.get(each) ?? [])
      .filter(({ effect }) => effect !== "freeze" && (effect === "demote" ? promoted : active).length > 0)
      .flatMap(({ source }) => (source.kind === "ticket" ? source.ticket : []));
    return [id, { instance, outdated, lostTickets, active: names(active), running: names(running), promoted }];
  });
}

/** Completes "RESOURCE ...". Undefined if the resource is as requested, or the change asks nothing of it. */
function unmetRequest(change: Change, outcome: Outcome, view: ClusterView): string | undefined {
  const { instance, active, running, promoted, lostTickets } = outcome;
  const request = change.kind === "edit" ? change.edit : change;
  const { targetRole, group, agent } = instance.resource;
  const leaves = (node = "") => (active.includes(node) ? `is still active on ${node}` : undefined);
  const stepsDown = (node = "") => (promoted.includes(node) ? `is still promoted on ${node}` : undefined);
  const isPrimary = needsPromotion(topLevelOf(instance.resource));
  const isMissing = (nodes: readonly NodeName[]) => nodes.length === 0 && targetRole !== "Stopped";
  const arrives = (node: NodeName, mustBePromoted = isPrimary) => {
    if (targetRole === "Stopped") return undefined;
    if (!running.includes(node)) return `is not running on ${node}`;
    return mustBePromoted && !promoted.includes(node) ? `is not promoted on ${node}` : undefined;
  };
  switch (request.kind) {
    case "move":
      if (!belongsTo(instance, request.resource)) return undefined;
      if (request.to !== undefined) return arrives(request.to);
      if (!isPrimary) return leaves(request.from) ?? (isMissing(running) ? "is not running" : undefined);
      return stepsDown(request.from) ?? (isMissing(promoted) ? "is not promoted" : undefined);
    case "add-location":
      if (!belongsTo(instance, request.resource) || Math.abs(request.score) < INFINITY) return undefined;
      if (request.score > 0) return arrives(request.node, isPrimary || request.role === "Promoted");
      return request.role === "Promoted" ? stepsDown(request.node) : leaves(request.node);
    case "node-attribute":
    case "set-status-attributes":
      // A health check stays until the node's drains have ended.
      return isAttributeSet(request.set.standby) && !isStateless(agent) ? leaves(request.node) : undefined;
    case "change-ticket":
    case "switch-ticket":
      return lostTickets.includes(request.ticket) ? `still uses the ticket ${request.ticket}` : undefined;
    case "resource-meta": {
      const role = belongsTo(instance, request.resource) ? request.set["target-role"]?.toLowerCase() : undefined;
      if (role === undefined) return undefined;
      if (role === "stopped") return leaves(active[0]);
      // A member that was stopped by name stays stopped when its group is started, and so do the later members.
      if (group?.id === request.resource && group.members.some((each) => each.targetRole === "Stopped"))
        return undefined;
      if (running.length === 0) return "is not running";
      const missing = missingInstances(outcome, view);
      if (missing.length > 0) return `is not running on ${missing.join(", ")}`;
      if (role === "promoted" && promoted.length === 0) return "is not promoted";
      if (role === "unpromoted" && promoted.length > 0) return stepsDown(promoted[0]);
      const unmonitored = unmonitoredNodes(view, primitiveId(instance.resource.id)).join(", ");
      return unmonitored ? `is not monitored on ${unmonitored}, and may not be running` : undefined;
    }
    default:
      return undefined;
  }
}

/**
 * Returns the nodes that lack an instance of a clone: those where it has failed, and those where it would start if it
 * were managed. Instances on other nodes do not serve the clients of these.
 */
function missingInstances({ instance, active, running }: Outcome, { input, observation }: ClusterView): NodeName[] {
  const { id, clone, managed } = instance.resource;
  if (running.length >= (clone?.cloneMax ?? 1)) return [];
  const isAllowedOn = (node: NodeName) => getOwn(planReadiness(input, node, "eventually").targets, primitiveId(id));
  return observation.nodes
    .filter(({ name }) => !running.includes(name))
    .filter(({ name, available }) => active.includes(name) || (!managed && available && isAllowedOn(name)))
    .map(({ name }) => name);
}

/**
 * Returns how a resource falls short of the prediction, or undefined if it does not. It may run on another node than
 * the predicted one.
 */
function unmetPrediction(consequence: Consequence, { instance, active, running, promoted, outdated }: Outcome) {
  const { orphan, clone } = instance.resource;
  if (orphan) return consequence.kind === "stop" ? `is still active on ${active.join(", ")}` : undefined;
  if (consequence.kind === "deferred-change" && outdated.length > 0)
    return `still has its previous definition on ${outdated.join(", ")}`;
  if (consequence.kind === "deferred-start") return running.length === 0 ? "is not running" : undefined;
  if (!ARRIVALS.includes(consequence.kind)) return undefined;
  if (running.length === 0) return "is not running";
  if (consequence.kind === "start") {
    const missing = consequence.nodes.filter((node) => !running.includes(node));
    const isComplete = missing.length === 0 || running.length >= (clone?.cloneMax ?? 1);
    return isComplete ? undefined : `is not running on ${missing.join(", ")}`;
  }
  return clone?.promotable && consequence.kind !== "reload" && promoted.length === 0 ? "is not promoted" : undefined;
}
