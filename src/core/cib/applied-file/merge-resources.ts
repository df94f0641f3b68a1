/** The rules of merge.ts for resources. A command may have put its own into a file's group, or a file's into its own. */
import {
  allResources,
  type Configuration,
  childResources,
  descendantsOf,
  isSameAgent,
  type Primitive,
  type Resource,
} from "../configuration.js";
import { findSetup, listSetups, type StoredSetup } from "../setups/setups.js";
import { resourceKey } from "./declarations.js";
import { interleave, mergeOperations, mergeOptions, type Ownership } from "./merge-options.js";

/** Returns the top-level resources. */
export function mergeResources(ownership: Ownership, wanted: Configuration, current: Configuration): Resource[] {
  const existing = byId(allResources(current));
  const inFile = byId(allResources(wanted));
  const isDropped = (resource: Resource) => !inFile.has(resource.id) && ownership.previous.has(resourceKey(resource));
  const isInOtherFile = (resource: Resource) => ownership.ofOtherFiles.has(resourceKey(resource));
  const superseded = listSetups(current)
    .filter(({ resources }) => !resources.some(isInOtherFile))
    .flatMap((setup) => supersededParts(setup, wanted, isDropped));
  const isForeign = (resource: Resource) =>
    !inFile.has(resource.id) && !isDropped(resource) && !superseded.includes(resource);

  const mergeTree = <R extends Resource>(resource: R): R => {
    const old = existing.get(resource.id);
    const merged = old?.kind === resource.kind ? mergeFields(ownership, resource, old) : resource;
    if (merged.kind === "clone") return { ...merged, child: mergeTree(merged.child) };
    if (merged.kind !== "group") return merged;
    const members = merged.members.map(mergeTree);
    const stays = (member: Primitive) => isForeign(member) || members.some(({ id }) => id === member.id);
    const oldMembers = old?.kind === "group" ? old.members.filter(stays) : [];
    return { ...merged, members: interleave(members, oldMembers, resourceKey) };
  };
  const declared = wanted.resources.map(mergeTree);
  const topLevel = byId(declared);
  const nested = byId(declared.flatMap(descendantsOf));

  /** Returns the successors of an existing resource: itself, its new definition, or the children that outlive it. */
  const successorsOf = (resource: Resource): Resource[] => {
    const children = childResources(resource).flatMap(successorsOf);
    const redefined = topLevel.get(resource.id);
    if (redefined) return [redefined, ...children];
    return isForeign(resource) && !nested.has(resource.id) ? withChildren(resource, children) : children;
  };
  const remaining = current.resources.flatMap(successorsOf);
  const wrapped = byId(remaining.flatMap(descendantsOf));
  const unwrapped = declared.filter(({ id }) => !wrapped.has(id));
  return interleave(withoutSettledDevices(unwrapped, remaining), remaining, resourceKey);
}

/**
 * Returns `declared` without the fence devices that keep their place in `remaining`. A file lists its devices under a key of
 * their own, so it states only their order among each other.
 */
function withoutSettledDevices(declared: readonly Resource[], remaining: readonly Resource[]): readonly Resource[] {
  const devices = declared.filter((each) => each.kind === "primitive" && each.agent.class === "stonith");
  const existing = remaining.filter((each) => devices.includes(each));
  const isSettled = devices.every((each, index) => each === existing[index]);
  return isSettled ? declared.filter((each) => !devices.includes(each)) : declared;
}

/**
 * Returns the resources of a stored set-up that the file replaces or drops. A file declares the addresses, the checks or
 * the mounts of a set-up as one list, and drops a set-up as a whole.
 */
function supersededParts(setup: StoredSetup, wanted: Configuration, isDropped: (part: Resource) => boolean) {
  const declared = findSetup(wanted, setup.name);
  if (!declared) return setup.resources.some(isDropped) ? setup.resources : [];
  const checks = declared.checks.length > 0 ? setup.checks : [];
  const mounts = declared.mounts.length > 0 ? setup.mounts : [];
  return [...setup.vips, ...checks, ...mounts, ...(setup.server ? [setup.server] : [])];
}

function byId(resources: readonly Resource[]): ReadonlyMap<string, Resource> {
  return new Map(resources.map((resource) => [resource.id, resource]));
}

/**
 * Returns the resource with these children, or nothing for a group or clone without any. A group or clone that cannot
 * hold them is replaced by the children themselves.
 */
function withChildren(resource: Resource, children: Resource[]): Resource[] {
  if (resource.kind === "primitive") return [resource];
  const [child] = children;
  if (!child) return [];
  if (resource.kind === "clone")
    return children.length === 1 && child.kind !== "clone" ? [{ ...resource, child }] : children;
  return children.every((each) => each.kind === "primitive") ? [{ ...resource, members: children }] : children;
}

/** Merges everything but the children. `old` is of the same kind. */
function mergeFields<R extends Resource>(ownership: Ownership, wanted: R, old: Resource): R {
  const key = resourceKey(wanted);
  const keptDescription = ownership.previous.has(`${key}/description`) ? undefined : old.description;
  const description = wanted.description ?? keptDescription;
  const arePrimitives = wanted.kind === "primitive" && old.kind === "primitive";
  // The parameters of one agent mean nothing to another.
  const oldParams = arePrimitives && !isSameAgent(wanted.agent, old.agent) ? [] : old.params;
  const params = mergeOptions(ownership, `${key}/params`, wanted.params, oldParams);
  const common = {
    ...wanted,
    ...(description !== undefined && { description }),
    ...(params.length > 0 && { params }),
    meta: mergeOptions(ownership, `${key}/meta`, wanted.meta, old.meta),
  };
  if (wanted.kind !== "primitive" || old.kind !== "primitive") return common;
  const utilization = mergeOptions(ownership, `${key}/utilization`, wanted.utilization, old.utilization);
  return {
    ...common,
    ...(utilization.length > 0 && { utilization }),
    operations: mergeOperations(ownership, key, wanted.operations, old.operations),
  };
}
