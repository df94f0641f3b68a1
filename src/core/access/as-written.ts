/**
 * What is left of a configuration after a way through the CIB, as it was before: there everything has an id, which nobody has written, and
 * whoever gives back what he was shown would seem to have changed it.
 */
import { sameData } from "../model/deep-equal.js";

/** `through`: all of `written` after the same way. `left`: a part of that. */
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
