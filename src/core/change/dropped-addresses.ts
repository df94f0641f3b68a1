/** Finds the addresses that a change takes away from a service that goes on. */
import { traitsOf } from "../cib/agent-traits.js";
import { type Configuration, primitivesOf } from "../cib/configuration.js";
import { addressesOf, findSetup, listSetups, setupOf } from "../cib/setups/setups.js";
import { activeNodes } from "../health/forecast/forecast.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { findRenamed } from "../resources/scheduler/explain/outages.js";
import type { Consequence } from "./consequence.js";

/**
 * Returns a consequence for each running address resource that gives up addresses while its service continues. The
 * deletion of a whole service is reported as a stop instead, and the change of another agent as a restart.
 */
export function droppedAddresses(current: ClusterView, before: Configuration, after: Configuration): Consequence[] {
  const remaining = addressResources(after);
  const kept = new Set(remaining.flatMap(addressesOf));
  return addressResources(before).flatMap((vip) => {
    const addresses = addressesOf(vip).filter((address) => !kept.has(address));
    const nodes = activeNodes(current, vip.id);
    if (addresses.length === 0 || nodes.length === 0) return [];
    const setup = setupOf(vip);
    const isInSetup = setup !== undefined && findSetup(after, setup.name) !== undefined;
    const goesOn = isInSetup || remaining.some((each) => each.id === vip.id && addressesOf(each).length > 0);
    return goesOn ? { kind: "drop-address", addresses, nodes, isInSetup } : [];
  });
}

/**
 * Returns the served addresses that a set-up takes from another resource. The scheduler orders the release before the
 * claim only if the one resource is deleted and the other is new, as when a set-up is renamed.
 */
export function reassignedAddresses(current: ClusterView, before: Configuration, after: Configuration): Consequence[] {
  const remaining = addressResources(after);
  return addressResources(before)
    .filter(({ id }) => activeNodes(current, id).length > 0)
    .flatMap((donor) => {
      const successor = remaining.find(({ id }) => id === donor.id);
      const kept = successor ? addressesOf(successor) : [];
      const released = addressesOf(donor).filter((address) => !kept.includes(address));
      return remaining.flatMap((taker) => {
        const addresses = addressesOf(taker).filter((address) => released.includes(address));
        const isRenamed = !successor && !current.settings.resourcesById.has(taker.id);
        if (addresses.length === 0 || isRenamed || !setupOf(taker)) return [];
        return { kind: "reassign-address", addresses, from: donor.id, to: taker.id } as const;
      });
    });
}

/**
 * Names the successor in the stops of a deleted set-up, if another one serves all of its addresses in `future`, and in
 * the stop of a primitive that runs there under a new name.
 */
export function withSuccessors(
  consequences: readonly Consequence[],
  before: Configuration,
  future: ClusterView,
): Consequence[] {
  const after = future.input.configuration;
  const deleted = listSetups(before).filter(({ name, vips }) => vips.length > 0 && !findSetup(after, name));
  const renamed = findRenamed(before, after);
  return consequences.map((each) => {
    if (each.kind !== "stop") return each;
    const setup = deleted.find(({ resources }) => resources.some(({ id }) => id === each.resource));
    const renamedTo = renamed.get(each.resource);
    if (!setup) return renamedTo && activeNodes(future, renamedTo).length > 0 ? { ...each, renamedTo } : each;
    const successor = listSetups(after).find(({ vips }) => {
      const served = vips.filter(({ id }) => activeNodes(future, id).length > 0).flatMap(addressesOf);
      return setup.vips.flatMap(addressesOf).every((address) => served.includes(address));
    });
    return successor ? { ...each, successor: successor.name } : each;
  });
}

function addressResources({ resources }: Configuration) {
  return resources.flatMap(primitivesOf).filter(({ agent }) => traitsOf(agent).reloadsAddresses);
}
