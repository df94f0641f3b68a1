/**
 * Sets and removes individual options. Sets with a rule are left alone. An option is removed from all other sets, and
 * is written to the set that currently supplies it, or else to the set with the highest precedence.
 */
import type { AttributeSet, Values } from "../configuration.js";

export interface ValueChanges {
  readonly set: Values;
  readonly remove: readonly string[];
}

/** Applies the changes. Removing an absent option is not an error. Returns the same object if nothing changes. */
export function applyValueChanges(values: Values, { set, remove }: ValueChanges): Values {
  const keptEntries = Object.entries(values).filter(([name]) => !remove.includes(name) || Object.hasOwn(set, name));
  const after = new Map([...keptEntries, ...Object.entries(set)]);
  const isUnchanged =
    after.size === Object.keys(values).length && [...after].every(([name, value]) => getOwn(values, name) === value);
  return isUnchanged ? values : Object.fromEntries(after);
}

/** Applies the changes. Returns the same array if nothing changes. */
export function applySetChanges(sets: readonly AttributeSet[], { set, remove }: ValueChanges): readonly AttributeSet[] {
  const unconditional = sets.filter(({ rule }) => !rule).sort((a, b) => a.score - b.score);
  const highestPrecedenceSet = unconditional.at(-1);
  if (!highestPrecedenceSet) return [...sets, { id: "", score: 0, values: applyValueChanges({}, { set, remove }) }];
  const targetSet = (name: string) =>
    unconditional.findLast(({ values }) => Object.hasOwn(values, name)) ?? highestPrecedenceSet;
  const changed = sets.map((each) => {
    if (each.rule) return each;
    const valuesInSet = Object.fromEntries(Object.entries(set).filter(([name]) => targetSet(name) === each));
    const values = applyValueChanges(each.values, { set: valuesInSet, remove });
    return values === each.values ? each : { ...each, values };
  });
  return changed.every((each, index) => each === sets[index]) ? sets : changed;
}

function getOwn<T>(record: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(record, name) ? record[name] : undefined;
}
