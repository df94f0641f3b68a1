/** Sets and removes individual options. A change takes effect whichever rules hold, or else it fails. */

import { getOwn } from "../../model/records.js";
import type { AttributeSet, Options, Values } from "../configuration.js";
import { inPrecedenceOrder, mapSets, optionsOf } from "./attribute-sets.js";

export interface ValueChanges {
  readonly set: Values;
  readonly remove: readonly string[];
}

/** A change would not take effect, because of a set that it must leave alone. */
export class OverriddenOptionError extends Error {
  constructor(option: string, { id, rule }: AttributeSet) {
    super(
      `${option} is also set in ${id ? `the set ${id}` : "another set"}, which ${rule ? "has a rule" : "belongs to the template"} ` +
        "and would override this change; change it there with `crm configure edit`",
    );
    this.name = "OverriddenOptionError";
  }
}

/**
 * Applies the changes to the sets without a rule. `template` has the sets that the owner inherits. Returns the same
 * array if nothing changes.
 *
 * Throws OverriddenOptionError if a set with a rule keeps a removed option, or if such a set or one of the template
 * takes precedence over a new value.
 */
export function changeOptions(options: Options, changes: ValueChanges, template: Options = []): Options {
  const changed = changeUnconditionalSets(options, changes);
  const ranked = inPrecedenceOrder([...template, ...changed]);
  for (const [name, value] of Object.entries(changes.set)) {
    const written = ranked.findLastIndex((set) => !set.rule && changed.includes(set) && defines(set, name));
    const rival = ranked.slice(written + 1).find((set) => defines(set, name) && set.values[name] !== value);
    if (rival) throw new OverriddenOptionError(name, rival);
  }
  for (const name of changes.remove.filter((each) => !Object.hasOwn(changes.set, each))) {
    const rival = changed.find((set) => defines(set, name));
    if (rival) throw new OverriddenOptionError(name, rival);
  }
  return changed;
}

/**
 * Returns the options with the changes applied. Unlike `changeOptions`, this is for defaults, which a rule may
 * override. An option is removed from all sets without a rule. It is written to the one that supplies it, or else to
 * the one with the highest precedence.
 */
export function changeUnconditionalSets(options: Options, { set, remove }: ValueChanges): Options {
  const unconditional = inPrecedenceOrder(options.filter(({ rule }) => !rule));
  if (unconditional.length === 0) return Object.keys(set).length === 0 ? options : [...options, ...optionsOf(set)];
  const targetOf = (name: string) => unconditional.findLast((each) => defines(each, name)) ?? unconditional.at(-1);
  const changed = mapSets(options, (values, index) => {
    if (options[index]?.rule) return values;
    const ownValues = Object.fromEntries(Object.entries(set).filter(([name]) => targetOf(name) === options[index]));
    return applyValueChanges(values, { set: ownValues, remove });
  });
  return options.every(({ values }, index) => values === changed[index]?.values) ? options : changed;
}

/** Applies the changes. Removing an absent option is not an error. Returns the same object if nothing changes. */
export function applyValueChanges(values: Values, { set, remove }: ValueChanges): Values {
  const keptEntries = Object.entries(values).filter(([name]) => !remove.includes(name) || Object.hasOwn(set, name));
  const after = new Map([...keptEntries, ...Object.entries(set)]);
  const isUnchanged =
    after.size === Object.keys(values).length && [...after].every(([name, value]) => getOwn(values, name) === value);
  return isUnchanged ? values : Object.fromEntries(after);
}

function defines({ values }: AttributeSet, name: string): boolean {
  return Object.hasOwn(values, name);
}
