/** Node and resource names. They are compared by code unit, never by locale, so that all nodes sort them alike. */
export type NodeName = string;
export type ResourceId = string;

export function compareNames(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function sortedNames<T extends string>(names: Iterable<T>): T[] {
  return [...names].sort(compareNames);
}

/** A record's keys in sorted order. Use this wherever a result could depend on the order of iteration. */
export function sortedKeys<T>(record: Readonly<Record<string, T>>): string[] {
  return Object.keys(record).sort(compareNames);
}
