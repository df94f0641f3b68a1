/**
 * Reduces the cluster state to the part that a command needs, so that its time does not grow with the other services.
 *
 * Never: a command gets another answer from the reduced state than from the whole one. A daemon of an earlier version
 * sends the whole state, and so does a CIB file.
 */

import { type Configuration, descendantsOf, EMPTY_CONFIGURATION, primitivesOf } from "../cib/configuration.js";
import { mayReadAttribute } from "../cib/interpreted-attributes.js";
import { expandResourceName } from "../cib/setups/resource-names.js";
import { listSetups } from "../cib/setups/setups.js";
import type { ClusterStatus } from "../cib/status.js";
import { primitiveId, type ResourceId } from "../model/names.js";
import { mapValues, pick } from "../model/records.js";
import type { ClusterState } from "../protocol/client-api.js";

export type StateScope =
  /** The nodes with their attributes, and the options of the cluster. */
  | { readonly kind: "nodes" }
  /** The same, and the whole configuration. */
  | { readonly kind: "configuration" }
  /** The nodes, and as much as `mayReadAttribute` needs for these names. */
  | { readonly kind: "attributes"; readonly names: readonly string[] }
  /** The nodes, and as much as is needed to say where the resources with these names run. */
  | { readonly kind: "locations"; readonly names: readonly string[] };

/** Any user may send a scope, and each name costs a search of the configuration. */
const MAX_NAMES = 16;

export function narrowState(state: ClusterState, scope: StateScope): ClusterState {
  if ("names" in scope && scope.names.length > MAX_NAMES) return state;
  const { configuration } = state.revision;
  const options = {
    ...EMPTY_CONFIGURATION,
    ...pick(configuration, "properties", "nodes", "rscDefaults", "opDefaults"),
  };
  switch (scope.kind) {
    case "nodes":
      return withOnly(state, options);
    case "configuration":
      return withOnly(state, configuration);
    case "attributes":
      return withOnly(
        state,
        scope.names.some((name) => mayReadAttribute(configuration, name)) ? configuration : options,
      );
    case "locations": {
      // Whether a lost node may still run a resource depends on the rest of the configuration, such as its fence devices.
      const isInDoubt = Object.values(state.status.nodes).some(
        (node) => node.state === "lost" || node.state === "unseen",
      );
      const resources = isInDoubt ? undefined : namedResources(configuration, scope.names);
      if (!resources) return state;
      const ids = resources.flatMap(primitivesOf).map(({ id }) => id);
      return withOnly(state, { ...options, ...pick(configuration, "templates", "tags"), resources }, new Set(ids));
    }
  }
}

/**
 * Returns the top-level resources that the words can stand for, with the rest of their set-ups. Undefined if a word
 * names none, because the error suggests a name.
 */
function namedResources(
  configuration: Configuration,
  words: readonly string[],
): Configuration["resources"] | undefined {
  const tags = configuration.tags ?? [];
  const tagged = tags.flatMap(({ id, members }) => (words.includes(id) ? members : []));
  const others = words.filter((word) => !tags.some(({ id }) => id === word));
  const named = new Set([...tagged, ...others.flatMap((word) => expandResourceName(configuration, word, "all"))]);
  const setups = listSetups(configuration).filter(({ resources }) => resources.some(({ id }) => named.has(id)));
  const wanted = new Set([...named, ...setups.flatMap(({ resources }) => resources.map(({ id }) => id))]);
  const missing = new Set(named);
  const roots = configuration.resources.filter((root) => {
    const ids = [root, ...descendantsOf(root)].map(({ id }) => id);
    for (const id of ids) missing.delete(id);
    return ids.some((id) => wanted.has(id));
  });
  return missing.size === 0 ? roots : undefined;
}

/** Returns the state with this configuration, and with the operation history of `primitives` alone. */
function withOnly(
  state: ClusterState,
  configuration: Configuration,
  primitives?: ReadonlySet<ResourceId>,
): ClusterState {
  const { deletions: _deletions, ...rest } = state;
  const { addressHolders: _addressHolders, ...status }: ClusterStatus = state.status;
  const nodes = mapValues(status.nodes, ({ conditions: _conditions, ...node }) => {
    const records = primitives ? Object.entries(node.operations) : [];
    const kept = records.filter(([, { resource }]) => primitives?.has(primitiveId(resource)));
    return { ...node, operations: Object.fromEntries(kept) };
  });
  const revision = { ...pick(state.revision, "version", "author", "time", "comment", "timing"), configuration };
  return { ...rest, revision, status: { ...status, nodes } };
}
