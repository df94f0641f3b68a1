/** Node and resource names. They are compared by code unit, never by locale, so that all nodes sort them alike. */
export type NodeName = Name;
export type ResourceId = Name;

/**
 * A name, id, address or keyword. Any string can be assigned to it: the type declares that every reader may see the
 * field (public-text.ts), so it must never hold a message or the value of a parameter.
 */
export type Name = string & { readonly isName?: true };

/** Returns the id of a primitive, given that of a clone instance (`db:1`) or its own. */
export function primitiveId(instance: ResourceId): ResourceId {
  return instance.includes(":") ? instance.replace(/:\d+$/, "") : instance;
}

export function compareNames(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function sortedNames<T extends string>(names: Iterable<T>): T[] {
  return [...names].sort();
}

/** Returns a record's keys in sorted order. Use this wherever a result could depend on the order of iteration. */
export function sortedKeys<T>(record: Readonly<Record<string, T>>): string[] {
  return Object.keys(record).sort();
}

/**
 * Returns whether the text is a valid node name. Node names appear in file names, logs and command lines. An all-digit
 * name would be mistaken for a node id.
 */
export function isNodeName(text: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/.test(text) && !/^\d+$/.test(text) && !(text in {});
}
