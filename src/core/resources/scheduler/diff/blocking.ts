/** Finds the steps that cannot run in this transition: directly, through a dependency, or because of an order cycle. */

import { traitsOf } from "../../../cib/agent-traits.js";
import { append, at } from "../../../model/collections.js";
import { getOwn } from "../../../model/records.js";
import { isPromoted } from "../compile/context.js";
import type { Model } from "../compile/model.js";
import type { ObservedInstance } from "../observe/observation.js";
import { findCycles, shortestPath } from "./digraph.js";
import { safetyBlocker } from "./fencing.js";
import { instanceAt, isActivation } from "./lookup.js";
import type { Blocker, Dependency, LifeCycleStep, StepOperation } from "./plan.js";

export function findBlocked(
  model: Model,
  steps: readonly LifeCycleStep[],
  dependencies: readonly Dependency[],
): Map<LifeCycleStep, Blocker> {
  const blocked = new Map<LifeCycleStep, Blocker>();
  for (const step of steps) {
    const blocker =
      policyBlocker(model, step) ??
      outdatedBlocker(model, step) ??
      safetyBlocker(model, step) ??
      failedDemoteBlocker(model, steps, step);
    if (blocker) blocked.set(step, blocker);
  }
  for (const { later, tolerance, origin } of dependencies)
    if (tolerance < 0 && origin.kind === "order") block(blocked, later, origin);
  propagate(blocked, dependencies);
  blockCycles(blocked, steps, dependencies);
  propagate(blocked, dependencies);
  return blocked;
}

function policyBlocker(model: Model, { instance, operation }: LifeCycleStep): Blocker | undefined {
  const source = at(model.instances, instance).startBlocked;
  const mayActivate =
    operation === "reload"
      ? traitsOf(instanceAt(model, instance).resource.agent).reloadsAddresses
      : isActivation(operation);
  return source && mayActivate ? { kind: "policy", source } : undefined;
}

/**
 * Returns a blocker if the step starts a resource on a node where its files are outdated. A running instance is not
 * banned from a node with outdated files, so the placement alone would let it restart there.
 */
function outdatedBlocker(model: Model, { instance, operation, node }: LifeCycleStep): Blocker | undefined {
  if (operation !== "start") return undefined;
  const problem = getOwn(at(model.settings.nodes, node).conditions.outdated, instanceAt(model, instance).resource.id);
  return problem && { kind: "policy", source: { kind: "not-ready", reason: problem.reason } };
}

/**
 * Returns a blocker if a failed demote leaves no room for this promotion. Quorate rule: an instance whose demote has
 * failed counts towards `promoted-max` for as long as it is not stopped.
 */
function failedDemoteBlocker(model: Model, steps: readonly LifeCycleStep[], step: LifeCycleStep): Blocker | undefined {
  if (step.operation !== "promote") return undefined;
  const { id, clone } = instanceAt(model, step.instance).resource;
  const siblings = model.observation.instancesOf.get(id) ?? [];
  const will = (operation: StepOperation, { index }: ObservedInstance) =>
    steps.some((each) => each.instance === index && each.operation === operation);
  const stuck = siblings.filter((each) => each.active.some(({ demoteFailed }) => demoteFailed) && !will("stop", each));
  const [first] = stuck;
  if (!first) return undefined;
  const promoted = siblings.filter(
    (each) =>
      stuck.includes(each) ||
      (will("promote", each) ? each.index <= step.instance : isPromoted(each) && !will("demote", each)),
  );
  return promoted.length > (clone?.promotedMax ?? 0) ? { kind: "occupied", instance: first.index } : undefined;
}

/** Marks the steps as blocked. The first blocker of a step is kept, because it is the closest to the root cause. */
function block(blocked: Map<LifeCycleStep, Blocker>, steps: readonly LifeCycleStep[], blocker: Blocker): void {
  for (const step of steps) if (!blocked.has(step)) blocked.set(step, blocker);
}

function propagate(blocked: Map<LifeCycleStep, Blocker>, dependencies: readonly Dependency[]): void {
  if (blocked.size === 0) return;
  const waiting = new Map<LifeCycleStep, { dependency: Dependency; tolerance: number }[]>();
  for (const dependency of dependencies) {
    const counter = { dependency, tolerance: dependency.tolerance };
    for (const step of dependency.earlier) append(waiting, step, counter);
  }
  // Iterating over a Map also visits the entries that are added during the loop.
  for (const [step, blocker] of blocked) {
    for (const counter of waiting.get(step) ?? []) {
      if (--counter.tolerance !== -1) continue;
      const { later, origin } = counter.dependency;
      block(blocked, later, origin.kind === "life-cycle" ? blocker : { ...origin, instance: step.instance });
    }
  }
}

/**
 * Blocks the steps in each cycle of mandatory orders. This is a Quorate rule: no execution can satisfy such a cycle.
 */
function blockCycles(
  blocked: Map<LifeCycleStep, Blocker>,
  allSteps: readonly LifeCycleStep[],
  dependencies: readonly Dependency[],
): void {
  const mandatory = dependencies.filter(({ ordering }) => ordering === "mandatory");
  const steps = allSteps.filter((step) => !blocked.has(step));
  // The vertices are the dependencies, followed by the steps.
  const vertices = new Map(steps.map((step, index) => [step, mandatory.length + index]));
  const verticesOf = (list: readonly LifeCycleStep[]) => list.flatMap((step) => vertices.get(step) ?? []);
  const edges = [...mandatory.map(({ later }) => verticesOf(later)), ...steps.map((): number[] => [])];
  mandatory.forEach(({ earlier }, index) => {
    for (const vertex of verticesOf(earlier)) at(edges, vertex).push(index);
  });
  for (const component of findCycles(edges)) {
    const start = at(component, 0);
    const orders = (shortestPath(edges, start, start) ?? []).flatMap((vertex) => {
      const origin = mandatory[vertex]?.origin;
      return origin?.kind === "order" ? [origin.order] : [];
    });
    const members = component.flatMap((vertex) => steps[vertex - mandatory.length] ?? []);
    block(blocked, members, { kind: "cycle", orders: orders.sort((a, b) => a - b) });
  }
}
