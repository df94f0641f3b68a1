/**
 * Keeps the spelling of the fields that the model stores as numbers, booleans or roles, so that `interval=10` is not read
 * back as `10s`. Tools such as Puppet compare text, and would otherwise change the configuration at every run.
 */
import type { Spelled } from "../../core/cib/configuration.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { formatDuration, parseDuration } from "../../core/model/duration.js";
import { parseRole } from "../../core/model/role.js";
import { formatScore, parseScore } from "../../core/model/score.js";

const PARSERS = {
  interval: parseDuration,
  score: parseScore,
  role: parseRole,
  withRole: parseRole,
  symmetrical: parseBoolean,
  influence: parseBoolean,
  requireAll: parseBoolean,
  sequential: parseBoolean,
} as const;

type Field = keyof typeof PARSERS;
type Fields = Spelled & { readonly [K in Field]?: ReturnType<(typeof PARSERS)[K]> };

/** The text that was parsed for each field. */
export type Written = { readonly [K in Field]?: string | undefined };

/** Adds the spellings that differ from the canonical one. `symmetrical` also has one if its default was written out. */
export function withSpelling<const T extends Fields & { readonly orderKind?: string }>(object: T, written: Written): T {
  const statesDefault = object.symmetrical === (object.orderKind !== "Serialize");
  const entries = (Object.keys(written) as Field[]).flatMap((field) => {
    const text = written[field];
    const isUnusual = text !== canonical(object, field) || (field === "symmetrical" && statesDefault);
    return isUnusual && isSpellingOf(object, field, text) ? [[field, text]] : [];
  });
  return entries.length === 0 ? object : { ...object, spelling: Object.fromEntries(entries) };
}

/**
 * Returns the text of a field, or undefined if it is absent. A spelling is used only while it means the field's value.
 */
export function spell<T extends Fields, K extends Field>(object: T, field: K): SpelledText<T, K> {
  const text = object.spelling?.[field];
  return (isSpellingOf(object, field, text) ? text : canonical(object, field)) as SpelledText<T, K>;
}

type SpelledText<T extends Fields, K extends Field> = undefined extends T[K] ? string | undefined : string;

/** Returns `symmetrical`, unless it has its default value and was not written. */
export function spellSymmetrical(order: Fields & { readonly orderKind: string }): string | undefined {
  const isImplied = order.symmetrical === (order.orderKind !== "Serialize") && !order.spelling?.symmetrical;
  return isImplied ? undefined : spell(order, "symmetrical");
}

/** Replaces `inf`, which crm syntax and YAML allow, with the `INFINITY` that Pacemaker requires. crmsh does the same. */
export function cibScore<T extends string | undefined>(text: T): T {
  return text?.replace(/inf(inity)?$/i, "INFINITY") as T;
}

function isSpellingOf(object: Fields, field: Field, text: string | undefined): text is string {
  if (text === undefined || !/^[\w.+-]+( [a-z]+)?$/i.test(text)) return false;
  return object[field] !== undefined && PARSERS[field](text) === object[field];
}

function canonical(object: Fields, field: Field): string | undefined {
  const value = object[field];
  if (typeof value !== "number") return value?.toString();
  if (field === "score") return formatScore(value);
  return value === 0 ? "0" : formatDuration(value);
}
