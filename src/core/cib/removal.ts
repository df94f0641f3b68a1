/**
 * Removes objects from a configuration.
 *
 * The members of a removed group or clone take its place, unless they are removed too. A group or clone that becomes
 * empty is removed. Constraints, tags and fencing levels that are affected are reported to the caller.
 */
import { type Configuration, type Resource, targetName } from "./configuration.js";
import { FOREMOST_SET } from "./plain-values.js";
import { referredBy, referredByLevel, withReferences } from "./references.js";

const OPTIONS = [
  ["properties", "propertySets", FOREMOST_SET],
  ["rscDefaults", "rscDefaultSets", "rsc-options"],
  ["opDefaults", "opDefaultSets", "op-options"],
] as const;
const TOPOLOGY = "fencing_topology";

/** The ids by which property sets, defaults and the fencing topology are shown and can be deleted. */
export function sectionIds(configuration: Configuration): readonly string[] {
  const sets = OPTIONS.flatMap(([plain, sets, usual]) => {
    if (configuration[sets]) return configuration[sets].map(({ id }) => id || usual);
    return Object.keys(configuration[plain]).length > 0 ? [usual] : [];
  });
  return [...sets, ...(configuration.fencingTopology.length > 0 ? [TOPOLOGY] : [])];
}

export interface Removal {
  readonly configuration: Configuration;
  /** Groups and clones that were removed because they became empty. */
  readonly emptied: readonly string[];
  /** Objects that were changed or removed because they referred to a removed one, such as `colocation c-web`. */
  readonly referring: readonly string[];
}

export function withoutObjects(configuration: Configuration, ids: readonly string[]): Removal {
  const gone = new Set(ids);
  const { templates, tags, alerts, aclRoles, aclTargets } = configuration;
  const emptied: string[] = [];
  const resources = configuration.resources.flatMap((resource) => remaining(resource, gone, emptied));
  for (const id of emptied) gone.add(id);
  const kept: Configuration = {
    ...withoutSections(configuration, gone),
    resources,
    constraints: configuration.constraints.filter(({ id }) => !gone.has(id)),
    ...(templates ? { templates: templates.filter(({ id }) => !gone.has(id)) } : {}),
    ...(tags ? { tags: tags.filter(({ id }) => !gone.has(id)) } : {}),
    ...(alerts ? { alerts: alerts.filter(({ id }) => !gone.has(id)) } : {}),
    ...(aclRoles ? { aclRoles: aclRoles.filter(({ id }) => !gone.has(id)) } : {}),
    ...(aclTargets ? { aclTargets: aclTargets.filter(({ id }) => !gone.has(id)) } : {}),
  };
  return {
    configuration: withoutEmptyLists(withReferences(kept, (id) => (gone.has(id) ? undefined : id))),
    emptied,
    referring: referring(kept, gone),
  };
}

function withoutSections(configuration: Configuration, gone: ReadonlySet<string>): Configuration {
  let rest = gone.has(TOPOLOGY) ? { ...configuration, fencingTopology: [] } : configuration;
  for (const [plain, sets, usual] of OPTIONS) {
    const { [sets]: before, ...others } = rest;
    const left = before?.filter(({ id }) => !gone.has(id || usual)) ?? [];
    if (left.length > 0) rest = { ...others, [sets]: left };
    else if (before || gone.has(usual)) rest = { ...others, [plain]: {} };
  }
  return rest;
}

function withoutEmptyLists(configuration: Configuration): Configuration {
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
function remaining(resource: Resource, gone: ReadonlySet<string>, emptied: string[]): readonly Resource[] {
  const left = below(resource).flatMap((child) => remaining(child, gone, emptied));
  if (gone.has(resource.id)) return left;
  if (resource.kind === "primitive") return [resource];
  if (left.length === 0) {
    emptied.push(resource.id);
    return [];
  }
  if (resource.kind === "group") return [{ ...resource, members: left.filter((each) => each.kind === "primitive") }];
  const [child] = left;
  // A clone has exactly one child, so it cannot hold the members of a removed group.
  if (left.length === 1 && (child?.kind === "primitive" || child?.kind === "group")) return [{ ...resource, child }];
  emptied.push(resource.id);
  return left;
}

function below(resource: Resource): readonly Resource[] {
  if (resource.kind === "group") return resource.members;
  return resource.kind === "clone" ? [resource.child] : [];
}

function referring(configuration: Configuration, gone: ReadonlySet<string>): readonly string[] {
  const { constraints, tags = [], aclTargets = [], fencingTopology } = configuration;
  const refers = (ids: readonly string[]) => ids.some((id) => gone.has(id));
  return [
    ...constraints.flatMap((each) => (refers(referredBy(each)) ? [`${each.kind.replace(/-.*/, "")} ${each.id}`] : [])),
    ...tags.flatMap(({ id, members }) => (refers(members) ? [`tag ${id}`] : [])),
    ...aclTargets.flatMap(({ id, roles }) => (refers(roles) ? [`acl_target ${id}`] : [])),
    ...new Set(
      fencingTopology.flatMap((level) =>
        refers(referredByLevel(level)) ? [`fencing_topology of ${targetName(level)}`] : [],
      ),
    ),
  ];
}
