/** Finds the resources that a user means by the name of a set-up or by an address, and the name that a hint gives them. */
import { canonicalAddress, parseIpAddress } from "../../model/ip-address.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { shellLine } from "../../model/shell.js";
import { isAddressAgent } from "../agent-traits.js";
import {
  allResources,
  type Configuration,
  childResources,
  type Primitive,
  primitivesOf,
  type Resource,
} from "../configuration.js";
import { constraintReferences, rewriteConstraint } from "../editing/references.js";
import { addressesOf, findSetup, listSetups, type StoredSetup, setupContaining } from "./setups.js";

/**
 * The part of a set-up that a command acts on.
 *
 * - `address`: the resource of the address. A name stands for the address that the others follow.
 * - `service`: the same, or its group.
 * - `leader`: the resource whose placement decides that of all addresses.
 * - `server`: the proxy or the unit. A set-up without one has only its address.
 * - `restart`: the proxy, which restarts while the addresses stay. Without a proxy, the addresses or their group.
 * - `serving`: for a name, everything but the checks. An address stands only for its own resource.
 * - `outermost`: the same, followed by the checks.
 * - `all`: every resource, at any depth.
 */
export type SetupPart = "address" | "service" | "leader" | "server" | "restart" | "serving" | "outermost" | "all";

/**
 * Returns the ids of the resources that `word` names: as an id, as the name of a set-up or as an address. A word that
 * means nothing is returned too, for the caller to report.
 */
export function expandResourceName(configuration: Configuration, word: string, part: SetupPart): ResourceId[] {
  const named = setupNamed(configuration, word);
  // Pacemaker's tools ask for `address`, and must get the group whose id they were given.
  if (findResource(configuration, word) && (!named || part === "address")) return [word];
  const resources = named ? selectPart(named, part) : findByAddress(configuration, word, part);
  return resources.length > 0 ? resources.map(({ id }) => id) : [word];
}

/**
 * Returns the set-up that `word` stands for, or undefined. The id of a resource or a tag hides a set-up of that name,
 * unless it is the set-up's own group.
 */
export function setupNamed(configuration: Configuration, word: string): StoredSetup | undefined {
  const setup = findSetup(configuration, word);
  if (!setup || configuration.tags?.some(({ id }) => id === word)) return undefined;
  const namesake = findResource(configuration, word);
  return !namesake || (namesake.kind === "group" && setup.resources.includes(namesake)) ? setup : undefined;
}

/**
 * Returns the word for a resource in an advised command that acts on `part`. That is the name of its set-up if the
 * command then covers the resource, and otherwise `id`.
 */
export function nameInCommand(configuration: Configuration, id: ResourceId, part: SetupPart): string {
  const setup = setupContaining(configuration, id);
  if (!setup || !setupNamed(configuration, setup.name)) return id;
  const covered = selectPart(setup, part).flatMap(primitivesOf);
  const own = setup.resources.filter((each) => each.id === id).flatMap(primitivesOf);
  return own.every((primitive) => covered.includes(primitive)) ? setup.name : id;
}

/**
 * Returns the word for a service in a statement, given one of its resources. That is the name of its set-up, unless the
 * statement may be true of only one of several addresses.
 */
export function nameInStatement(configuration: Configuration, id: ResourceId): string {
  const setup = setupContaining(configuration, id);
  const isOneOfSeveral = setup && setup.vips.length > 1 && setup.vips.some((vip) => vip.id === id);
  return setup && !isOneOfSeveral && setupNamed(configuration, setup.name) ? setup.name : id;
}

/** Returns the command that explains a resource or, with `node`, why it is not there. */
export function whyCommand(configuration: Configuration, id: ResourceId, node?: NodeName): string {
  if (node === undefined) return shellLine(["crm", "why", nameInCommand(configuration, id, "all")]);
  return shellLine(["crm", "why", nameInCommand(configuration, id, "leader"), node]);
}

/** Returns the command that clears the failures of a resource, on `node` or everywhere. */
export function cleanupCommand(configuration: Configuration, id: ResourceId, node?: NodeName): string {
  return shellLine(["crm", "resource", "cleanup", nameInCommand(configuration, id, "all"), ...(node ? [node] : [])]);
}

/** Returns the command that removes the pins and bans of a resource. */
export function clearCommand(configuration: Configuration, id: ResourceId): string {
  return shellLine(["crm", "resource", "clear", nameInCommand(configuration, id, "leader")]);
}

/** Replaces the names of set-ups and the addresses in constraints with ids. Validation reports any other unknown word. */
export function resolveConstraintNames(configuration: Configuration): Configuration {
  const { constraints, tags = [], templates = [] } = configuration;
  const ids = new Set([...allResources(configuration), ...tags, ...templates].map(({ id }) => id));
  const resolve = (word: string) => {
    const matches = ids.has(word) ? [word] : expandResourceName(configuration, word, "leader");
    return matches.length === 1 ? matches[0] : word;
  };
  const resolved = constraints.map((each) =>
    constraintReferences(each).every((id) => ids.has(id)) ? each : (rewriteConstraint(each, resolve) ?? each),
  );
  return { ...configuration, constraints: resolved };
}

/** Returns every word that `expandResourceName` knows. */
export function resourceNames(configuration: Configuration): string[] {
  const ids = allResources(configuration).map(({ id }) => id);
  const setups = listSetups(configuration).map(({ name }) => name);
  const addresses = addressResources(configuration).flatMap(addressesOf).filter(parseIpAddress);
  return [...new Set([...ids, ...setups, ...addresses])];
}

function findResource(configuration: Configuration, id: string): Resource | undefined {
  return allResources(configuration).find((resource) => resource.id === id);
}

function addressResources({ resources }: Configuration): Primitive[] {
  return resources.flatMap(primitivesOf).filter(({ agent }) => isAddressAgent(agent));
}

function findByAddress(configuration: Configuration, address: string, part: SetupPart): Resource[] {
  return addressResources(configuration)
    .filter((vip) => addressesOf(vip).includes(canonicalAddress(address)))
    .flatMap((vip) => {
      const setup = listSetups(configuration).find(({ vips }) => vips.includes(vip));
      return setup ? selectPart(setup, part, vip) : vip;
    });
}

function selectPart(setup: StoredSetup, part: SetupPart, named?: Primitive): readonly Resource[] {
  const { kind, resources, vips, checks, server, mounts, drbd } = setup;
  const leader = vips.find((vip) => !addressesOf(vip)[0]?.includes(":")) ?? vips[0] ?? server;
  if (!leader) return resources;
  const address = named ?? leader;
  const outermost = (child: Resource) => resources.find((each) => childResources(each).includes(child)) ?? child;
  switch (part) {
    case "address":
      return [address];
    case "service":
      return [outermost(address)];
    case "leader":
      return [outermost(leader)];
    case "server":
      return [server ?? address];
    case "restart":
      if (kind === "load-balancer" || named) return selectPart(setup, "server", named);
      return selectPart({ ...setup, drbd: undefined }, "serving");
    case "serving":
      if (named) return [named];
      return [...new Set([...vips, server, ...mounts, drbd].flatMap((each) => (each ? outermost(each) : [])))];
    case "outermost":
      return named ? [named] : [...selectPart(setup, "serving"), ...checks.map(outermost)];
    case "all":
      return resources;
  }
}
