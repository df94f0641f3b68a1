/**
 * Quorate rule (`failure-retry-max-delay`): a resource that failures keep from running anywhere is retried.
 *
 * The placement is solved again as if the bans from failures had a price instead. If something then runs that is down
 * now, the bans that it needs are retried. A retry clears the resource's history on that node, like a cleanup, and the
 * next scheduler run does the rest. So every other restriction still applies: quorum, constraints and `target-role`.
 *
 * Never: a ban is lifted only because a running resource would prefer that node, or to complete a clone that serves.
 * Never: a retry needs or enables a promotion, unless the clone has opted in (cib/promotion-guard.ts).
 */

import { isAddressAgent } from "../../../cib/agent-traits.js";
import { guardedClones, guardsPromotion } from "../../../cib/promotion-guard.js";
import { append, at, reachable } from "../../../model/collections.js";
import { compile } from "../compile/compile.js";
import type { Model } from "../compile/model.js";
import type { ObservedInstance } from "../observe/observation.js";
import { connectedComponents } from "../solve/graphs.js";
import { MANDATORY_SCORE, type Placement, type Problem, type Relation } from "../solve/problem.js";
import { solve } from "../solve/solve.js";
import type { StepsByInstance } from "./lookup.js";
import { nextRetry, type Retry } from "./retry-backoff.js";

export function planRetries(model: Model, placement: Placement, steps: StepsByInstance): Retry[] {
  if (model.settings.options["failure-retry-max-delay"] === 0) return [];
  const { instances } = model.observation;
  const failed = instances.filter((instance) => mayRetry(model, steps, instance));
  if (failed.length === 0) return [];
  // An instance with steps is still being recovered, and the run after that transition plans its retry.
  const down = instances.filter((each) => at(steps, each.index).length === 0 && isDown(model, placement, each));
  if (down.length === 0) return [];

  const occupied = nodesOfColocated(model, placement);
  const candidates = failed.flatMap((instance) =>
    instance.retryable.map((failure): Retry => {
      const isDisruptive = occupied.get(instance.index)?.some((node) => node !== failure.node) ?? false;
      return nextRetry(model.settings, instance, failure, isDisruptive);
    }),
  );
  const relaxed = withoutNewPromotions(model, placement, relaxedProblem(model, candidates));
  const possible = solve(relaxed).placement;
  const restored = down.filter(({ index }) => possible[index] && !placement[index]).map(({ index }) => index);
  const needed = withPrerequisites(relaxed, restored, (index) => isMoved(instances, placement, possible, index));
  return candidates.filter((retry) =>
    affectedInstances(model, retry).some(
      (index) =>
        needed.has(index) && possible[index] && (bansEverywhere(model, retry) || possible[index].node === retry.node),
    ),
  );
}

function mayRetry(model: Model, steps: StepsByInstance, { index, resource, retryable }: ObservedInstance): boolean {
  if (retryable.length === 0 || guardsPromotion(model.input.configuration, resource.id)) return false;
  const { fixed, startBlocked } = at(model.instances, index);
  return !fixed && !startBlocked && at(steps, index).length === 0;
}

/**
 * Returns whether the placement leaves the instance's resource down. An anonymous clone is down if it has no instance,
 * or if it should have a promoted one and has none.
 */
function isDown(model: Model, placement: Placement, { index, kind, resource }: ObservedInstance): boolean {
  if (placement[index] || kind === "orphan") return false;
  if (kind !== "anonymous") return true;
  const needsPromoted =
    resource.clone?.promotable && resource.clone.promotedMax > 0 && resource.targetRole !== "Unpromoted";
  return !model.instancesOf(resource.id).some((each) => (needsPromoted ? placement[each]?.promoted : placement[each]));
}

function isAdvisory(relation: Relation<unknown>): boolean {
  return relation.kind === "colocation" && Math.abs(relation.score) < MANDATORY_SCORE;
}

/**
 * Returns, for each instance, the nodes of the placed primitives that must move with it. Addresses do not count,
 * because an address alone serves nobody.
 */
function nodesOfColocated({ observation, problem }: Model, placement: Placement): Map<number, number[]> {
  const { instances } = observation;
  const links = problem.relations.flatMap((relation) => {
    if (relation.kind !== "colocation" || relation.score < MANDATORY_SCORE || relation.classes) return [];
    const linked = [...relation.primary.variables, ...relation.dependent.variables].map((each) => at(instances, each));
    return linked.every(({ kind }) => kind === "primitive") ? [linked] : [];
  });
  return new Map(
    connectedComponents(instances, links).flatMap((component) => {
      const services = component.filter(({ resource }) => !isAddressAgent(resource.agent));
      const nodes = [...new Set(services.flatMap(({ index }) => placement[index]?.node ?? []))];
      return component.map(({ index }) => [index, nodes] as const);
    }),
  );
}

function bansEverywhere({ observation }: Model, { instance, node }: Retry): boolean {
  return at(observation.instances, instance).bans.some((ban) => ban.node === node && ban.everywhere);
}

/**
 * Returns the instances whose ban the retry lifts. A fatal error of one instance of an anonymous clone bans all of
 * them.
 */
function affectedInstances(model: Model, retry: Retry): readonly number[] {
  const { kind, resource } = at(model.observation.instances, retry.instance);
  return kind === "anonymous" && bansEverywhere(model, retry) ? model.instancesOf(resource.id) : [retry.instance];
}

/** Returns the problem without the bans of these retries. The only scores are the prices of using them. */
function relaxedProblem(model: Model, retries: readonly Retry[]): Problem<unknown> {
  const { input, settings, observation } = model;
  const byInstance = new Map<number, Retry[]>();
  for (const retry of retries) for (const index of affectedInstances(model, retry)) append(byInstance, index, retry);
  const retryOn = (instance: number, node: number) => byInstance.get(instance)?.find((each) => each.node === node);
  const instances = observation.instances.map((instance) => ({
    ...instance,
    bans: instance.bans.filter(({ node }) => !retryOn(instance.index, node)),
  }));
  const { problem } = compile(input, settings, { ...observation, instances, instancesOf: reindexed(model, instances) });
  // A clone is placed wherever it can run, at any price. So its dependents must pay for the retry on their node too.
  const primaries = new Map<number, number[]>();
  for (const relation of problem.relations) {
    if (relation.kind !== "colocation" || relation.score < MANDATORY_SCORE) continue;
    const clones = relation.primary.variables.filter((index) => at(instances, index).kind === "anonymous");
    for (const index of relation.dependent.variables) for (const clone of clones) append(primaries, index, clone);
  }
  const variables = problem.variables.map((variable, index) => ({
    ...variable,
    stickiness: 0,
    candidates: variable.candidates.map((candidate) => {
      const needed = [index, ...(primaries.get(index) ?? [])].flatMap((each) => retryOn(each, candidate.node) ?? []);
      return { ...candidate, score: needed.reduce((score, retry) => score - price(retry, settings.now), 0) };
    }),
  }));
  return { ...problem, variables, relations: problem.relations.filter((relation) => !isAdvisory(relation)) };
}

/** Keeps the roles of guarded clones as they are, so that a dependent is retried only where it needs no switchover. */
function withoutNewPromotions(model: Model, placement: Placement, problem: Problem<unknown>): Problem<unknown> {
  const variables = problem.variables.map((variable, index) => {
    const { id, clone } = at(model.observation.instances, index).resource;
    if (!clone || !guardedClones(model.input.configuration, id).includes(clone.id)) return variable;
    const placed = placement[index];
    const candidates = variable.candidates.filter(
      ({ node, promoted }) => !promoted || (placed?.promoted && placed.node === node),
    );
    return { ...variable, candidates };
  });
  return { ...problem, variables };
}

function reindexed({ observation }: Model, instances: readonly ObservedInstance[]) {
  return new Map([...observation.instancesOf].map(([id, old]) => [id, old.map(({ index }) => at(instances, index))]));
}

const PRICE_WHEN_DUE = 10_000;

/**
 * Returns the score that using a retry costs. It falls as the retry becomes due and then overdue, so that every node
 * gets its turn, even one with several bans.
 */
function price({ dueAt }: Retry, now: number): number {
  const waitSeconds = (dueAt - now) / 1000;
  return Math.ceil(PRICE_WHEN_DUE * (waitSeconds > 0 ? 1 + waitSeconds : 1 / (1 - waitSeconds)));
}

function isMoved(instances: readonly ObservedInstance[], from: Placement, to: Placement, index: number): boolean {
  return at(instances, index).kind === "primitive" && from[index] !== undefined && from[index].node !== to[index]?.node;
}

/**
 * Returns these instances, and all whose placement decides whether they can run. That includes the other dependents of
 * a primary that must move, because the solver would not stop one of them to start another.
 */
function withPrerequisites(
  { relations }: Problem<unknown>,
  instances: readonly number[],
  mustMove: (index: number) => boolean,
): Set<number> {
  const prerequisites = new Map<number, (readonly number[])[]>();
  for (const relation of relations) {
    if (!("primary" in relation)) continue;
    const { dependent, primary } = relation;
    for (const index of dependent.variables) append(prerequisites, index, primary.variables);
    if (relation.kind === "colocation" && relation.score < 0)
      for (const index of primary.variables) append(prerequisites, index, dependent.variables);
    if (relation.kind === "colocation" && relation.score > 0)
      for (const index of primary.variables.filter(mustMove)) append(prerequisites, index, dependent.variables);
  }
  return reachable(instances, (index) => prerequisites.get(index)?.flat() ?? []);
}
