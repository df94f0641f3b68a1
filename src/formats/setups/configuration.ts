/** Adds a set-up to a configuration, changes it there, or removes it. Never touches what belongs to something else. */

import {
  allResources,
  type Configuration,
  type Constraint,
  childResources,
  descendantsOf,
  type Resource,
  type Values,
} from "../../core/cib/configuration.js";
import { constraintReferences } from "../../core/cib/editing/references.js";
import { removeObjects } from "../../core/cib/editing/removal.js";
import { CHECK_USER, commandOf, namesRoot } from "../../core/cib/health/check-users.js";
import { attributesReadBy, listChecks } from "../../core/cib/health/checks.js";
import { effectiveValues } from "../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../core/cib/options/changes.js";
import { withUpdatedCheckRules } from "../../core/cib/setups/check-rules.js";
import { formatSetupOwner, SETUP_META } from "../../core/cib/setups/setup-owner.js";
import { addressesOf, findSetup, preferenceId, type StoredSetup, setupOf } from "../../core/cib/setups/setups.js";
import { describeMissingStrict } from "../../core/cib/validation/strict-checks.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { memoize } from "../../core/model/records.js";
import { shellQuote } from "../../core/model/shell.js";
import { buildObjects, type SetupObjects, versionOf, vipId } from "./objects.js";
import type { Setup } from "./options.js";
import { readSetup } from "./stored.js";

export interface SetupPlan extends Pick<SetupObjects, "vips" | "checks" | "server"> {
  readonly configuration: Configuration;
}

/** An id, an address, a unit or the user of a check belongs to something else. The message ends with the cure. */
export class SetupConflict extends Error {}

/**
 * Returns the configuration with the set-up created or updated, and the set-up's parts. It is idempotent. Sets
 * `two-node-mode` to `auto` unless it has a value. Throws SetupConflict, or OverriddenOptionError if an administrator's
 * rule overrides an option.
 */
export function applySetup(current: Configuration, setup: Setup): SetupPlan {
  const stored = findSetup(current, setup.name);
  if (stored) refuseCopies(stored);
  const existing = stored?.resources ?? [];
  const { resources, constraints, ...parts } = buildObjects(stored ? withStoredUsers(setup, stored) : setup, current);
  const wanted = resources.flatMap((resource) => [resource, ...descendantsOf(resource)]);
  refuseForeignResources(current, setup, existing, wanted);
  const preference = current.constraints.filter(({ id }) => id === preferenceId(setup.name));
  refuseForeignConstraints(current, [...constraints, ...preference], existing);
  const obsolete = existing.filter(({ id }) => !wanted.some((resource) => resource.id === id));
  const optional = [...preference, ...(stored?.ties ?? [])];
  const unwanted = optional.filter(({ id }) => !constraints.some((each) => each.id === id));
  const base = withoutResources(current, obsolete, unwanted);
  const keepChanges = (constraint: Constraint) => {
    const old = base.constraints.find(({ id }) => id === constraint.id);
    return old?.kind === "location" && constraint.kind === "location"
      ? { ...constraint, ...old, node: constraint.node }
      : (old ?? constraint);
  };
  const hasMode = "two-node-mode" in effectiveValues(base.properties);
  const configuration = {
    ...base,
    properties: changeOptions(base.properties, { set: hasMode ? {} : { "two-node-mode": "auto" }, remove: [] }),
    resources: placeResources(base.resources, resources),
    constraints: replaceById(base.constraints, constraints.filter((each) => !isReplaced(each, base)).map(keepChanges)),
  };
  const [missing] = parts.checks.flatMap((check) => describeMissingStrict(configuration, check) ?? []);
  if (missing) throw new SetupConflict(missing);
  return { configuration: withUpdatedCheckRules(current, configuration), ...parts };
}

/**
 * Returns the configuration without the set-up and the constraints that refer to it. An unknown name changes nothing.
 * Throws SetupConflict.
 */
export function removeSetup(current: Configuration, name: string): Configuration {
  const stored = findSetup(current, name);
  if (!stored) return current;
  const vipIds = [vipId(name, 4), vipId(name, 6)];
  const detached = allResources(current).find((resource) => vipIds.includes(resource.id) && !setupOf(resource));
  if (detached) {
    const cure = `crm resource meta ${shellQuote(detached.id)} set ${shellQuote(SETUP_META)} ${shellQuote(formatSetupOwner(stored))}`;
    throw new SetupConflict(
      `${detached.id} is not part of ${name}, and would keep running alone: run \`${cure}\` first`,
    );
  }
  return withoutResources(current, stored.resources, []);
}

/** Returns the set-up with the stored user for each command that names none. */
function withStoredUsers(setup: Setup, stored: StoredSetup): Setup {
  const current = readSetup(stored);
  const checks = inheritUsers(setup.checks, current.checks);
  if (setup.kind !== "service" || !setup.unitCheck || !current.unitCheck) return { ...setup, checks };
  const [unitCheck] = inheritUsers([setup.unitCheck], [current.unitCheck]);
  return { ...setup, checks, unitCheck };
}

/**
 * Returns the parameters of the `wanted` checks, with users from the `existing` ones for commands that name none. A
 * command keeps its user in any position, and a new command gets the user of the one that it replaces. Throws
 * SetupConflict if that is ambiguous, or root: the administrator has trusted only the old command with root.
 */
function inheritUsers(wanted: readonly Values[], existing: readonly Values[]): Values[] {
  const commandsMissingFrom = (others: readonly Values[], checks: readonly Values[]) =>
    checks.filter((check) => commandOf(check) && !others.some((other) => commandOf(other) === commandOf(check)));
  const replaced = commandsMissingFrom(wanted, existing);
  const added = commandsMissingFrom(existing, wanted);
  return wanted.map((params, index) => {
    const command = commandOf(params);
    if (command === undefined || params.user) return params;
    const same = [existing[index], ...existing].find((check) => check && commandOf(check) === command);
    const user = same ? same.user : replaced.find((check) => check.user)?.user;
    if (!user) return params;
    const isAmbiguous = added.length > replaced.length || replaced.some((check) => check.user !== user);
    if (!same && (isAmbiguous || namesRoot(user)))
      throw new SetupConflict(
        `a command that runs as ${user.split(" ").join(" or else ")} is replaced: ` +
          `add user=NAME after each new command, such as user=root, or user=${CHECK_USER} for no privileges`,
      );
    return { ...params, user };
  });
}

/** Returns whether a constraint with another id ties the same objects together, as after a rename or a takeover. */
function isReplaced(wanted: Constraint, { constraints }: Configuration): boolean {
  return (
    wanted.kind !== "location" &&
    constraints.some((each) => each.id !== wanted.id && deepEqual(subjectOf(each), subjectOf(wanted)))
  );
}

const subjectOf = memoize((constraint: Constraint) => [
  constraint.kind,
  constraintReferences(constraint),
  attributesReadBy(constraint),
]);

/**
 * Throws SetupConflict if a primitive is marked as a part that the set-up does not have. A definition that was copied
 * with its meta-attributes would be taken for an obsolete part, and deleted.
 */
function refuseCopies({ kind, name, resources, vips, checks, server, mounts, drbd }: StoredSetup): void {
  const firstVips = [4, 6].map((version) => vips.find((vip) => versionOf(vip) === version));
  const parts = [...firstVips, ...checks, ...mounts, drbd, ...(kind === "address" ? [] : [server])];
  const copy = resources.find((resource) => resource.kind === "primitive" && !parts.includes(resource));
  if (copy)
    throw new SetupConflict(
      `${copy.id} is marked as a part of ${name}, which has no such part: delete it, or keep it outside the set-up by deleting its meta-attribute ${SETUP_META}`,
    );
}

/**
 * Returns the configuration without these resources and constraints. A rule that reads the attribute of a removed check
 * would ban its resource everywhere, so it goes too.
 */
function withoutResources(current: Configuration, resources: readonly Resource[], constraints: readonly Constraint[]) {
  const ids = [...resources, ...constraints].map(({ id }) => id);
  if (ids.length === 0) return current;
  const rules = listChecks(current).flatMap(({ id, dependents }) => (ids.includes(id) ? dependents : []));
  return removeObjects(current, [...ids, ...rules.map(({ constraint }) => constraint)]).configuration;
}

function refuseForeignResources(
  current: Configuration,
  setup: Setup,
  existing: readonly Resource[],
  wanted: readonly Resource[],
): void {
  const otherKind = existing.map((resource) => setupOf(resource)?.kind).find((kind) => kind !== setup.kind);
  if (otherKind)
    throw new SetupConflict(`${setup.name} was created by crm setup ${shellQuote(otherKind)}: choose another name`);
  const all = allResources(current);
  const parents = parentIds(all);
  const wantedParents = parentIds(wanted);
  const addresses = setup.families.flatMap((family) => family.addresses);
  for (const resource of all) {
    const { id } = resource;
    const counterpart = wanted.find((each) => each.id === id);
    const parent = parents.get(id);
    const isMisplaced =
      (counterpart || existing.some((each) => each.id === parent)) && parent !== wantedParents.get(id);
    if (existing.includes(resource)) {
      if (counterpart && isMisplaced)
        throw new SetupConflict(
          `${id} has been moved to another group or clone: change it with \`crm configure edit\``,
        );
      continue;
    }
    if (counterpart && counterpart !== resource)
      throw new SetupConflict(
        `the resource ${id} was not created by crm setup, or lacks the meta-attribute ` +
          `${SETUP_META}=${formatSetupOwner(setup)}: choose another name`,
      );
    if (isMisplaced) throw new SetupConflict(`${parent} now consists of ${id}: change it with \`crm configure edit\``);
    const taken = addressesOf(resource).find((address) => addresses.includes(address));
    if (taken) throw new SetupConflict(`${taken} already belongs to the resource ${id}: choose another address`);
    if (setup.kind === "service" && unitOf(resource) === setup.unit)
      throw new SetupConflict(
        `${setup.unit} already belongs to the resource ${id}: choose another unit, or delete that resource first`,
      );
  }
}

/** Returns the id of the group or clone of each child of these resources. */
function parentIds(resources: readonly Resource[]): Map<string, string> {
  return new Map(resources.flatMap((parent) => childResources(parent).map(({ id }) => [id, parent.id])));
}

/** Returns the name of the systemd unit that the resource runs, without `.service`. */
export function unitOf(resource: Resource): string | undefined {
  const isUnit = resource.kind === "primitive" && ["systemd", "service"].includes(resource.agent.class);
  return isUnit ? resource.agent.type.replace(/\.service$/, "") : undefined;
}

function refuseForeignConstraints(current: Configuration, wanted: readonly Constraint[], own: readonly Resource[]) {
  const isOwn = (constraint: Constraint) => own.some(({ id }) => constraintReferences(constraint).includes(id));
  const foreign = current.constraints.find((each) => wanted.some(({ id }) => id === each.id) && !isOwn(each));
  if (foreign)
    throw new SetupConflict(`the constraint ${foreign.id} was not created by crm setup: choose another name`);
}

/**
 * Returns `current` with the top-level resources of a set-up. A new part goes beside the existing ones, where a file with
 * the same options has it. A new set-up goes last.
 */
function placeResources(current: readonly Resource[], parts: readonly Resource[]): Resource[] {
  const placed = current.map((resource) => parts.find(({ id }) => id === resource.id) ?? resource);
  const first = placed.findIndex((resource) => parts.includes(resource));
  let position = first < 0 ? placed.length : first;
  for (const part of parts) {
    if (!placed.includes(part)) placed.splice(position, 0, part);
    position = placed.indexOf(part) + 1;
  }
  return placed;
}

/** Replaces the items that have the same ids, in their positions, and appends the others. */
function replaceById<T extends { id: string }>(items: readonly T[], wanted: readonly T[]): T[] {
  const replaced = items.map((item) => wanted.find(({ id }) => id === item.id) ?? item);
  return [...replaced, ...wanted.filter((item) => !replaced.includes(item))];
}
