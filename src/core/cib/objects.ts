/** Views a configuration as a flat list of objects, for code that treats all kinds alike. */
import { type Configuration, formatLevelTarget, type Resource } from "./configuration.js";
import { isEquivalent } from "./editing/restore-ids.js";
import { formatPath, type Path } from "./path.js";
import { resourcesWithPaths } from "./validation/resource-paths.js";

interface ConfigurationObject {
  readonly path: Path;
  readonly value: unknown;
}

/**
 * Returns every part of the configuration except the XML notes. A group or clone holds only the ids of its children.
 */
export function configurationObjects(configuration: Configuration): readonly ConfigurationObject[] {
  const { nodes, fencingTopology } = configuration;
  const byId = (section: string, list: readonly { readonly id: string }[] = []) =>
    list.map((value) => ({ path: [section, value.id], value }));
  const sections: Record<Exclude<keyof Configuration, "xmlNotes">, readonly ConfigurationObject[]> = {
    properties: [{ path: ["properties"], value: configuration.properties }],
    rscDefaults: [{ path: ["rsc_defaults"], value: configuration.rscDefaults }],
    opDefaults: [{ path: ["op_defaults"], value: configuration.opDefaults }],
    nodes: Object.entries(nodes).map(([name, value]) => ({ path: ["nodes", name], value })),
    templates: byId("templates", configuration.templates),
    resources: resourcesWithPaths(configuration).map(({ path, resource }) => ({ path, value: ownFields(resource) })),
    constraints: byId("constraints", configuration.constraints),
    fencingTopology: fencingTopology.map((value) => ({
      path: ["fencing_topology", formatLevelTarget(value), String(value.index - 1)],
      value,
    })),
    tags: byId("tags", configuration.tags),
    alerts: byId("alerts", configuration.alerts),
    aclRoles: byId("acl_roles", configuration.aclRoles),
    aclTargets: byId("acl_targets", configuration.aclTargets),
  };
  return Object.values(sections).flat();
}

/** Returns a resource's fields without those of other objects: its children's definitions, and its template's agent. */
function ownFields(resource: Resource): object {
  if (resource.kind === "group") return { ...resource, members: resource.members.map(({ id }) => id) };
  if (resource.kind === "clone") return { ...resource, child: resource.child.id };
  return resource.template === undefined ? resource : { ...resource, agent: undefined };
}

/**
 * Returns the paths of the objects that differ, or that only one configuration has. Ignores what a format may omit: the
 * order of objects, spellings, empty collections, and ids that only one side has.
 */
export function differingObjects(original: Configuration, other: Configuration): readonly Path[] {
  const byPath = (configuration: Configuration) =>
    new Map(configurationObjects(configuration).map((object) => [formatPath(object.path), object]));
  const before = byPath(original);
  const after = byPath(other);
  return [...new Map([...before, ...after])]
    .filter(([key]) => !isEquivalent(withoutEmpty(before.get(key)?.value), withoutEmpty(after.get(key)?.value)))
    .map(([, { path }]) => path);
}

function withoutEmpty(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(withoutEmpty);
  const entries = Object.entries(value)
    .map(([key, child]) => [key, key === "spelling" && typeof child === "object" ? undefined : withoutEmpty(child)])
    .filter(([, child]) => child !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
