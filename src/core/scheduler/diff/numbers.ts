/** Instance numbers of clones. Those of an anonymous clone are only labels, for people and for `CRM_meta_clone`. */
import { at } from "../../model/collections.js";
import type { Model } from "../compile/model.js";
import type { Placement } from "../solve/problem.js";
import { instanceAt } from "./lookup.js";
import type { Plan } from "./plan.js";

/**
 * Active replicas are numbered in node order, as in the status. A new replica takes over the number of one that stops,
 * which reads as a move, or else gets the next free number. A replica that stays stopped has none.
 */
export function instanceNumbers(model: Model, placement: Placement): (number | undefined)[] {
  const numbers = model.observation.instances.map(({ number }) => number);
  const isActive = (replica: readonly number[]) => replica.some((index) => instanceAt(model, index).active.length > 0);
  const isPlaced = (replica: readonly number[]) => replica.some((index) => placement[index]);
  const assign = (replica: readonly number[], number: number) => {
    for (const index of replica) numbers[index] ??= number;
  };
  for (const { replicas } of model.clones) {
    const active = replicas.filter(isActive);
    active.forEach(assign);
    const released = active.flatMap((replica, number) => (isPlaced(replica) ? [] : [number]));
    let next = active.length;
    for (const replica of replicas)
      if (!isActive(replica) && isPlaced(replica)) assign(replica, released.shift() ?? next++);
  }
  return numbers;
}

/** The name of an instance for people, as in `vip` or `api:1`. */
export function instanceLabel(model: Model, plan: Plan, index: number): string {
  const { kind, resource, historyId } = at(model.observation.instances, index);
  const number = plan.numbers[index];
  return kind === "anonymous" && number !== undefined ? `${resource.id}:${number}` : historyId;
}
