/** The schemas of the single values and generic collections in cluster YAML. */
import * as z from "zod/mini";
import { parseBoolean } from "../../core/model/boolean.js";
import { parseDuration } from "../../core/model/duration.js";
import { isRecord } from "../../core/model/records.js";
import { parseRole } from "../../core/model/role.js";
import { parseScore } from "../../core/model/score.js";
import { defined } from "../common/defined.js";
import { mapping, scalar } from "../common/settings-schema.js";
import { type Written, withSpelling } from "../common/spelling.js";

const ROLES = ["Started", "Stopped", "Promoted", "Unpromoted"];

/** Returns a schema that yields a scalar's value together with its text, for `spelled`. */
function withText<T>(expected: string, parse: (text: string) => T | undefined, choices?: readonly string[]) {
  return scalar(
    expected,
    (text) => {
      const value = parse(text);
      return value === undefined ? undefined : { value, text };
    },
    choices,
  );
}

export const TEXT = z.optional(z.string());
export const TEXTS = z.array(z.string());
/** The model has "" for an id that is generated when it is needed. */
export const ID = z._default(z.string(), "");
export const SCORE = withText("a whole number, INFINITY or -INFINITY", parseScore);
export const ROLE = z.optional(withText(`one of ${ROLES.join(", ")}`, parseRole, ROLES));
export const FLAG = z.optional(withText("true or false", parseBoolean));
export const INTERVAL = z.optional(withText("a duration such as 10s or 500ms", parseDuration));

type Parsed = { readonly [K in keyof Written]?: { readonly value: unknown; readonly text: string } | undefined };

/** Builds an object of the model from `plain` fields and `parsed` ones, whose spelling it keeps. Omits absent fields. */
export function spelled<const Plain extends object, Fields extends Parsed>(plain: Plain, parsed: Fields) {
  const entries = Object.entries(parsed);
  const values = Object.fromEntries(entries.map(([field, each]) => [field, each?.value]));
  const written = Object.fromEntries(entries.map(([field, each]) => [field, each?.text]));
  return withSpelling({ ...defined(plain), ...defined(values) }, written) as Present<Plain & ValuesOf<Fields>>;
}

type ValuesOf<T> = {
  [K in keyof T]: T[K] extends infer Field ? (Field extends { value: infer V } ? V : undefined) : never;
};
type Present<T> = { [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & {
  [K in keyof T as undefined extends T[K] ? K : never]?: Exclude<T[K], undefined>;
};

/**
 * Returns the object without its undefined fields. This is `spelled` for an object whose fields have only one spelling.
 */
export function present<const Plain extends object>(plain: Plain): Present<Plain> {
  return defined(plain) as object as Present<Plain>;
}

/** Returns a schema for one of `choices`, ignoring case. */
export function choice<const T extends string>(choices: readonly T[]) {
  const find = (text: string) => choices.find((each) => each.toLowerCase() === text.toLowerCase());
  return scalar(`one of ${choices.join(", ")}`, find, choices);
}

export function convert<Schema extends z.ZodMiniType, T>(schema: Schema, build: (value: z.output<Schema>) => T) {
  // zod goes on after an unknown key, although parts of the value can then be missing.
  const buildIfValid = z.transform((value: z.output<Schema>, { issues }) =>
    issues.length > 0 ? z.NEVER : build(value),
  );
  return z.pipe(schema, buildIfValid) as z.ZodMiniType<T>;
}

/** Returns a schema for a mapping that may be omitted, or be a key without a value. */
export function orEmpty<T>(schema: z.ZodMiniType<T>): z.ZodMiniType<T> {
  return z.prefault(
    z.pipe(
      z.transform((value: unknown): unknown => value ?? {}),
      schema,
    ),
    {},
  ) as z.ZodMiniType<T>;
}

/** Returns a schema for a mapping with fixed keys, converted by `build`. */
export function object<Shape extends z.core.$ZodLooseShape, T>(
  shape: Shape,
  build: (fields: z.output<ReturnType<typeof mapping<Shape>>>) => T,
): z.ZodMiniType<T> {
  return convert(
    z.pipe(
      z.transform((value: unknown) => (value === null ? {} : value)),
      mapping(shape),
    ),
    build,
  );
}

/**
 * Returns a schema for a mapping whose keys the user chooses. It yields a list with the result of `build` for each
 * entry.
 */
export function entries<Value, T>(schema: z.ZodMiniType<Value>, build: (key: string, value: Value) => T) {
  return convert(orEmpty(z.record(z.string(), schema)), (record) =>
    Object.entries(record).map(([key, value]) => build(key, value)),
  );
}

/** Returns a schema for a mapping from ids to objects. It yields a list of the objects, each with its id. */
export function byId<T extends object>(schema: z.ZodMiniType<T>) {
  return entries(schema, (id, value) => ({ id, ...value }));
}

export const VALUES = orEmpty(z.record(z.string(), z.string()));

export function hasKey(value: unknown, key: string): boolean {
  return isRecord(value) && Object.hasOwn(value, key);
}
