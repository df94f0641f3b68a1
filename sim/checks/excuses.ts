/**
 * The facts that excuse a cluster from a check. They come from the machines, the links and the manual, because a product
 * that was asked for its excuses would have one for each of its bugs. A check that needs one calls `world.skip`.
 */

import type { Configuration } from "../../src/core/cib/configuration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { Machine } from "../world/machine.js";
import type { World } from "../world/world.js";
import {
  hasFenceDevice,
  isFencingEnabled,
  onFailPolicies,
  reliesOnWatchdogs,
  writtenPrimitives,
} from "./documented-rules.js";
import type { SkipReason } from "./skip-reasons.js";

/** Returns the problems that count: none if there is an excuse. Records the excuse only if it has hidden a problem. */
export function unlessExcused<State>(
  world: World<State>,
  check: string,
  excuse: SkipReason | undefined,
  problems: readonly string[],
): readonly string[] {
  if (excuse === undefined) return problems;
  if (problems.length > 0) world.skip(check, excuse);
  return [];
}

/** Returns whether the machine has a daemon, and no fault keeps that from doing its work. */
export function isWorking<State>({ daemon, disk, shortage }: Machine<State>): boolean {
  if (!daemon || daemon.frozen || daemon.lagMs > 0 || disk.isImpaired || shortage) return false;
  return Object.values(daemon.components).every(({ isHanging }) => !isHanging);
}

/** Returns the working nodes that this one reaches over sound links, and itself. Empty if it does not work. */
export function sideOf<State>(world: World<State>, node: NodeName): NodeName[] {
  if (!isWorking(world.machine(node))) return [];
  const working = world.machines.filter(isWorking).map(({ name }) => name);
  return working.filter((other) => other === node || world.network.isSound(node, other));
}

/** Returns whether the nodes have more than half of the votes with which the cluster has begun. */
export function haveMajority<State>({ membership }: World<State>, nodes: readonly NodeName[]): boolean {
  const votes = (voters: readonly NodeName[]) =>
    voters.reduce((sum, node) => sum + (membership.nodes[node]?.votes ?? 0), 0);
  return 2 * votes(nodes) > Math.max(votes(Object.keys(membership.nodes)), membership.quorum.expectedVotes ?? 0);
}

type Suspicion = "a node is down or cut off" | "an operation has failed on a node";

/** Returns why the DC may want to fence the node, or undefined if nothing has happened that could justify it. */
export function whyNodeIsSuspect<State>(world: World<State>, dc: NodeName, node: NodeName): Suspicion | undefined {
  const peers = sideOf(world, node);
  if (!peers.includes(dc) || sideOf(world, dc).some((other) => !peers.includes(other)))
    return "a node is down or cut off";
  return world.machine(node).resources.failures.resources.length > 0 ? "an operation has failed on a node" : undefined;
}

export function hasFailed<State>(world: World<State>, resource: ResourceId): boolean {
  return world.machines.some(({ resources }) => resources.failures.operationsOf(resource).size > 0);
}

export function isMigrating<State>(world: World<State>, resource: ResourceId): boolean {
  return world.machines.some(({ resources }) => resources.failures.isMigrating(resource));
}

/** Returns the resources that the manual leaves to the administrator (docs/concepts/resources.md). */
export function blockedResources<State>(world: World<State>): ResourceId[] {
  const { configuration } = world.invariants;
  const duplicated = writtenPrimitives(configuration).filter(
    ({ id, meta, isCloned }) => meta["multiple-active"] === "block" && !isCloned && world.holders(id).length > 1,
  );
  const failed = findFailures(world, (policies, operation, { resources }, resource) => {
    if (policies.includes("block")) return true;
    if (operation !== "stop" || policies.includes("ignore")) return false;
    // Fencing cannot repair a resource whose start or probe has failed as well.
    const mayBeMisconfigured = resources.failures.operationsOf(resource).size > 1 && policies.length === 0;
    return mayBeMisconfigured || !isFencingAvailable(configuration);
  });
  return [...duplicated.map(({ id }) => id), ...failed];
}

/** Returns the resources that have a failure with `on-fail=ignore`. */
export function resourcesWithIgnoredFailure<State>(world: World<State>): ResourceId[] {
  return findFailures(world, (policies) => policies.includes("ignore"));
}

function findFailures<State>(
  world: World<State>,
  matches: (policies: readonly string[], operation: string, machine: Machine<State>, resource: ResourceId) => boolean,
): ResourceId[] {
  return world.machines.flatMap((machine) => {
    const { failures } = machine.resources;
    return failures.resources.filter((resource) => {
      const configuration = world.invariants.lastConfigurationWith(resource);
      return [...failures.operationsOf(resource)].some((operation) =>
        matches(onFailPolicies(configuration, resource, operation), operation, machine, resource),
      );
    });
  });
}

function isFencingAvailable(configuration: Configuration): boolean {
  return isFencingEnabled(configuration) && (hasFenceDevice(configuration) || reliesOnWatchdogs(configuration));
}
