/** Builds and reads options, which are always lists of attribute sets. changes.ts writes them. */

import { getOwn } from "../../model/records.js";
import type { AttributeSet, Configuration, Options, Primitive, Rule, Values } from "../configuration.js";

/** This set overrides all others, regardless of score (Pacemaker Explained, "CIB Properties"). */
export const BOOTSTRAP_SET = "cib-bootstrap-options";

/** The id under which the plain set of each cluster-wide section is shown. */
export const DEFAULT_SET_IDS = {
  properties: BOOTSTRAP_SET,
  rscDefaults: "rsc-options",
  opDefaults: "op-options",
} as const;

export type OptionSection = keyof typeof DEFAULT_SET_IDS;

export const OPTION_SECTIONS = Object.keys(DEFAULT_SET_IDS) as readonly OptionSection[];

export const NO_VALUES: Values = Object.freeze({});

/** Returns plain options: one set without id, score or rule, or no set if there are no values. */
export function optionsOf(values: Values): Options {
  return Object.keys(values).length === 0 ? [] : [{ id: "", score: 0, values }];
}

/** Returns whether the options have the form of `optionsOf`. The formats write them as bare values. */
export function isPlain(options: Options): boolean {
  return options.length <= 1 && options.every(({ id, score, rule }) => id === "" && score === 0 && !rule);
}

/** Returns the list, or undefined if it is empty. An optional field of options is absent rather than empty. */
export function unlessEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length === 0 ? undefined : list;
}

/** Gives a plain set its default id, so that it can be found by id, and keeps its precedence beside other sets. */
export function withDefaultId(options: Options, id: string): Options {
  return isPlain(options) ? options.map((set) => ({ ...set, id })) : options;
}

/**
 * Returns plain options if the default `id` is all that distinguishes them from plain ones, or else the options
 * unchanged. This is the inverse of `withDefaultId`.
 */
export function withoutDefaultId(options: Options, id: string): Options {
  const anonymous = options.map((set) => (set.id === id ? { ...set, id: "" } : set));
  return isPlain(anonymous) ? optionsOf(effectiveValues(anonymous)) : options;
}

/**
 * Sorts sets so that later ones override earlier ones (Pacemaker Explained, "Option Precedence"). Among equal scores
 * the set written last wins. The manual says the first, but `crm_simulate` shows that existing clusters use the last.
 */
export function inPrecedenceOrder(options: Options): Options {
  const isBootstrap = ({ id }: AttributeSet) => Number(id === BOOTSTRAP_SET);
  return options.toSorted((a, b) => isBootstrap(a) - isBootstrap(b) || a.score - b.score);
}

/** Merges the sets that apply. Without `holds`, a set with a rule does not; see `evaluateSets` in the scheduler. */
export function effectiveValues(options: Options = [], holds?: (rule: Rule) => boolean): Values {
  if (options.length <= 1 && !options[0]?.rule) return options[0]?.values ?? NO_VALUES;
  const applicable = options.filter(({ rule }) => !rule || holds?.(rule));
  return inPrecedenceOrder(applicable).reduce((merged, { values }) => override(merged, values), NO_VALUES);
}

/** Returns an argument itself if the other is `NO_VALUES`, so that caches keyed by identity stay effective. */
export function override(base: Values, values: Values): Values {
  if (values === NO_VALUES) return base;
  return base === NO_VALUES ? values : { ...base, ...values };
}

/** Returns every value that a set gives to `name`, including those that are overridden or depend on a rule. */
export function possibleValues(options: Options | undefined, name: string): readonly string[] {
  return (options ?? []).flatMap(({ values }) => getOwn(values, name) ?? []);
}

/** Returns every name that any set defines. */
export function definedNames(options: Options = []): readonly string[] {
  return [...new Set(options.flatMap(({ values }) => Object.keys(values)))];
}

/** Transforms the values of each set. */
export function mapSets(options: Options, map: (values: Values, index: number) => Values): Options {
  const mapped = options.map((set, index) => ({ ...set, values: map(set.values, index) }));
  return isPlain(mapped) ? optionsOf(effectiveValues(mapped)) : mapped;
}

/** Returns the `effectiveValues` of a primitive together with its template. */
export function primitiveValues(
  primitive: Primitive,
  { templates = [] }: Configuration,
): { readonly params: Values; readonly meta: Values } {
  const template = templates.find(({ id }) => id === primitive.template);
  return {
    params: effectiveValues([...(template?.params ?? []), ...primitive.params]),
    meta: effectiveValues([...(template?.meta ?? []), ...primitive.meta]),
  };
}
