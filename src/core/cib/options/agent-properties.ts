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
  const currentSets = propertySetsOrDefault(configuration);
  const agentSet = currentSets.find(({ id }) => id === setId) ?? { id: setId, score: 0, values: {} };
  const values = applyValueChanges(agentSet.values, changes);
  if (values === agentSet.values) return configuration;
  const otherSets = currentSets.filter(({ id }) => id !== setId);
  const sets = Object.keys(values).length > 0 ? [...otherSets, { ...agentSet, values }] : otherSets;
  return withSets(configuration, sets);
}

function propertySetsOrDefault({ properties, propertySets }: Configuration): readonly AttributeSet[] {
  return propertySets ?? [{ id: BOOTSTRAP_SET, score: 0, values: properties }];
}

/** Stores the sets, as plain `properties` if only the bootstrap set is left. */
function withSets(configuration: Configuration, sets: readonly AttributeSet[]): Configuration {
  const { propertySets: _sets, ...withoutSets } = configuration;
  const [firstSet, ...laterSets] = sets;
  const properties: Values | undefined =
    firstSet && laterSets.length === 0 && firstSet.id === BOOTSTRAP_SET && !firstSet.rule ? firstSet.values : undefined;
  return properties ? { ...withoutSets, properties } : { ...withoutSets, properties: {}, propertySets: sets };
}
