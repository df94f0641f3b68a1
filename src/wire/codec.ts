/**
 * Codec combinators. A codec converts between a type of src/core and the object form of its protobuf message, and
 * validates while decoding.
 *
 * The generated protobuf types are not enough, because protobuf has neither required fields nor discriminated unions. A
 * codec must name every field of its type, so a field that is added to the type but not to the codec does not compile.
 * The round-trip tests find a field that is missing from proto/.
 *
 * Decoding either returns a complete value or throws `DecodeError`. It copies its input, so generated
 * objects never reach the core.
 */
import type { PublicText } from "../core/model/public-text.js";
import { isObject, memoize } from "../core/model/records.js";

/** The message starts with the path of the invalid field, for example `refuse.view.node: `. */
export class DecodeError extends Error {
  private path = "";

  constructor(private readonly problem: string) {
    super(problem);
    this.name = "DecodeError";
  }

  /** Prepends `field` to the path. */
  within(field: string): this {
    this.path = this.path ? `${field}.${this.path}` : field;
    this.message = `${this.path}: ${this.problem}`;
    return this;
  }
}

export interface Codec<T> {
  readonly toWire: (value: T) => unknown;
  readonly fromWire: (wire: unknown) => T;
}

export type FieldCodecs<T> = { readonly [K in keyof T]-?: Codec<T[K]> };
type WireObject = Readonly<Record<string, unknown>>;

/** Any string. An absent field is decoded as "", because protobuf omits empty strings. */
export const text: Codec<string> = {
  toWire: (value) => value,
  fromWire: (wire) => (wire === undefined || wire === null ? "" : expectType(wire, isString, "a string")),
};

/** Text that the sender, a daemon, has proven public. */
export const publicText = text as unknown as Codec<PublicText>;

/** A non-empty string, such as a node name. */
export const name: Codec<string> = {
  toWire: (value) => value,
  fromWire: (wire) => expectType(wire, (value): value is string => isString(value) && value !== "", "a name"),
};

export const flag: Codec<boolean> = {
  toWire: (value) => value,
  fromWire: (wire) => wire === true,
};

/** Any finite number, such as a score or a duration. */
export const number: Codec<number> = {
  toWire: (value) => value,
  fromWire: (wire) => expectType(wire ?? 0, isFiniteNumber, "a finite number"),
};

/** A non-negative safe integer, such as an epoch or a sequence number. */
export const count: Codec<number> = {
  toWire: (value) => value,
  fromWire: (wire) => expectType(wire ?? 0, isCount, "a non-negative integer"),
};

export const bytes: Codec<Uint8Array> = {
  toWire: (value) => value,
  fromWire: (wire) => expectType(wire ?? new Uint8Array(), (value) => value instanceof Uint8Array, "bytes"),
};

/**
 * Maps string literals to the members of a generated enum by name: "timed-out" is `OPERATION_OUTCOME_TIMED_OUT`.
 * Decoding rejects members that are not listed in `values`. Throws at module load if the enum lacks one of `values`.
 */
export function enumeration<const T extends string>(
  generated: Readonly<Record<string, number>>,
  values: readonly T[],
): Codec<T> {
  const unspecified = Object.keys(generated).find((member) => generated[member] === 0) ?? "";
  const prefix = unspecified.replace(/UNSPECIFIED$/, "");
  const numberByValue = new Map<T, number>();
  const valueByNumber = new Map<unknown, T>();
  for (const value of values) {
    const member = prefix + value.toUpperCase().replaceAll("-", "_");
    const memberNumber = generated[member];
    if (memberNumber === undefined) throw new Error(`proto/ defines no enum value ${member}`);
    numberByValue.set(value, memberNumber);
    valueByNumber.set(memberNumber, value);
  }
  return {
    toWire: (value) => numberByValue.get(value),
    fromWire: (wire) => {
      const value = valueByNumber.get(wire);
      if (value === undefined) throw new DecodeError(`expected one of ${values.join(", ")}`);
      return value;
    },
  };
}

/**
 * Returns a codec for an optional value. An undefined value is omitted from the message, and an absent field is omitted
 * from the decoded object.
 */
export function optional<T>(codec: Codec<T>): Codec<T | undefined> {
  return {
    toWire: (value) => (value === undefined ? undefined : codec.toWire(value)),
    fromWire: (wire) => (wire === undefined || wire === null ? undefined : codec.fromWire(wire)),
  };
}

export function list<T>(codec: Codec<T>): Codec<readonly T[]> {
  return {
    toWire: (values) => expectType(values, Array.isArray, "a list").map(codec.toWire),
    fromWire: (wire) => (wire === undefined ? [] : (wire as readonly unknown[]).map(codec.fromWire)),
  };
}

/**
 * Returns a codec for an optional list or dictionary. A wrapper message with the field `items` distinguishes absent
 * from empty.
 */
export function optionalItems<T>(codec: Codec<T>): Codec<T | undefined> {
  return optional({
    toWire: (items) => ({ items: codec.toWire(items) }),
    fromWire: (wire) => decodeField(expectType(wire, isObject, "a message"), "items", codec),
  });
}

/** Defers the reference to a codec, for recursive types. */
export function lazy<T>(getCodec: () => Codec<T>): Codec<T> {
  return { toWire: (value) => getCodec().toWire(value), fromWire: (wire) => getCodec().fromWire(wire) };
}

/** Returns a codec for an object with arbitrary keys, encoded as a list of name-value entries in insertion order. */
export function dictionary<T>(codec: Codec<T>): Codec<Readonly<Record<string, T>>> {
  const entries = list(record<{ name: string; value: T }>({ name: text, value: codec }));
  return {
    toWire: (values) => entries.toWire(Object.entries(values).map(([name, value]) => ({ name, value }))),
    fromWire: (wire) => Object.fromEntries(entries.fromWire(wire).map((entry) => [checkKey(entry.name), entry.value])),
  };
}

/** Returns a codec for an object with fixed fields, encoded as a message with fields of the same names. */
export function record<T extends object>(fields: FieldCodecs<T>): Codec<T> {
  // Destructuring an array would create an iterator for each field of each message.
  const codecs = Object.entries(fields).map(([field, codec]) => ({ field, codec: codec as Codec<unknown> }));
  return {
    toWire: (value) => {
      const wire: Record<string, unknown> = {};
      for (const { field, codec } of codecs) {
        const encoded = encodeField(value as WireObject, field, codec);
        if (encoded !== undefined) wire[field] = encoded;
      }
      return wire;
    },
    fromWire: (wire) => {
      const source = expectType(wire, isObject, "a message");
      if (strictMode) rejectUnknownFields(source, fields);
      const value: Record<string, unknown> = {};
      for (const { field, codec } of codecs) {
        const decoded = decodeField(source, field, codec);
        if (decoded !== undefined) value[field] = decoded;
      }
      return value as T;
    },
  };
}

/** Like `record`, but also carries the `retired` fields, which must be scalars, without looking at them. */
export function recordWithRetired<T extends object>(retired: readonly string[], fields: FieldCodecs<T>): Codec<T> {
  const verbatim = optional<unknown>({ toWire: (value) => value, fromWire: (wire) => wire });
  return record<T>({ ...fields, ...Object.fromEntries(retired.map((field) => [field, verbatim])) });
}

/** Returns a codec that converts each immutable value and each message only once. See shared-messages.ts. */
export function shared<T extends object>(codec: Codec<T>): Codec<T> {
  const messages = new WeakMap<T, unknown>();
  const decode = memoize((wire: object) => {
    const value = codec.fromWire(wire);
    messages.set(value, wire);
    return value;
  });
  return {
    toWire: (value) => {
      if (!messages.has(value)) messages.set(value, codec.toWire(value));
      return messages.get(value);
    },
    fromWire: (wire) => decode(expectType(wire, isObject, "a message")),
  };
}

/** Set while a `strict` codec is decoding. Decoding is synchronous, so the flag cannot leak into another message. */
let strictMode = false;

/** Rejects unknown fields at any depth. Used where dropping a field would change stored or executed data. */
export function strict<T>(codec: Codec<T>): Codec<T> {
  return {
    toWire: codec.toWire,
    fromWire: (wire) => {
      const previous = strictMode;
      strictMode = true;
      try {
        return codec.fromWire(wire);
      } finally {
        strictMode = previous;
      }
    },
  };
}

/**
 * Throws DecodeError if the message has a field that is not in `fields`. protobufjs collects fields with unknown
 * numbers in `$unknowns`, and gives absent repeated fields as empty arrays.
 */
function rejectUnknownFields(source: WireObject, fields: object): void {
  if (source.$unknowns !== undefined) throw new DecodeError("unknown field");
  for (const field of Object.keys(source)) {
    if (Object.hasOwn(fields, field)) continue;
    const value = source[field];
    if (!Array.isArray(value) || value.length > 0) throw new DecodeError("unknown field").within(field);
  }
}

/** Unlike `Extract`, this also finds a variant that has several kinds. */
type VariantOf<T, K> = T extends { kind: infer Kinds } ? (K extends Kinds ? T : never) : never;

type VariantCodecs<T extends { kind: string }> = {
  readonly [K in T["kind"]]: FieldCodecs<Omit<VariantOf<T, K>, "kind">>;
};

/**
 * Returns a codec for a union discriminated by `kind`, encoded as a oneof. The kind `write-revision` is the member
 * `writeRevision`.
 */
export function union<T extends { readonly kind: string }>(variants: VariantCodecs<T>): Codec<T> {
  const members = (Object.entries(variants) as [string, FieldCodecs<object>][]).map(([kind, fields]) => {
    return { kind, field: camelCase(kind), codec: record<object>(fields) };
  });
  const byField = new Map(members.map((member) => [member.field, member]));
  const byKind = new Map(members.map((member) => [member.kind, member]));
  return {
    toWire: (value) => {
      const member = byKind.get(value.kind);
      if (!member) throw new DecodeError(`unknown kind ${value.kind}`);
      return { [member.field]: member.codec.toWire(value) };
    },
    fromWire: (wire) => {
      const source = expectType(wire, isObject, "a message");
      const present = Object.keys(source).flatMap((field) => (source[field] != null && byField.get(field)) || []);
      const [member] = present;
      if (!member || present.length > 1) throw new DecodeError(member ? "more than one kind" : "unknown kind");
      return { kind: member.kind, ...decodeField(source, member.field, member.codec) } as unknown as T;
    },
  };
}

/** Returns a codec for one variant of a union, in a position where no other can occur. Its `kind` is not encoded. */
export function variant<T extends { readonly kind: string }>(
  kind: T["kind"],
  fields: FieldCodecs<Omit<T, "kind">>,
): Codec<T> {
  const codec = record<Omit<T, "kind">>(fields);
  return { toWire: codec.toWire as Codec<T>["toWire"], fromWire: (wire) => ({ kind, ...codec.fromWire(wire) }) as T };
}

function encodeField(source: WireObject, field: string, codec: Codec<unknown>): unknown {
  try {
    return codec.toWire(source[field]);
  } catch (error) {
    throw error instanceof DecodeError ? error.within(field) : error;
  }
}

function decodeField<T>(source: WireObject, field: string, codec: Codec<T>): T {
  try {
    return codec.fromWire(Object.hasOwn(source, field) ? source[field] : undefined);
  } catch (error) {
    throw error instanceof DecodeError ? error.within(field) : error;
  }
}

/**
 * Returns the key, or throws DecodeError if it is `__proto__`. A later assignment to that key would change an object's
 * prototype.
 */
function checkKey(key: string): string {
  if (key === "__proto__") throw new DecodeError("__proto__ cannot be a name");
  return key;
}

function camelCase(kind: string): string {
  return kind.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

function expectType<T>(wire: unknown, isValid: (value: unknown) => value is T, description: string): T {
  if (!isValid(wire)) throw new DecodeError(`expected ${description}`);
  return wire;
}

function isString(value: unknown): value is string {
  return typeof value === "string";
}

function isFiniteNumber(value: unknown): value is number {
  return Number.isFinite(value);
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
