/** Adds a set-up to a configuration, changes it there, or removes it. Never touches what belongs to something else. */
import { listChecks } from "../../core/cib/checks.js";
import type { Configuration, Constraint, Resource } from "../../core/cib/configuration.js";
import { allResources, childResources, descendantsOf } from "../../core/cib/configuration.js";
import { constraintReferences } from "../../core/cib/editing/references.js";
import { removeObjects } from "../../core/cib/editing/removal.js";
import { effectiveValues, possibleValues } from "../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../core/cib/options/changes.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { buildObjects, preferenceId, type SetupObjects, setupOf } from "./objects.js";
import type { Setup } from "./options.js";

export interface SetupPlan extends Pick<SetupObjects, "vips" | "checks" | "server"> {
  readonly configuration: Configuration;
}

/** An id, an address or a unit belongs to something else. The message ends with the cure. */
export class SetupConflict extends Error {}

/**
 * Idempotent. A pair accepts availability mode, unless `two-node-mode` is `consistency`. Throws SetupConflict, or
 * OverriddenOptionError if an administrator's rule overrides an option.
 */
export function applySetup(current: Configuration, setup: Setup): SetupPlan {
  const existing = resourcesOfSetup(current, setup.name);
  const { resources, constraints, ...parts } = buildObjects(setup, existing);
  const wanted = resources.flatMap((resource) => [resource, ...descendantsOf(resource)]);
  refuseForeignResources(current, setup, existing, wanted);
  const preference = current.constraints.filter(({ id }) => id === preferenceId(setup.name));
  refuseForeignConstraints(current, [...constraints, ...preference], existing);
  const obsolete = existing.filter(({ id }) => !wanted.some((resource) => resource.id === id));
  const base = withoutResources(current, obsolete, setup.prefer === undefined ? preference : []);
  const keepChanges = (constraint: Constraint) => {
    const old = base.constraints.find(({ id }) => id === constraint.id);
    return old?.kind === "location" && constraint.kind === "location"
      ? { ...constraint, ...old, node: constraint.node }
      : (old ?? constraint);
  };
  const isConsistent = effectiveValues(base.properties)["two-node-mode"] === "consistency";
  const configuration = {
    ...base,
    properties: changeOptions(base.properties, { set: isConsistent ? {} : { "two-node-mode": "auto" }, remove: [] }),
    resources: replaceById(base.resources, resources),
    constraints: replaceById(base.constraints, constraints.map(keepChanges)),
  };
  return { configuration, ...parts };
}

/** Also removes the constraints that refer to the set-up. An unknown name changes nothing. */
export function removeSetup(current: Configuration, name: string): Configuration {
  return withoutResources(current, resourcesOfSetup(current, name), []);
}

/** At any depth, in configuration order. */
export function resourcesOfSetup(configuration: Configuration, name: string): Resource[] {
  return allResources(configuration).filter((resource) => setupOf(resource)?.name === name);
}

/** The addresses of an address resource, in canonical form. */
export function addressesOf({ params }: Resource): string[] {
  return [...possibleValues(params, "ip"), ...possibleValues(params, "ipv6addr")]
    .join(" ")
    .split(/[ ,]+/)
    .filter(Boolean)
    .map(canonicalAddress);
}

/** A rule that reads the attribute of a removed check would ban its resource everywhere, so it goes too. */
function withoutResources(current: Configuration, resources: readonly Resource[], constraints: readonly Constraint[]) {
  const ids = [...resources, ...constraints].map(({ id }) => id);
  const rules = listChecks(current).flatMap(({ id, dependents }) => (ids.includes(id) ? dependents : []));
  if (ids.length === 0) return current;
  return removeObjects(current, [...ids, ...rules.map(({ constraint }) => constraint)]).configuration;
}

function refuseForeignResources(
  current: Configuration,
  setup: Setup,
  existing: readonly Resource[],
  wanted: readonly Resource[],
): void {
  const otherKind = existing.map((resource) => setupOf(resource)?.kind).find((kind) => kind !== setup.kind);
  if (otherKind) throw new SetupConflict(`${setup.name} was created by crm setup ${otherKind}: choose another name`);
  const parentIn = (resources: readonly Resource[], id: string) =>
    resources.find((parent) => childResources(parent).some((child) => child.id === id))?.id;
  const all = allResources(current);
  const addresses = setup.families.flatMap((family) => family.addresses);
  for (const resource of all) {
    const { id } = resource;
    const counterpart = wanted.find((each) => each.id === id);
    const parent = parentIn(all, id);
    const isMisplaced = (counterpart || existing.some((each) => each.id === parent)) && parent !== parentIn(wanted, id);
    if (existing.includes(resource)) {
      if (counterpart && isMisplaced)
        throw new SetupConflict(
          `${id} has been moved to another group or clone: change it with \`crm configure edit\``,
        );
      continue;
    }
    if (counterpart && counterpart !== resource)
      throw new SetupConflict(`the resource ${id} was not created by crm setup: choose another name`);
    if (isMisplaced) throw new SetupConflict(`${parent} now consists of ${id}: change it with \`crm configure edit\``);
    const taken = addressesOf(resource).find((address) => addresses.includes(address));
    if (taken) throw new SetupConflict(`${taken} already belongs to the resource ${id}: choose another address`);
    if (setup.kind === "service" && unitOf(resource) === setup.unit)
      throw new SetupConflict(`${setup.unit} already belongs to the resource ${id}: delete that resource first`);
  }
}

function unitOf(resource: Resource): string | undefined {
  const isUnit = resource.kind === "primitive" && ["systemd", "service"].includes(resource.agent.class);
  return isUnit ? resource.agent.type.replace(/\.service$/, "") : undefined;
}

function refuseForeignConstraints(current: Configuration, wanted: readonly Constraint[], own: readonly Resource[]) {
  const isOwn = (constraint: Constraint) => own.some(({ id }) => constraintReferences(constraint).includes(id));
  const foreign = current.constraints.find((each) => wanted.some(({ id }) => id === each.id) && !isOwn(each));
  if (foreign)
    throw new SetupConflict(`the constraint ${foreign.id} was not created by crm setup: choose another name`);
}

/** Replaces the items that have the same ids, in their positions, and appends the others. */
function replaceById<T extends { id: string }>(items: readonly T[], wanted: readonly T[]): T[] {
  const replaced = items.map((item) => wanted.find(({ id }) => id === item.id) ?? item);
  return [...replaced, ...wanted.filter((item) => !replaced.includes(item))];
}
