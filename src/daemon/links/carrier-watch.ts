/** Detects links whose local interface is down or has no carrier, or whose local address is gone. */
import { canonicalAddress } from "../../core/model/ip-address.js";
import type { NodeName } from "../../core/model/names.js";
import { areIdentical } from "../../core/model/records.js";
import { hostPrefix, isInNetwork } from "../../linux/inet.js";
import type { InterfaceAddress } from "../../linux/netlink/addresses.js";
import type { Link } from "../../linux/netlink/links.js";
import { NetworkMonitor } from "../../linux/netlink/network-monitor.js";
import type { NodeAddresses } from "./node-addresses.js";

export interface CarrierEvents {
  /** Receives the links without carrier whenever that set changes. */
  readonly carriersChanged: (downLinks: readonly number[]) => void;
  /** Called for a change of any interface or address, but not for the renewal of an address's lifetime. */
  readonly networkChanged: (hasSameNetworks: boolean) => void;
  readonly warn: (message: string) => void;
}

interface Listing {
  readonly links: readonly Link[];
  readonly addresses: readonly InterfaceAddress[];
}

/** Returns whether no interface has changed, joined a network or left one. The monitor replaces a link that changes. */
export function haveSameNetworks(before: Listing, after: Listing): boolean {
  return areIdentical(before.links, after.links) && hasNetworksOf(before, after) && hasNetworksOf(after, before);
}

function hasNetworksOf({ addresses }: Listing, other: Listing): boolean {
  return other.addresses.every(
    ({ index, address, prefix }) =>
      prefix === hostPrefix(address) ||
      addresses.some(
        (own) => own.index === index && own.prefix === prefix && isInNetwork(address, own.address, prefix),
      ),
  );
}

export class CarrierWatch {
  private readonly monitor: NetworkMonitor;
  private last: Listing | undefined;
  private downLinks: readonly number[] = [];

  constructor(
    private readonly self: NodeName,
    private nodes: NodeAddresses,
    private readonly events: CarrierEvents,
  ) {
    this.monitor = new NetworkMonitor({
      changed: () => {
        const listing = { links: [...this.monitor.links.values()], addresses: [...this.monitor.addresses] };
        if (this.last) events.networkChanged(haveSameNetworks(this.last, listing));
        this.last = listing;
        this.check();
      },
      failed: ({ message }) => events.warn(`cannot watch the network interfaces: ${message}`),
    });
  }

  setNodes(nodes: NodeAddresses): void {
    this.nodes = nodes;
    if (this.last) setImmediate(() => this.check());
  }

  close(): void {
    this.monitor.close();
  }

  private check(): void {
    const { addresses, links } = this.monitor;
    const usable = [...addresses].filter(({ index }) => links.get(index)?.state === "up");
    const local = new Set(usable.map(({ address }) => canonicalAddress(address)));
    const ownAddresses = this.nodes[this.self]?.addresses ?? [];
    const downLinks = ownAddresses.flatMap((address, link) => (local.has(canonicalAddress(address)) ? [] : [link]));
    if (downLinks.join() === this.downLinks.join()) return;
    this.downLinks = downLinks;
    this.events.carriersChanged(downLinks);
  }
}
