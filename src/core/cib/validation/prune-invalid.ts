/**
 * Removes the invalid parts of a configuration, for a forced import from another cluster manager. Each pass removes the
 * smallest element that an error refers to (an option, operation, resource or constraint). Later passes remove the
 * elements that depended on it.
 */
import type {
  AttributeSet,
  Configuration,
  NodeConfig,
  OperationConfig,
  Primitive,
  Resource,
  Template,
  Values,
} from "../configuration.js";
import { formatLevelTarget } from "../configuration.js";
import type { Path } from "../path.js";
import type { Issue } from "./issue.js";
import { type ValidationContext, validateConfiguration } from "./validate.js";

export interface PruneResult {
  readonly configuration: Configuration;
  /** The errors that caused removals, in the order in which they were found. */
  readonly removed: readonly Issue[];
}

/** Removes invalid elements until the configuration is valid or a pass makes no progress. */
export function pruneInvalid(configuration: Configuration, context: ValidationContext): PruneResult {
  const removed: Issue[] = [];
  let remaining = configuration;
  for (let before = ""; ; ) {
    const errors = validateConfiguration(remaining, context).filter(({ severity }) => severity === "error");
    // Remove from last to first, so that the list indexes in the remaining paths stay valid.
    const next = errors.reduceRight((pruned, { path }) => removeAt(pruned, path), remaining);
    const found = JSON.stringify(errors);
    if (errors.length === 0 || found === before) return { configuration: remaining, removed };
    before = found;
    removed.push(...errors);
    remaining = next;
  }
}

function removeAt(configuration: Configuration, [section, name = "", ...rest]: Path): Configuration {
  const { nodes, constraints, templates, tags, alerts, aclRoles, aclTargets, fencingTopology } = configuration;
  const subpath = [name, ...rest];
  switch (section) {
    case "properties":
      return { ...configuration, ...optionsWithout(configuration, "properties", "propertySets", subpath) };
    case "rsc_defaults":
      return { ...configuration, ...optionsWithout(configuration, "rscDefaults", "rscDefaultSets", subpath) };
    case "op_defaults":
      return { ...configuration, ...optionsWithout(configuration, "opDefaults", "opDefaultSets", subpath) };
    case "nodes":
      return { ...configuration, nodes: updateEntry(nodes, name, (node) => nodeWithout(node, rest)) };
    case "resources":
      return { ...configuration, resources: updateItem(configuration.resources, subpath, resourceWithout) };
    case "templates":
      return { ...configuration, templates: updateItem(templates ?? [], subpath, bodyWithout) };
    case "alerts":
      return { ...configuration, alerts: (alerts ?? []).filter(({ id }) => id !== name) };
    case "acl_roles":
      return { ...configuration, aclRoles: (aclRoles ?? []).filter(({ id }) => id !== name) };
    case "acl_targets":
      return { ...configuration, aclTargets: (aclTargets ?? []).filter(({ id }) => id !== name) };
    case "tags":
      return { ...configuration, tags: (tags ?? []).filter(({ id }) => id !== name) };
    case "constraints":
      return { ...configuration, constraints: constraints.filter(({ id }) => id !== name) };
    case "fencing_topology":
      return {
        ...configuration,
        fencingTopology: fencingTopology.filter((level) => formatLevelTarget(level) !== name),
      };
    default:
      return configuration;
  }
}

/** Applies `change` to the named entry, and removes the entry if the result is undefined. */
function updateEntry<T>(
  record: Readonly<Record<string, T>>,
  name: string,
  change: (value: T) => T | undefined,
): Readonly<Record<string, T>> {
  return Object.fromEntries(
    Object.entries(record).flatMap(([key, value]): [string, T][] => {
      const after = key === name ? change(value) : value;
      return after === undefined ? [] : [[key, after]];
    }),
  );
}

function updateItem<T extends { readonly id: string }>(
  list: readonly T[],
  [id, ...rest]: Path,
  change: (item: T, rest: Path) => T | undefined,
): readonly T[] {
  return list.flatMap((item) => (item.id === id ? (change(item, rest) ?? []) : [item]));
}

/** Removes one plain value, one value of a set, or a whole set if its rule is invalid. */
function optionsWithout<P extends string, S extends string>(
  owner: { readonly [K in P]?: Values } & { readonly [K in S]?: readonly AttributeSet[] },
  plain: P,
  sets: S,
  [first = "", second]: Path,
): { readonly [K in P | S]?: never } {
  const written: readonly AttributeSet[] | undefined = owner[sets];
  if (second === undefined || !written) {
    const { [first]: _, ...values } = (owner[plain] ?? {}) as Values;
    return { [plain]: values } as never;
  }
  const kept = written.flatMap((set, index) => {
    if (String(index) !== first) return [set];
    const { [second]: _, ...values } = set.values;
    return second === "rule" ? [] : [{ ...set, values }];
  });
  return { [sets]: kept } as never;
}

function nodeWithout(node: NodeConfig, [part, ...rest]: Path): NodeConfig | undefined {
  switch (part) {
    case "attributes":
      return { ...node, ...optionsWithout(node, "attributes", "attributeSets", rest) };
    case "utilization":
      return { ...node, ...optionsWithout(node, "utilization", "utilizationSets", rest) };
    default:
      return undefined;
  }
}

function resourceWithout(resource: Resource, path: Path): Resource | undefined {
  const [part = "", ...rest] = path;
  if (part === "meta") return { ...resource, ...optionsWithout(resource, "meta", "metaSets", rest) };
  if (part === "description") return withoutDescription(resource);
  switch (resource.kind) {
    case "primitive":
      return bodyWithout(resource, path);
    case "group":
      if (part === "params") return { ...resource, ...optionsWithout(resource, "params", "paramSets", rest) };
      return path.length === 0 ? undefined : { ...resource, members: updateItem(resource.members, path, bodyWithout) };
    case "clone": {
      if (part === "params") return { ...resource, ...optionsWithout(resource, "params", "paramSets", rest) };
      const child = resource.child.id === part ? resourceWithout(resource.child, rest) : undefined;
      return child?.kind === "primitive" || child?.kind === "group" ? { ...resource, child } : undefined;
    }
  }
}

function withoutDescription<T extends Resource | Template>(from: T): T {
  const { description: _, ...others } = from;
  return others as T;
}

function bodyWithout<T extends Primitive | Template>(body: T, [part, ...rest]: Path): T | undefined {
  switch (part) {
    case "meta":
      return { ...body, ...optionsWithout(body, "meta", "metaSets", rest) };
    case "params":
      return { ...body, ...optionsWithout(body, "params", "paramSets", rest) };
    case "utilization":
      return { ...body, ...optionsWithout(body, "utilization", "utilizationSets", rest) };
    case "op":
      return { ...body, operations: operationsWithout(body.operations, rest) };
    case "description":
      return withoutDescription(body);
    default:
      return undefined;
  }
}

/** The path starts with the operation's name, followed by an index if several operations have that name. */
function operationsWithout(operations: readonly OperationConfig[], [name, ...rest]: Path): readonly OperationConfig[] {
  const named = operations.filter((operation) => operation.name === name);
  const [number, path] = named.length > 1 ? [Number(rest[0]), rest.slice(1)] : [0, rest];
  return operations.flatMap((operation) =>
    operation === named[number] ? operationWithout(operation, path) : [operation],
  );
}

function operationWithout(operation: OperationConfig, [part, ...rest]: Path): readonly OperationConfig[] {
  if (part === undefined || part === "interval") return [];
  if (part === "params" || part === "meta") {
    const sets = part === "params" ? "paramSets" : "metaSets";
    return [{ ...operation, ...optionsWithout(operation, "options", sets, rest) }];
  }
  const { [part]: _, ...options } = operation.options;
  return [{ ...operation, options }];
}
