/**
 * Quorate rule: a move is planned only if the service is sound on the node that it leaves. Otherwise it is a recovery.
 * An address and its proxy then stop and start instead of migrating, since a handover would keep the clients on the
 * broken service, and a routed address would attract clients there until the routers have converged.
 *
 * A service is not sound on a node where one of its resources has failed, or a check that one of them depends on. It
 * makes no difference whether the check is required or a preference, or whether it passes on one node by design.
 */

import { HELD_CONNECTIONS_ATTRIBUTE } from "../../../addresses/handover/settings.js";
import { implementsLease, isStateless, waitsForDrain } from "../../../cib/agent-traits.js";
import type { AgentName } from "../../../cib/configuration.js";
import { isConfirmedDifference } from "../../../cib/health/check-evidence.js";
import { findCheck } from "../../../cib/health/checks.js";
import { clientFaults, lacksAllServers } from "../../../cib/health/node-faults.js";
import { append, at } from "../../../model/collections.js";
import type { NodeName, ResourceId } from "../../../model/names.js";
import { getOwn, memoize } from "../../../model/records.js";
import { INFINITY } from "../../../model/score.js";
import type { Model } from "../compile/model.js";
import { hasBetterBackend } from "../compile/soundness.js";
import type { ServiceFault } from "../graph.js";
import type { ObservedInstance } from "../observe/observation.js";
import { activityOn, findSteps, instanceAt, keepsStopping } from "./lookup.js";
import type { LifeCycleStep, Plan } from "./plan.js";

/** Returns why the service that the instance belongs to is not sound on the node. Undefined if it is sound. */
export function serviceFault(model: Model, instance: number, node: number): ServiceFault | undefined {
  return at(faultsByNode(model), node).get(instance);
}

/**
 * Returns whether the agent is one of our addresses or proxies, which take time to spare their clients in a planned
 * move.
 */
export function hasHandover(agent: AgentName): boolean {
  return implementsLease(agent) || waitsForDrain(agent);
}

/**
 * Returns the fault that keeps an address or a proxy from handing over its connections. A virtual machine still
 * migrates.
 */
export function handoverFault(model: Model, index: number): ServiceFault | undefined {
  const { resource, active, migration } = instanceAt(model, index);
  if (migration || !hasHandover(resource.agent)) return undefined;
  return active.map(({ node }) => serviceFault(model, index, node)).find(Boolean);
}

/** Returns the fault from which the step recovers. The stop that ends a migration was planned before any fault. */
export function recoveredFault(model: Model, { instance, node, operation, cause }: LifeCycleStep) {
  const isLeaving = (operation === "stop" || operation === "demote") && cause.kind !== "migration-cleanup";
  return isLeaving && !instanceAt(model, instance).migration ? serviceFault(model, instance, node) : undefined;
}

/** A node that still serves connections to an address that has moved away. */
export interface Drain {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/**
 * Returns the drains that must end: the service has failed on the draining node, or its recovery on the new holder
 * rules them out. A recovery waits for the stops that wait for a drain, and a third node does not know the connections.
 * A drain that has lost its path must not keep a proxy from stopping either.
 */
export function failedDrains(model: Model, { steps }: Plan): Drain[] {
  return model.observation.instances.flatMap((instance) => {
    const { index, resource, danglingSources } = instance;
    if (!implementsLease(resource.agent)) return [];
    const fault = handoverFault(model, index);
    const target = at(steps, index).find(({ operation }) => operation === "start")?.node;
    const isRecovering = fault !== undefined && (fault.kind === "resource" || target !== undefined);
    const leavesFor = target === undefined || activityOn(instance, target) ? undefined : target;
    // A revalidation sees the address where it was before the move, which is the draining node.
    const obstructs = (node: number) =>
      danglingSources.includes(node) || ((leavesFor ?? node) !== node && !activityOn(instance, node));
    const hasFailed = (node: number) => {
      const local = serviceFault(model, index, node);
      if (local?.kind !== "check") return local !== undefined;
      return !stopsSoundProxy(model, steps, node) && !mayFailEverywhere(model, local.id, node);
    };
    return model.settings.nodes
      .filter(({ attributes }) => attributes[HELD_CONNECTIONS_ATTRIBUTE + resource.id] !== undefined)
      .filter(
        ({ index: node }) =>
          hasFailed(node) ||
          (isRecovering && obstructs(node)) ||
          (hasLostHolder(model, instance) && stopsSoundProxy(model, steps, node)),
      )
      .map(({ name }) => ({ resource: resource.id, node: name }));
  });
}

/**
 * Returns whether the address is known to have lost its holder. Nothing forwards the connections of its drains any more,
 * so they can only finish if the address returns to a server that still runs.
 */
function hasLostHolder({ input, observation }: Model, { active, migration, unprobed }: ObservedInstance): boolean {
  if (migration || unprobed.length > 0 || !input.quorate) return false;
  return active.every(({ node }) => at(observation.nodes, node).unclean);
}

/**
 * Returns whether the check fails open, and no node is confirmed to be better. Clients would gain nothing by
 * reconnecting.
 */
function mayFailEverywhere({ input, settings, observation }: Model, id: ResourceId, node: number): boolean {
  if (!findCheck(input.configuration, id)?.dependents.some(({ kind }) => kind === "fail-open")) return false;
  const results = settings.nodes.map(({ name, conditions }) => ({ node: name, result: getOwn(conditions.checks, id) }));
  return !results
    .filter(({ result }, index) => result?.state === "passing" && at(observation.nodes, index).presence === "online")
    .some((other) => isConfirmedDifference(other, at(results, node)));
}

/**
 * Returns whether a sound proxy is stopping on the node, or is about to. A proxy closes its listeners in a graceful
 * stop. A check of it then fails, although its connections are served.
 */
function stopsSoundProxy(model: Model, steps: Plan["steps"], node: number): boolean {
  return model.observation.instances.some((instance) => {
    if (!waitsForDrain(instance.resource.agent) || serviceFault(model, instance.index, node)) return false;
    const isPlanned = findSteps(steps, [instance.index], "stop").some((step) => step.node === node);
    return isPlanned || keepsStopping(instance, node, at(steps, instance.index));
  });
}

const faultsByNode = memoize((model: Model) =>
  model.settings.nodes.map(({ index: node }) => {
    const faults = ownFaults(model, node);
    // Iterating over a Map also visits the items that are added during the loop.
    for (const [index, fault] of faults)
      for (const { to, isMandatory } of faultLinks(model).get(index) ?? [])
        if (!faults.has(to) && (isMandatory || activityOn(instanceAt(model, index), node))) faults.set(to, fault);
    return faults;
  }),
);

/**
 * Returns the faults that instances themselves have on the node, by instance. The failure of one address says nothing
 * about the service behind the others.
 */
function ownFaults(model: Model, node: number): Map<number, ServiceFault> {
  const faults = new Map<number, ServiceFault>();
  const facts = at(model.settings.nodes, node);
  for (const instance of model.observation.instances) {
    const { index, resource } = instance;
    const activity = activityOn(instance, node);
    const part = { id: resource.id, mustBePromoted: activity?.role === "Promoted" };
    const check = clientFaults(model.input.configuration, facts, [part]).find(({ kind }) => kind === "check");
    if (check) faults.set(index, { kind: "check", id: check.resource });
    else if (activity?.failure && !implementsLease(resource.agent))
      faults.set(index, { kind: "resource", id: resource.id });
  }
  for (const { address, servers } of model.served) {
    const proxy = servers.find((each) => each.node === node && lacksServers(model, each.resource.id, node));
    if (proxy && !faults.has(address.index)) faults.set(address.index, { kind: "check", id: proxy.resource.id });
  }
  return faults;
}

/**
 * Returns whether the proxy has no server while that of another node has. This counts as a failed check of its
 * addresses.
 */
function lacksServers({ input, settings, observation }: Model, proxy: ResourceId, node: number): boolean {
  const own = at(settings.nodes, node);
  if (!lacksAllServers(input.configuration, own, proxy)) return false;
  return settings.nodes.some(
    (other) => at(observation.nodes, other.index).available && hasBetterBackend(input.configuration, proxy, other, own),
  );
}

/** A fault of one instance is a fault of `to`. Unless the link is mandatory, the first must be active on the node. */
interface FaultLink {
  readonly to: number;
  readonly isMandatory: boolean;
}

/**
 * Returns, by instance, the instances that its fault reaches. A fault reaches what is colocated with or ordered after
 * an instance. It also reaches what the instance takes along when it moves, such as the address before it in a group,
 * but not a clone, which other services may share.
 */
const faultLinks = memoize((model: Model) => {
  const links = new Map<number, FaultLink[]>();
  const link = (from: readonly number[], to: readonly number[], isMandatory: boolean) => {
    for (const index of from) for (const each of to) append(links, index, { to: each, isMandatory });
  };
  const isSingle = (index: number) => !instanceAt(model, index).resource.clone;
  const isHelper = (index: number) => isStateless(instanceAt(model, index).resource.agent);
  for (const relation of model.problem.relations) {
    if (relation.kind !== "colocation" || relation.score <= 0) continue;
    const { dependent, bound = dependent, primary, score, classes, influence } = relation;
    const isMandatory = score >= INFINITY && !classes;
    link(primary.variables, bound.variables, isMandatory);
    const dependents = dependent.variables.filter((index) => !isHelper(index));
    if (isMandatory && influence) link(dependents, primary.variables.filter(isSingle), true);
  }
  for (const { restarts, first, then } of model.orders) if (restarts) link(first.instances, then.instances, false);
  return links;
});
