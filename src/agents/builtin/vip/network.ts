/** This node's interfaces, addresses and routes at one moment. Each is listed once, when it is first needed. */

import { unlessThrown } from "../../../core/model/invariant.js";
import { type Family, familyOf, hostPrefix, isInNetwork } from "../../../linux/inet.js";
import { ADDRESSES, type ListedAddress } from "../../../linux/netlink/addresses.js";
import { LINKS, type Link, LOOPBACK_INDEX } from "../../../linux/netlink/links.js";
import { MAIN_TABLE, matchingRoute, type Route, routes, routeTo } from "../../../linux/netlink/routes.js";
import { NETLINK_ROUTE, sharedSocket } from "../../../linux/netlink/socket.js";
import { batched } from "../batch.js";
import type { VipSettings } from "./settings.js";

/** An address, with the interface that has it or should have it. */
export interface Assignment {
  readonly link: Link;
  readonly index: number;
  readonly address: string;
  readonly prefix: number;
}

export type PresentAddress = Assignment & ListedAddress;

export class Network {
  private listedLinks: ReadonlyMap<number, Link> | undefined;
  private listedAddresses: readonly PresentAddress[] | undefined;
  private keptAddresses: readonly PresentAddress[] | undefined;
  private readonly listedRoutes = new Map<Family, readonly Route[]>();
  private readonly behindLostLink = new Map<string, boolean>();

  /** Expiring addresses on `lo` are left out by default: for `vip`, they only serve the connections of a drain. */
  constructor(private readonly options = { includesExpiring: false }) {}

  get links(): ReadonlyMap<number, Link> {
    this.listedLinks ??= new Map(
      sharedSocket(NETLINK_ROUTE)
        .dump(LINKS)
        .map((link) => [link.index, link]),
    );
    return this.listedLinks;
  }

  get addresses(): readonly PresentAddress[] {
    this.keptAddresses ??= this.allAddresses.filter(
      (each) => this.options.includesExpiring || !isExpiringOnLoopback(each),
    );
    return this.keptAddresses;
  }

  private get allAddresses(): readonly PresentAddress[] {
    this.listedAddresses ??= sharedSocket(NETLINK_ROUTE)
      .dump(ADDRESSES)
      .flatMap((each) => {
        const link = this.links.get(each.index);
        return link ? [{ ...each, link }] : [];
      });
    return this.listedAddresses;
  }

  link(name: string): Link | undefined {
    return [...this.links.values()].find((link) => link.name === name);
  }

  /**
   * Returns the interface's name, or its parent's if it has the MAC address of a virtual router (RFC 5798, section
   * 7.3).
   */
  baseName({ name, parent = 0, hardware }: Link): string {
    const isVirtualRouter = /^00005e000[12]/.test(hardware?.address.toString("hex") ?? "");
    return (isVirtualRouter && this.links.get(parent)?.name) || name;
  }

  /** Returns whether one of this node's interfaces has the hardware address. */
  hasHardware(address: Buffer): boolean {
    return [...this.links.values()].some(({ hardware }) => hardware?.address.equals(address));
  }

  /** Returns every place where one of the addresses is. */
  holders(addresses: readonly string[]): PresentAddress[] {
    const wanted = new Set(addresses);
    return this.addresses.filter(({ address }) => wanted.has(address));
  }

  /**
   * Returns whether a routed address is on `lo`, so that packets to it stay on this node. The copy that a drain keeps
   * there has no local route.
   */
  hasRoutedAddress(address: string): boolean {
    const isPresent = this.allAddresses.some((each) => each.address === address && isExpiringOnLoopback(each));
    const [route] = (isPresent && unlessThrown(() => sharedSocket(NETLINK_ROUTE).dump(routeTo(address)))) || [];
    return route?.nextHops[0]?.index === LOOPBACK_INDEX;
  }

  /** Returns whether every next hop of the route to the address is on an interface without carrier. */
  isBehindLostLink(address: string): boolean {
    return this.behindLostLink.getOrInsertComputed(address, () => {
      const [route] = unlessThrown(() => sharedSocket(NETLINK_ROUTE).dump(matchingRoute(address))) ?? [];
      return route?.nextHops.every(({ index }) => this.links.get(index)?.state === "no-carrier") ?? false;
    });
  }

  /** Returns whether this node itself would get the packets that it sends to the address. */
  isLocal(address: string): boolean {
    return this.holders([address]).length > 0 || this.hasRoutedAddress(address);
  }

  /**
   * Returns the places where a `vip` resource has the addresses. Other copies belong to someone else, such as a real
   * server on `lo` or a gateway on another network. Without `nic`, every interface counts that a start may have chosen;
   * one that is down has no routes, so the prefix length must tell.
   */
  ownCopies(addresses: readonly string[], { nic, prefix }: Pick<VipSettings, "nic" | "prefix">): PresentAddress[] {
    return this.holders(addresses).filter(({ address, link, prefix: actual }) => {
      if (nic !== undefined) return link.name === nic || this.baseName(link) === nic;
      if (link.index === LOOPBACK_INDEX) return false;
      return actual < hostPrefix(address) || (actual === prefix && link.hardware) || this.localNetwork(address, link);
    });
  }

  /**
   * Returns the narrowest local network that contains the address, on any interface or on the given one. A local
   * network is a route without a gateway, whether the kernel, a DHCP client or a router advertisement created it.
   */
  localNetwork(address: string, link?: Link): { readonly link: Link; readonly prefix: number } | undefined {
    const matches = this.routes(address).flatMap(({ destination, prefix, nextHops: [hop, another] }) => {
      const isNetwork = prefix > 0 && prefix < hostPrefix(address) && !another && !hop?.gateway;
      const device = isNetwork && hop && (!link || link.index === hop.index) ? this.links.get(hop.index) : undefined;
      return device && isInNetwork(address, destination, prefix) ? [{ link: device, prefix }] : [];
    });
    return matches.sort((a, b) => b.prefix - a.prefix)[0];
  }

  /**
   * Returns the interface, other than `lo`, whose own network contains the address. A route through a tunnel does not
   * count.
   */
  connectedLink(address: string): Link | undefined {
    const route = this.routes(address).find(
      ({ isConnected, destination, prefix, nextHops: [hop] }) =>
        isConnected && !hop?.gateway && hop?.index !== LOOPBACK_INDEX && isInNetwork(address, destination, prefix),
    );
    return this.links.get(route?.nextHops[0]?.index ?? 0);
  }

  /** Returns the interface on which the packets for a routed address arrive: that of its network, or of the default route. */
  deliveryLink(address: string): Link | undefined {
    return this.connectedLink(address) ?? this.links.get(this.defaultRoutes(address)[0]?.nextHops[0]?.index ?? 0);
  }

  /**
   * Returns the routes without a gateway on other interfaces, in the family of the address, except those that contain
   * it.
   */
  otherNetworks(address: string, nic: string): Route[] {
    const index = this.link(nic)?.index;
    return this.routes(address).filter(
      ({ destination, prefix, nextHops: [hop] }) =>
        prefix > 0 && hop?.index !== index && !isInNetwork(address, destination, prefix),
    );
  }

  /** Returns the default routes in the family of the address. */
  defaultRoutes(address: string): Route[] {
    return this.routes(address).filter(({ prefix }) => prefix === 0);
  }

  /** Returns the default gateways that the interface has for the family of the address. */
  gateways(address: string, { index }: Link): string[] {
    const hops = this.defaultRoutes(address).flatMap(({ nextHops }) => nextHops);
    return hops.flatMap((hop) => (hop.index === index && hop.gateway ? [hop.gateway] : []));
  }

  /** Drops routes through a gateway at once, except default routes: a router may have a million of them. */
  private routes(address: string): readonly Route[] {
    const family = familyOf(address);
    const { request, decode } = routes(family, "unicast");
    const isKept = (route?: Route) =>
      route?.table === MAIN_TABLE && (route.prefix === 0 || !route.nextHops[0]?.gateway);
    const keep = (route?: Route) => (isKept(route) ? route : undefined);
    return this.listedRoutes.getOrInsertComputed(family, () =>
      sharedSocket(NETLINK_ROUTE).dump({ request, decode: (payload) => keep(decode(payload)) }),
    );
  }
}

function isExpiringOnLoopback({ index, lifetimeSeconds }: PresentAddress): boolean {
  return index === LOOPBACK_INDEX && lifetimeSeconds < Infinity;
}

/** Resolves with a `Network` that concurrent actions share. It shows every change that was made before the call. */
export const readNetwork = batched<void, Network>(() => new Network());
