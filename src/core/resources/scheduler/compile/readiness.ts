/**
 * Quorate rule: keeps instances away from nodes that are not ready for them (cib/health/readiness.ts).
 *
 * A readiness test can be wrong or out of date, so on its own it yields only a penalty. The solver ranks what runs above all
 * scores, so the node is still used if there is no other. Only a failed operation turns the penalty into a ban.
 *
 * Never: a readiness test stops or moves a healthy instance.
 */

import type { NodeConditions } from "../../../cib/health/conditions.js";
import { obstacleToStart } from "../../../cib/health/node-faults.js";
import { resourcesWithProblems, WHOLE_NODE } from "../../../cib/health/readiness.js";
import { append, at, reachable } from "../../../model/collections.js";
import { getOwn } from "../../../model/records.js";
import { INFINITY } from "../../../model/score.js";
import type { ObservedInstance } from "../observe/observation.js";
import type { NodeSettings } from "../resolve/settings.js";
import type { Relation } from "../solve/problem.js";
import type { CompileContext } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { type Penalty, withPenalties } from "./penalties.js";
import { ban, type Preference, termsOn } from "./preference.js";
import type { Source, Term } from "./source.js";

export function withReadiness(
  { input, settings }: CompileContext,
  instances: readonly CompiledInstance[],
  relations: readonly Relation<Source>[],
): readonly CompiledInstance[] {
  const nodes = settings.nodes.filter(({ conditions }) =>
    resourcesWithProblems(conditions).some((id) => id !== WHOLE_NODE),
  );
  if (nodes.length === 0) return instances;
  const partners = colocatedPartners(relations);
  const outdated = new Map(nodes.map((node) => [node.index, tiedToOutdated(instances, partners, node)]));
  return instances.map((instance) => {
    const { observed } = instance;
    const preferences = [...instance.preferences];
    const penalties: Penalty[] = [];
    for (const facts of nodes) {
      const { index: node, conditions } = facts;
      const reason = outdated.get(node)?.get(observed.index);
      if (reason !== undefined) preferences.push(ban({ kind: "not-ready", reason }, (each) => each === node));
      preferences.push(...outdatedPromotionBan(observed, node, conditions));
      const problem = obstacleToStart(input.configuration, facts, observed.resource.id);
      if (!problem || isHealthyOn(observed, node)) continue;
      const source: Source = { kind: "not-ready", reason: problem.reason };
      if (problem.state === "blocked") preferences.push(ban(source, (each) => each === node));
      else if (!colocatedSet(partners, observed.index).some((each) => holdsNode(at(instances, each), node)))
        penalties.push({ kind: "not-ready", node, source });
    }
    return withPenalties({ ...instance, preferences }, penalties);
  });
}

/**
 * Returns the instances that are colocated with an outdated instance on this node, each with the reason. They must not
 * start here. The outdated instance keeps running, so its own ban would not keep them away.
 */
function tiedToOutdated(
  instances: readonly CompiledInstance[],
  partners: ReadonlyMap<number, readonly number[]>,
  { index: node, conditions }: NodeSettings,
): ReadonlyMap<number, string> {
  const reasons = new Map<number, string>();
  for (const { observed } of instances) {
    const problem = getOwn(conditions.outdated, observed.resource.id);
    if (!problem || !isHealthyOn(observed, node)) continue;
    for (const index of colocatedSet(partners, observed.index)) {
      const partner = at(instances, index).observed;
      if (partner.kind !== "anonymous" && !partner.active.some((activity) => activity.node === node))
        reasons.set(index, problem.reason);
    }
  }
  return reasons;
}

function outdatedPromotionBan(
  { resource, active }: ObservedInstance,
  node: number,
  conditions: NodeConditions,
): Preference[] {
  const problem = getOwn(conditions.outdated, resource.id);
  if (!problem || !active.some((each) => each.node === node && each.role === "Unpromoted")) return [];
  return [{ ...ban({ kind: "not-ready", reason: problem.reason }, (each) => each === node), promotion: true }];
}

function isHealthyOn({ active }: ObservedInstance, node: number): boolean {
  return active.some((activity) => activity.node === node && !activity.failure);
}

/** Returns whether a penalty on this node would drive the instance away, or override an administrator's forced move. */
export function holdsNode({ observed, current, preferences }: CompiledInstance, node: number): boolean {
  const wouldMove = observed.kind !== "anonymous" || current?.role === "Promoted";
  return (wouldMove && isHealthyOn(observed, node)) || termsOn(preferences, node, false).some(isRequestedMove);
}

export function isRequestedMove({ source, score }: Term): boolean {
  return score > 0 && (source.kind === "move" || (source.kind === "constraint" && source.id.startsWith("cli-prefer-")));
}

/** Returns, for each instance, those that a mandatory colocation ties it to, in either direction. */
export function colocatedPartners(relations: readonly Relation<Source>[]): ReadonlyMap<number, readonly number[]> {
  const partners = new Map<number, number[]>();
  for (const relation of relations) {
    if (relation.kind !== "colocation" || relation.score < INFINITY) continue;
    for (const dependent of relation.dependent.variables) {
      for (const primary of relation.primary.variables) {
        append(partners, dependent, primary);
        append(partners, primary, dependent);
      }
    }
  }
  return partners;
}

/** Returns the instance and all its direct and indirect partners. */
export function colocatedSet(partners: ReadonlyMap<number, readonly number[]>, instance: number): number[] {
  return [...reachable([instance], (each) => partners.get(each) ?? [])];
}
