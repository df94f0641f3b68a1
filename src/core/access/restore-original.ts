/**
 * Undoes the side effects of converting a configuration to a CIB and back. The conversion gives every element an id, so
 * a user who resubmitted an ACL-filtered configuration unchanged would otherwise appear to have edited it.
 */
import { deepEqual } from "../model/deep-equal.js";
import { isRecord } from "../model/records.js";

/**
 * Restores the original spelling in `filtered`. `roundTripped` is all of `original` after the conversion, and
 * `filtered` is the part of it that the user may read.
 */
export function restoreOriginal<T>(filtered: T, roundTripped: T, original: T): T {
  return restoreValue(filtered, roundTripped, original) as T;
}

function restoreValue(filtered: unknown, roundTripped: unknown, original: unknown): unknown {
  if (deepEqual(filtered, roundTripped)) return original;
  if (isList(filtered) && isList(roundTripped) && isList(original))
    return restoreList(filtered, roundTripped, original);
  if (!isRecord(filtered) || !isRecord(roundTripped) || !isRecord(original)) return filtered;
  const originalEntries = Object.entries(filtered).filter(([key]) => Object.hasOwn(original, key));
  return Object.fromEntries(
    originalEntries.map(([key, value]) => [key, restoreValue(value, roundTripped[key], original[key])]),
  );
}

function restoreList(
  filtered: readonly unknown[],
  roundTripped: readonly unknown[],
  original: readonly unknown[],
): unknown {
  return filtered.map((item) => {
    const index = isRecord(item) ? roundTripped.findIndex((other) => isRecord(other) && other.id === item.id) : -1;
    return index < 0 ? item : restoreValue(item, roundTripped[index], original[index]);
  });
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}
