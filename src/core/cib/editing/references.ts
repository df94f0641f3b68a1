/**
 * References by id from constraints, tags, fencing levels and ACLs to other objects.
 *
 * One traversal is used to list, rename and remove references. An object that loses a required reference is removed
 * too. A fencing level is removed if it loses any device, because it needs all of them.
 */

import { assertNever } from "../../model/invariant.js";
import { renamePermissionIds } from "../acl/permission.js";
import type {
  AclRole,
  AclTarget,
  Configuration,
  Constraint,
  FencingLevel,
  ResourceSet,
  Tag,
} from "../configuration.js";

/** Maps an id to its new id, or to undefined if the object was removed. */
export type IdMapper = (id: string) => string | undefined;

export function constraintReferences(constraint: Constraint): readonly string[] {
  return collectIds((visit) => rewriteConstraint(constraint, visit));
}

export function levelReferences(level: FencingLevel): readonly string[] {
  return collectIds((visit) => rewriteLevel(level, visit));
}

function collectIds(traverse: (visit: IdMapper) => unknown): readonly string[] {
  const ids: string[] = [];
  traverse((id) => {
    ids.push(id);
    return id;
  });
  return ids;
}

/** Rewrites all references. The resource tree itself is not changed. */
export function rewriteReferences(configuration: Configuration, rename: IdMapper): Configuration {
  const { tags, aclRoles, aclTargets } = configuration;
  return {
    ...configuration,
    constraints: configuration.constraints.flatMap((each) => rewriteConstraint(each, rename) ?? []),
    fencingTopology: configuration.fencingTopology.flatMap((each) => rewriteLevel(each, rename) ?? []),
    ...(tags ? { tags: tags.flatMap((each) => rewriteTag(each, rename) ?? []) } : {}),
    ...(aclRoles ? { aclRoles: aclRoles.map((each) => rewritePermissions(each, rename)) } : {}),
    ...(aclTargets ? { aclTargets: aclTargets.map((each) => rewriteRoles(each, rename)) } : {}),
  };
}

/** Returns undefined if the constraint loses a reference that it needs. */
export function rewriteConstraint(constraint: Constraint, rename: IdMapper): Constraint | undefined {
  switch (constraint.kind) {
    case "location":
      return withFieldsIfDefined({ resource: rename(constraint.resource) }, constraint);
    case "location-rule": {
      const { of } = constraint;
      if (of.kind === "pattern") return constraint;
      if (of.kind === "sets") return withFieldsIfDefined({ of: rewriteSets(of, rename, 1) }, constraint);
      return withFieldsIfDefined({ of: withFieldsIfDefined({ id: rename(of.id) }, of) }, constraint);
    }
    case "colocation":
      return withFieldsIfDefined({ resource: rename(constraint.resource), with: rename(constraint.with) }, constraint);
    case "order":
      return withFieldsIfDefined({ first: rename(constraint.first), then: rename(constraint.then) }, constraint);
    case "colocation-set":
    case "order-set":
      return rewriteSets(constraint, rename, 2);
    case "ticket":
      if (constraint.sets) return rewriteSets({ ...constraint, sets: constraint.sets }, rename, 1);
      return withFieldsIfDefined({ resource: rename(constraint.resource ?? "") }, constraint);
    default:
      return assertNever(constraint);
  }
}

/** Overwrites fields of `target`. Returns undefined if any new value is undefined. */
function withFieldsIfDefined<T extends object, P extends Partial<{ [K in keyof T]: T[K] | undefined }>>(
  fields: P,
  target: T,
): T | undefined {
  return Object.values(fields).includes(undefined) ? undefined : { ...target, ...fields };
}

/** Drops empty sets. Returns undefined if fewer than `minMembers` members remain in total. */
function rewriteSets<T extends { readonly sets: readonly ResourceSet[] }>(
  owner: T,
  rename: IdMapper,
  minMembers: number,
): T | undefined {
  const sets = owner.sets
    .map((set) => ({ ...set, members: set.members.flatMap((id) => rename(id) ?? []) }))
    .filter(({ members }) => members.length > 0);
  return sets.flatMap(({ members }) => members).length < minMembers ? undefined : { ...owner, sets };
}

function rewriteLevel(level: FencingLevel, rename: IdMapper): FencingLevel | undefined {
  const devices = level.devices.flatMap((id) => rename(id) ?? []);
  return devices.length < level.devices.length ? undefined : { ...level, devices };
}

function rewriteTag(tag: Tag, rename: IdMapper): Tag | undefined {
  const members = tag.members.flatMap((id) => rename(id) ?? []);
  return members.length === 0 ? undefined : { ...tag, members };
}

/**
 * Returns the role with the ids in its permissions renamed. Permissions are never removed: one on a deleted object is
 * harmless, and a `deny` must apply if the id is reused.
 */
function rewritePermissions(role: AclRole, rename: IdMapper): AclRole {
  return { ...role, permissions: role.permissions.map((text) => renamePermissionIds(text, (id) => rename(id) ?? id)) };
}

/** Returns the user with its roles renamed or removed. A user who loses all roles stays in the list, with no access. */
function rewriteRoles(target: AclTarget, rename: IdMapper): AclTarget {
  return { ...target, roles: target.roles.flatMap((id) => rename(id) ?? []) };
}
