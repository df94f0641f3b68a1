/** Validates the names that a user typed. An unknown name throws CommandError (exit code 105) with a suggestion. */

import {
  allResources,
  type Configuration,
  type Primitive,
  primitivesOf,
  type Resource,
} from "../../core/cib/configuration.js";
import { expandResourceName, resourceNames, type SetupPart } from "../../core/cib/setups/resource-names.js";
import { addressesOf, listSetups, type StoredSetup } from "../../core/cib/setups/setups.js";
import { at } from "../../core/model/collections.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import { suggestName } from "../../core/model/nearest-name.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type FenceDevice, fenceDevices } from "../../core/resources/fencing/device.js";
import { type CommandError, noSuchObject, usageError } from "../common/command-error.js";

export function requireNode(state: ClusterState, name: string): NodeName {
  if (Object.hasOwn(state.membership.nodes, name)) return name;
  throw notFoundError(`Node "${name}" is not a cluster node`, name, sortedKeys(state.membership.nodes));
}

/**
 * Returns the id of the resource that `word` names. `word` is an id, the name of a set-up, or an address. Throws a
 * usage error if several resources have that address.
 */
export function requireResource(state: ClusterState, word: string, part: SetupPart = "address"): ResourceId {
  const ids = requireResources(state, word, part);
  if (ids.length > 1) throw usageError(`${word} is ambiguous: specify one of ${ids.join(", ")}`);
  return at(ids, 0);
}

/** Returns the ids of all resources that `word` names (see `requireResource`). A tag stands for its resources. */
export function requireResources(state: ClusterState, word: string, part: SetupPart): ResourceId[] {
  const { configuration } = state.revision;
  const ids = taggedResources(state, word) ?? expandResourceName(configuration, word, part);
  if (definitionOf(state, ids[0])) return ids;
  throw notFoundError(`Resource '${word}' not found`, word, resourceNames(configuration));
}

/** Returns the primitives in the resources that `word` names (see `requireResources`). */
export function requirePrimitives(state: ClusterState, word: string, part: SetupPart): Primitive[] {
  return [...new Set(requireResources(state, word, part).flatMap((id) => primitivesIn(state, id)))];
}

/**
 * Returns the resources of a tag, or undefined if the word is not a tag. Throws if the tag has only other objects, such
 * as constraints.
 */
export function taggedResources(state: ClusterState, word: string): ResourceId[] | undefined {
  const tag = state.revision.configuration.tags?.find(({ id }) => id === word);
  const resources = tag?.members.filter((id) => definitionOf(state, id));
  if (resources?.length === 0) throw noSuchObject(`the tag ${word} contains no resource`);
  return resources;
}

/** Returns the set-up that has `word` as its name or as one of its addresses. Throws CommandError if there is none. */
export function requireSetup({ revision }: ClusterState, word: string): StoredSetup {
  const setups = listSetups(revision.configuration);
  const found = setups.find(
    ({ name, vips }) => name === word || vips.flatMap(addressesOf).includes(canonicalAddress(word)),
  );
  if (found) return found;
  const names = setups.map(({ name }) => name);
  throw noSuchObject(
    `there is no set-up named ${word}${suggestName(word, names)}; the cluster has ${names.join(", ") || "none"}`,
  );
}

/** Returns the definition of a resource at any depth, or undefined for an unknown id. */
export function definitionOf({ revision }: ClusterState, id: string | undefined): Resource | undefined {
  return allResources(revision.configuration).find((resource) => resource.id === id);
}

/** Returns the primitives in a resource, the resource itself if it is a primitive, or nothing for an unknown id. */
export function primitivesIn(state: ClusterState, id: string | undefined): readonly Primitive[] {
  const resource = definitionOf(state, id);
  return resource ? primitivesOf(resource) : [];
}

export function requireDevice({ revision, status }: ClusterState, id: string): FenceDevice {
  const devices = fenceDevices(revision.configuration, status);
  const found = devices.find((device) => device.id === id);
  if (found) return found;
  const ids = devices.map((device) => device.id);
  throw notFoundError(`fence device '${id}' not found`, id, ids);
}

/**
 * Returns the resource's id like `requireResource`, but also accepts a deleted resource that still has an operation
 * history.
 */
export function requireResourceOrHistory(state: ClusterState, id: string, part?: SetupPart): ResourceId {
  const records = Object.values(state.status.nodes).flatMap((node) => Object.values(node.operations));
  return records.some((record) => record.resource === id) ? id : requireResource(state, id, part);
}

/** Returns the IDs of all named objects in the configuration, including ACL users. */
export function objectIds(configuration: Configuration): readonly string[] {
  const { templates = [], tags = [], alerts = [], aclRoles = [], aclTargets = [], constraints } = configuration;
  const nonResources = [...templates, ...tags, ...constraints, ...alerts, ...aclRoles, ...aclTargets];
  return [...allResources(configuration), ...nonResources].map(({ id }) => id);
}

export function unknownObject(id: string, knownNames: readonly string[]): CommandError {
  return notFoundError(`object ${id || "''"} does not exist`, id, knownNames);
}

function notFoundError(text: string, name: string, knownNames: readonly string[]): CommandError {
  return noSuchObject(text + suggestName(name, knownNames));
}
