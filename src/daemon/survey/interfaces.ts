/** Finds the interface that each virtual address has on this node, or would get, and the node's own address there. */
import type { Network, PresentAddress } from "../../agents/builtin/vip/network.js";
import type { NodeSurveyRequest, SurveyedInterface } from "../../core/health/survey/node-survey.js";
import { familyOf, isInNetwork } from "../../linux/inet.js";
import { type Link, LOOPBACK_INDEX } from "../../linux/netlink/links.js";
import { listListeners, socketsByPort } from "./server-sockets.js";

/** Any user can open more ports, so the lowest are kept. */
const MAX_OWN_PORTS = 256;

/** Returns one entry for the addresses that have the same interface, family and own address. */
export function surveyInterfaces(requested: NodeSurveyRequest["addresses"], network: Network): SurveyedInterface[] {
  const virtual = new Set(requested.map(({ address }) => address));
  const placed = requested.flatMap(({ address, nic, isRouted }) => {
    const link = isRouted ? network.deliveryLink(address) : findLink(address, nic, network);
    return link ? { address, link, ownAddress: findOwnAddress(address, link, virtual, network) } : [];
  });
  const listeners = listListeners([...new Set(placed.flatMap(({ ownAddress }) => ownAddress ?? []))]);
  const groups = Map.groupBy(placed, ({ address, link, ownAddress }) =>
    [link.index, familyOf(address), ownAddress].join(),
  );
  return [...groups.values()].flatMap((group) => {
    if (!group[0]) return [];
    const { address, ownAddress } = group[0];
    const ports = ownAddress ? socketsByPort(ownAddress, listeners).map(([port]) => port) : [];
    return {
      addresses: group.map((each) => each.address),
      ...(ownAddress && { ownAddress }),
      ownPorts: ports.sort((a, b) => a - b).slice(0, MAX_OWN_PORTS),
      hasDefaultRoute: hasDefaultRoute(address, virtual, network),
    };
  });
}

/** Follows the rule of the agent `vip`. The macvlan of a virtual router stands for its parent. */
function findLink(address: string, nic: string | undefined, network: Network): Link | undefined {
  const link =
    nic === undefined
      ? (network.ownCopies([address], { nic, prefix: undefined })[0] ?? network.localNetwork(address))?.link
      : network.link(nic);
  return link && link.index !== LOOPBACK_INDEX ? network.link(network.baseName(link)) : undefined;
}

/** Prefers an address in the network of the virtual one, and then one that does not expire. */
function findOwnAddress(address: string, link: Link, virtual: ReadonlySet<string>, network: Network) {
  const candidates = network.addresses.filter(
    (each) =>
      each.index === link.index &&
      familyOf(each.address) === familyOf(address) &&
      !virtual.has(each.address) &&
      !each.isLinkLocal &&
      !each.address.startsWith("169.254."),
  );
  const neighbours = candidates.filter((each) => isInNetworkOf(each, address));
  const preferred = neighbours.length > 0 ? neighbours : candidates;
  return (preferred.find(({ lifetimeSeconds }) => lifetimeSeconds === Infinity) ?? preferred[0])?.address;
}

/** Ignores a route whose source is a virtual address, or whose gateway is only in the network of one. */
function hasDefaultRoute(address: string, virtual: ReadonlySet<string>, network: Network): boolean {
  const needsVirtualAddress = (index: number, gateway: string) => {
    const neighbours = network.addresses.filter((each) => each.index === index && isInNetworkOf(each, gateway));
    return neighbours.length > 0 && neighbours.every((each) => virtual.has(each.address));
  };
  return network
    .defaultRoutes(address)
    .filter(({ source }) => !source || !virtual.has(source))
    .some(({ nextHops }) => nextHops.some(({ index, gateway }) => !gateway || !needsVirtualAddress(index, gateway)));
}

function isInNetworkOf({ address, prefix }: PresentAddress, other: string): boolean {
  return isInNetwork(other, address, prefix);
}
