/** Option specifications, and the parser that validation and `readOption` share. The tables are in registry.ts. */

import { parseBoolean } from "../../model/boolean.js";
import { formatDuration, parseDuration } from "../../model/duration.js";
import { assertNever, invariant } from "../../model/invariant.js";
import { isHostAddress, parseIpAddress } from "../../model/ip-address.js";
import { parseTime } from "../../model/iso8601.js";
import { nearestName } from "../../model/nearest-name.js";
import { memoize } from "../../model/records.js";
import { parseRole, type Role } from "../../model/role.js";
import { INFINITY, parseScore } from "../../model/score.js";
import { parseTiming, TIMING_PROFILES, TIMING_SYNTAX } from "../../model/timing.js";
import type { Values } from "../configuration.js";
import { EXPECTATIONS_SYNTAX, parseExpectations } from "../health/backend-expectations.js";
import { CLIENT_PORTS_SYNTAX, parseClientPorts } from "../health/client-ports.js";
import { parseSetupOwner, SETUP_KINDS } from "../setups/setup-owner.js";

export type ValueKind =
  | { readonly kind: "boolean" }
  | { readonly kind: "integer"; readonly min: number; readonly max: number; readonly orUnlimited?: true }
  | { readonly kind: "score"; readonly min: number }
  | { readonly kind: "duration"; readonly min: number; readonly derivable?: true; readonly orZero?: true }
  | { readonly kind: "enum"; readonly values: readonly string[] }
  /** A timing profile or a duration, read as a token in milliseconds. */
  | { readonly kind: "timing" }
  /** An ISO 8601 date and time, read as milliseconds since 1970. */
  | { readonly kind: "time" }
  | { readonly kind: "role" }
  | { readonly kind: "addresses" }
  | { readonly kind: "setup" }
  | { readonly kind: "ports" }
  | { readonly kind: "expectations" }
  | { readonly kind: "text" };

/** The type of a parsed value. Durations are milliseconds. */
type ParsedValue<K extends ValueKind> = K extends { readonly values: readonly (infer Word)[] }
  ? Word
  : {
      boolean: boolean;
      integer: number;
      score: number;
      duration: number;
      timing: number;
      time: number;
      enum: string;
      role: Role;
      addresses: string;
      setup: string;
      ports: string;
      expectations: string;
      text: string;
    }[K["kind"]];

/** The type of the option `Name` of a table. Undefined only for options without a default. */
export type OptionValue<Spec extends OptionSpec, Name> = Spec extends unknown
  ? Name extends Spec["name"]
    ? ParsedValue<Spec["value"]> | (Spec["defaultValue"] extends "" ? undefined : never)
    : never
  : never;

export interface OptionTraits {
  /** Aliases of the option. If several are set, the newest name wins. */
  readonly newName?: string;
  readonly oldName?: string;
  /** Why the option is accepted but does nothing. Any value but the default produces a warning. */
  readonly noEffect?: string;
  /** The option is read outside the scheduler, which alone evaluates rules. Setting it under a rule is a warning. */
  readonly ignoresRules?: true;
  /**
   * Lets ACLs delegate the option: with any permission that covers it (`always`), or only with one that names it
   * (`by-name`). Any other option needs `write cib`. Leave this out if a value can weaken safety.
   */
  readonly delegable?: "always" | "by-name" | undefined;
}

export interface OptionSpec extends OptionTraits {
  readonly name: string;
  readonly value: ValueKind;
  /** The default in configuration syntax. Empty if there is none, or if it depends on other options. */
  readonly defaultValue: string;
  /** One or two sentences, shown in help and in the option reference. */
  readonly description: string;
}

/** Why a value is invalid. `expected` completes the phrase "must be ..."; `hint` is the closest valid keyword. */
export interface ValueProblem {
  readonly expected: string;
  readonly hint?: string;
}

/** The value of a `derivable` duration that asks the cluster to compute it. */
export const DERIVED = -1;

/** Returns the option's name and aliases, newest first. */
export function optionNames({ newName, name, oldName }: OptionSpec): readonly string[] {
  return [newName, name, oldName].filter((each) => each !== undefined);
}

/** Finds an option by any of its names. */
export function findOption(table: readonly OptionSpec[], name: string): OptionSpec | undefined {
  return optionsByName(table).get(name);
}

/** Returns the options of a table by name and alias. If two options share a name, the first one wins. */
const optionsByName = memoize(
  (table: readonly OptionSpec[]) =>
    new Map(table.toReversed().flatMap((spec) => optionNames(spec).map((name) => [name, spec] as const))),
);

const parsedDefault = memoize(({ value: kind, defaultValue }: OptionSpec) => ({
  value: defaultValue === "" ? undefined : parseValue(kind, defaultValue),
}));

/** Returns the text that is set under any name of the option. */
export function configuredValue({ newName, name, oldName }: OptionSpec, values: Values): string | undefined {
  return values[newName ?? name] ?? values[name] ?? values[oldName ?? name];
}

/**
 * Returns the typed value of an option; durations are milliseconds. An invalid value, which an earlier release may have
 * stored, counts as the default.
 */
export function readOption<Spec extends OptionSpec, Name extends Spec["name"]>(
  table: readonly Spec[],
  values: Values,
  name: Name,
): OptionValue<Spec, Name> {
  const spec = findOption(table, name);
  invariant(spec, "the option must be in the registry", { name });
  const { value: kind } = spec;
  const text = configuredValue(spec, values);
  // Pacemaker CIBs, which crm_simulate reads without validation, spell keywords in any case.
  const value = text === undefined ? undefined : parseValue(kind, kind.kind === "enum" ? text.toLowerCase() : text);
  return (value ?? parsedDefault(spec).value) as OptionValue<Spec, Name>;
}

/** Returns whether `text` means the same as the option's default. */
export function isDefaultValue({ value: kind, defaultValue }: OptionSpec, text: string): boolean {
  return defaultValue !== "" && parseValue(kind, text) === parseValue(kind, defaultValue);
}

/** Returns why `text` is not a valid value of this type, or undefined if it is valid. */
export function checkValue(valueKind: ValueKind, text: string): ValueProblem | undefined {
  return parseValue(valueKind, text) === undefined
    ? { expected: describeExpected(valueKind), ...hintFor(valueKind, text) }
    : undefined;
}

/** Returns the typed value, or undefined if the text is malformed or out of range. */
function parseValue(valueKind: ValueKind, text: string): ParsedValue<ValueKind> | undefined {
  switch (valueKind.kind) {
    case "boolean":
      return parseBoolean(text);
    case "integer":
      if (valueKind.orUnlimited && text === "-1") return -1;
      return /^-?\d+$/.test(text) && Number(text) <= valueKind.max ? atLeast(Number(text), valueKind.min) : undefined;
    case "score":
      return atLeast(parseScore(text), valueKind.min);
    case "duration": {
      if (valueKind.derivable && text === String(DERIVED)) return DERIVED;
      const ms = parseDuration(text);
      return valueKind.orZero && ms === 0 ? 0 : atLeast(ms, valueKind.min);
    }
    case "enum":
      return valueKind.values.find((word) => word === text);
    case "timing":
      return parseTiming(text);
    case "time":
      return parseTime(text);
    case "role":
      return parseRole(text);
    case "addresses":
      return text.split(/[\s,]+/).every(isHostAddressText) ? text : undefined;
    case "ports":
      return parseClientPorts(text) && text;
    case "setup":
      return parseSetupOwner(text) && text;
    case "expectations":
      return parseExpectations(text)?.size ? text : undefined;
    case "text":
      return text;
    default:
      return assertNever(valueKind);
  }
}

function isHostAddressText(text: string): boolean {
  const address = parseIpAddress(text);
  return address !== undefined && isHostAddress(address);
}

function atLeast(number: number | undefined, min: number): number | undefined {
  return number !== undefined && number >= min ? number : undefined;
}

/** Returns the accepted values, as a phrase that completes "must be ...". */
export function describeExpected(valueKind: ValueKind): string {
  switch (valueKind.kind) {
    case "boolean":
      return "true or false";
    case "integer":
      return `a whole number from ${valueKind.min} to ${valueKind.max}${valueKind.orUnlimited ? ", or -1 for no limit" : ""}`;
    case "score":
      return valueKind.min > -INFINITY
        ? `a whole number of at least ${valueKind.min}, or INFINITY`
        : "a whole number, INFINITY or -INFINITY";
    case "duration": {
      if (valueKind.orZero) return `a duration of at least ${formatDuration(valueKind.min)}, or 0 to disable it`;
      const phrase =
        valueKind.min > 0 ? "a positive duration, such as 20s or 500ms" : "a duration, such as 20s or 500ms";
      return valueKind.derivable ? `${phrase}, or ${DERIVED} to derive it automatically` : phrase;
    }
    case "enum":
      return `one of ${valueKind.values.join(", ")}`;
    case "timing":
      return TIMING_SYNTAX;
    case "time":
      return "a date and time, such as 2025-01-31T02:00:00Z";
    case "role":
      return `one of ${ROLES.join(", ")}`;
    case "addresses":
      return "IP addresses, separated by spaces or commas";
    case "ports":
      return CLIENT_PORTS_SYNTAX;
    case "setup":
      return `KIND:NAME, where KIND is one of ${SETUP_KINDS.join(", ")}`;
    case "expectations":
      return EXPECTATIONS_SYNTAX;
    case "text":
      return "text";
  }
}

const ROLES = ["Stopped", "Started", "Unpromoted", "Promoted"];

function hintFor(valueKind: ValueKind, text: string): { readonly hint?: string } {
  const hint = nearestName(text, valueKeywords(valueKind));
  return hint === undefined ? {} : { hint };
}

/** Returns the keywords that an option of this type accepts. Empty for numbers, durations and text. */
export function valueKeywords(valueKind: ValueKind): readonly string[] {
  switch (valueKind.kind) {
    case "boolean":
      return ["true", "false"];
    case "enum":
      return valueKind.values;
    case "timing":
      return Object.keys(TIMING_PROFILES);
    case "role":
      return ROLES;
    default:
      return [];
  }
}

// ---- value types for the registry ----

export const BOOLEAN = { kind: "boolean" } as const;
export const TEXT = { kind: "text" } as const;
export const ROLE = { kind: "role" } as const;
export const SCORE = { kind: "score", min: -INFINITY } as const;
export const COUNT = { kind: "integer", min: 0, max: 1_000_000 } as const;
export const DURATION = { kind: "duration", min: 0 } as const;
/** A timeout of 0 would fail every operation. */
export const TIMEOUT = { kind: "duration", min: 1 } as const;

export function oneOf<const Word extends string>(...values: readonly Word[]) {
  return { kind: "enum", values } as const;
}
