/**
 * Merges one configuration into another, for `load update`. Options and attributes are merged by name. Resources and
 * constraints are replaced by id, and fencing levels by target. Everything else is kept.
 *
 * A resource that the update puts into a group or clone is removed from its old position, so ids stay unique.
 */
import {
  type Configuration,
  descendantsOf,
  formatLevelTarget,
  type Group,
  type NodeConfig,
  type Options,
  type Primitive,
  type Resource,
  type XmlNote,
} from "../../../core/cib/configuration.js";
import {
  DEFAULT_SET_IDS,
  effectiveValues,
  isPlain,
  type OptionSection,
  unlessEmpty,
  withDefaultId,
} from "../../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../../core/cib/options/changes.js";
import { defined } from "../../../formats/common/defined.js";

export function mergeConfiguration(base: Configuration, update: Configuration): Configuration {
  const updatedFencingTargets = new Set(update.fencingTopology.map(formatLevelTarget));
  const mergeSection = (section: OptionSection) =>
    mergeOptions(base[section], update[section], DEFAULT_SET_IDS[section]);
  return {
    properties: mergeSection("properties"),
    rscDefaults: mergeSection("rscDefaults"),
    opDefaults: mergeSection("opDefaults"),
    nodes: mergeNodes(base.nodes, update.nodes),
    resources: mergeResources(base.resources, update.resources),
    constraints: replaceById(base.constraints, update.constraints),
    fencingTopology: [
      ...base.fencingTopology.filter((level) => !updatedFencingTargets.has(formatLevelTarget(level))),
      ...update.fencingTopology,
    ],
    ...defined({
      templates: unlessEmpty(replaceById(base.templates, update.templates)),
      tags: unlessEmpty(replaceById(base.tags, update.tags)),
      alerts: unlessEmpty(replaceById(base.alerts, update.alerts)),
      aclRoles: unlessEmpty(replaceById(base.aclRoles, update.aclRoles)),
      aclTargets: unlessEmpty(replaceById(base.aclTargets, update.aclTargets)),
      xmlNotes: unlessEmpty(mergeNotes(base.xmlNotes, update.xmlNotes)),
    }),
  };
}

/**
 * Returns `base` with `update` applied. Plain options are merged individually into the base. Other sets replace those
 * with the same id.
 */
function mergeOptions(base: Options = [], update: Options = [], defaultId = ""): Options {
  if (isPlain(update)) return changeOptions(base, { set: effectiveValues(update), remove: [] });
  return replaceById(withDefaultId(base, defaultId), update);
}

function mergeNodes(base: Configuration["nodes"], update: Configuration["nodes"]): Configuration["nodes"] {
  const merged = { ...base };
  for (const [name, node] of Object.entries(update)) merged[name] = mergeNode(base[name], node);
  return merged;
}

function mergeNode(base: NodeConfig | undefined, update: NodeConfig): NodeConfig {
  if (!base) return update;
  const utilization = unlessEmpty(mergeOptions(base.utilization, update.utilization));
  return {
    ...base,
    ...update,
    attributes: mergeOptions(base.attributes, update.attributes),
    ...defined({ utilization }),
  };
}

/**
 * Merges the XML details that are kept for round trips (`XmlNote`). The update wins for individual elements, and the
 * base for whole sections.
 */
function mergeNotes(base: readonly XmlNote[] = [], update: readonly XmlNote[] = []): readonly XmlNote[] {
  const notes = new Map(base.map((note) => [note.path, note]));
  for (const note of update) if (!notes.has(note.path) || note.path.split("/").length > 2) notes.set(note.path, note);
  return [...notes.values()];
}

function replaceById<T extends { readonly id: string }>(base: readonly T[] = [], update: readonly T[] = []): T[] {
  const updatesById = new Map(update.map((entry) => [entry.id, entry]));
  const baseIds = new Set(base.map((entry) => entry.id));
  return [
    ...base.map((entry) => updatesById.get(entry.id) ?? entry),
    ...update.filter((entry) => !baseIds.has(entry.id)),
  ];
}

/** Merges each resource only into the trees that share an id with it, so that the time is linear in the update. */
function mergeResources(base: readonly Resource[], update: readonly Resource[]): readonly Resource[] {
  const trees = new Map<string, Resource>();
  const rootsById = new Map<string, Set<string>>();
  const idsOf = (resource: Resource): string[] => [resource, ...descendantsOf(resource)].map(({ id }) => id);
  const store = (tree: Resource): void => {
    trees.set(tree.id, tree);
    for (const id of idsOf(tree)) rootsById.getOrInsertComputed(id, () => new Set()).add(tree.id);
  };
  for (const tree of base) store(tree);
  for (const added of update) {
    const roots = new Set(idsOf(added).flatMap((id) => [...(rootsById.get(id) ?? [])]));
    const merged = withResource(
      [...roots].flatMap((id) => trees.get(id) ?? []),
      added,
    );
    for (const id of roots.difference(new Set(merged.map(({ id }) => id)))) trees.delete(id);
    for (const tree of merged) store(tree);
  }
  return [...trees.values()];
}

function withResource(resources: readonly Resource[], added: Resource): readonly Resource[] {
  if (added.kind === "primitive" || added.kind === "group") {
    const nested = resources.map((resource) => replaceInResource(resource, added));
    if (nested.some((resource, index) => resource !== resources[index])) return nested;
  }
  const descendantIds = new Set(descendantsOf(added).map(({ id }) => id));
  const others = resources.filter(({ id }) => id === added.id || !descendantIds.has(id));
  return replaceById(others, [added]);
}

/** Replaces the member or child that has the id of `added`, if there is one and the nesting is valid. */
function replaceInResource<R extends Resource>(resource: R, added: Primitive | Group): R {
  if (resource.kind === "clone") {
    const child = resource.child.id === added.id ? added : replaceInResource(resource.child, added);
    return child === resource.child ? resource : { ...resource, child };
  }
  if (resource.kind !== "group" || added.kind !== "primitive") return resource;
  const isMember = resource.members.some(({ id }) => id === added.id);
  return isMember ? { ...resource, members: replaceById(resource.members, [added]) } : resource;
}
