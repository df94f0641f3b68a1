/**
 * Delta encoding of immutable data that is sent to another process again and again.
 *
 * Serialising a whole state would block the sender. Successive states are mostly the same objects, so
 * sending only the difference is much cheaper, and the receiver's copies share their unchanged parts as well.
 */
import { getOwn } from "../../core/model/records.js";

/** Undefined means unchanged. */
export type Delta =
  | undefined
  | { readonly value: unknown }
  /** `keys` is present if the keys or their order have changed. */
  | { readonly fields: ReadonlyMap<string, Delta>; readonly keys?: readonly string[] }
  /** For each item, the index of the old item that it is based on; and the changes, by new index. */
  | { readonly bases: readonly number[]; readonly items: ReadonlyMap<number, Delta> };

type Fields = Readonly<Record<string, unknown>>;

export class DeltaEncoder<T> {
  private last: T | undefined;

  /** Returns the difference from the previously encoded value. `value` must never be modified afterwards. */
  encode(value: T): Delta {
    const delta = diff(this.last, value);
    this.last = value;
    return delta;
  }
}

/** Must be given every delta of one encoder, in order. */
export class DeltaDecoder<T> {
  private last: unknown;

  decode(delta: Delta): T {
    this.last = apply(this.last, delta);
    return this.last as T;
  }
}

/** Returns a value equal to `value` that reuses the equal parts of `base`. */
export function shareStructure<T>(base: T | undefined, value: T): T {
  return apply(base, diff(base, value)) as T;
}

function diff(before: unknown, after: unknown): Delta {
  if (Object.is(before, after)) return undefined;
  if (Array.isArray(before) && Array.isArray(after)) return diffArray(before, after);
  return isPlainObject(before) && isPlainObject(after) ? diffFields(before, after) : { value: after };
}

function diffArray(before: readonly unknown[], after: readonly unknown[]): Delta {
  const indexes = new Map<unknown, number>();
  for (let index = 0; index < before.length; index++) indexes.set(before[index], index);
  const items = new Map<number, Delta>();
  const bases = after.map((item, index) => {
    const base = before[index] === item ? index : (indexes.get(item) ?? Math.min(index, before.length - 1));
    const delta = diff(before[base], item);
    if (delta) items.set(index, delta);
    return base;
  });
  const unchanged = items.size === 0 && before.length === after.length && bases.every((base, index) => base === index);
  return unchanged ? undefined : { bases, items };
}

function diffFields(before: Fields, after: Fields): Delta {
  const keys = Object.keys(after);
  const oldKeys = Object.keys(before);
  let fields: Map<string, Delta> | undefined;
  for (const key of keys) {
    const delta = diff(getOwn(before, key), after[key]);
    if (delta) fields = (fields ?? new Map()).set(key, delta);
  }
  const sameKeys = keys.length === oldKeys.length && keys.every((key, index) => key === oldKeys[index]);
  return sameKeys ? fields && { fields } : { fields: fields ?? new Map(), keys };
}

function apply(before: unknown, delta: Delta): unknown {
  if (!delta) return before;
  if ("value" in delta) return delta.value;
  if ("bases" in delta)
    return delta.bases.map((base, index) => apply((before as unknown[])[base], delta.items.get(index)));
  const keys = delta.keys ?? Object.keys(before as Fields);
  return Object.fromEntries(keys.map((key) => [key, apply(getOwn(before as Fields, key), delta.fields.get(key))]));
}

function isPlainObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}
