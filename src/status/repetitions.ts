/** Keeps one event that affects many services from filling a screen, where it would hide any other. */
import { listNames } from "../core/health/forecast/faults.js";

const MAX_REPETITIONS = 5;

/**
 * Returns the items in their order, each in a list of its own. If more than five have the same key, they share one list,
 * in the place of the first.
 */
export function groupRepetitions<T extends object>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
  const groups = Map.groupBy(items, keyOf);
  return items.flatMap((item) => {
    const group = groups.get(keyOf(item)) ?? [];
    if (group.length <= MAX_REPETITIONS) return [[item]];
    return group[0] === item ? [group] : [];
  });
}

/** Returns a statement about one resource, followed by the others to which it applies. */
export function likewise(statement: string, others: readonly string[]): string {
  return others.length > 0 ? `${statement}; likewise ${listNames(others)}` : statement;
}

/** Reduces a program's message to what is the same on all nodes, by removing its times and pids. */
export function withoutTimesAndPids(text: string): string {
  return text.replace(/\d\d:\d\d:\d\d[.,\d]*|[[(]\d+[\])]|pid \d+|\d+#\d+/g, "");
}
