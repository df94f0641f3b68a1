/**
 * The three-way merge of `crm configure apply`: the previous version of a file, its new version and the cluster.
 *
 * The new file sets the value of each item that it declares. Items that only its previous version had are deleted.
 * Everything else stays, unless it refers to something that is deleted.
 *
 * Never: a resource that another file declares is deleted.
 * Never: applying the same file again changes the result.
 */

import { getOwn } from "../../model/records.js";
import { keepAlertUsers } from "../alert-users.js";
import { allResources, type Configuration, type NodeConfig } from "../configuration.js";
import { rewriteReferences } from "../editing/references.js";
import { withoutEmptyLists } from "../editing/removal.js";
import { findCheck } from "../health/checks.js";
import { withoutOperatingState } from "../operating-state.js";
import { listSetups } from "../setups/setups.js";
import { type DeclaredFile, declarationKeys, type ListSection, levelKey, objectKeyOf } from "./declarations.js";
import { mergeList, mergeOptions, type Ownership } from "./merge-options.js";
import { mergeResources } from "./merge-resources.js";
import { exclusiveKeys, type FileIdentity, keysOf } from "./record.js";

/**
 * Returns the cluster's configuration with the file merged into it. The result has only the file's operating state;
 * `keepOperatingState` adds the cluster's. The caller validates it.
 */
export function mergeFile(cluster: Configuration, identity: FileIdentity, file: DeclaredFile): Configuration {
  return merge(cluster, exclusiveKeys(identity), keysOf(identity.others), file);
}

/**
 * Returns the same as `mergeFile`, but without the objects that commands have added. If there are other files, the
 * options of their resources, of the nodes and of the cluster stay, because their services may rely on those.
 */
export function pruneToFile(cluster: Configuration, identity: FileIdentity, file: DeclaredFile): Configuration {
  if (identity.others.length === 0) return file.configuration;
  const ofOtherFiles = keysOf(identity.others);
  const objects = { ...cluster, properties: [], rscDefaults: [], opDefaults: [], nodes: {} };
  const unclaimed = declarationKeys(objects).filter(
    (key) => !ofOtherFiles.has(key) && !ofOtherFiles.has(objectKeyOf(key)),
  );
  return merge(cluster, new Set([...exclusiveKeys(identity), ...unclaimed]), ofOtherFiles, file);
}

function merge(
  cluster: Configuration,
  previous: ReadonlySet<string>,
  ofOtherFiles: ReadonlySet<string>,
  file: DeclaredFile,
): Configuration {
  const ownership = { previous, ofOtherFiles, defaults: new Set(file.defaults) };
  const wanted = keepAlertUsers(cluster, file.configuration, previous);
  const stateless = withoutOperatingState(cluster);
  const mergeObjects = <T extends { readonly id: string }>(
    section: ListSection,
    declared: readonly T[] = [],
    existing: readonly T[] = [],
  ) => mergeList(ownership, declared, existing, ({ id }) => `${section}/${id}`);

  const resources = mergeResources(ownership, wanted, stateless);
  const deleted = referableIds(cluster);
  const tags = mergeObjects("tags", wanted.tags, cluster.tags);
  for (const id of referableIds({ ...wanted, resources, tags })) deleted.delete(id);
  const current = rewriteReferences(stateless, (id) => (deleted.has(id) ? undefined : id));
  const obsoleteRules = rulesOfDeletedChecks(cluster, deleted);
  const constraints = current.constraints.filter(({ id }) => !obsoleteRules.includes(id));
  return withoutEmptyLists({
    ...wanted,
    properties: mergeOptions(ownership, "properties", wanted.properties, current.properties),
    rscDefaults: mergeOptions(ownership, "rscDefaults", wanted.rscDefaults, current.rscDefaults),
    opDefaults: mergeOptions(ownership, "opDefaults", wanted.opDefaults, current.opDefaults),
    nodes: mergeNodes(ownership, wanted.nodes, current.nodes),
    resources,
    constraints: mergeObjects("constraints", wanted.constraints, constraints),
    fencingTopology: mergeList(ownership, wanted.fencingTopology, current.fencingTopology, levelKey),
    templates: mergeObjects("templates", wanted.templates, current.templates),
    tags: mergeObjects("tags", wanted.tags, current.tags),
    alerts: mergeObjects("alerts", wanted.alerts, current.alerts),
    aclRoles: mergeObjects("aclRoles", wanted.aclRoles, current.aclRoles),
    aclTargets: mergeObjects("aclTargets", wanted.aclTargets, current.aclTargets),
  });
}

/** Returns the ids of the constraints that read a deleted check of a set-up. They would ban its address everywhere. */
function rulesOfDeletedChecks(cluster: Configuration, deleted: ReadonlySet<string>): string[] {
  return listSetups(cluster)
    .flatMap(({ checks }) => checks.filter(({ id }) => deleted.has(id)))
    .flatMap(({ id }) => findCheck(cluster, id)?.dependents ?? [])
    .map(({ constraint }) => constraint);
}

function referableIds(configuration: Configuration): Set<string> {
  return new Set([...allResources(configuration), ...(configuration.tags ?? [])].map(({ id }) => id));
}

function mergeNodes(ownership: Ownership, wanted: Configuration["nodes"], current: Configuration["nodes"]) {
  const nodes: Record<string, NodeConfig> = { ...wanted };
  for (const [name, old] of Object.entries(current)) {
    const node = getOwn(wanted, name);
    const attributes = mergeOptions(ownership, `nodes/${name}/attributes`, node?.attributes, old.attributes);
    const utilization = mergeOptions(ownership, `nodes/${name}/utilization`, node?.utilization, old.utilization);
    if (attributes.length + utilization.length > 0)
      nodes[name] = { ...node, attributes, ...(utilization.length > 0 && { utilization }) };
  }
  return nodes;
}
