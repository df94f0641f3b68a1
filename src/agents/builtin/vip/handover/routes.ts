/**
 * The addresses and routes of held addresses.
 *
 * The kernel answers ARP for every address with a route in the `local` table, so a held address has none there. A
 * policy rule that matches only arriving TCP packets selects its route in HOLD_TABLE instead. For ARP, NDP, UDP and
 * local programs the address is therefore remote, and it stays remote if any rule is lost.
 */

import type { Address, Forward, Hold, Placement } from "../../../../core/addresses/handover/state.js";
import { at } from "../../../../core/model/collections.js";
import type { Millis } from "../../../../core/model/duration.js";
import { AF_INET, AF_INET6, familyOf, hostPrefix, isInNetwork } from "../../../../linux/inet.js";
import { solicitWithoutLinkLocal } from "../../../../linux/neighbour.js";
import { removeAddress, setAddress } from "../../../../linux/netlink/addresses.js";
import { LOOPBACK_INDEX } from "../../../../linux/netlink/links.js";
import { NEIGHBOURS, removeNeighbour, setNeighbourState, useNeighbour } from "../../../../linux/netlink/neighbours.js";
import {
  addRule,
  LOCAL_TABLE,
  RULES,
  type RuleDefinition,
  removeLocalRoute,
  removeRule,
  routes,
  setLocalRoute,
} from "../../../../linux/netlink/routes.js";
import { NETLINK_ROUTE, sharedSocket, throwFirst } from "../../../../linux/netlink/socket.js";
import type { Assignment, Network } from "../network.js";

/** `ip -4 route show table 5405` and `ip -6 route show table 5405` list the addresses being drained on a node. */
const HOLD_TABLE = 5405;
const TCP = 6;
/** Leaves the drain process time to reset the connections before the kernel removes the address. */
const LIFETIME_MARGIN_S = 5;

/**
 * Returns this node's own address on the interface of a virtual address. The result is undefined if there is none, or
 * if the route to the network would disappear together with the virtual addresses. `virtual` includes the addresses of
 * other resources, which may leave during the drain.
 */
export function findNextHop(held: Assignment, virtual: ReadonlySet<Address>, network: Network): Address | undefined {
  const family = familyOf(held.address);
  const own = network.addresses.filter(
    ({ index, address }) => index === held.index && !virtual.has(address) && familyOf(address) === family,
  );
  const inNetwork = own.find(({ address, prefix }) => isInNetwork(held.address, address, prefix));
  if (!inNetwork && held.prefix !== hostPrefix(held.address)) return undefined;
  return (own.find(({ isLinkLocal }) => family !== AF_INET && isLinkLocal) ?? inNetwork ?? own[0])?.address;
}

export function addRoutes(holds: readonly Hold[], network: Network, now: Millis): void {
  const kernel = sharedSocket(NETLINK_ROUTE);
  const requests = holds.flatMap((hold) => {
    const lifetimeSeconds = Math.ceil((hold.deadline - now) / 1000) + LIFETIME_MARGIN_S;
    // IPv4 sockets can send only from an address that is on some interface. IPv6 sockets do not care.
    const source = onLoopback(hold).flatMap((each) => [
      setAddress(each, { lifetimeSeconds, hasHostScope: true }),
      removeLocalRoute(each.address, LOCAL_TABLE),
    ]);
    return [...source, setLocalRoute(hold.address, HOLD_TABLE), ...policyRules(hold).map(addRule)];
  });
  throwFirst(kernel.request(requests));
  // An entry from an earlier move would send relayed packets to a node that does not have the address yet.
  kernel.request(holds.map(({ address, nic }) => removeNeighbour({ address, index: network.link(nic)?.index ?? 0 })));
}

/** Ignores what is already gone. */
export function removeRoutes(holds: readonly Placement[]): void {
  sharedSocket(NETLINK_ROUTE).request(
    holds.flatMap((hold) => [
      ...policyRules(hold).map(removeRule),
      removeLocalRoute(hold.address, HOLD_TABLE),
      ...onLoopback(hold).map(removeAddress),
    ]),
  );
}

/** Returns the addresses whose connections this node is draining. */
export function listDrainedAddresses(): Address[] {
  const local = ([AF_INET, AF_INET6] as const).flatMap((family) =>
    sharedSocket(NETLINK_ROUTE).dump(routes(family, "local")),
  );
  return local.filter(({ table }) => table === HOLD_TABLE).map(({ destination }) => destination);
}

/**
 * Returns the placements that `removeRoutes` needs to remove the routes and rules of all holds, even of incomplete
 * ones.
 */
export function listHeldPlacements(): Placement[] {
  const rules = sharedSocket(NETLINK_ROUTE)
    .dump(RULES)
    .filter(({ table }) => table === HOLD_TABLE);
  return [
    ...rules.map(({ to, arrivingOn }) => ({ address: to, nic: arrivingOn })),
    ...listDrainedAddresses().map((address) => ({ address, nic: "lo" })),
  ];
}

/** Removes the routes that would make this node answer ARP for the addresses on `lo`, if there are any. */
export function removeLoopbackRoutes(addresses: readonly Address[]): void {
  const ipv4 = addresses.filter((address) => familyOf(address) === AF_INET);
  sharedSocket(NETLINK_ROUTE).request(ipv4.map((address) => removeLocalRoute(address, LOCAL_TABLE)));
}

/**
 * Returns the holds for which a network restart has removed a rule or route, or has restored the route that answers
 * ARP.
 */
export function findMisrouted(holds: readonly Hold[]): Hold[] {
  if (holds.length === 0) return [];
  const kernel = sharedSocket(NETLINK_ROUTE);
  const rules = kernel.dump(RULES).filter(({ table }) => table === HOLD_TABLE);
  const families = new Set(holds.map(({ address }) => familyOf(address)));
  const local = [...families].flatMap((family) => kernel.dump(routes(family, "local")));
  return holds.filter(({ address, nic }) => {
    const own = local.filter(({ destination, prefix }) => destination === address && prefix === hostPrefix(address));
    const hasRule = rules.some(({ to, arrivingOn }) => to === address && arrivingOn === nic);
    return !hasRule || own.length !== 1 || own[0]?.table !== HOLD_TABLE;
  });
}

/**
 * Starts a probe of each next hop, because the kernel would trust a dead neighbour's entry for up to a minute. Returns the
 * forwards whose next hop is unresolved so far.
 */
export function probeNextHops(forwards: readonly Forward[], network: Network): Forward[] {
  if (forwards.length === 0) return [];
  const kernel = sharedSocket(NETLINK_ROUTE);
  const entries = kernel.dump(NEIGHBOURS);
  const byNextHop = Map.groupBy(forwards, ({ nextHop, nic }) => `${nextHop} ${nic}`);
  const unresolved = [...byNextHop.values()].filter((group) => {
    const { nextHop: address, nic } = at(group, 0);
    const neighbour = { address, index: network.link(nic)?.index ?? 0 };
    const state =
      entries.find((entry) => entry.address === address && entry.index === neighbour.index)?.state ?? "none";
    const isUnresolved = ["none", "incomplete", "failed"].includes(state);
    if (isUnresolved) kernel.request([useNeighbour(neighbour)]);
    else if (["reachable", "stale", "delay"].includes(state)) kernel.request([setNeighbourState(neighbour, "probe")]);
    return isUnresolved;
  });
  solicitPending(forwards, network);
  return unresolved.flat();
}

/** Completes the kernel's pending IPv6 resolutions on the interfaces of a handover: next hops, clients and routers. */
export function solicitPending(placements: readonly Placement[], network: Network): void {
  const ipv6 = placements.filter(({ address }) => familyOf(address) === AF_INET6);
  if (ipv6.length === 0) return;
  const indexes = new Set(ipv6.map(({ nic }) => network.link(nic)?.index));
  const entries = sharedSocket(NETLINK_ROUTE).dump(NEIGHBOURS);
  solicitWithoutLinkLocal(
    entries.filter(({ index, state }) => indexes.has(index) && ["incomplete", "probe"].includes(state)),
  );
}

function onLoopback({ address }: Placement) {
  return familyOf(address) === AF_INET ? [{ index: LOOPBACK_INDEX, address, prefix: 32 }] : [];
}

/**
 * Returns the routing rules that send TCP for a held address to the hold table. The second rule keeps the connections
 * that local programs had already opened to the address.
 */
function policyRules({ address, nic }: Placement): readonly RuleDefinition[] {
  const common = { priority: 1, to: address, protocol: TCP, table: HOLD_TABLE };
  return [
    { ...common, arrivingOn: nic },
    { ...common, arrivingOn: "lo", from: address },
  ];
}
