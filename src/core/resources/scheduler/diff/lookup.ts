/** Small queries on the model and on lists of steps, shared by the diff and sequence stages. */
import type { OrderAction } from "../../../cib/configuration.js";
import { at } from "../../../model/collections.js";
import type { Model, OrderSide } from "../compile/model.js";
import type { Activity, ObservedInstance } from "../observe/observation.js";
import { connectedComponents } from "../solve/graphs.js";
import type { Placement } from "../solve/problem.js";
import type { LifeCycleStep, Plan, StepOperation } from "./plan.js";

/** The steps of each instance, by instance index. */
export type StepsByInstance = readonly (readonly LifeCycleStep[])[];

export function instanceAt(model: Model, index: number): ObservedInstance {
  return at(model.observation.instances, index);
}

export function activityOn(instance: ObservedInstance, node: number | undefined): Activity | undefined {
  return instance.active.find((activity) => activity.node === node);
}

/** Returns whether the operation raises the role of an instance, rather than lowering it. */
export function isActivation(operation: StepOperation | OrderAction): boolean {
  return operation !== "stop" && operation !== "demote";
}

export function hasSteps(steps: StepsByInstance, instances: readonly number[]): boolean {
  return instances.some((instance) => steps[instance]?.length);
}

export function findSteps(
  steps: StepsByInstance,
  instances: readonly number[],
  ...operations: StepOperation[]
): LifeCycleStep[] {
  const found: LifeCycleStep[] = [];
  for (const instance of instances)
    for (const step of at(steps, instance)) if (operations.includes(step.operation)) found.push(step);
  return found;
}

export function isOnSide(side: OrderSide, { node }: { readonly node: number }): boolean {
  return side.node === undefined || side.node === node;
}

/** Returns the steps that perform the action of one side of an order. A live migration counts as a start. */
export function findStepsOnSide(steps: StepsByInstance, side: OrderSide): LifeCycleStep[] {
  const operations: StepOperation[] = side.action === "start" ? ["start", "migrate_from"] : [side.action];
  return findSteps(steps, side.instances, ...operations).filter((step) => isOnSide(side, step));
}

export function isMigrating(steps: StepsByInstance, instance: number): boolean {
  return at(steps, instance).some(({ operation }) => operation === "migrate_from");
}

/** Returns the step with which an activation begins: `migrate_to` for a live migration, otherwise the step itself. */
export function firstActivationStep(steps: StepsByInstance, step: LifeCycleStep): LifeCycleStep {
  return step.operation === "migrate_from" ? (findSteps(steps, [step.instance], "migrate_to")[0] ?? step) : step;
}

/** Partitions the instances into the sets that clones, orders and colocations connect. */
export function relatedInstances({ observation: { instances }, clones, orders, problem }: Model): number[][] {
  const links = [
    ...clones.map(({ replicas }) => replicas.flat()),
    ...orders.map(({ first, then }) => [...first.instances, ...then.instances]),
    ...problem.relations.map((each) =>
      "primary" in each ? [...each.primary.variables, ...each.dependent.variables] : [],
    ),
  ];
  const linked = links.map((link) => link.map((index) => at(instances, index)));
  return connectedComponents(instances, linked).map((component) => component.map(({ index }) => index));
}

// Instance numbers of clones. Those of an anonymous clone are only labels, for people and for `CRM_meta_clone`.

/**
 * Returns the clone number of each instance. Active replicas are numbered in node order, as in the status. A new
 * replica takes over the number of one that stops, which reads as a move, or else gets the next free number. A replica
 * that stays stopped has none.
 */
export function instanceNumbers(model: Model, placement: Placement): (number | undefined)[] {
  const numbers = model.observation.instances.map(({ number }) => number);
  const isActive = (replica: readonly number[]) => replica.some((index) => instanceAt(model, index).active.length > 0);
  const isPlaced = (replica: readonly number[]) => replica.some((index) => placement[index]);
  const assign = (replica: readonly number[], number: number) => {
    for (const index of replica) numbers[index] ??= number;
  };
  for (const { replicas, isDeleted } of model.clones) {
    if (isDeleted) continue;
    const active = replicas.filter(isActive);
    active.forEach(assign);
    const released = active.flatMap((replica, number) => (isPlaced(replica) ? [] : [number]));
    let next = active.length;
    for (const replica of replicas)
      if (!isActive(replica) && isPlaced(replica)) assign(replica, released.shift() ?? next++);
  }
  return numbers;
}

/** Returns the name of an instance for people, as in `vip` or `api:1`. */
export function instanceLabel(model: Model, plan: Plan, index: number): string {
  const { kind, resource, historyId } = at(model.observation.instances, index);
  const number = plan.numbers[index];
  return kind === "anonymous" && number !== undefined ? `${resource.id}:${number}` : historyId;
}

/** Returns whether the instance has a pending stop on the node, which its steps do not end with a start. */
export function keepsStopping(instance: ObservedInstance, node: number, [first]: readonly LifeCycleStep[]): boolean {
  const isResumed = first?.operation === "start" && first.node === node && !first.blocked;
  return activityOn(instance, node)?.pending === "stop" && !isResumed;
}
