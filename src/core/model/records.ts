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
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}

/** Caches a pure function by the identity of its argument, for as long as the argument lives. */
export function memoize<T extends object, U extends object>(compute: (argument: T) => U): (argument: T) => U {
  const cache = new WeakMap<T, U>();
  return (argument) => {
    const result = cache.get(argument) ?? compute(argument);
    cache.set(argument, result);
    return result;
  };
}

/** Ignores inherited properties, for keys that users choose. */
export function getOwn<T>(record: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return record && Object.hasOwn(record, key) ? record[key] : undefined;
}
