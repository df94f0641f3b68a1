/**
 * Persistent, cluster-wide values that agents store in property sets of their own (crm_attribute(8), --set-name), such
 * as the node that was promoted last. The cluster does not interpret them, so any name is valid. A set that contains a
 * cluster property is not an agent's set.
 */
import type { AttributeSet, Options } from "../configuration.js";
import { BOOTSTRAP_SET, definedNames, isPlain, withDefaultId, withoutDefaultId } from "./attribute-sets.js";
import { applyValueChanges, changeOptions, type ValueChanges } from "./changes.js";
import { canonicalProperty, propertyNames } from "./registry.js";

export function isAgentPropertySet({ id, rule, values }: AttributeSet): boolean {
  return id !== BOOTSTRAP_SET && !rule && Object.keys(values).length > 0 && areAgentProperties(Object.keys(values));
}

/** Returns whether none of the names is a cluster property. */
function areAgentProperties(names: readonly string[]): boolean {
  const options = propertyNames();
  return !names.some((name) => options.includes(name));
}

/**
 * Returns the cluster's properties with the changes applied, as in `changeOptions`. Setting a property under one name
 * removes its aliases. Values that are not cluster properties go into the set `agentSetId`, if it is given.
 */
export function changeProperties(properties: Options, changes: ValueChanges, agentSetId?: string): Options {
  const names = [...Object.keys(changes.set), ...changes.remove];
  if (areAgentProperties(names))
    return agentSetId === undefined
      ? changeOptions(properties, changes)
      : changeAgentSet(properties, agentSetId, changes);
  const edited = new Set(names.map(canonicalProperty));
  const aliases = definedNames(properties).filter(
    (name) => edited.has(canonicalProperty(name)) && !names.includes(name),
  );
  const agentSets = isPlain(properties) ? [] : properties.filter(isAgentPropertySet);
  const before = properties.filter((set) => !agentSets.includes(set));
  const after = changeOptions(before, { set: changes.set, remove: [...changes.remove, ...aliases] });
  if (after === before) return properties;
  return agentSets.length === 0 ? after : [...withDefaultId(after, BOOTSTRAP_SET), ...agentSets];
}

/** Removes the set if it becomes empty. Otherwise it keeps its position, because that affects precedence. */
function changeAgentSet(properties: Options, setId: string, changes: ValueChanges): Options {
  const sets = withDefaultId(properties, BOOTSTRAP_SET);
  const agentSet = sets.find(({ id }) => id === setId) ?? { id: setId, score: 0, values: {} };
  const values = applyValueChanges(agentSet.values, changes);
  if (values === agentSet.values) return properties;
  const replacement = Object.keys(values).length > 0 ? [{ ...agentSet, values }] : [];
  const index = sets.indexOf(agentSet);
  return withoutDefaultId(sets.toSpliced(index < 0 ? sets.length : index, 1, ...replacement), BOOTSTRAP_SET);
}
