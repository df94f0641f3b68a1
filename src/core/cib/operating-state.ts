/**
 * Operating state: the parts of the configuration that commands such as `crm node standby`, `crm resource stop`,
 * `crm resource ban` and `crm backend drain` write. A configuration file rarely has them, and loading one must not undo
 * them. The bans that DRBD adds count too, and no file can end or replace those.
 */

import { parseBoolean } from "../model/boolean.js";
import { getOwn, mapValues } from "../model/records.js";
import { allResources, type Configuration, childResources, type Options, type Resource } from "./configuration.js";
import { isCliConstraint } from "./constraints/cli-constraints.js";
import { isDrbdBan } from "./constraints/drbd-bans.js";
import { mapResources } from "./editing/map-resources.js";
import { isHaproxy, SERVER_STATES } from "./health/server-states.js";
import { definedNames, effectiveValues, possibleValues } from "./options/attribute-sets.js";
import { changeUnconditionalSets } from "./options/changes.js";
import { TRACE, TRACE_DIRECTORY } from "./options/tracing.js";
import { STANDBY_ATTRIBUTES, STANDBY_COMMENT } from "./standby.js";

const STATE_OPTIONS = {
  property: ["maintenance-mode", "stop-all-resources", "unmerged-revisions"],
  node: [...STANDBY_ATTRIBUTES, "maintenance"],
  meta: ["target-role", "is-managed", "maintenance", TRACE, TRACE_DIRECTORY],
  params: [SERVER_STATES],
} as const;

const MAINTENANCE_OPTIONS = ["maintenance-mode", "maintenance", "is-managed"];

/** One piece of operating state. `owner` is a node, a resource or "the cluster". */
type Setting = { readonly owner: string; readonly name: string; readonly value: string } & (
  | { readonly kind: keyof typeof STATE_OPTIONS }
  /** A ban or a pin. `name` is the id of the constraint, and `value` its node. */
  | { readonly kind: "constraint" }
  /** `name` is the id of the constraint. */
  | { readonly kind: "drbd-ban" }
);

export interface KeptState {
  readonly configuration: Configuration;
  /** The state that was carried over, such as `standby=on of lb2`. It lists neither values that restate a default, nor DRBD's bans. */
  readonly kept: readonly string[];
}

/**
 * Adds the operating state of `current` to `wanted`, except where `wanted` names it or lacks its resource.
 *
 * State whose key is in `declared` belongs to the file, and ends when `wanted` lacks it.
 */
export function keepOperatingState(
  current: Configuration,
  wanted: Configuration,
  declared: ReadonlySet<string> = new Set(),
): KeptState {
  const candidates = settingsOf(current).filter((each) => each.kind === "drbd-ban" || !declared.has(keyOf(each)));
  const kept: Setting[] = [];
  const keep = (kind: Setting["kind"], owner: string, options: Options): Options => {
    const missing = candidates.filter(
      (each) =>
        each.kind === kind &&
        each.owner === owner &&
        !definedNames(options).includes(each.name) &&
        !hidesNewValue(each, current, wanted),
    );
    kept.push(...missing);
    const set = Object.fromEntries(missing.map(({ name, value }) => [name, value]));
    return changeUnconditionalSets(options, { set, remove: [] });
  };
  const properties = keep("property", CLUSTER, wanted.properties);
  const nodes = { ...wanted.nodes };
  for (const name of Object.keys(current.nodes)) {
    const node = getOwn(wanted.nodes, name);
    const attributes = keep("node", name, node?.attributes ?? []);
    if (attributes.length > 0) nodes[name] = { ...node, attributes };
  }
  const { resources } = mapResources(wanted, (resource) => {
    const meta = keep("meta", resource.id, resource.meta);
    if (resource.kind !== "primitive" || !isHaproxy(resource)) return { ...resource, meta };
    const template = wanted.templates?.find(({ id }) => id === resource.template);
    if (definedNames(template?.params).includes(SERVER_STATES)) return { ...resource, meta };
    return { ...resource, meta, params: keep("params", resource.id, resource.params) };
  });
  const resourceIds = new Set(allResources(wanted).map(({ id }) => id));
  const bans = current.constraints.filter(isDrbdBan);
  const constraints = wanted.constraints.map((each) => bans.find(({ id }) => id === each.id) ?? each);
  for (const [index, constraint] of current.constraints.entries()) {
    const setting = candidates.find(
      ({ kind, name }) => (kind === "constraint" || kind === "drbd-ban") && name === constraint.id,
    );
    if (!setting || !resourceIds.has(setting.owner) || constraints.some(({ id }) => id === constraint.id)) continue;
    // In its old position, so that an unchanged file changes nothing.
    constraints.splice(index, 0, constraint);
    kept.push(setting);
  }
  return {
    configuration: { ...wanted, properties, nodes, resources, constraints },
    kept: kept.filter((each) => each.kind !== "drbd-ban" && !isNeutral(each)).map(describe),
  };
}

/** Describes the operating state in the configuration, in the form of `KeptState.kept`. */
export function describeOperatingState(configuration: Configuration): string[] {
  return settingsOf(configuration)
    .filter((each) => !isNeutral(each))
    .map(describe);
}

/** Returns the keys of the operating state in `FileRecord.declared`. They include the values. */
export function operatingStateKeys(configuration: Configuration): string[] {
  return settingsOf(configuration).map(keyOf);
}

export function isOperatingStateKey(key: string): boolean {
  return key.startsWith("state/");
}

function keyOf({ kind, owner, name, value }: Setting): string {
  return `state/${kind}/${kind === "property" ? "" : owner}/${name}=${value}`;
}

/** Returns the configuration without the maintenance and unmanaged states, except those that `file` has too. */
export function withoutMaintenance(configuration: Configuration, file: Configuration): Configuration {
  const declared = operatingStateKeys(file);
  const ended = settingsOf(configuration).filter(
    (each) => MAINTENANCE_OPTIONS.includes(each.name) && !declared.includes(keyOf(each)),
  );
  const strip = (kind: Setting["kind"], owner: string, options: Options) => {
    const remove = ended.flatMap((each) => (each.kind === kind && each.owner === owner ? each.name : []));
    return changeUnconditionalSets(options, { set: {}, remove });
  };
  return {
    ...mapResources(configuration, (resource) => ({ ...resource, meta: strip("meta", resource.id, resource.meta) })),
    properties: strip("property", CLUSTER, configuration.properties),
    nodes: mapValues(configuration.nodes, (node, name) => ({
      ...node,
      attributes: strip("node", name, node.attributes),
    })),
  };
}

export function withoutOperatingState(configuration: Configuration): Configuration {
  const strip = (kind: keyof typeof STATE_OPTIONS, options: Options) =>
    changeUnconditionalSets(options, { set: {}, remove: STATE_OPTIONS[kind] });
  return {
    ...mapResources(configuration, (resource) => ({
      ...resource,
      meta: strip("meta", resource.meta),
      ...(resource.kind === "primitive" && isHaproxy(resource) && { params: strip("params", resource.params) }),
    })),
    properties: strip("property", configuration.properties),
    nodes: mapValues(configuration.nodes, (node) => ({ ...node, attributes: strip("node", node.attributes) })),
    constraints: configuration.constraints.filter((each) => !isCliConstraint(each) && !isDrbdBan(each)),
  };
}

const CLUSTER = "the cluster";

function settingsOf(configuration: Configuration): Setting[] {
  const read = (kind: keyof typeof STATE_OPTIONS, owner: string, options: Options | undefined): Setting[] => {
    const values = effectiveValues(options);
    return STATE_OPTIONS[kind].flatMap((name) => {
      const value = getOwn(values, name);
      return value === undefined ? [] : { kind, owner, name, value };
    });
  };
  return [
    ...read("property", CLUSTER, configuration.properties),
    ...Object.entries(configuration.nodes).flatMap(([name, { attributes }]) => read("node", name, attributes)),
    ...allResources(configuration).flatMap((resource) => [
      ...read("meta", resource.id, resource.meta),
      ...(resource.kind === "primitive" && isHaproxy(resource) ? read("params", resource.id, resource.params) : []),
    ]),
    ...configuration.constraints
      .filter(isCliConstraint)
      .map(({ id, resource, node }) => ({ kind: "constraint", owner: resource, name: id, value: node }) as const),
    ...configuration.constraints
      .filter(isDrbdBan)
      .map(({ id, of }) => ({ kind: "drbd-ban", owner: of.id, name: id, value: "" }) as const),
  ];
}

function describe({ kind, owner, name, value }: Setting): string {
  if (kind === "drbd-ban") return `DRBD's ban ${name}`;
  if (kind !== "constraint") return `${name}=${kind === "params" ? `"${value}"` : value} of ${owner}`;
  return name.startsWith("cli-prefer-") ? `the pin of ${owner} to ${value}` : `the ban of ${owner} from ${value}`;
}

/** Returns whether the setting is what a command such as `crm resource start` or `crm node online` leaves behind. */
function isNeutral({ kind, name, value }: Setting): boolean {
  if (kind === "constraint" || kind === "drbd-ban") return false;
  // A comment has no effect of its own.
  if (name === STANDBY_COMMENT) return true;
  if (name === "target-role") return value.toLowerCase() === "started";
  return value === "" || parseBoolean(value) === (name === "is-managed");
}

/**
 * Returns whether a neutral meta-attribute would hide a value that the resource newly inherits. A leftover such as
 * `target-role=Started` must not override what the file now says about the resource's group.
 */
function hidesNewValue(setting: Setting, current: Configuration, wanted: Configuration): boolean {
  if (setting.kind !== "meta" || !isNeutral(setting)) return false;
  const before = inheritedValues(current, setting);
  return inheritedValues(wanted, setting).some((value) => !before.includes(value));
}

function inheritedValues(configuration: Configuration, { owner, name }: Setting): string[] {
  const fromParents = (resource: Resource): Options | undefined => {
    if (resource.id === owner) {
      const templateId = resource.kind === "primitive" ? resource.template : undefined;
      return configuration.templates?.find(({ id }) => id === templateId)?.meta ?? [];
    }
    return childResources(resource).map(fromParents).find(Boolean)?.concat(resource.meta);
  };
  const inherited = configuration.resources.map(fromParents).find(Boolean) ?? [];
  return [...possibleValues([...configuration.rscDefaults, ...inherited], name)];
}
