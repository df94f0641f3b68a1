/** Applies the order relations of the model to the planned steps (Pacemaker Explained, "Ordering Properties"). */
import { at } from "../../model/collections.js";
import type { Model, Order, OrderSide } from "../compile/model.js";
import { isAbandoned } from "./fencing.js";
import { beginningOf, instanceAt, isActivation, isMigrating, isOnSide, type Steps, stepsOf, stepsOfSide } from "./lookup.js";
import type { Dependency, Step } from "./plan.js";

export function orderDependencies(model: Model, steps: Steps): Dependency[] {
  return model.orders.flatMap((order, index) => {
    const origin = { kind: "order", order: index } as const;
    return [...constraintOf(model, steps, order), ...restartOf(model, steps, order)].map((rule) => ({ ...rule, origin }));
  });
}

type Rule = Omit<Dependency, "origin">;

function constraintOf(model: Model, steps: Steps, order: Order): Rule[] {
  const { first, then, mandatory } = order;
  const later = stepsOfSide(steps, then)
    .filter((step) => !isAbandoned(model, step))
    .map((step) => beginningOf(steps, step));
  if (then.action === "start") later.push(...stepsOf(steps, then.instances, "reload").filter((s) => isOnSide(then, s)));
  if (later.length === 0) return [];
  const earlier = stepsOfSide(steps, first);
  const ordering = mandatory ? "mandatory" : "preferred";
  const tolerance = mandatory ? toleranceOf(model, steps, order, earlier) : Infinity;
  return [{ earlier, later, ordering, tolerance }, ...migrationRules(steps, order, earlier, later)];
}

/** To an instance that does not migrate, a migration is a stop and a start that both last from beginning to end. */
function migrationRules(steps: Steps, { first, then }: Order, earlier: Step[], later: Step[]): Rule[] {
  const migrates = (step: Step) => isMigrating(steps, step.instance);
  const others = (list: Step[]) => list.filter((step) => !migrates(step));
  const ends = first.action === "start" ? earlier.filter(migrates).map(({ instance }) => instance) : [];
  const beginnings = then.action === "stop" ? stepsOf(steps, then.instances, "migrate_to") : [];
  const rule = { ordering: "preferred", tolerance: Infinity } as const;
  return [
    ...(ends.length > 0 ? [{ ...rule, earlier: stepsOf(steps, ends, "stop"), later: others(later) }] : []),
    ...(beginnings.length > 0 ? [{ ...rule, earlier: others(earlier), later: beginnings }] : []),
  ];
}

function toleranceOf(model: Model, steps: Steps, order: Order, earlier: readonly Step[]): number {
  const { first, then, needed } = order;
  if (isActivation(first.action)) return countSatisfied(model, steps, first) + earlier.length - needed;
  // A stop waits for the stops that are planned, but a dependent that keeps running elsewhere does not block it.
  if (first.instances.some((instance) => isStuck(model, order, first, instance))) return -1;
  // Quorate rule: a partition without quorum stops its resources without waiting for dependents that it cannot reach.
  return model.input.quorate || isActivation(then.action) ? 0 : Infinity;
}

/** Dependents that restart go down before the instance they depend on comes up. */
function restartOf(model: Model, steps: Steps, order: Order): Rule[] {
  const { first, then } = order;
  if (order.source.kind !== "group" || first.action !== "start") return [];
  const later = stepsOf(steps, first.instances, "start");
  if (later.length === 0) return [];
  const earlier = stepsOf(steps, then.instances, "stop").filter(({ implied }) => !implied);
  const stuck = then.instances.some((instance) => isStuck(model, order, then, instance));
  return [{ earlier, later, ordering: "preferred", tolerance: stuck ? -1 : 0 }];
}

/**
 * Whether the instance is active and cannot be stopped, so that what it depends on must stay. Quorate rule: one that is
 * merely unmanaged holds only its own group, because the operator has taken responsibility for it.
 */
function isStuck(model: Model, order: Order, side: OrderSide, index: number): boolean {
  if (!at(model.instances, index).fixed) return false;
  const { active, blocked } = instanceAt(model, index);
  return active.some((activity) => {
    if (!isOnSide(side, activity) || (side.action === "demote" && activity.role !== "Promoted")) return false;
    const isAwaited = at(model.observation.nodes, activity.node).presence === "awaited" && model.input.quorate;
    return blocked || isAwaited || order.source.kind === "group";
  });
}

/** How many instances of the side are started or promoted already, and stay so without a step. */
export function countSatisfied(model: Model, steps: Steps, side: OrderSide): number {
  const changes = side.action === "promote" ? ["stop", "demote", "promote"] : ["stop", "start", "migrate_from"];
  return side.instances.filter((index) =>
    instanceAt(model, index).active.some(
      (activity) =>
        isOnSide(side, activity) &&
        (side.action !== "promote" || activity.role === "Promoted") &&
        !changes.includes(activity.pending ?? "") &&
        !at(steps, index).some(({ node, operation }) => node === activity.node && changes.includes(operation)),
    ),
  ).length;
}
