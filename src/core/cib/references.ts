/**
 * Where a configuration names its own objects: constraints, tags, fencing levels, templates and access control lists, all by id.
 *
 * One walk serves all who care: `related` reads the ids that it meets, a renaming gives them back changed, a removal gives
 * nothing back for what is gone. What names nothing any more is gone, too; a level of fencing without one of its devices is
 * none, for all of them are needed.
 */

import { assertNever } from "../model/invariant.js";
import { withNewIds } from "./acl-permission.js";
import type { AclRole, AclTarget, Configuration, Constraint, FencingLevel, ResourceSet, Tag } from "./configuration.js";

/** What an object is called from now on; undefined: it is gone. */
export type Renaming = (id: string) => string | undefined;

export function referredBy(constraint: Constraint): readonly string[] {
  return collected((see) => withConstraint(constraint, see));
}

export function referredByLevel(level: FencingLevel): readonly string[] {
  return collected((see) => withLevel(level, see));
}

function collected(walk: (see: Renaming) => unknown): readonly string[] {
  const ids: string[] = [];
  walk((id) => {
    ids.push(id);
    return id;
  });
  return ids;
}

/** All but the tree of resources itself. */
export function withReferences(configuration: Configuration, rename: Renaming): Configuration {
  const { tags, aclRoles, aclTargets } = configuration;
  return {
    ...configuration,
    constraints: configuration.constraints.flatMap((each) => withConstraint(each, rename) ?? []),
    fencingTopology: configuration.fencingTopology.flatMap((each) => withLevel(each, rename) ?? []),
    ...(tags ? { tags: tags.flatMap((each) => withTag(each, rename) ?? []) } : {}),
    ...(aclRoles ? { aclRoles: aclRoles.map((each) => withPermissions(each, rename)) } : {}),
    ...(aclTargets ? { aclTargets: aclTargets.map((each) => withRoles(each, rename)) } : {}),
  };
}

function withConstraint(constraint: Constraint, rename: Renaming): Constraint | undefined {
  switch (constraint.kind) {
    case "location":
      return all({ resource: rename(constraint.resource) }, constraint);
    case "location-rule": {
      const { of } = constraint;
      if (of.kind === "pattern") return constraint;
      if (of.kind === "sets") return all({ of: withSets(of, rename, 1) }, constraint);
      return all({ of: all({ id: rename(of.id) }, of) }, constraint);
    }
    case "colocation":
      return all({ resource: rename(constraint.resource), with: rename(constraint.with) }, constraint);
    case "order":
      return all({ first: rename(constraint.first), then: rename(constraint.then) }, constraint);
    case "colocation-set":
    case "order-set":
      return withSets(constraint, rename, 2);
    case "ticket":
      if (constraint.sets) return withSets({ ...constraint, sets: constraint.sets }, rename, 1);
      return all({ resource: rename(constraint.resource ?? "") }, constraint);
    default:
      return assertNever(constraint);
  }
}

/** Undefined when one of the parts is. */
function all<T extends object, P extends Partial<{ [K in keyof T]: T[K] | undefined }>>(
  parts: P,
  whole: T,
): T | undefined {
  return Object.values(parts).includes(undefined) ? undefined : { ...whole, ...parts };
}

/** `fewest` members make sense; sets that are empty do not. */
function withSets<T extends { readonly sets: readonly ResourceSet[] }>(
  owner: T,
  rename: Renaming,
  fewest: number,
): T | undefined {
  const sets = owner.sets
    .map((set) => ({ ...set, members: set.members.flatMap((id) => rename(id) ?? []) }))
    .filter(({ members }) => members.length > 0);
  return sets.flatMap(({ members }) => members).length < fewest ? undefined : { ...owner, sets };
}

function withLevel(level: FencingLevel, rename: Renaming): FencingLevel | undefined {
  const devices = level.devices.flatMap((id) => rename(id) ?? []);
  return devices.length < level.devices.length ? undefined : { ...level, devices };
}

function withTag(tag: Tag, rename: Renaming): Tag | undefined {
  const members = tag.members.flatMap((id) => rename(id) ?? []);
  return members.length === 0 ? undefined : { ...tag, members };
}

/** Never less of them: a permission about something that is gone grants nothing, and may forbid what comes back by that name. */
function withPermissions(role: AclRole, rename: Renaming): AclRole {
  return { ...role, permissions: role.permissions.map((text) => withNewIds(text, (id) => rename(id) ?? id)) };
}

/** A user without a role may do nothing, and keeps that. */
function withRoles(target: AclTarget, rename: Renaming): AclTarget {
  return { ...target, roles: target.roles.flatMap((id) => rename(id) ?? []) };
}
