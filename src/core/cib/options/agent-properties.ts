/**
 * Persistent, cluster-wide values that agents store in property sets of their own (crm_attribute(8), --set-name), such
 * as the node that was promoted last. The cluster does not interpret them, so any name is valid. A set that contains a
 * cluster property is not an agent's set.
 */
import type { AttributeSet, Configuration, Values } from "../configuration.js";
import { applyValueChanges, type ValueChanges } from "./changes.js";
import { BOOTSTRAP_SET } from "./plain-values.js";
import { propertyNames } from "./registry.js";

export function isAgentPropertySet({ id, rule, values }: AttributeSet): boolean {
  return id !== BOOTSTRAP_SET && !rule && Object.keys(values).length > 0 && areAgentProperties(Object.keys(values));
}

/** Whether none of the names is a cluster property. */
export function areAgentProperties(names: readonly string[]): boolean {
  const options = propertyNames();
  return !names.some((name) => options.includes(name));
}

/** Applies changes to an agent's set, and removes the set if it becomes empty. Returns the same object if unchanged. */
export function withAgentValues(configuration: Configuration, setId: string, changes: ValueChanges): Configuration {
  const before = propertySetsOrDefault(configuration);
  const own = before.find(({ id }) => id === setId) ?? { id: setId, score: 0, values: {} };
  const values = applyValueChanges(own.values, changes);
  if (values === own.values) return configuration;
  const others = before.filter(({ id }) => id !== setId);
  const sets = Object.keys(values).length > 0 ? [...others, { ...own, values }] : others;
  return withSets(configuration, sets);
}

function propertySetsOrDefault({ properties, propertySets }: Configuration): readonly AttributeSet[] {
  return propertySets ?? [{ id: BOOTSTRAP_SET, score: 0, values: properties }];
}

/** Stores the sets, as plain `properties` if only the bootstrap set is left. */
function withSets(configuration: Configuration, sets: readonly AttributeSet[]): Configuration {
  const { propertySets: _sets, ...plain } = configuration;
  const [only, ...more] = sets;
  const properties: Values | undefined =
    only && more.length === 0 && only.id === BOOTSTRAP_SET && !only.rule ? only.values : undefined;
  return properties ? { ...plain, properties } : { ...plain, properties: {}, propertySets: sets };
}
