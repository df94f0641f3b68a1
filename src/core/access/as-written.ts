/**
 * Undoes the side effects of converting a configuration to a CIB and back. The conversion gives every element an id, so
 * a user who resubmitted an ACL-filtered configuration unchanged would otherwise appear to have edited it.
 */
import { sameData } from "../model/deep-equal.js";

/**
 * Restores the original spelling in `filtered`. `roundTripped` is all of `original` after the conversion, and
 * `filtered` is the part of it that the user may read.
 */
export function asWritten<T>(left: T, through: T, written: T): T {
  return restored(left, through, written) as T;
}

function restored(left: unknown, through: unknown, written: unknown): unknown {
  if (sameData(left, through)) return written;
  if (isList(left) && isList(through) && isList(written)) return restoredList(left, through, written);
  if (!isRecord(left) || !isRecord(through) || !isRecord(written)) return left;
  const kept = Object.entries(left).filter(([key]) => Object.hasOwn(written, key));
  return Object.fromEntries(kept.map(([key, value]) => [key, restored(value, through[key], written[key])]));
}

function restoredList(left: readonly unknown[], through: readonly unknown[], written: readonly unknown[]): unknown {
  return left.map((item) => {
    const at = isRecord(item) ? through.findIndex((other) => isRecord(other) && other.id === item.id) : -1;
    return at < 0 ? item : restored(item, through[at], written[at]);
  });
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
