/**
 * Restores the ids that a text format omits (of rules, conditions, operations, fencing levels, resource sets and alert
 * recipients) from the current configuration. Printing a configuration and loading it again then changes nothing.
 */
import { mapValues } from "../../model/records.js";
import {
  type AttributeSet,
  allResources,
  type Configuration,
  type FencingLevel,
  formatLevelTarget,
  type OperationConfig,
  type Options,
  type Primitive,
  type Resource,
  type Template,
} from "../configuration.js";
import { isPlain, OPTION_SECTIONS, type OptionSection } from "../options/attribute-sets.js";
import { mapChildren } from "./map-resources.js";

/** Returns `configuration` with each element that differs from `base` only in omitted ids replaced by the original. */
export function restoreIds(configuration: Configuration, base: Configuration): Configuration {
  const { templates, alerts } = configuration;
  const originals = new Map(allResources(base).map((resource) => [resource.id, resource]));
  const oldTemplates = new Map((base.templates ?? []).map((template) => [template.id, template]));
  return {
    ...configuration,
    ...restoreSets(configuration, base, OPTION_SECTIONS),
    nodes: mapValues(configuration.nodes, (node, name) => ({
      ...node,
      ...restoreSets(node, base.nodes[name] ?? {}, ["attributes", "utilization"]),
    })),
    ...(templates ? { templates: templates.map((each) => restoreDefinition(each, oldTemplates.get(each.id))) } : {}),
    resources: configuration.resources.map((resource) => restoreResource(resource, originals)),
    constraints: restoreList(configuration.constraints, base.constraints, ({ id }) => id),
    ...(alerts ? { alerts: restoreList(alerts, base.alerts ?? [], ({ id }) => id) } : {}),
    fencingTopology: restoreList(configuration.fencingTopology, base.fencingTopology, levelName),
  };
}

function levelName(level: FencingLevel): string {
  return `${formatLevelTarget(level)} ${level.index}`;
}

/** Replaces each item with its counterpart in `base` if they are equivalent. */
function restoreList<T>(list: readonly T[], base: readonly T[], nameOf: (item: T) => string): readonly T[] {
  const originals = new Map(base.map((item) => [nameOf(item), item]));
  return list.map((item) => {
    const original = originals.get(nameOf(item));
    return original !== undefined && isEquivalent(item, original) ? original : item;
  });
}

type SetKey = OptionSection | "attributes" | "utilization" | "params" | "meta";
type WithSets = { readonly [K in SetKey]?: Options };

function restoreSets<T extends WithSets>(owner: T, base: WithSets, keys: readonly SetKey[]): WithSets {
  return Object.fromEntries(
    keys.flatMap((key) => {
      const sets = owner[key];
      if (!sets || isPlain(sets)) return [];
      const original = base[key] ?? [];
      return [[key, sets.map((set, index) => restoreSet(set, original, index))]];
    }),
  );
}

function restoreSet(set: AttributeSet, base: readonly AttributeSet[], index: number): AttributeSet {
  const original = set.id ? base.find(({ id }) => id === set.id) : base[index];
  return original && isEquivalent(set, original) ? original : set;
}

function restoreResource(resource: Resource, originals: ReadonlyMap<string, Resource>): Resource {
  const original = originals.get(resource.id);
  if (resource.kind === "primitive")
    return restoreDefinition(resource, original?.kind === "primitive" ? original : undefined);
  const sets = restoreSets(resource, original?.kind === resource.kind ? original : {}, ["params", "meta"]);
  return mapChildren({ ...resource, ...sets }, (child) => restoreResource(child, originals));
}

function restoreDefinition<T extends Primitive | Template>(definition: T, original: T | undefined): T {
  if (!original) return definition;
  return {
    ...definition,
    ...restoreSets(definition, original, ["params", "meta", "utilization"]),
    operations: restoreList(
      numberOperations(definition.operations),
      numberOperations(original.operations),
      ({ name }) => name,
    ).map(({ operation }) => operation),
  };
}

interface NumberedOperation {
  readonly name: string;
  readonly operation: OperationConfig;
}

/**
 * Returns each operation with a unique name. Operations with the same name and interval are distinguished by their
 * order.
 */
function numberOperations(operations: readonly OperationConfig[]): readonly NumberedOperation[] {
  const counts = new Map<string, number>();
  return operations.map((operation) => {
    const name = `${operation.name} ${operation.interval}`;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return { name: `${name} ${count}`, operation };
  });
}

/** Returns whether two values are deeply equal, ignoring an id that only one side has. */
export function isEquivalent(current: unknown, original: unknown): boolean {
  if (typeof current !== "object" || current === null || typeof original !== "object" || original === null)
    return current === original;
  if (Array.isArray(current) || Array.isArray(original)) return isEquivalentList(current, original);
  const currentFields = withoutRedundancy(current);
  const originalFields = withoutRedundancy(original);
  const keys = new Set([...Object.keys(currentFields), ...Object.keys(originalFields)]);
  return [...keys].every(
    (key) =>
      (key === "id" && !(currentFields.id && originalFields.id)) ||
      isEquivalent(currentFields[key], originalFields[key]),
  );
}

function isEquivalentList(current: unknown, original: unknown): boolean {
  if (!Array.isArray(current) || !Array.isArray(original) || current.length !== original.length) return false;
  return current.every((item, index) => isEquivalent(item, original[index]));
}

/**
 * Returns the fields of an object in a normal form, for comparison. In a rule with one condition, `or` is equivalent to
 * `and`. In a resource set, the flags default to true.
 */
function withoutRedundancy(value: object): Readonly<Record<string, unknown>> {
  const { conditions, members } = value as { conditions?: unknown; members?: unknown };
  if (Array.isArray(members)) return { sequential: true, requireAll: true, ...value };
  return Array.isArray(conditions) && conditions.length === 1 ? { ...value, boolean: "and" } : { ...value };
}
