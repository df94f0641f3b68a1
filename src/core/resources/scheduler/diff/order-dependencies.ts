/** Applies the order relations of the model to the planned steps (Pacemaker Explained, "Ordering Properties"). */
import { implementsLease } from "../../../cib/agent-traits.js";
import { at } from "../../../model/collections.js";
import { memoize } from "../../../model/records.js";
import type { InstanceOrder, Model, OrderSide } from "../compile/model.js";
import { survivesDuplicate } from "../compile/policy.js";
import { awaitsFailedFencing, isAbandoned } from "./fencing.js";
import {
  findSteps,
  findStepsOnSide,
  firstActivationStep,
  hasSteps,
  instanceAt,
  isActivation,
  isMigrating,
  isOnSide,
  type StepsByInstance,
} from "./lookup.js";
import type { Dependency, LifeCycleStep } from "./plan.js";

export function orderDependencies(model: Model, steps: StepsByInstance): Dependency[] {
  return model.orders.flatMap((order, index) => {
    if (!hasSteps(steps, order.then.instances) && !hasSteps(steps, order.first.instances)) return [];
    const rules = [...constraintRules(model, steps, order), ...groupRestartRules(model, steps, order)];
    return rules.map(
      ({ instance, ...rule }): Dependency => ({ ...rule, origin: { kind: "order", order: index, instance } }),
    );
  });
}

/** A dependency without its origin. If the tolerance is negative, `instance` is the instance that causes it. */
type DependencyRule = Omit<Dependency, "origin"> & { readonly instance?: number };

function constraintRules(model: Model, steps: StepsByInstance, order: InstanceOrder): DependencyRule[] {
  const { first, then, mandatory } = order;
  const later = findStepsOnSide(steps, then)
    .filter((step) => !isAbandoned(model, step))
    .map((step) => firstActivationStep(steps, step));
  if (then.action === "start")
    later.push(...findSteps(steps, then.instances, "reload").filter((s) => isOnSide(then, s)));
  if (later.length === 0) return [];
  // Quorate rule: an optional order must not keep a leased address down for as long as fencing fails.
  const earlier = findStepsOnSide(steps, first)
    .filter((step) => isActivation(then.action) || !isCutOff(model, step))
    .filter((step) => mandatory || !awaitsFailedFencing(model, step));
  const ordering = mandatory ? "mandatory" : "preferred";
  const tolerance = mandatory ? orderTolerance(model, steps, order, earlier) : { tolerance: Infinity };
  const unexpected = order.restarts ? unexpectedStops(model, steps, first) : [];
  return [
    { earlier: [...earlier, ...unexpected], later, ordering, ...tolerance },
    ...migrationRules(steps, order, earlier, later),
  ];
}

/**
 * Returns the stops of duplicate instances that restart their dependents. Dependents restart after
 * `multiple-active=stop_unexpected` too (Pacemaker Explained, "Resource Meta-Attributes"). Quorate rule: not so where a
 * second instance does no harm to the first.
 */
export function unexpectedStops(model: Model, steps: StepsByInstance, { instances }: OrderSide): LifeCycleStep[] {
  return findSteps(steps, instances, "stop").filter(
    ({ cause, implied, instance }) =>
      !implied &&
      cause.kind === "multiple-active" &&
      !survivesDuplicate(model.settings, instanceAt(model, instance).resource),
  );
}

/**
 * Returns the additional rules of an order whose instances migrate. To an instance that does not migrate, a migration
 * is a stop and a start that both last from beginning to end.
 */
function migrationRules(
  steps: StepsByInstance,
  { first, then }: InstanceOrder,
  earlier: LifeCycleStep[],
  later: LifeCycleStep[],
): DependencyRule[] {
  const migrates = (step: LifeCycleStep) => isMigrating(steps, step.instance);
  const withoutMigrating = (list: LifeCycleStep[]) => list.filter((step) => !migrates(step));
  const migratingInstances = first.action === "start" ? earlier.filter(migrates).map(({ instance }) => instance) : [];
  const migrateToSteps = then.action === "stop" ? findSteps(steps, then.instances, "migrate_to") : [];
  const rule = { ordering: "preferred", tolerance: Infinity } as const;
  return [
    ...(migratingInstances.length > 0
      ? [{ ...rule, earlier: findSteps(steps, migratingInstances, "stop"), later: withoutMigrating(later) }]
      : []),
    ...(migrateToSteps.length > 0 ? [{ ...rule, earlier: withoutMigrating(earlier), later: migrateToSteps }] : []),
  ];
}

/**
 * Returns whether the partition lacks quorum, and its policy does not ignore that. Quorate rule: a partition without
 * quorum stops its resources without waiting for dependents beyond its control.
 */
function isMinority({ input, settings }: Model): boolean {
  return !input.quorate && settings.options["no-quorum-policy"] !== "ignore";
}

function isCutOff(model: Model, { implied, node }: LifeCycleStep): boolean {
  return implied === true && isMinority(model) && !at(model.observation.nodes, node).fence;
}

type Tolerance = Pick<DependencyRule, "tolerance" | "instance">;

function orderTolerance(
  model: Model,
  steps: StepsByInstance,
  order: InstanceOrder,
  earlier: readonly LifeCycleStep[],
): Tolerance {
  const { first, needed } = order;
  if (!isActivation(first.action)) return stopTolerance(model, order, first);
  const isMissing = (index: number) =>
    at(steps, index).every(({ operation }) => !isActivation(operation)) &&
    countSatisfied(model, steps, { ...first, instances: [index] }) === 0;
  const tolerance = countSatisfied(model, steps, first) + earlier.length - needed;
  return tolerance < 0 ? { tolerance, instance: first.instances.find(isMissing) } : { tolerance };
}

/**
 * Returns a tolerance of 0 for the side's stops, or of -1 with an instance that cannot stop. All planned stops are
 * needed, but an instance that is meant to keep running is no obstacle.
 */
function stopTolerance(model: Model, order: InstanceOrder, side: OrderSide): Tolerance {
  const instance = side.instances.find((index) => isStuck(model, order, side, index));
  return instance === undefined ? { tolerance: 0 } : { tolerance: -1, instance };
}

/**
 * Returns the rule that orders a group member's start after the stops of later members. Quorate rule: a group stops
 * before it starts, so a member never starts underneath later members that are active.
 */
function groupRestartRules(model: Model, steps: StepsByInstance, order: InstanceOrder): DependencyRule[] {
  if (!isGroupStart(order)) return [];
  const later = findSteps(steps, order.first.instances, "start").filter(({ cause }) => cause.kind !== "lost-address");
  if (later.length === 0) return [];
  const then = { ...order.then, instances: laterActiveMembers(model).get(at(order.first.instances, 0)) ?? [] };
  const earlier = findSteps(steps, then.instances, "stop").filter(({ implied }) => !implied);
  return [{ earlier, later, ordering: "preferred", ...stopTolerance(model, order, then) }];
}

function isGroupStart({ source, first }: InstanceOrder): boolean {
  return source.kind === "group" && first.action === "start";
}

/** Returns, by group member, the next member that is active, and all active ones after it that are fixed. */
const laterActiveMembers = memoize((model: Model) => {
  const members = new Map<number, readonly number[]>();
  const isFixed = (index: number) => at(model.instances, index).fixed !== undefined;
  for (const { first, then } of model.orders.filter(isGroupStart).reverse()) {
    const next = at(then.instances, 0);
    const rest = members.get(next) ?? [];
    members.set(
      at(first.instances, 0),
      instanceAt(model, next).active.length > 0 ? [next, ...rest.filter(isFixed)] : rest,
    );
  }
  return members;
});

/**
 * Returns whether the instance is active and cannot be stopped, so that the resources it depends on must keep running.
 * Quorate rule: an instance that is merely unmanaged blocks only its own group, because the operator has taken
 * responsibility for it.
 */
function isStuck(model: Model, order: InstanceOrder, side: OrderSide, index: number): boolean {
  const { kind, probing } = instanceAt(model, index);
  // Only the probe can tell whether a deleted resource needs a stop.
  if (kind === "orphan" && probing.length > 0) return true;
  const { fixed } = at(model.instances, index);
  if (!fixed || fixed.kind === "draining") return false;
  // The stop of a duplicate takes nothing away from the instances on the node in maintenance.
  const stopsDuplicate = order.then.instances.every((each) => at(model.instances, each).duplicateOn !== undefined);
  if (stopsDuplicate && order.then.action === "stop" && fixed.kind === "unmanaged") return false;
  const { active, blocked } = instanceAt(model, index);
  return active.some((activity) => {
    if (!isOnSide(side, activity) || (side.action === "demote" && activity.role !== "Promoted")) return false;
    const { presence, fence } = at(model.observation.nodes, activity.node);
    if (fence) return false;
    if (blocked || fixed.kind === "migrating" || fixed.kind === "immovable") return true;
    if (isMinority(model)) return false;
    return (
      presence === "awaited" ||
      (order.source.kind === "group" && !isStrandedAddress(model, order, index, activity.node))
    );
  });
}

/**
 * Returns whether the instance is one of Quorate's addresses, on a node that lacks the earlier group member of this
 * order. Quorate rule: such an address lets that member return. A partition would otherwise separate them until the
 * maintenance ends.
 */
function isStrandedAddress(model: Model, { first, then }: InstanceOrder, index: number, node: number): boolean {
  if (!implementsLease(instanceAt(model, index).resource.agent)) return false;
  const earlier = isActivation(first.action) ? first : then;
  return earlier.instances.every((member) => instanceAt(model, member).active.every((each) => each.node !== node));
}

/** Returns how many instances of the side are started or promoted already, and stay so without a step. */
export function countSatisfied(model: Model, steps: StepsByInstance, side: OrderSide): number {
  const changes = side.action === "promote" ? ["stop", "demote", "promote"] : ["stop", "start", "migrate_from"];
  return side.instances.filter((index) =>
    instanceAt(model, index).active.some(
      (activity) =>
        isOnSide(side, activity) &&
        (side.action !== "promote" || activity.role === "Promoted") &&
        activity.failure?.recovery !== "block" &&
        !changes.includes(activity.pending ?? "") &&
        !at(steps, index).some(({ node, operation }) => node === activity.node && changes.includes(operation)),
    ),
  ).length;
}
