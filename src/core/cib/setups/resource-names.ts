/** Finds the resources that a user means by the name of a set-up, or by an address. */
import { canonicalAddress, parseIpAddress } from "../../model/ip-address.js";
import type { ResourceId } from "../../model/names.js";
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
import { addressesOf, findSetup, listSetups, type StoredSetup } from "./setups.js";

/**
 * The part of a set-up that a command acts on.
 *
 * - `address`: the resource of the address. A name stands for the address that the others follow.
 * - `service`: the same, or its group.
 * - `leader`: the resource whose placement decides that of all addresses.
 * - `server`: the proxy or the unit. A set-up without one has only its address.
 * - `serving`: for a name, everything but the checks. An address stands only for its own resource.
 * - `all`: every resource, at any depth.
 */
export type SetupPart = "address" | "service" | "leader" | "server" | "serving" | "all";

/**
 * Returns the ids of the resources that `word` names: as an id, as the name of a set-up or as an address. An id always
 * means its own resource. A word that means nothing is returned too, for the caller to report.
 */
export function expandResourceName(configuration: Configuration, word: string, part: SetupPart): ResourceId[] {
  if (allResources(configuration).some(({ id }) => id === word)) return [word];
  const named = findSetup(configuration, word);
  const resources = named ? selectPart(named, part) : findByAddress(configuration, word, part);
  return resources.length > 0 ? resources.map(({ id }) => id) : [word];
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

function selectPart({ resources, vips, server }: StoredSetup, part: SetupPart, named?: Primitive): readonly Resource[] {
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
    case "serving":
      return named ? [named] : [...new Set([...vips, ...(server ? [server] : [])].map(outermost))];
    case "all":
      return resources;
  }
}
