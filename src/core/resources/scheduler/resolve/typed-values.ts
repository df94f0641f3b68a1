/**
 * Converts text values into typed ones. `crm_simulate` reads CIBs without validating them, so this also accepts the
 * legacy spellings that they contain.
 */
import type { Values } from "../../../cib/configuration.js";
import { currentValue } from "../../../cib/legacy/options.js";
import {
  configuredValue,
  type OptionSpec,
  type OptionValue,
  optionNames,
  readOption,
} from "../../../cib/options/option.js";
import { mapValues, memoize } from "../../../model/records.js";
import { clipScore, parseScore, type Score } from "../../../model/score.js";
import type { Utilization } from "./settings.js";

type TypedOptions<Spec extends OptionSpec> = { readonly [Name in Spec["name"]]: OptionValue<Spec, Name> };

/** Returns a function that reads all options of a registry table. Missing and invalid values get their defaults. */
export function optionReader<Spec extends OptionSpec>(table: readonly Spec[]): (values: Values) => TypedOptions<Spec> {
  const specs = new Map(table.flatMap((spec) => optionNames(spec).map((name) => [name, spec] as const)));
  const defaults = Object.fromEntries(table.map(({ name }) => [name, readOption(table, {}, name)]));
  return memoize((values: Values) => {
    const options = { ...defaults };
    for (const name of Object.keys(values)) {
      const spec = specs.get(name);
      if (!spec) continue;
      const text = modernSpelling(spec, configuredValue(spec, values) ?? "");
      options[spec.name] = readOption([spec], { [name]: text }, spec.name);
    }
    return options as TypedOptions<Spec>;
  });
}

function modernSpelling(spec: OptionSpec, text: string): string {
  if (spec.value.kind === "score" || spec.value.kind === "integer") return String(lenientScore(text) ?? text);
  return currentValue(spec, text);
}

/** Returns the score in `text`, if any. Unlike `parseScore`, it ignores whatever follows the digits, as in `2.0`. */
export function lenientScore(text: string): Score | undefined {
  const integer = Number.parseInt(text, 10);
  return Number.isNaN(integer) ? parseScore(text) : clipScore(integer);
}

/**
 * Returns the values as integers (Pacemaker Explained, "Utilization attributes"). One that is not a number counts as 0.
 */
export const readUtilization = memoize(
  (values: Values): Utilization => mapValues(values, (text) => Number.parseInt(text, 10) || 0),
);
