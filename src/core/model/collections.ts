/** Helpers for arrays and maps. */
import { InvariantViolation } from "./invariant.js";

/** Returns the element at an index that is known to be valid. */
export function at<T>(list: ArrayLike<T>, index: number): T {
  const element = list[index];
  if (element === undefined) throw new InvariantViolation("the index must be in range", { index, length: list.length });
  return element;
}

/** Adds a value to the list under a key. */
export function append<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list) list.push(value);
  else lists.set(key, [value]);
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

/** Returns `roots` and everything that can be reached from them. */
export function reachable<T>(roots: Iterable<T>, successors: (vertex: T) => Iterable<T>): Set<T> {
  const found = new Set(roots);
  // Iterating over a Set also visits the items that are added during the loop.
  for (const vertex of found) for (const successor of successors(vertex)) found.add(successor);
  return found;
}
