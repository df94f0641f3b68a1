/** Structural equality of JSON-like data. The order of keys is ignored. */
import { sortedKeys } from "./names.js";

export function deepEqual(a: unknown, b: unknown): boolean {
  return a === b || JSON.stringify(canonical(a)) === JSON.stringify(canonical(b));
}

function canonical(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(canonical);
  if (typeof value !== "object" || value === null) return value;
  const record = value as Readonly<Record<string, unknown>>;
  return sortedKeys(record).map((key) => [key, canonical(record[key])]);
}
