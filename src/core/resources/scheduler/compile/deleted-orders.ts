/**
 * Keeps the groups, orders and clones of deleted resources until they have stopped. These are Quorate rules:
 *
 * - A deleted resource stops after those that used to stop before it, and before those that used to stop after it.
 * - So does one with `target-role=Stopped`, because a script stops resources, then deletes their orders, and then them.
 * - A stop that fails or cannot run holds the later ones. It holds a configured resource only if the order was deleted
 *   together with the earlier one: to delete only the order remains a way to lift it.
 * - Where orders contradict each other, the newer one applies.
 *
 * Never: such an order affects placement, or stops a resource that would keep running without it.
 */

import {
  type Deletion,
  findDeletedPrimitive,
  type StopOrder,
  type StopOrderSide,
} from "../../../cib/revisions/deletion.js";
import { append } from "../../../model/collections.js";
import { primitiveId, type ResourceId } from "../../../model/names.js";
import { stopOrders } from "../deletions.js";
import type { ObservedInstance } from "../observe/observation.js";
import { type CompileContext, instanceIndexes } from "./context.js";
import type { CloneScope, InstanceOrder } from "./model.js";

interface Step {
  readonly primitive: ResourceId;
  readonly action: StopOrderSide["action"];
}

/** `deletion` is absent if the order is still configured. */
interface KnownOrder extends StopOrder {
  readonly deletion?: Deletion;
}

/** The orders that each step waits for, by `stepKey`. */
type OrderGraph = Map<string, KnownOrder[]>;

export function compileDeletedOrders({ input, observation }: CompileContext): InstanceOrder[] {
  const { configuration, deletions = [] } = input;
  if (deletions.length === 0 || !observation.instances.some(isLeaving)) return [];
  const graph = buildGraph(stopOrders(configuration), deletions);
  const instances = Map.groupBy(observation.instances, ({ resource }) => primitiveId(resource.id));
  const instancesOf = ({ primitive }: Step) => instances.get(primitive) ?? [];
  // Such a stop waits for the earlier ones itself.
  const isSureToRun = (step: Step) => step.action === "stop" && instancesOf(step).some(isLeaving);
  return [...new Set([...graph.values()].flat())].flatMap((order) => {
    if (!order.deletion) return [];
    const earlier = stepsUpTo(graph, order.first, isSureToRun);
    return stepsOf(order.then).flatMap((then) =>
      earlier.flatMap((first) => buildOrder(order, first, then, instancesOf)),
    );
  });
}

function isLeaving({ resource, active, probing }: ObservedInstance): boolean {
  return (resource.orphan || resource.targetRole === "Stopped") && active.length + probing.length > 0;
}

function buildOrder(
  order: KnownOrder,
  first: Step & { readonly mandatory: boolean },
  then: Step,
  instancesOf: (step: Step) => readonly ObservedInstance[],
): InstanceOrder[] {
  const earlier = instancesOf(first);
  const later = instancesOf(then).filter(({ active }) => active.length > 0);
  const isDeleted = ({ resource }: ObservedInstance) => resource.orphan;
  if (earlier.length === 0 || later.length === 0 || !(earlier.some(isDeleted) || later.some(isLeaving))) return [];
  const wasDeletedWithOrder = order.deletion?.primitives.some(({ id }) => id === first.primitive) === true;
  return [
    {
      first: { instances: instanceIndexes(earlier), action: first.action },
      then: { instances: instanceIndexes(later), action: then.action },
      mandatory: order.mandatory && first.mandatory && (later.some(isDeleted) || wasDeletedWithOrder),
      needed: 0,
      restarts: false,
      source: { kind: "deleted-order", id: order.id },
    },
  ];
}

/** Returns the configured orders, and those deleted ones that close no cycle with newer ones. */
function buildGraph(configured: readonly StopOrder[], deletions: readonly Deletion[]): OrderGraph {
  const graph: OrderGraph = new Map();
  const add = (order: KnownOrder) => {
    for (const step of stepsOf(order.then)) append(graph, stepKey(step), order);
  };
  configured.forEach(add);
  for (const deletion of deletions) {
    for (const order of deletion.orders) {
      const later = new Set(stepsOf(order.then).map(stepKey));
      if (!stepsUpTo(graph, order.first).some((step) => later.has(stepKey(step)))) add({ ...order, deletion });
    }
  }
  return graph;
}

/**
 * Returns the steps of a side, and all that they wait for. The search does not go beyond a step for which `isEnd` holds.
 * `mandatory` says whether only mandatory orders lead from the step to the side.
 */
function stepsUpTo(graph: OrderGraph, side: StopOrderSide, isEnd: (step: Step) => boolean = () => false) {
  const found = new Map<string, Step & { readonly mandatory: boolean }>();
  const add = (steps: readonly Step[], mandatory: boolean) => {
    for (const step of steps) if (!found.has(stepKey(step))) found.set(stepKey(step), { ...step, mandatory });
  };
  add(stepsOf(side), true);
  // Iterating over a Map also visits the entries that are added during the loop.
  for (const [key, step] of found) {
    if (isEnd(step)) continue;
    if (step.action === "stop") add([{ primitive: step.primitive, action: "demote" }], step.mandatory);
    for (const { first, mandatory } of graph.get(key) ?? []) add(stepsOf(first), step.mandatory && mandatory);
  }
  return [...found.values()];
}

function stepsOf({ primitives, action }: StopOrderSide): Step[] {
  return primitives.map((primitive) => ({ primitive, action }));
}

function stepKey({ primitive, action }: Step): string {
  return `${action} ${primitive}`;
}

/**
 * Returns a scope for each deleted clone, so that its instances stop after the demote, and are notified. A deleted
 * anonymous clone has one instance for each primitive, which is active on several nodes.
 */
export function deletedCloneScopes({ input, observation }: CompileContext): CloneScope[] {
  const scopes = new Map<ResourceId, CloneScope>();
  for (const { index, resource } of observation.instances) {
    const clone = resource.orphan ? findDeletedPrimitive(input.deletions, resource.id)?.clone : undefined;
    if (!clone) continue;
    const others = scopes.get(clone.id)?.replicas.flat() ?? [];
    scopes.set(clone.id, { ...clone, replicas: [[...others, index]], ordered: false, isDeleted: true });
  }
  return [...scopes.values()];
}
