/** Lists the parts of this node's network that keepalived holds, and removes those that a killed keepalived has left. */

import { type RouteSettings, readRoute } from "../../agents/builtin/route/settings.js";
import {
  describeRoute,
  findIdentical,
  findSameDestination,
  isIdentical,
  OWN_PROTOCOL,
  readRecords,
} from "../../agents/builtin/route/table.js";
import { Network } from "../../agents/builtin/vip/network.js";
import { errorMessage, unlessThrown } from "../../core/model/invariant.js";
import type { Holdings, HoldingsQuery, Leftovers } from "../../core/protocol/holdings.js";
import { AF_INET, AF_INET6, isInNetwork } from "../../linux/inet.js";
import { announceAddresses } from "../../linux/neighbour.js";
import { linkIndex, removeLink } from "../../linux/netlink/links.js";
import { deleteTable, tableNames, transaction } from "../../linux/netlink/nftables.js";
import {
  addRoute,
  ENTRY_TYPES,
  type ListedEntry,
  type RouteEntry,
  removeRoute,
  routeEntries,
} from "../../linux/netlink/route-entries.js";
import { ALL_RULES } from "../../linux/netlink/routes.js";
import { NETLINK_NETFILTER, NETLINK_ROUTE, sharedSocket, throwFirst } from "../../linux/netlink/socket.js";
import { ensureSetting, readSetting } from "../../linux/sysctl.js";
import { type KeepalivedDump, requestDump } from "./keepalived-dump.js";
import { type Directories, findUnmanaged } from "./retirement.js";

/** keepalived marks its routes and rules with 18, or with 112 if it was built before Linux 5.8 assigned that number. */
const KEEPALIVED_PROTOCOLS = [18, 112];
/** The kernel and router advertisements give routes to every interface. */
const AUTOMATIC_PROTOCOLS = [2, 9];
const FIREWALL_FAMILIES = ["ip", "ip6"] as const;

/** `pid` is keepalived's main process, if it runs. */
export async function inspectKeepalived(query: HoldingsQuery, pid: number | undefined): Promise<Holdings> {
  const planned = readPlanned(query);
  const dump = pid === undefined ? undefined : await requestDump(pid);
  const network = new Network();
  const virtual = (dump?.interfaces ?? []).flatMap((name) => network.link(name) ?? []);
  const isVirtual = (index: number | undefined) => virtual.some((link) => link.index === index);
  const linkOf = ({ type, index = 0 }: ListedEntry) =>
    type === ENTRY_TYPES.unicast ? network.links.get(index) : undefined;
  const withRealDevice = (entry: ListedEntry) => {
    const link = linkOf(entry);
    const device = link && network.baseName(link);
    return { ...entry, device, index: device ? linkIndex(device) : entry.index };
  };
  const isPlanned = (entry: ListedEntry) =>
    [...planned.values()].some((each) => isIdentical(each, withRealDevice(entry)));
  const isKeepalived = (entry: ListedEntry) => isKeepalivedRoute(entry, dump);
  const isUnplanned = (entry: ListedEntry) =>
    isKeepalived(entry) ? !isPlanned(entry) : isVirtual(entry.index) && !AUTOMATIC_PROTOCOLS.includes(entry.protocol);
  const addresses = network.addresses.filter(({ address, link, isLinkLocal, lifetimeSeconds }) => {
    if (dump?.addresses.some((each) => each.address === address && each.device === link.name)) return true;
    return isVirtual(link.index) && !isLinkLocal && lifetimeSeconds === Infinity;
  });
  const related = [...planned].map(([id, route]) => ({ id, route, entries: findSameDestination(route) }));
  const ownRoutes = related
    .flatMap(({ entries }) => entries)
    .filter(
      (entry) => !isKeepalived(entry) && !isVirtual(entry.index) && (entry.protocol !== OWN_PROTOCOL || entry.isPart),
    );
  return {
    isListed: dump !== undefined,
    addresses: addresses.map(({ address, prefix, link }) => ({
      address,
      prefix,
      nic: network.baseName(link),
      text: `${address}/${prefix} dev ${link.name}`,
      isOnVirtualInterface: isVirtual(link.index),
    })),
    unplannedRoutes: listRoutes(isUnplanned).map((entry) => ({
      text:
        describeRoute({ ...entry, device: linkOf(entry)?.name }) + (entry.isPart ? " (one of several next hops)" : ""),
      isOnVirtualInterface: isVirtual(entry.index),
    })),
    rules: listRules(),
    interfaces: virtual.map(({ name }) => name),
    firewallTable: findFirewallTables(dump?.firewallTable)[0]?.name,
    planned: Object.fromEntries(
      related.map(({ id, route, entries }) => {
        const isPresent = entries.some((entry) => isIdentical(route, withRealDevice(entry)));
        const distantGateway = isPresent ? undefined : findDistantGateway(route, [...planned.values()]);
        return [id, { text: describeRoute(route), isPresent, distantGateway }];
      }),
    ),
    ownRoutes: [...new Set(ownRoutes.map((entry) => describeRoute(withRealDevice(entry))))],
  };
}

function readPlanned(query: HoldingsQuery): Map<string, RouteSettings> {
  return new Map(
    Object.entries(query).map(([id, values]) => {
      try {
        return [id, readRoute(values)];
      } catch (error) {
        throw new Error(`${id}: ${errorMessage(error)}`);
      }
    }),
  );
}

function findDistantGateway({ gateway, isOnLink }: RouteSettings, planned: readonly RouteEntry[]): string | undefined {
  if (!gateway || isOnLink) return undefined;
  const reaches = (each: RouteEntry) =>
    each.type === ENTRY_TYPES.unicast && !each.gateway && isInNetwork(gateway, each.destination, each.prefix);
  return planned.some(reaches) || listRoutes(reaches).length > 0 ? undefined : gateway;
}

function isKeepalivedRoute(entry: ListedEntry, dump: KeepalivedDump | undefined): boolean {
  const { destination, prefix, gateway, isPart, protocol } = entry;
  // The kernel hides the protocols of the IPv6 routes that it has merged.
  if (isPart && dump && destination.includes(":")) return dump.ipv6Hops.has(`${destination}/${prefix} ${gateway}`);
  return KEEPALIVED_PROTOCOLS.includes(protocol);
}

function listRoutes(isWanted: (entry: ListedEntry) => boolean): ListedEntry[] {
  return ([AF_INET, AF_INET6] as const).flatMap((family) => {
    const { request, decode } = routeEntries(family, () => true);
    const keep = (entries: readonly ListedEntry[] = []) =>
      entries.some(isWanted) ? entries.filter(isWanted) : undefined;
    return sharedSocket(NETLINK_ROUTE)
      .dump({ request, decode: (payload) => keep(decode(payload)) })
      .flat();
  });
}

function listRules(): Holdings["rules"] {
  return sharedSocket(NETLINK_ROUTE)
    .dump(ALL_RULES)
    .filter(({ protocol }) => KEEPALIVED_PROTOCOLS.includes(protocol))
    .map(({ priority, from = "all", to, table }) => ({
      text: `from ${from}${to ? ` to ${to}` : ""}${table ? ` table ${table}` : ""} priority ${priority}`,
    }));
}

function findFirewallTables(name: string | undefined) {
  // A kernel without nftables refuses the request.
  const has = (family: "ip" | "ip6", table: string) =>
    unlessThrown(() => sharedSocket(NETLINK_NETFILTER).dump(tableNames(family)))?.includes(table);
  return FIREWALL_FAMILIES.flatMap((family) => (name && has(family, name) ? { family, name } : []));
}

/**
 * Makes the virtual interfaces answer ARP only for their own addresses. One for IPv6 also answers for the node's, with a
 * MAC address that the peer has too. The ARP requests of the new resources would then cut the nodes off from each other.
 */
export function silenceVirtualInterfaces(): void {
  const network = new Network();
  for (const link of network.links.values()) {
    const setting = `net/ipv4/conf/${link.name}/arp_ignore`;
    if (network.baseName(link) !== link.name && readSetting(setting) === 0) ensureSetting(setting, 1);
  }
}

/** Can be repeated. It does not wait for anything, so no route resource starts or stops meanwhile. */
export function clearKeepalived({ routes, interfaces, firewallTable }: Leftovers, directories: Directories): void {
  if (findUnmanaged("keepalived", directories).length > 0) throw new Error("keepalived is running");
  removeInterfaces(interfaces);
  const started = [...readRecords(directories.temporary).values()];
  for (const route of readPlanned(routes).values()) replaceRoute(route, started);
  const tables = findFirewallTables(firewallTable);
  if (tables.length > 0)
    throwFirst(sharedSocket(NETLINK_NETFILTER).requestAtOnce(transaction(tables.flatMap(deleteTable))));
}

function removeInterfaces(names: readonly string[]): void {
  const before = new Network();
  const links = names.flatMap((name) => before.link(name) ?? []).filter(({ parent }) => parent);
  throwFirst(sharedSocket(NETLINK_ROUTE).request(links.map(({ index }) => removeLink(index))));
  // A virtual interface also answers ARP for the node's own addresses, so neighbours may have its MAC address for them.
  for (const { link, address } of new Network().addresses)
    if (links.some(({ parent }) => parent === link.index)) announceAddresses(link, [address]);
}

/**
 * Removes keepalived's copy of a route. In IPv6, a started resource has been running on that copy, so the same datagram
 * adds the resource's own.
 */
function replaceRoute(route: RouteSettings, started: readonly RouteSettings[]): void {
  const entries = findIdentical(route);
  const removals = entries.flatMap((entry) => KEEPALIVED_PROTOCOLS.map((protocol) => removeRoute(entry, protocol)));
  const index = route.device === undefined ? undefined : linkIndex(route.device);
  const isStarted = started.some((each) => describeRoute(each) === describeRoute(route));
  const addition = isStarted ? [addRoute({ ...route, index }, OWN_PROTOCOL, route.position)] : [];
  const errors = sharedSocket(NETLINK_ROUTE).request([...removals, ...addition]);
  throwFirst(errors.filter((error) => error?.code !== "ESRCH" && error?.code !== "EEXIST"));
}
