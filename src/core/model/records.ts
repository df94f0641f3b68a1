/** Helpers for immutable records. */

/** Returns a copy with these fields only. Fields that are absent stay absent. */
export function pick<T extends object, K extends keyof T>(record: T, ...keys: readonly K[]): Pick<T, K> {
  const picked = {} as Pick<T, K>;
  for (const key of keys) if (record[key] !== undefined) picked[key] = record[key];
  return picked;
}

export function mapValues<T, U>(
  record: Readonly<Record<string, T>>,
  map: (value: T, key: string) => U,
): Record<string, U> {
  // The copy already has every key, so an assignment to `__proto__` cannot change its prototype.
  const mapped: Record<string, unknown> = { ...record };
  for (const key of Object.keys(record)) mapped[key] = map(record[key] as T, key);
  return mapped as Record<string, U>;
}

/** Caches a pure function by the identity of its argument, for as long as the argument lives. */
export function memoize<T extends object, U extends object>(compute: (argument: T) => U): (argument: T) => U {
  const cache = new WeakMap<T, U>();
  return (argument) => {
    const cached = cache.get(argument);
    if (cached) return cached;
    const result = compute(argument);
    cache.set(argument, result);
    return result;
  };
}

/** Enough for the few variants of one configuration that a process works with. */
const RECENT_RESULTS = 4;

/**
 * Returns `compute` with a cache of its most recent results. `keyOf` must list everything that a result depends on, and
 * its items are compared by identity. Unlike `memoize`, it keeps nothing for the old revisions in the history.
 */
export function memoizeRecent<T, U>(
  keyOf: (argument: T) => readonly unknown[],
  compute: (argument: T) => U,
): (argument: T) => U {
  let recent: readonly { readonly key: readonly unknown[]; readonly result: U }[] = [];
  return (argument) => {
    const key = keyOf(argument);
    const entry = recent.find((each) => areIdentical(each.key, key)) ?? { key, result: compute(argument) };
    if (entry !== recent[0]) recent = [entry, ...recent.filter((each) => each !== entry)].slice(0, RECENT_RESULTS);
    return entry.result;
  };
}

/** Returns whether the lists have the same items in the same order, compared by identity. */
export function areIdentical(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}

/**
 * Returns a shallow copy of a record that has an entry for each resource. A spread or a rest pattern may make V8 create
 * a hidden class for each key, which takes ten times as long with 400 keys.
 */
function copyTable<T>(record: Readonly<Record<string, T>>): Record<string, T> {
  // An object without a prototype is a hash table from the start.
  const copy: Record<string, T> = Object.create(null);
  for (const key in record) copy[key] = record[key] as T;
  return copy;
}

/** Returns a copy of a large record with this entry. */
export function withEntry<T>(record: Readonly<Record<string, T>>, key: string, value: T): Record<string, T> {
  const copy = copyTable(record);
  copy[key] = value;
  return Object.setPrototypeOf(copy, Object.prototype);
}

/** Returns a copy of a large record without this key. */
export function withoutKey<T>(record: Readonly<Record<string, T>>, key: string): Record<string, T> {
  const copy = copyTable(record);
  delete copy[key];
  return Object.setPrototypeOf(copy, Object.prototype);
}

/** Returns the record without the selected entries, which should be few. It is the same object if there is none. */
export function withoutValues<T>(record: Readonly<Record<string, T>>, isSelected: (value: T) => boolean) {
  let result = record;
  for (const key in record) if (isSelected(record[key] as T)) result = withoutKey(result, key);
  return result;
}

/**
 * Returns the record's own value for the key, or undefined. Ignores inherited properties, for keys that users choose.
 */
export function getOwn<T>(record: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return record && Object.hasOwn(record, key) ? record[key] : undefined;
}

/** Returns whether the value is an object, which includes arrays but not null. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return isObject(value) && !Array.isArray(value);
}
