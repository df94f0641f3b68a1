/**
 * Reports immediately when a resource's address is removed from its interface, or when that interface's carrier changes.
 *
 * Agents list their addresses in the watch file. Events come from the kernel (system/network-monitor.ts), and only
 * while at least one address is watched. Recurring monitors catch any event that is missed.
 */
import type { ResourceId } from "../../core/model/names.js";
import { NetworkMonitor } from "../system/network-monitor.js";

export interface WatchedAddress {
  readonly nic: string;
  /** As `ip` prints it, without a prefix length. */
  readonly address: string;
  /** Prefix length, if the agent reported one. */
  readonly prefix?: number;
}

export interface AddressEvents {
  /** Called once per resource. `description` is for the log. */
  readonly removed: (resource: ResourceId, description: string) => void;
  /** An interface that carries one of the resource's addresses has lost carrier, or was set down. */
  readonly linkDown: (resource: ResourceId) => void;
  /** An interface that carries one of the resource's addresses has regained carrier. */
  readonly linkUp: (resource: ResourceId) => void;
}

export class AddressWatch {
  private readonly watched = new Map<ResourceId, readonly WatchedAddress[]>();
  /** Interfaces that are known to have no carrier. */
  private readonly downInterfaces = new Set<string>();
  private readonly monitor = new NetworkMonitor((line) => this.handleLine(line));

  constructor(private readonly events: AddressEvents) {}

  /** Replaces the watched addresses of a resource. */
  watch(resource: ResourceId, addresses: readonly WatchedAddress[]): void {
    if (addresses.length === 0) this.watched.delete(resource);
    else this.watched.set(resource, addresses);
    this.updateMonitor();
  }

  unwatch(resource: ResourceId): void {
    this.watch(resource, []);
  }

  close(): void {
    this.watched.clear();
    this.updateMonitor();
  }

  private updateMonitor(): void {
    if (this.watched.size > 0) {
      this.monitor.open();
      return;
    }
    this.monitor.close();
    this.downInterfaces.clear();
  }

  private handleLine(line: string): void {
    const deleted = DELETED.exec(line)?.groups;
    if (deleted) this.handleRemoval(deleted.nic ?? "", deleted.address ?? "");
    const link = LINK.exec(line)?.groups;
    if (link) this.handleLinkState(link.nic ?? "", (link.flags ?? "").split(",").includes("LOWER_UP"));
  }

  private handleRemoval(nic: string, address: string): void {
    for (const resource of this.findResources((entry) => entry.nic === nic && entry.address === address)) {
      this.unwatch(resource);
      this.events.removed(resource, `${address} was removed from ${nic}`);
    }
  }

  private handleLinkState(nic: string, up: boolean): void {
    const wasUp = !this.downInterfaces.delete(nic);
    if (!up) this.downInterfaces.add(nic);
    if (up === wasUp) return;
    const report = up ? this.events.linkUp : this.events.linkDown;
    for (const resource of this.findResources((entry) => entry.nic === nic)) report(resource);
  }

  private findResources(predicate: (entry: WatchedAddress) => boolean): readonly ResourceId[] {
    return [...this.watched].filter(([, addresses]) => addresses.some(predicate)).map(([resource]) => resource);
  }
}

/** `[ADDR]Deleted 2: eth0    inet 198.18.0.100/24 scope ...`, with a peer `inet 198.18.0.100 peer ...`. */
const DELETED = /^\[ADDR\]Deleted \d+: (?<nic>\S+) +inet6? (?<address>[0-9a-fA-F.:]+)/;
/** `[LINK]2: eth0@if5: <BROADCAST,MULTICAST,UP,LOWER_UP> ...` */
const LINK = /^\[LINK\]\d+: (?<nic>[^:@\s]+)(?:@[^:\s]+)?: <(?<flags>[^>]*)>/;
