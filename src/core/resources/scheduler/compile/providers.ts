/**
 * Quorate rules for an address that a provider moves: it avoids the nodes that cannot have it delivered, and prefers the
 * node to which the provider delivers it while a switch is in doubt. See docs/internals/providers.md.
 *
 * Never: these rules stop an address that may get packets, override a requested move, or choose a primary.
 */

import { isProviderAddress } from "../../../cib/agent-traits.js";
import { isFailing, namesNode, newestSighting, providerReport } from "../../../cib/health/provider-reports.js";
import { at } from "../../../model/collections.js";
import type { ObservedInstance } from "../observe/observation.js";
import type { NodeSettings } from "../resolve/settings.js";
import type { Relation } from "../solve/problem.js";
import { type CompileContext, isActiveOn } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { type Penalty, withPenalties } from "./penalties.js";
import { ban, termsOn } from "./preference.js";
import { colocatedPartners, colocatedSet, isRequestedMove } from "./readiness.js";
import type { Source } from "./source.js";

const ASKING: Source = { kind: "not-ready", reason: "the nodes are asking the provider who has the address" };

export function withProviderRules(
  context: CompileContext,
  instances: readonly CompiledInstance[],
  relations: readonly Relation<Source>[],
): readonly CompiledInstance[] {
  const isAffected = ({ observed }: CompiledInstance) => isProviderAddress(observed.resource.agent);
  if (!instances.some(isAffected)) return instances;
  const partners = colocatedPartners(relations);
  return instances.map((instance) => {
    if (!isAffected(instance) || instance.observed.resource.orphan) return instance;
    if (awaitsReports(context, instance.observed))
      return { ...instance, preferences: [...instance.preferences, ban(ASKING, () => true)] };
    const tied = colocatedSet(partners, instance.observed.index).map((index) => at(instances, index));
    // A penalty would outweigh the promotion scores, which say where the data is newest.
    if (tied.some(({ observed }) => observed.resource.clone?.promotable)) return instance;
    const isRequested = (node: number) =>
      tied.some(({ preferences }) => termsOn(preferences, node, false).some(isRequestedMove));
    const penalties = findPenalties(context, instance.observed).filter(({ node }) => !isRequested(node));
    const useless = uselessNodes(context, instance.observed, tied).filter((node) => !isRequested(node));
    const bans = useless.length > 0 ? [ban({ kind: "no-provider" }, (node) => useless.includes(node))] : [];
    return withPenalties({ ...instance, preferences: [...instance.preferences, ...bans] }, penalties);
  });
}

/** Returns the node to which the provider delivers the address, as far as the cluster knows. */
export function deliveringNode({ settings }: CompileContext, address: ObservedInstance): NodeSettings | undefined {
  const { resource, active, migration } = address;
  // Without `owner`, a lone node names itself only after `switch_time`, so the newest sighting of a pair may be stale.
  const isBlind = settings.nodes.some((node) => providerReport(node, resource.id)?.isBlind);
  if (isBlind && active.length > 1 && !migration) return undefined;
  const sighting = newestSighting(settings.nodes, resource.id);
  return settings.nodes.find(({ name }) => namesNode(sighting, name));
}

function onlineNodes({ settings, observation }: CompileContext): NodeSettings[] {
  return settings.nodes.filter(({ index }) => at(observation.nodes, index).presence === "online");
}

/** Returns whether an address that runs nowhere should wait until its owner is known. Each node reports within seconds. */
function awaitsReports(context: CompileContext, address: ObservedInstance): boolean {
  if (!context.input.awaitsProviderReports || address.active.length > 0) return false;
  if (deliveringNode(context, address)) return false;
  return onlineNodes(context).some((node) => !providerReport(node, address.resource.id));
}

/**
 * Returns the nodes whose calls fail, if failures ban the service from the node to which the provider delivers. It would
 * serve nobody there, and would keep the cluster from trying the service again on that node (diff/retries.ts).
 */
function uselessNodes(context: CompileContext, address: ObservedInstance, tied: readonly CompiledInstance[]): number[] {
  const owner = deliveringNode(context, address);
  if (!owner || !at(context.observation.nodes, owner.index).available) return [];
  // The search for a retry lifts `bans`, and must still find these nodes useless.
  const failures = tied.flatMap(({ observed }) => [...observed.bans, ...observed.retryable]);
  if (!failures.some(({ node }) => node === owner.index)) return [];
  return onlineNodes(context).flatMap((node) => {
    const { access, delivery, isOverdue } = providerReport(node, address.resource.id) ?? {};
    const mayServe = delivery !== undefined && !(delivery === "waiting" && isOverdue);
    return node !== owner && isFailing(access) && !mayServe ? node.index : [];
  });
}

function findPenalties(context: CompileContext, address: ObservedInstance): Penalty[] {
  const online = onlineNodes(context);
  const reportOn = (node: NodeSettings) => providerReport(node, address.resource.id);
  const named = deliveringNode(context, address);
  // Without `owner`, a node names itself on trust, which its lost turn has disproved.
  const owner = named && reportOn(named)?.isBlind && reportOn(named)?.lostTurn ? undefined : named;
  const turns = [...new Set(online.map((node) => reportOn(node)?.lostTurn ?? 0))].sort((a, b) => a - b);
  const holders = online.filter(({ index }) => isActiveOn(address, index));
  const isSettled = holders.length === 1 || address.migration !== undefined;
  // An earlier holder's flag only keeps the address in place. A move would cross the repair of the present holder.
  const waiting = holders.filter((node) => reportOn(node)?.delivery === "waiting");
  const reporters = owner && holders.includes(owner) ? online : waiting;
  const prefersOwner = !isSettled || reporters.some((node) => reportOn(node)?.isOverdue);
  return online.flatMap((node): Penalty | Penalty[] => {
    const report = reportOn(node);
    if (node === owner) return [];
    // The holder's calls fail first in a general outage, which is no reason to leave it.
    const lacksAccess = holders.includes(node) ? report?.isCutOff : isFailing(report?.access);
    if (lacksAccess) return { kind: "no-provider", node: node.index, source: { kind: "no-provider" } };
    const penalties: Penalty[] = [];
    // The node that has waited longest for a turn comes next.
    const factor = turns.indexOf(report?.lostTurn ?? 0);
    if (factor > 0) penalties.push({ kind: "no-progress", node: node.index, source: { kind: "no-progress" }, factor });
    if (owner && prefersOwner && online.includes(owner))
      penalties.push({ kind: "undelivered", node: node.index, source: { kind: "undelivered", owner: owner.index } });
    return penalties;
  });
}
