/**
 * Quorate rules for a served address: an uncloned `ocf:quorate:vip` or `routed-vip` that is colocated with an anonymous
 * clone, typically of a proxy. Only the replica on the address's own node serves its clients.
 *
 * An address moves much faster than a service restarts. So when that replica fails, the address leaves for a node whose
 * replica is running. A node is avoided for a hold-down time after each failure, so that a failure that follows the
 * clients, such as a request that crashes every proxy, does not drive the address around the cluster.
 * The address also leaves a replica whose turn has come in a requested restart, and does not go there until the node
 * has passed its test.
 *
 * Never: these rules stop an address, or move one whose replica keeps running. They yield only penalties.
 */

import { implementsLease } from "../../../cib/agent-traits.js";
import { restartDoubt } from "../../../cib/health/restart-results.js";
import { at } from "../../../model/collections.js";
import type { Millis } from "../../../model/duration.js";
import { INFINITY } from "../../../model/score.js";
import type { ObservedInstance } from "../observe/observation.js";
import type { Colocation, Relation } from "../solve/problem.js";
import { type CompileContext, instancesIn, isActiveOn, isRunning } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import type { InstanceOrder, ServedAddress } from "./model.js";
import { withPenalties } from "./penalties.js";
import { termsOn } from "./preference.js";
import { deliveringNode } from "./providers.js";
import { requestedRestarts } from "./restart-requests.js";
import type { ReplicaProblem, Source } from "./source.js";

/** The hold-down time after a replica's first failure. It doubles with the fail count. */
const FIRST_HOLD_DOWN_MS: Millis = 30_000;
const MAX_HOLD_DOWN_MS: Millis = 600_000;
const MAX_RESTARTS_IN_PLACE = 2;

export function findServedAddresses(
  { observation: { instances } }: CompileContext,
  colocations: readonly Colocation<Source>[],
): ServedAddress[] {
  return colocations.flatMap(({ dependent, primary, score, classes }) => {
    if (score <= 0 || classes || primary.role) return [];
    const servers = primary.variables.map((index) => at(instances, index));
    const clone = servers[0]?.kind === "anonymous" ? servers[0].resource.clone : undefined;
    if (!clone) return [];
    const addresses = dependent.variables.map((index) => at(instances, index)).filter(isAddress);
    return addresses.map((address) => ({ address, clone, servers, mandatory: score >= INFINITY }));
  });
}

function isAddress({ kind, resource }: ObservedInstance): boolean {
  return kind === "primitive" && implementsLease(resource.agent);
}

export interface Dependencies {
  readonly served: readonly ServedAddress[];
  readonly relations: readonly Relation<Source>[];
  readonly orders: readonly InstanceOrder[];
}

/** Adds the penalties. `recheckAt` is the wall-clock time (ms) at which the first of them expires. */
export function withReplicaPenalties(
  context: CompileContext,
  original: readonly CompiledInstance[],
  dependencies: Dependencies,
): { readonly instances: readonly CompiledInstance[]; readonly recheckAt: number | undefined } {
  const instances = [...original];
  const expiries: number[] = [];
  for (const served of dependencies.served) {
    const { index } = served.address;
    for (const [node, problem] of nodesToAvoid(context, original, served, dependencies)) {
      const source = { kind: "replica", ...problem } as const;
      instances[index] = withPenalties(at(instances, index), [{ kind: "replica", node, source }]);
      if (problem.state === "held-down") expiries.push(problem.until);
    }
  }
  return { instances, recheckAt: expiries.length > 0 ? Math.min(...expiries) : undefined };
}

/**
 * Returns the nodes that the address should avoid, each with the problem of its replica. The list is empty unless a
 * replica has failed, restarts or is being stopped, and another node has a sound one.
 */
function nodesToAvoid(
  context: CompileContext,
  instances: readonly CompiledInstance[],
  served: ServedAddress,
  dependencies: Dependencies,
): (readonly [node: number, problem: ReplicaProblem])[] {
  const { address, clone, servers, mandatory } = served;
  const members = instancesIn(context, clone);
  const replicas = context.observation.nodes.flatMap(({ index: node, name, available }) => {
    const server = servers.find((each) => each.node === node);
    if (!available || !server) return [];
    const managed = members.filter((each) => each.node === node && !at(instances, each.index).fixed);
    const restarting = managed.find((each) => requestedRestarts(context).has(each));
    const problem = findProblem(server, managed, restarting, context.settings.now);
    const isMoveTarget = termsOn(at(instances, address.index).preferences, node, false).some(
      ({ source, score }) => source.kind === "move" && score > 0,
    );
    const isExempt = isActiveOn(address, node) || isMoveTarget || (problem && problem.state !== "held-down");
    const doubt = isExempt ? undefined : restartDoubt(context.input.status, clone.id, name);
    return { node, server, problem: doubt ? { state: doubt, instance: server.index } : problem };
  });
  // A replica that died while no daemon watched it has no failure. An optional colocation allows its absence.
  // An unmanaged one that has failed still satisfies the colocation, so only a lasting penalty keeps the address away.
  const hasFailed = replicas.some(({ node, server, problem }) => {
    if (problem?.state !== "stopped") return problem !== undefined;
    // A stop can take as long as a drain, and the replica starts only afterwards.
    if (!isActiveOn(address, node) && server.active.some(({ pending }) => pending === "stop")) return true;
    return mandatory && (isActiveOn(address, node) || server.active.some(({ failure }) => failure)) && isProbed(server);
  });
  const sound = replicas.filter(({ problem }) => !problem);
  if (!hasFailed || sound.length === 0) return [];
  const companions = findCompanions(instances, address, dependencies);
  if (!companions) return [];
  const isPinnedTo = (node: number) => companions.some((each) => hasMandatoryPreference(each, node));
  const honorsPins = !sound.some(({ node }) => isPinnedTo(node));
  return replicas.flatMap(({ node, server, problem }) => {
    // Like a standby, a planned restart overrides a preference.
    if (problem?.state === "restarting" || problem?.state === "untested" || problem?.state === "worse")
      return [[node, problem] as const];
    if (!problem || (honorsPins && isPinnedTo(node))) return [];
    if (node === deliveringNode(context, address)?.index && restartsInPlace(at(instances, problem.instance))) return [];
    const mayRun = problem.state !== "failed" && (isRunning(server) || !isProbed(server));
    return mayRun && companions.some(({ observed }) => isActiveOn(observed, node)) ? [] : [[node, problem] as const];
  });
}

/** Returns whether the replica gets another chance before a provider is asked to switch, which is slower than a restart. */
function restartsInPlace({ observed }: CompiledInstance): boolean {
  return observed.failCounts.every(({ count }) => count <= MAX_RESTARTS_IN_PLACE);
}

/**
 * Returns why a replica should not get the address, or undefined if it is sound. `members` are the instances of the
 * replica whose failures count.
 */
function findProblem(
  server: ObservedInstance,
  members: readonly ObservedInstance[],
  restarting: ObservedInstance | undefined,
  now: number,
): ReplicaProblem | undefined {
  const failed = members.find(({ active }) => active.some(({ failure }) => failure && failure.recovery !== "demote"));
  if (failed) return { state: "failed", instance: failed.index };
  if (restarting) return { state: "restarting", instance: restarting.index };
  for (const { index, failCounts } of members) {
    for (const { count, lastFailure } of failCounts) {
      const until = lastFailure * 1000 + Math.min(MAX_HOLD_DOWN_MS, FIRST_HOLD_DOWN_MS * 2 ** (count - 1));
      // A time far in the future comes from another clock.
      if (now < until && until <= now + MAX_HOLD_DOWN_MS) return { state: "held-down", instance: index, until };
    }
  }
  return isRunning(server) ? undefined : { state: "stopped", instance: server.index };
}

function isProbed({ unprobed, probing }: ObservedInstance): boolean {
  return unprobed.length + probing.length === 0;
}

function hasMandatoryPreference({ preferences }: CompiledInstance, node: number): boolean {
  return termsOn(preferences, node, false).some(({ score }) => score >= INFINITY);
}

/**
 * Returns the address and the instances that must move with it. Undefined if the move would interrupt a service that a
 * restart in place leaves alone, such as a database.
 */
export function findCompanions(
  instances: readonly CompiledInstance[],
  address: ObservedInstance,
  { relations, orders }: Dependencies,
): CompiledInstance[] | undefined {
  const observed = (index: number) => at(instances, index).observed;
  const reached = new Set([address.index]);
  // Iterating over a Set also visits the items that are added during the loop.
  for (const index of reached) {
    for (const relation of relations) {
      if (relation.kind !== "colocation" || relation.score < INFINITY) continue;
      const { dependent, primary, influence } = relation;
      if (dependent.variables.includes(index))
        for (const each of primary.variables)
          if (primary.role || observed(each).kind !== "anonymous") reached.add(each);
      if (influence && primary.variables.includes(index)) for (const each of dependent.variables) reached.add(each);
    }
  }
  const leadsGroupOf = (leader: number, member: number) =>
    isAddress(observed(leader)) && observed(member).resource.group?.members[0] === observed(leader).resource;
  const restartsAfter = (first: number, then: number) =>
    orders.some(
      (order) => order.restarts && order.first.instances.includes(first) && order.then.instances.includes(then),
    );
  const movable = new Set([...reached].filter((index) => isAddress(observed(index))));
  for (const first of movable)
    for (const then of reached) if (leadsGroupOf(first, then) || restartsAfter(first, then)) movable.add(then);
  return movable.size === reached.size ? [...reached].map((index) => at(instances, index)) : undefined;
}
