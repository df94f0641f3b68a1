/** Helpers for immutable records. */

/** A copy with these fields only. Fields that are absent stay absent. */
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

/** Ignores inherited properties, for keys that users choose. */
export function getOwn<T>(record: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return record && Object.hasOwn(record, key) ? record[key] : undefined;
}

/** Any object, including an array. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return isObject(value) && !Array.isArray(value);
}
