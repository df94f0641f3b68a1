/** Validates the names that a user typed. An unknown name throws CommandError (exit code 105) with a suggestion. */

import type { Primitive, Resource } from "../../core/cib/configuration.js";
import { allResources, type Configuration, primitivesOf } from "../../core/cib/configuration.js";
import { type FenceDevice, fenceDevices } from "../../core/fencing/device.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import { suggestName } from "../../core/model/nearest-name.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type CommandError, noSuchObject } from "../common/command-error.js";

export function requireNode(state: ClusterState, name: string): NodeName {
  if (Object.hasOwn(state.membership.nodes, name)) return name;
  throw notFoundError(`Node "${name}" is not a cluster node`, name, sortedKeys(state.membership.nodes));
}

export function requireResource(state: ClusterState, id: string): ResourceId {
  const ids = allResources(state.revision.configuration).map((resource) => resource.id);
  if (ids.includes(id)) return id;
  throw notFoundError(`Resource '${id}' not found`, id, ids);
}

/** The definition of a resource at any depth. Undefined for an unknown id. */
export function definitionOf({ revision }: ClusterState, id: string | undefined): Resource | undefined {
  return allResources(revision.configuration).find((resource) => resource.id === id);
}

/** The primitives in a resource, or the resource itself if it is one. Empty for an unknown id. */
export function primitivesIn(state: ClusterState, id: string | undefined): readonly Primitive[] {
  const resource = definitionOf(state, id);
  return resource ? primitivesOf(resource) : [];
}

export function requireDevice({ revision }: ClusterState, id: string): FenceDevice {
  const devices = fenceDevices(revision.configuration);
  const found = devices.find((device) => device.id === id);
  if (found) return found;
  const ids = devices.map((device) => device.id);
  throw notFoundError(`fence device '${id}' not found`, id, ids);
}

/** Also accepts a deleted resource that still has an operation history. */
export function requireResourceOrHistory(state: ClusterState, id: string): ResourceId {
  const records = Object.values(state.status.nodes).flatMap((node) => Object.values(node.operations));
  return records.some((record) => record.resource === id) ? id : requireResource(state, id);
}

/** The IDs of all named objects in the configuration, including ACL users. */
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
