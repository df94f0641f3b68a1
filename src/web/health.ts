/** Health endpoints for external load balancers. Each returns the reason why it fails, or undefined if it passes. */

import { describeFaults } from "../core/health/forecast/fault-texts.js";
import { faultsOn, isFatal } from "../core/health/forecast/faults.js";
import { primitiveId } from "../core/model/names.js";
import type { ActiveView, InstanceView, ResourceView } from "../core/resources/scheduler/current.js";
import { findServices, type ServicePart } from "../core/resources/scheduler/services.js";
import { mayRunResources, usesAvailabilityMode } from "../status/cluster/two-node.js";
import type { StatusModel } from "../status/model.js";

/** `primary` is a promoted instance of a promotable clone, or a started instance of any other resource. */
export const CHECKED_ROLES = ["primary", "replica", "any"] as const;
export type CheckedRole = (typeof CHECKED_ROLES)[number];

export interface CheckedResource {
  readonly promotable: boolean;
  /** Its primitives and, if it is a service, the other parts of that service. */
  readonly parts: readonly ServicePart[];
  /** The check passes if all instances of one replica serve here. A group's replica has all of its members. */
  readonly replicas: readonly (readonly InstanceView[])[];
}

/** Passes if the local node is an online member of a partition that may run resources. */
export function checkNode(model: StatusModel): string | undefined {
  return checkMembership(model) ?? (mayRunResources(model) ? undefined : "no quorum");
}

export function checkResource(model: StatusModel, resource: CheckedResource, role: CheckedRole): string | undefined {
  const problems = resource.replicas.flatMap((instances) => {
    const local = instances.map(({ on }) => on.find(({ node }) => node === model.state.self));
    if (!local.every((activity) => activity !== undefined)) return [];
    const reasons = [
      checkQuorum(model, instances, local),
      ...local.map(checkActivity),
      resource.promotable ? checkRole(local, role) : undefined,
    ];
    return [reasons.find((reason) => reason !== undefined)];
  });
  if (problems.length === 0) return "not active on this node";
  return checkMembership(model) ?? (problems.includes(undefined) ? checkFaults(model, resource, role) : problems[0]);
}

/**
 * Returns a description of the fatal faults on this node, or undefined if there are none. The parts of a service are
 * required only in the role that the service needs.
 */
function checkFaults({ state, view }: StatusModel, { parts, promotable }: CheckedResource, role: CheckedRole) {
  const node = view.settings.nodesByName.get(state.self)?.index ?? 0;
  const needed =
    promotable && role !== "primary"
      ? parts.flatMap(({ id, mustBePromoted }) => (mustBePromoted ? { id, mustBePromoted: false } : []))
      : parts;
  return describeFaults(faultsOn(view, needed, node).filter(isFatal)) || undefined;
}

/** Indexes primitives, groups and clones by id. An instance of a unique clone is also listed as `ID:N`. */
export function indexResources({ view }: StatusModel): ReadonlyMap<string, CheckedResource> {
  const index = new Map<string, CheckedResource>();
  const services = new Map(findServices(view).map(({ id, parts }) => [id, parts]));
  const add = (id: string, promotable: boolean, members: readonly InstanceView[]) => {
    const own = members.map(({ historyId }) => ({ id: primitiveId(historyId), mustBePromoted: promotable }));
    const parts = services.get(id) ?? own;
    // A group serves without its trailing members that have `critical=false`.
    const instances = members.filter(({ historyId }) => parts.some((part) => part.id === primitiveId(historyId)));
    index.set(id, { promotable, parts, replicas: [...(index.get(id)?.replicas ?? []), instances] });
  };
  const visit = (resource: ResourceView, cloneId: string | undefined, promotable: boolean): void => {
    if (resource.kind === "clone") {
      index.set(resource.id, { promotable: resource.promotable, parts: [], replicas: [] });
      for (const replica of resource.replicas) visit(replica, resource.id, resource.promotable);
      return;
    }
    const members = resource.kind === "group" ? resource.members : [resource];
    const ids = [cloneId, primitiveId(resource.id), resource.kind === "group" ? undefined : resource.historyId];
    for (const id of new Set(ids)) if (id !== undefined) add(id, promotable, members);
    if (resource.kind === "group") for (const member of members) visit(member, undefined, promotable);
  };
  for (const resource of view.resources) visit(resource, undefined, false);
  return index;
}

function checkMembership({ state, view }: StatusModel): string | undefined {
  const node = view.nodes.find(({ name }) => name === state.self);
  if (node?.unclean !== undefined) return "this node is about to be fenced";
  return node?.online ? undefined : "this node is not a cluster member";
}

/** Fails as soon as quorum is lost, without waiting for the stop, unless the policy lets the resource keep running. */
function checkQuorum(model: StatusModel, instances: readonly InstanceView[], local: readonly ActiveView[]) {
  if (model.state.quorate || usesAvailabilityMode(model)) return undefined;
  const { observation, settings } = model.view;
  const requirements = instances.map(({ id }) => observation.instancesOf.get(primitiveId(id))?.[0]?.resource.requires);
  if (requirements.includes("lease")) return "no quorum, so the lease is not renewed";
  const policy = settings.options["no-quorum-policy"];
  const keepsRunning =
    policy === "ignore" ||
    policy === "freeze" ||
    (policy === "demote" && local.every(({ role }) => role === "Unpromoted"));
  return keepsRunning ? undefined : "no quorum";
}

function checkActivity({ pending, failed, failureIgnored }: ActiveView): string | undefined {
  if (failed && !failureIgnored) return "failed";
  return pending === undefined || pending === "Monitoring" ? undefined : pending.toLowerCase();
}

function checkRole(local: readonly ActiveView[], wanted: CheckedRole): string | undefined {
  if (wanted === "primary") return local.every(({ role }) => role === "Promoted") ? undefined : "not promoted";
  return wanted === "replica" && local.some(({ role }) => role === "Promoted") ? "promoted" : undefined;
}
