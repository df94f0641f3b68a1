/** The relations that groups and clones imply among their own instances. */
import { adjacentPairs } from "../../../cib/constraints/resource-set.js";
import { INFINITY } from "../../../model/score.js";
import type { ObservedInstance } from "../observe/observation.js";
import { type CloneSettings, type GroupSettings, primitivesIn } from "../resolve/settings.js";
import type { Limit, Relation } from "../solve/problem.js";
import { type CompileContext, instanceIndexes, instancesIn, replicasOf } from "./context.js";
import type { CloneScope, InstanceOrder } from "./model.js";
import { OPPOSITE_ACTION } from "./order-links.js";
import type { CloneOption, Source } from "./source.js";

/**
 * Returns the relations between the members of a group. Each member runs, and is promoted, only with the previous one
 * (Pacemaker Explained, "Groups - A Syntactic Shortcut"). Members have no influence from the first noncritical one on
 * (Pacemaker Explained, "Colocation Influence").
 */
export function groupRelations(context: CompileContext, group: GroupSettings): Relation<Source>[] {
  const source: Source = { kind: "group", id: group.id };
  const roles = group.clone?.promotable ? ([undefined, "promoted"] as const) : [undefined];
  const relations: Relation<Source>[] = [];
  for (const replica of replicasOf(context, group)) {
    let influence = true;
    for (const [previous, member] of adjacentPairs(replica)) {
      influence &&= previous.resource.critical && member.resource.critical;
      for (const role of roles) {
        const dependent = { variables: [member.index], role };
        const primary = { variables: [previous.index], role };
        if (group.colocated)
          relations.push({ kind: "colocation", dependent, primary, score: INFINITY, influence, source });
        else if (group.ordered) relations.push({ kind: "requirement", dependent, primary, minimum: 1, source });
      }
    }
  }
  return relations;
}

export function groupOrders(context: CompileContext, group: GroupSettings): InstanceOrder[] {
  if (!group.ordered) return [];
  const source: Source = { kind: "group", id: group.id };
  const chainOrders = (
    members: readonly ObservedInstance[],
    action: keyof typeof OPPOSITE_ACTION,
    activates: boolean,
  ): InstanceOrder[] =>
    adjacentPairs(members).map(([first, then]) => ({
      first: { instances: [first.index], action },
      then: { instances: [then.index], action },
      mandatory: true,
      needed: activates ? 1 : 0,
      restarts: activates,
      source,
    }));
  const actions = group.clone?.promotable ? (["start", "promote"] as const) : (["start"] as const);
  return replicasOf(context, group).flatMap((replica) => {
    // A member that is already stopped must not break the stop order of those around it.
    const active = replica.filter((member) => member.active.length > 0).reverse();
    return actions.flatMap((action) => [
      ...chainOrders(replica, action, true),
      ...chainOrders(active, OPPOSITE_ACTION[action], false),
    ]);
  });
}

/**
 * Returns the limits on a clone's instances (Pacemaker Explained, "Clone Options"), without those that the instances
 * cannot exceed.
 */
export function cloneLimits(context: CompileContext, clone: CloneSettings): Limit<Source>[] {
  return primitivesIn(clone).flatMap((primitive) => {
    const variables = instanceIndexes(instancesIn(context, primitive));
    const maxPossible = { total: variables.length, perNode: clone.unique ? variables.length : 1 };
    const buildLimit = (
      option: CloneOption,
      scope: keyof typeof maxPossible,
      max: number,
      role?: "promoted",
    ): Limit<Source>[] => {
      if (max >= maxPossible[scope] || (role && !clone.promotable)) return [];
      return [
        { kind: "limit", members: { variables, role }, [scope]: max, source: { kind: "clone", id: clone.id, option } },
      ];
    };
    return [
      ...buildLimit("clone-max", "total", clone.cloneMax),
      ...buildLimit("clone-node-max", "perNode", clone.cloneNodeMax),
      ...buildLimit("promoted-max", "total", clone.promotedMax, "promoted"),
      ...buildLimit("promoted-node-max", "perNode", clone.promotedNodeMax, "promoted"),
    ];
  });
}

export function cloneScope(context: CompileContext, clone: CloneSettings): CloneScope {
  const { id, notify, promotable, ordered } = clone;
  return { id, replicas: replicasOf(context, clone).map(instanceIndexes), notify, promotable, ordered };
}
