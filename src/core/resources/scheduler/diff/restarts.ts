/**
 * Plans the steps of all instances and propagates restarts along mandatory orders: an instance may not be active while
 * one that it depends on is not (Pacemaker Explained, "Symmetric and asymmetric ordering").
 */

import { listSetups } from "../../../cib/setups/setups.js";
import { append, at } from "../../../model/collections.js";
import type { InstanceOrder, Model } from "../compile/model.js";
import type { Placement } from "../solve/problem.js";
import { lifeCycleSteps, type RestartDemands } from "./life-cycle.js";
import {
  activityOn,
  findSteps,
  findStepsOnSide,
  instanceAt,
  isMigrating,
  isOnSide,
  type StepsByInstance,
} from "./lookup.js";
import { countSatisfied, unexpectedStops } from "./order-dependencies.js";
import type { LifeCycleStep } from "./plan.js";
import { handoverFault } from "./service-faults.js";

/** The changes to the first side of an order. */
interface Disruption {
  /** The steps after which dependents must start again. */
  readonly triggers: readonly LifeCycleStep[];
  /** Fewer instances than the order needs stay in their state throughout the transition. */
  readonly isOutage: boolean;
  /** Instances both stop and start, so the source and the target of a migration are never served at the same time. */
  readonly preventsMigration: boolean;
}

/** The steps that an earlier attempt at the plan has shown to be impossible. */
export interface Obstacles {
  /** The instances that must stop and start if they move. */
  readonly unmigratable: ReadonlySet<number>;
  /** The `stepKey` of blocked steps. They would restart their dependents in every transition. */
  readonly blockedTriggers: ReadonlySet<string>;
}

export function stepKey({ instance, operation }: Pick<LifeCycleStep, "instance" | "operation">): string {
  return `${operation} ${instance}`;
}

export function planSteps(
  model: Model,
  placement: Placement,
  { unmigratable, blockedTriggers }: Obstacles,
): StepsByInstance {
  const demands = placement.map(
    (_, index): RestartDemands => (unmigratable.has(index) || handoverFault(model, index) ? { noMigration: true } : {}),
  );
  const planInstance = (index: number) =>
    lifeCycleSteps({
      model,
      instance: instanceAt(model, index),
      target: placement[index],
      demands: at(demands, index),
    });
  const steps = placement.map((_, index) => planInstance(index));
  const ordersAfter = restartingOrders(model);
  const queue = new Set(
    steps.flatMap((instanceSteps, index) => (instanceSteps.length > 0 && ordersAfter.get(index)) || []),
  );
  // Iterating over a Set also visits the items that are added during the loop. Demands only grow, so the loop ends.
  for (const index of queue) {
    queue.delete(index);
    const order = at(model.orders, index);
    const disruption = findDisruption(model, steps, order, blockedTriggers);
    if (!disruption) continue;
    for (const dependent of order.then.instances) {
      const demand = newDemand(model, { placement, steps, disruption }, index, dependent);
      if (!demand || Object.keys(demand).every((key) => key in at(demands, dependent))) continue;
      demands[dependent] = { ...demands[dependent], ...demand };
      steps[dependent] = planInstance(dependent);
      for (const next of ordersAfter.get(dependent) ?? []) queue.add(next);
    }
  }
  return steps;
}

/** Returns the indexes of the orders that propagate restarts, by first instance. */
function restartingOrders(model: Model): Map<number, number[]> {
  const orders = new Map<number, number[]>();
  model.orders.forEach(({ restarts, first }, index) => {
    if (!restarts) return;
    for (const instance of first.instances) append(orders, instance, index);
  });
  return orders;
}

function findDisruption(
  model: Model,
  steps: StepsByInstance,
  { first, needed, source }: InstanceOrder,
  blocked: ReadonlySet<string>,
): Disruption | undefined {
  // An instance stays available while it migrates.
  const actions = findStepsOnSide(steps, first).filter(({ operation }) => operation !== "migrate_from");
  const undone = findSteps(steps, first.instances, first.action === "promote" ? "demote" : "stop");
  const triggers = [...actions, ...unexpectedStops(model, steps, first)].filter(
    ({ cause }) => cause.kind !== "lost-address",
  );
  if (triggers.length === 0) return undefined;
  if (source.kind === "group" && triggers.every((step) => isAddedAddress(model, steps, step))) return undefined;
  const isOutage = countSatisfied(model, steps, first) < needed;
  return {
    triggers: triggers.filter((step) => isOutage || !blocked.has(stepKey(step))),
    isOutage,
    preventsMigration: undone.length > 0,
  };
}

/**
 * Returns whether the step adds an address to a set-up that keeps another one on that node. Quorate rule: the unit of a
 * set-up keeps running when an address of the other family joins the one that it serves.
 */
function isAddedAddress(model: Model, steps: StepsByInstance, step: LifeCycleStep): boolean {
  const { resource, active } = instanceAt(model, step.instance);
  const setup = listSetups(model.input.configuration).find(({ vips }) => vips.some(({ id }) => id === resource.id));
  if (!setup || active.length > 0) return false;
  return model.observation.instances.some(
    (other) =>
      setup.vips.some(({ id }) => id === other.resource.id) &&
      activityOn(other, step.node) !== undefined &&
      findSteps(steps, [other.index], "stop").length === 0,
  );
}

function newDemand(
  model: Model,
  { placement, steps, disruption }: { placement: Placement; steps: StepsByInstance; disruption: Disruption },
  order: number,
  dependent: number,
): RestartDemands | undefined {
  const { then } = at(model.orders, order);
  if (isMigrating(steps, dependent)) {
    // A served address has left before the replica on its source stops, so only the target matters.
    const isServed = model.served.some(({ address }) => address.index === dependent);
    const relevant = isServed ? findSteps(steps, [dependent], "migrate_from") : at(steps, dependent);
    const isAffected = relevant.some((step) => isOnSide(then, step));
    return isAffected && disruption.preventsMigration ? { noMigration: true } : undefined;
  }
  const instance = instanceAt(model, dependent);
  const activity = activityOn(instance, placement[dependent]?.node);
  if (!activity || !isOnSide(then, activity)) return undefined;
  const trigger = disruption.triggers.find((step) => {
    // Quorate rule: while enough instances of a clone remain, only the local one restarts a dependent that is no clone.
    const isRemoteReplica = instanceAt(model, step.instance).resource.clone && step.node !== activity.node;
    return disruption.isOutage || !isRemoteReplica || instance.resource.clone !== undefined;
  });
  if (!trigger) return undefined;
  const cause = { kind: "order", order, instance: trigger.instance } as const;
  if (then.action === "start") return { restart: cause };
  return activity.role === "Promoted" ? { repromote: cause } : undefined;
}
