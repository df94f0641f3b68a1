/**
 * Restores the ids that a text format omits (of rules, conditions, operations, fencing levels, resource sets and alert
 * recipients) from the current configuration. Printing a configuration and loading it again then changes nothing.
 */
import type {
  AttributeSet,
  Configuration,
  FencingLevel,
  OperationConfig,
  Primitive,
  Resource,
  Template,
} from "../configuration.js";
import { allResources, formatLevelTarget } from "../configuration.js";

/** Returns `configuration` with each element that differs from `base` only in omitted ids replaced by the original. */
export function restoreIds(configuration: Configuration, base: Configuration): Configuration {
  const { templates, alerts } = configuration;
  const known = new Map(allResources(base).map((resource) => [resource.id, resource]));
  const oldTemplates = new Map((base.templates ?? []).map((template) => [template.id, template]));
  return {
    ...configuration,
    ...restoreSets(configuration, base, ["propertySets", "rscDefaultSets", "opDefaultSets"]),
    nodes: Object.fromEntries(
      Object.entries(configuration.nodes).map(([name, node]) => [
        name,
        { ...node, ...restoreSets(node, base.nodes[name] ?? {}, ["attributeSets", "utilizationSets"]) },
      ]),
    ),
    ...(templates ? { templates: templates.map((each) => restoreBody(each, oldTemplates.get(each.id))) } : {}),
    resources: configuration.resources.map((resource) => restoreResource(resource, known)),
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
  const known = new Map(base.map((item) => [nameOf(item), item]));
  return list.map((item) => {
    const before = known.get(nameOf(item));
    return before !== undefined && isEquivalent(item, before) ? before : item;
  });
}

type SetKey =
  | "propertySets"
  | "rscDefaultSets"
  | "opDefaultSets"
  | "attributeSets"
  | "utilizationSets"
  | "paramSets"
  | "metaSets";
type WithSets = { readonly [K in SetKey]?: readonly AttributeSet[] };

function restoreSets<T extends WithSets>(owner: T, base: WithSets, keys: readonly SetKey[]): WithSets {
  return Object.fromEntries(
    keys.flatMap((key) => {
      const sets = owner[key];
      if (!sets) return [];
      const before = base[key] ?? [];
      return [[key, sets.map((set, index) => restoreSet(set, before, index))]];
    }),
  );
}

function restoreSet(set: AttributeSet, base: readonly AttributeSet[], index: number): AttributeSet {
  const before = set.id ? base.find(({ id }) => id === set.id) : base[index];
  return before && isEquivalent(set, before) ? before : set;
}

function restoreResource(resource: Resource, known: ReadonlyMap<string, Resource>): Resource {
  const before = known.get(resource.id);
  switch (resource.kind) {
    case "primitive":
      return restoreBody(resource, before?.kind === "primitive" ? before : undefined);
    case "group":
      return {
        ...resource,
        ...restoreSets(resource, before?.kind === "group" ? before : {}, ["paramSets", "metaSets"]),
        members: resource.members.map((member) => restoreResource(member, known) as Primitive),
      };
    case "clone":
      return {
        ...resource,
        ...restoreSets(resource, before?.kind === "clone" ? before : {}, ["paramSets", "metaSets"]),
        child: restoreResource(resource.child, known) as typeof resource.child,
      };
  }
}

function restoreBody<T extends Primitive | Template>(body: T, before: T | undefined): T {
  if (!before) return body;
  return {
    ...body,
    ...restoreSets(body, before, ["paramSets", "metaSets", "utilizationSets"]),
    operations: restoreList(
      numberOperations(body.operations),
      numberOperations(before.operations),
      ({ name }) => name,
    ).map(({ operation }) => operation),
  };
}

interface NumberedOperation {
  readonly name: string;
  readonly operation: OperationConfig;
}

/** Operations with the same name and interval are distinguished by their order. */
function numberOperations(operations: readonly OperationConfig[]): readonly NumberedOperation[] {
  const counts = new Map<string, number>();
  return operations.map((operation) => {
    const name = `${operation.name} ${operation.interval}`;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return { name: `${name} ${count}`, operation };
  });
}

/** Deep equality that ignores an id that only one side has. */
function isEquivalent(current: unknown, before: unknown): boolean {
  if (typeof current !== "object" || current === null || typeof before !== "object" || before === null)
    return current === before;
  if (Array.isArray(current) || Array.isArray(before)) return sameList(current, before);
  const [one, other] = [withPlainBoolean(current), withPlainBoolean(before)];
  const keys = new Set([...Object.keys(one), ...Object.keys(other)]);
  return [...keys].every((key) => (key === "id" && !(one.id && other.id)) || isEquivalent(one[key], other[key]));
}

function sameList(current: unknown, before: unknown): boolean {
  if (!Array.isArray(current) || !Array.isArray(before) || current.length !== before.length) return false;
  return current.every((item, index) => isEquivalent(item, before[index]));
}

/** In a rule with one condition, `or` is equivalent to `and`. */
function withPlainBoolean(value: object): Readonly<Record<string, unknown>> {
  const { conditions } = value as { conditions?: unknown };
  return Array.isArray(conditions) && conditions.length === 1 ? { ...value, boolean: "and" } : { ...value };
}
