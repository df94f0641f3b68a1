/**
 * Compiles dependencies on revoked and standby tickets into restrictions on instances (Pacemaker Explained,
 * "Configuring Ticket Dependencies").
 */

import type { TicketConstraint } from "../../../cib/configuration.js";
import { append } from "../../../model/collections.js";
import { ticketState } from "../input.js";
import { canFence } from "../observe/nodes.js";
import type { Observation, ObservedInstance, ObservedNode } from "../observe/observation.js";
import { type CompileContext, cloneOf, expandSets, instancesIn, isActiveOn, isPromoted } from "./context.js";
import type { Source } from "./source.js";

export interface TicketRestriction {
  readonly source: Extract<Source, { kind: "ticket" }>;
  /** `fence` also stops the instance. `demote` forbids only the promoted role. */
  readonly effect: "stop" | "demote" | "freeze" | "fence";
}

export type TicketRestrictions = ReadonlyMap<ObservedInstance, readonly TicketRestriction[]>;

export function compileTickets(context: CompileContext): TicketRestrictions {
  const restrictions = new Map<ObservedInstance, TicketRestriction[]>();
  for (const constraint of context.input.configuration.constraints) {
    if (constraint.kind !== "ticket") continue;
    const { id, ticket, lossPolicy: configured = "stop" } = constraint;
    // Quorate rule: if fencing is disabled, the resources are stopped instead.
    const lossPolicy = configured === "fence" && !context.settings.options["stonith-enabled"] ? "stop" : configured;
    const state = ticketState(context.input, ticket);
    if (state?.granted && !state.standby) continue;
    for (const { instances, promotedOnly } of dependentsOf(context, constraint)) {
      const usesTicket = promotedOnly ? isPromoted : (instance: ObservedInstance) => instance.active.length > 0;
      // Standby releases a ticket gracefully: nothing is fenced or frozen unless it was revoked while in use.
      const lostInUse = !state?.granted && instances.some(usesTicket);
      const leaveRole = promotedOnly ? "demote" : "stop";
      for (const instance of instances) {
        const applies = { stop: true, demote: false, freeze: lostInUse, fence: lostInUse && usesTicket(instance) };
        const effect = applies[lossPolicy] ? lossPolicy : leaveRole;
        append(restrictions, instance, { source: { kind: "ticket", id, ticket }, effect });
      }
    }
  }
  return restrictions;
}

/** Returns the instances that a constraint ties to its ticket. With `promotedOnly`, they need it only for that role. */
export function dependentsOf(context: CompileContext, { id, resource, role, sets }: TicketConstraint) {
  return expandSets(context, resource === undefined ? (sets ?? []) : [{ id, members: [resource], role }]).flatMap(
    (set) =>
      set.members.map((member) => ({
        instances: instancesIn(context, member),
        promotedOnly: set.role === "Promoted" && cloneOf(member)?.promotable === true,
      })),
  );
}

/** Marks the nodes that `loss-policy=fence` applies to as unclean (Pacemaker Explained, "Dead Man Dependency"). */
export function withTicketFencing(
  { input, settings, observation }: CompileContext,
  restrictions: TicketRestrictions,
): Observation {
  const lostTicketByNode = new Map<number, string>();
  for (const [instance, instanceRestrictions] of restrictions) {
    const ticket = instanceRestrictions.find(({ effect }) => effect === "fence")?.source.ticket;
    if (ticket !== undefined) for (const { node } of instance.active) lostTicketByNode.set(node, ticket);
  }
  const [first, second] = observation.nodes.filter(({ presence }) => presence === "online");
  if (first && !second) return withoutSelfFencing(observation, first, restrictions);
  if (lostTicketByNode.size === 0) return observation;
  const nodes = observation.nodes.map((node) => {
    const ticket = lostTicketByNode.get(node.index);
    if (ticket === undefined || node.unclean || !canFence(input, settings, observation.nodes, node)) return node;
    return { ...node, unclean: { kind: "ticket", ticket } as const, fence: true, available: false };
  });
  return { ...observation, nodes };
}

/**
 * Returns the observation without the fencing of the last node, if a ticket's dependents must leave it. Quorate rule: a
 * node never fences itself, so the last one stops its resources instead. If it is unclean for another reason, such as a
 * failed stop, the dependents of a lost ticket must not wait for its fencing either.
 */
function withoutSelfFencing(observation: Observation, last: ObservedNode, restrictions: TicketRestrictions) {
  const mustLeave = ([instance, each]: readonly [ObservedInstance, readonly TicketRestriction[]]) =>
    isActiveOn(instance, last.index) &&
    each.some(({ effect }) => effect !== "freeze" && (effect !== "demote" || isPromoted(instance)));
  if (!last.fence || ![...restrictions].some(mustLeave)) return observation;
  return { ...observation, nodes: observation.nodes.with(last.index, { ...last, fence: false }) };
}

/**
 * Returns whether the instance depends on a ticket. A site must have stopped such a resource before its ticket expires.
 */
export function needsTicket(context: CompileContext, instance: ObservedInstance): boolean {
  return context.input.configuration.constraints.some(
    (each) =>
      each.kind === "ticket" && dependentsOf(context, each).some(({ instances }) => instances.includes(instance)),
  );
}
