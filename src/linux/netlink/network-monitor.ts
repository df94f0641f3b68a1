/**
 * Keeps a copy of the kernel's interfaces and addresses, from its events. It never blocks the event loop.
 *
 * Events can be lost or unreadable. The monitor then lists everything again and reports the differences, so a listener
 * needs no polling of its own.
 */
import { type DescriptorWatch, watchReadable } from "../libc.js";
import { ADDRESSES, type InterfaceAddress, type ListedAddress, RTM_DELADDR, RTM_NEWADDR } from "./addresses.js";
import { LINKS, type Link, RTM_DELLINK, RTM_NEWLINK } from "./links.js";
import type { Message } from "./message.js";
import { NETLINK_ROUTE, NetlinkSocket } from "./socket.js";

/** RTMGRP_LINK, RTMGRP_IPV4_IFADDR and RTMGRP_IPV6_IFADDR. */
const GROUPS = 0x1 | 0x10 | 0x100;
const QUICK_RETRIES = 5;
const RETRY_MS = 1000;

export interface NetworkChange {
  /** The addresses that have disappeared and have not returned since. */
  readonly removed: readonly InterfaceAddress[];
  /** Each change of an interface between `up` and another state, in order. A deleted interface is `down`. */
  readonly carriers: readonly Link[];
  /** The interfaces whose MAC address has changed. */
  readonly readdressed: readonly Link[];
}

export interface NetworkListener {
  /** Called after the first listing and after each change, but not if only the lifetime of an address has changed. */
  readonly changed: (change: NetworkChange) => void;
  /**
   * Called if the kernel could not be asked. The monitor keeps its copy, and tries again without reporting each
   * attempt.
   */
  readonly failed: (error: Error) => void;
}

/** A subscribed socket, which is watched once the listing is complete. */
type Subscription = { readonly socket: NetlinkSocket; readonly watch: DescriptorWatch };

export class NetworkMonitor {
  links: ReadonlyMap<number, Link> = new Map();
  private addressesByKey: ReadonlyMap<string, ListedAddress> = new Map();
  private state: { kind: "listing" | "closed" } | ({ kind: "following" } & Subscription) = { kind: "listing" };
  private retry: NodeJS.Timeout | undefined;

  constructor(private readonly listener: NetworkListener) {
    void this.synchronize();
  }

  get addresses(): Iterable<ListedAddress> {
    return this.addressesByKey.values();
  }

  /** Applies the queued events now, so that the listener is not told later about something that is already past. */
  catchUp(): void {
    if (this.state.kind !== "following") return;
    const events: Message[] = [];
    let snapshot: Snapshot;
    try {
      this.state.socket.receiveEach((event) => events.push({ ...event, payload: Buffer.from(event.payload) }));
      if (events.length === 0) return;
      snapshot = this.apply(events);
    } catch {
      // The queue has overflowed, or an event is malformed.
      this.unsubscribe("listing");
      void this.synchronize();
      return;
    }
    this.report(snapshot);
  }

  close(): void {
    clearTimeout(this.retry);
    this.unsubscribe("closed");
  }

  private unsubscribe(next: "listing" | "closed"): void {
    if (this.state.kind === "following") {
      this.state.watch.close();
      this.state.socket.close();
    }
    this.state = { kind: next };
  }

  /** Subscribes before it lists. The events that arrive in between are applied afterwards, so the newest one wins. */
  private async synchronize(failures = 0): Promise<void> {
    const sockets: NetlinkSocket[] = [];
    let snapshot: Snapshot;
    try {
      for (let count = 0; count < 2; count++) sockets.push(NetlinkSocket.open(NETLINK_ROUTE));
      const [events, requests] = sockets as [NetlinkSocket, NetlinkSocket];
      events.subscribe(GROUPS);
      const links = await requests.dumpInThread(LINKS);
      const addresses = await requests.dumpInThread(ADDRESSES);
      if (this.state.kind === "closed") return;
      snapshot = this.compare(links, addresses);
      this.state = { kind: "following", socket: events, watch: watchReadable(events.fd, () => this.catchUp()) };
      sockets.shift();
    } catch (error) {
      if (this.state.kind === "closed") return;
      // A listing also fails if the network changes meanwhile, so the first attempts are repeated at once.
      this.retry = setTimeout(
        () => void this.synchronize(failures + 1),
        failures < QUICK_RETRIES ? 0 : RETRY_MS,
      ).unref();
      if (failures === QUICK_RETRIES) this.listener.failed(error as Error);
      return;
    } finally {
      for (const socket of sockets) socket.close();
    }
    this.report(snapshot);
  }

  private compare(listedLinks: readonly Link[], addresses: readonly ListedAddress[]): Snapshot {
    const links = new Map(listedLinks.map((link) => [link.index, link]));
    const carriers = [...this.links.values()].flatMap((old) =>
      carrierChange(old, links.get(old.index) ?? deleted(old)),
    );
    return { links, addresses: new Map(addresses.map((each) => [keyOf(each), each])), carriers, hasChanged: true };
  }

  private apply(events: readonly Message[]): Snapshot {
    const links = new Map(this.links);
    const addresses = new Map(this.addressesByKey);
    const carriers: Link[] = [];
    let hasChanged = false;
    for (const { type, payload } of events) {
      const link = type === RTM_NEWLINK || type === RTM_DELLINK ? LINKS.decode(payload) : undefined;
      const address = type === RTM_NEWADDR || type === RTM_DELADDR ? ADDRESSES.decode(payload) : undefined;
      if (link) {
        carriers.push(...carrierChange(links.get(link.index) ?? link, type === RTM_DELLINK ? deleted(link) : link));
        if (type === RTM_DELLINK) links.delete(link.index);
        else links.set(link.index, link);
        hasChanged = true;
      } else if (address) {
        hasChanged ||= type === RTM_DELADDR || !addresses.has(keyOf(address));
        if (type === RTM_DELADDR) addresses.delete(keyOf(address));
        else addresses.set(keyOf(address), address);
      }
    }
    return { links, addresses, carriers, hasChanged };
  }

  private report({ links, addresses, carriers, hasChanged }: Snapshot): void {
    const removed = [...this.addressesByKey].flatMap(([key, address]) => (addresses.has(key) ? [] : [address]));
    const readdressed = [...links.values()].filter(
      ({ index, hardware }) => hardware && this.links.get(index)?.hardware?.address.equals(hardware.address) === false,
    );
    this.links = links;
    this.addressesByKey = addresses;
    if (hasChanged) this.listener.changed({ removed, carriers, readdressed });
  }
}

interface Snapshot {
  readonly links: ReadonlyMap<number, Link>;
  readonly addresses: ReadonlyMap<string, ListedAddress>;
  readonly carriers: readonly Link[];
  readonly hasChanged: boolean;
}

const keyOf = ({ index, address, prefix }: InterfaceAddress) => `${index} ${address}/${prefix}`;
const deleted = (link: Link): Link => ({ ...link, state: "down" });

function carrierChange(before: Link, after: Link): Link[] {
  return (before.state === "up") === (after.state === "up") ? [] : [after];
}
