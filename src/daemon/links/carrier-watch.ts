/** Detects links whose local interface is down or has no carrier, or whose local address is gone. */
import { canonicalAddress } from "../../core/model/ip-address.js";
import type { NodeName } from "../../core/model/names.js";
import { NetworkMonitor } from "../../linux/netlink/network-monitor.js";
import type { NodeAddresses } from "./node-addresses.js";

export interface CarrierEvents {
  /** Receives the links without carrier whenever that set changes. */
  readonly carriersChanged: (downLinks: readonly number[]) => void;
  /** Called for a change of any interface or address, but not for the renewal of an address's lifetime. */
  readonly networkChanged: () => void;
  readonly warn: (message: string) => void;
}

export class CarrierWatch {
  private readonly monitor: NetworkMonitor;
  private isListed = false;
  private downLinks: readonly number[] = [];

  constructor(
    private readonly self: NodeName,
    private nodes: NodeAddresses,
    private readonly events: CarrierEvents,
  ) {
    this.monitor = new NetworkMonitor({
      changed: () => {
        if (this.isListed) events.networkChanged();
        this.isListed = true;
        this.check();
      },
      failed: ({ message }) => events.warn(`cannot watch the network interfaces: ${message}`),
    });
  }

  setNodes(nodes: NodeAddresses): void {
    this.nodes = nodes;
    if (this.isListed) setImmediate(() => this.check());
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
