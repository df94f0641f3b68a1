/**
 * Removes objects from a configuration.
 *
 * The members of a removed group or clone take its place, unless they are removed too. A group or clone that becomes
 * empty is removed. Constraints, tags and fencing levels that are affected are reported to the caller.
 */
import { type Configuration, childResources, formatLevelTarget, type Resource } from "../configuration.js";
import { DEFAULT_SET_IDS, OPTION_SECTIONS, type OptionSection } from "../options/attribute-sets.js";
import { constraintReferences, levelReferences, rewriteReferences } from "./references.js";

const TOPOLOGY_ID = "fencing_topology";

/** Returns the ids by which property sets, defaults and the fencing topology are shown and can be deleted. */
export function sectionIds(configuration: Configuration): readonly string[] {
  const sets = OPTION_SECTIONS.flatMap((section) =>
    configuration[section].map(({ id }) => id || DEFAULT_SET_IDS[section]),
  );
  return [...sets, ...(configuration.fencingTopology.length > 0 ? [TOPOLOGY_ID] : [])];
}

export interface RemovalResult {
  readonly configuration: Configuration;
  /** Groups and clones that were removed because they became empty. */
  readonly emptied: readonly string[];
  /** Objects that were changed or removed because they referred to a removed one, such as `colocation c-web`. */
  readonly referring: readonly string[];
}

/** Removes the objects with these ids, and all references to them. Unknown ids are ignored. */
export function removeObjects(configuration: Configuration, ids: readonly string[]): RemovalResult {
  const removed = new Set(ids);
  const { templates, tags, alerts, aclRoles, aclTargets } = configuration;
  const emptied: string[] = [];
  const resources = configuration.resources.flatMap((resource) => removeFromTree(resource, removed, emptied));
  for (const id of emptied) removed.add(id);
  const remaining: Configuration = {
    ...withoutSections(configuration, removed),
    resources,
    constraints: configuration.constraints.filter(({ id }) => !removed.has(id)),
    ...(templates ? { templates: templates.filter(({ id }) => !removed.has(id)) } : {}),
    ...(tags ? { tags: tags.filter(({ id }) => !removed.has(id)) } : {}),
    ...(alerts ? { alerts: alerts.filter(({ id }) => !removed.has(id)) } : {}),
    ...(aclRoles ? { aclRoles: aclRoles.filter(({ id }) => !removed.has(id)) } : {}),
    ...(aclTargets ? { aclTargets: aclTargets.filter(({ id }) => !removed.has(id)) } : {}),
  };
  return {
    configuration: withoutEmptyLists(rewriteReferences(remaining, (id) => (removed.has(id) ? undefined : id))),
    emptied,
    referring: findReferrers(remaining, removed),
  };
}

function withoutSections(configuration: Configuration, removed: ReadonlySet<string>): Configuration {
  return {
    ...configuration,
    ...filterSections(configuration, (id) => !removed.has(id)),
    ...(removed.has(TOPOLOGY_ID) && { fencingTopology: [] }),
  };
}

/** Returns the property sets and defaults whose ids, as in `sectionIds`, satisfy `isKept`. */
export function filterSections(
  configuration: Configuration,
  isKept: (id: string) => boolean,
): Pick<Configuration, OptionSection> {
  const filter = (section: OptionSection) =>
    configuration[section].filter(({ id }) => isKept(id || DEFAULT_SET_IDS[section]));
  return { properties: filter("properties"), rscDefaults: filter("rscDefaults"), opDefaults: filter("opDefaults") };
}

export function withoutEmptyLists(configuration: Configuration): Configuration {
  const { templates, tags, alerts, aclRoles, aclTargets, ...others } = configuration;
  return {
    ...others,
    ...(templates?.length ? { templates } : {}),
    ...(tags?.length ? { tags } : {}),
    ...(alerts?.length ? { alerts } : {}),
    ...(aclRoles?.length ? { aclRoles } : {}),
    ...(aclTargets?.length ? { aclTargets } : {}),
  };
}

/** Returns the resources that replace `resource`: itself with fewer members, its former members, or none. */
function removeFromTree(resource: Resource, removed: ReadonlySet<string>, emptied: string[]): readonly Resource[] {
  const remainingChildren = childResources(resource).flatMap((child) => removeFromTree(child, removed, emptied));
  if (removed.has(resource.id)) return remainingChildren;
  if (resource.kind === "primitive") return [resource];
  if (remainingChildren.length === 0) {
    emptied.push(resource.id);
    return [];
  }
  if (resource.kind === "group")
    return [{ ...resource, members: remainingChildren.filter((each) => each.kind === "primitive") }];
  const [child] = remainingChildren;
  // A clone has exactly one child, so it cannot hold the members of a removed group.
  if (remainingChildren.length === 1 && (child?.kind === "primitive" || child?.kind === "group"))
    return [{ ...resource, child }];
  emptied.push(resource.id);
  return remainingChildren;
}

function findReferrers(configuration: Configuration, removed: ReadonlySet<string>): readonly string[] {
  const { constraints, tags = [], aclTargets = [], fencingTopology } = configuration;
  const includesRemoved = (ids: readonly string[]) => ids.some((id) => removed.has(id));
  return [
    ...constraints.flatMap((each) =>
      includesRemoved(constraintReferences(each)) ? [`${each.kind.replace(/-.*/, "")} ${each.id}`] : [],
    ),
    ...tags.flatMap(({ id, members }) => (includesRemoved(members) ? [`tag ${id}`] : [])),
    ...aclTargets.flatMap(({ id, roles }) => (includesRemoved(roles) ? [`acl_target ${id}`] : [])),
    ...new Set(
      fencingTopology.flatMap((level) =>
        includesRemoved(levelReferences(level)) ? [`fencing_topology of ${formatLevelTarget(level)}`] : [],
      ),
    ),
  ];
}
