/**
 * The set-ups of a configuration: the services that `crm setup`, or `setup:` in quorate.yaml, has created.
 *
 * Each resource names its set-up in the meta-attribute `crm-setup`, and its agent tells which part it is. Each option is
 * stored once, in the object that it controls. So no edit, merge or export can make a set-up and its resources disagree.
 */

import { canonicalAddress } from "../../model/ip-address.js";
import { memoize } from "../../model/records.js";
import { shellQuote } from "../../model/shell.js";
import { isAddressAgent } from "../agent-traits.js";
import {
  allResources,
  type Configuration,
  type Constraint,
  type LocationConstraint,
  type Primitive,
  type Resource,
  type Values,
} from "../configuration.js";
import { checkAgentType } from "../health/check-settings.js";
import { effectiveValues, possibleValues } from "../options/attribute-sets.js";
import { changeOptions } from "../options/changes.js";
import { formatSetupOwner, parseSetupOwner, SETUP_META, type SetupOwner } from "./setup-owner.js";
import { isDrbdAgent, isMountAgent, type Placement, readPlacement } from "./storage.js";

/** Any part may be missing, because an administrator can delete it. All lists are in configuration order. */
export interface StoredSetup extends SetupOwner, Placement {
  /** Includes groups, clones and their children. */
  readonly resources: readonly Resource[];
  readonly vips: readonly Primitive[];
  /** The checks that every node runs. */
  readonly checks: readonly Primitive[];
  /** The proxy or the unit. */
  readonly server: Primitive | undefined;
  readonly mounts: readonly Primitive[];
  /** The child of a promotable clone. */
  readonly drbd: Primitive | undefined;
  readonly preference: LocationConstraint | undefined;
}

/**
 * Returns the set-up that the resource belongs to, or undefined. The meta-attribute is not inherited: a member that an
 * administrator adds to the group of a set-up is not part of it.
 */
export function setupOf(resource: Resource): SetupOwner | undefined {
  return readOwner(resource).owner;
}

const readOwner = memoize(({ meta }: Resource) => ({
  owner: parseSetupOwner(effectiveValues(meta)[SETUP_META] ?? ""),
}));

/** Returns the resource as a part of the set-up. The description is only for readers. */
export function withSetupOwner<R extends Resource>(resource: R, owner: SetupOwner): R {
  const set = { [SETUP_META]: formatSetupOwner(owner) };
  return {
    description: `created by crm setup ${shellQuote(owner.kind)}`,
    ...resource,
    meta: changeOptions(resource.meta, { set, remove: [] }),
  };
}

export const listSetups = memoize((configuration: Configuration): readonly StoredSetup[] => {
  const byName = Map.groupBy(allResources(configuration), (resource) => setupOf(resource)?.name);
  const locations = Map.groupBy(
    configuration.constraints.filter((each) => each.kind === "location"),
    ({ id }) => id,
  );
  const byDependent = Map.groupBy(configuration.constraints, dependentOf);
  return [...byName.values()].flatMap((resources) => {
    const owner = resources[0] && setupOf(resources[0]);
    if (!owner) return [];
    const primitives = resources.filter((resource) => resource.kind === "primitive");
    const vips = primitives.filter((primitive) => addressesOf(primitive).length > 0);
    const checks = primitives.filter(({ agent }) => checkAgentType(agent));
    const storage = owner.kind === "service" ? primitives : [];
    const mounts = storage.filter(({ agent }) => isMountAgent(agent));
    const drbd = storage.find(({ agent }) => isDrbdAgent(agent));
    const server = primitives.find((primitive) => ![...vips, ...checks, ...mounts, drbd].includes(primitive));
    const constraints = resources.flatMap(({ id }) => byDependent.get(id) ?? []);
    const placement = readPlacement(owner.name, resources, constraints);
    const preference = locations.get(preferenceId(owner.name))?.[0];
    return { ...owner, resources, vips, checks, server, mounts, drbd, preference, ...placement };
  });
});

/** Returns the resource whose place or start a simple constraint restricts. */
function dependentOf(constraint: Constraint): string | undefined {
  if (constraint.kind === "order") return constraint.then;
  return constraint.kind === "location" || constraint.kind === "colocation" ? constraint.resource : undefined;
}

export function findSetup(configuration: Configuration, name: string): StoredSetup | undefined {
  return indexSetups(configuration).byName.get(name);
}

const indexSetups = memoize((configuration: Configuration) => {
  // An invalid configuration may repeat an id. The first set-up then wins.
  const setups = listSetups(configuration).toReversed();
  return {
    byName: new Map(setups.map((setup) => [setup.name, setup])),
    byResource: new Map(setups.flatMap((setup) => setup.resources.map(({ id }) => [id, setup]))),
  };
});

/** Returns the set-up that the resource is a part of. */
export function setupContaining(configuration: Configuration, id: string): StoredSetup | undefined {
  return indexSetups(configuration).byResource.get(id);
}

export function hasDisk({ mounts, drbd }: StoredSetup): boolean {
  return mounts.length > 0 || drbd !== undefined;
}

export function preferenceId(name: string): string {
  return `${name}-prefer`;
}

/** Returns the addresses that a resource may have on any node, in canonical form. Only an address agent has any. */
export const addressesOf = memoize((resource: Resource): readonly string[] => {
  if (resource.kind !== "primitive" || !isAddressAgent(resource.agent)) return [];
  const possible = (name: string) => possibleValues(resource.params, name).join(" ");
  return addressesIn({ ip: possible("ip"), ipv6addr: possible("ipv6addr") });
});

/** Returns the addresses in the parameters of an address agent, in canonical form. */
export function addressesIn({ ip = "", ipv6addr = "" }: Values): string[] {
  return `${ip} ${ipv6addr}`.split(/[ ,]+/).filter(Boolean).map(canonicalAddress);
}
