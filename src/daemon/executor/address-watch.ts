/**
 * Reports immediately when a resource's address is removed from its interface, or when that interface's carrier or
 * MAC address changes. Agents list their addresses in the watch file.
 */
import type { ResourceId } from "../../core/model/names.js";
import type { InterfaceAddress } from "../../linux/netlink/addresses.js";
import { type NetworkChange, NetworkMonitor } from "../../linux/netlink/network-monitor.js";

export interface WatchedAddress extends InterfaceAddress {
  readonly nic: string;
}

export interface AddressEvents {
  /** Called once per resource. `description` is for the log. */
  readonly removed: (resource: ResourceId, description: string) => void;
  /** Called when an interface with one of the resource's addresses has lost carrier, or was set down. */
  readonly linkDown: (resource: ResourceId) => void;
  /** Called when an interface with one of the resource's addresses has regained carrier, or has a new MAC address. */
  readonly linkUp: (resource: ResourceId) => void;
  readonly warn: (message: string) => void;
}

export class AddressWatch {
  private readonly watched = new Map<ResourceId, readonly WatchedAddress[]>();
  private readonly monitor: NetworkMonitor;

  constructor(private readonly events: AddressEvents) {
    this.monitor = new NetworkMonitor({
      changed: (change) => this.handleChange(change),
      failed: ({ message }) =>
        events.warn(`cannot watch the addresses, so only monitors detect their loss: ${message}`),
    });
  }

  /** Replaces the watched addresses of a resource. */
  watch(resource: ResourceId, addresses: readonly WatchedAddress[]): void {
    if (addresses.length === 0) {
      this.unwatch(resource);
      return;
    }
    // The queue may still hold the removal by an earlier stop.
    if (!this.watched.has(resource)) this.monitor.catchUp();
    this.watched.set(resource, addresses);
  }

  unwatch(resource: ResourceId): void {
    this.watched.delete(resource);
  }

  close(): void {
    this.monitor.close();
  }

  private handleChange({ removed, carriers, readdressed }: NetworkChange): void {
    const gone = new Set(removed.map(({ index, address }) => `${index} ${address}`));
    for (const [resource, addresses] of [...this.watched]) {
      const lost = addresses.find(({ index, address }) => gone.has(`${index} ${address}`));
      if (lost) {
        this.unwatch(resource);
        this.events.removed(resource, `${lost.address} was removed from ${lost.nic}`);
        continue;
      }
      const links = [...carriers, ...readdressed.filter(({ state }) => state === "up")];
      for (const { state } of links.filter((link) => addresses.some(({ index }) => index === link.index)))
        (state === "up" ? this.events.linkUp : this.events.linkDown)(resource);
    }
  }
}
