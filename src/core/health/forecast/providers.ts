/** Reads the nodes' reports about a provider (cib/health/provider-reports.ts) for the assessment and the forecast. */

import { isProviderAddress } from "../../cib/agent-traits.js";
import { faultsOfKind } from "../../cib/health/node-faults.js";
import { namesNode, newestSighting, providerReport } from "../../cib/health/provider-reports.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import type { Service } from "../../resources/scheduler/services.js";
import { describeFaults } from "./fault-texts.js";
import { faultsOn, isFatal, type LocatedFault } from "./faults.js";
import type { ServiceLocation } from "./service-location.js";

/** Returns the ids of the service's addresses that a provider moves. */
function providerParts({ settings }: ClusterView, { parts }: Service): ResourceId[] {
  return parts.flatMap(({ id }) => {
    const part = settings.resourcesById.get(id);
    return part?.kind === "primitive" && isProviderAddress(part.agent) ? id : [];
  });
}

/**
 * Returns the location of a service as the provider's clients see it. In a planned move, and after a split of a pair, two
 * nodes have the address, and only the one to which the provider delivers counts. Otherwise `location` stands, and
 * `undelivered` says whether the provider has yet to switch.
 */
export function locateByProvider(
  service: Service,
  location: ServiceLocation,
  view: ClusterView,
): ServiceLocation & { readonly undelivered: readonly LocatedFault[] } {
  const addresses = providerParts(view, service);
  if (addresses.length === 0) return { ...location, undelivered: [] };
  const undeliveredOn = (node: NodeName) => faultsOfProvider(view, addresses, node, "undelivered");
  const reached = location.nodes.filter((node) => undeliveredOn(node).length === 0);
  if (reached.length > 0) {
    const faults = location.faults.filter(({ node }) => node === undefined || reached.includes(node));
    return { nodes: reached, faults, undelivered: [] };
  }
  const others = service.parts.filter(({ id }) => !addresses.includes(id));
  const source = view.settings.nodes.find((node) => {
    const deliveries = addresses.map((id) => providerReport(node, id)?.delivery ?? "waiting");
    const isMoving = addresses.some((id) => isMovingFrom(view, id, node.index));
    return isMoving && !deliveries.includes("waiting") && !faultsOn(view, others, node.index).some(isFatal);
  });
  if (source) return { nodes: [source.name], faults: faultsOn(view, others, source.index), undelivered: [] };
  return { ...location, undelivered: location.nodes.flatMap(undeliveredOn) };
}

function isMovingFrom({ observation }: ClusterView, id: ResourceId, node: number): boolean {
  const instances = observation.instancesOf.get(id) ?? [];
  return instances.some(
    ({ migration, danglingSources }) => migration?.source === node || danglingSources.includes(node),
  );
}

function faultsOfProvider(
  { input, settings }: ClusterView,
  addresses: readonly ResourceId[],
  node: NodeName,
  kind: "undelivered" | "no-provider",
): LocatedFault[] {
  const facts = settings.nodesByName.get(node);
  if (!facts) return [];
  return addresses.flatMap((id) =>
    faultsOfKind(input.configuration, facts, kind, id).map((each) => ({ ...each, node })),
  );
}

/** Returns why the provider would not deliver the service's addresses to the node, or undefined if nothing is known. */
export function whyProviderWouldNotSwitch(view: ClusterView, service: Service, node: NodeName): string | undefined {
  const sightingOf = (id: ResourceId) => newestSighting(view.settings.nodes, id);
  const elsewhere = providerParts(view, service).filter((id) => !namesNode(sightingOf(id), node));
  if (elsewhere.some((id) => sightingOf(id)?.owner.kind === "outside"))
    return "a server outside the cluster has the address";
  return describeFaults(faultsOfProvider(view, elsewhere, node, "no-provider")) || undefined;
}

/** Returns whether nothing shows that the provider would accept a call of the node. */
export function isProviderUntested(view: ClusterView, service: Service, node: NodeName): boolean {
  const facts = view.settings.nodesByName.get(node);
  return providerParts(view, service).some((id) => providerReport(facts, id)?.access?.kind !== "works");
}
