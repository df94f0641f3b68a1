/**
 * Sets the kernel lifetime of leased addresses, so that the kernel removes them unless they are renewed (see
 * core/lease/timing.ts). If a request fails, the address expires with its previous lifetime.
 *
 * The kernel's request for a renewal also adds a missing address. The executor therefore waits for `track` before an
 * agent removes one, and a renewal that has been delayed is shortened or dropped.
 *
 * Never: a renewal is in progress after `track` has resolved for an empty list; the main loop waits for the kernel.
 */
import { isIPv6 } from "node:net";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { type InterfaceAddress, removeAddress, setAddress } from "../../linux/netlink/addresses.js";
import { NETLINK_ROUTE, NetlinkSocket, throwFirst } from "../../linux/netlink/socket.js";

/** The part of the lease's margin that a renewal may spend waiting for its turn. */
const TOLERATED_DELAY_MS: Millis = 30;

export interface LifetimesHost {
  readonly now: () => Millis;
  readonly warn: (message: string) => void;
}

export class AddressLifetimes {
  private socket: NetlinkSocket | undefined;
  private readonly addresses = new Map<ResourceId, readonly InterfaceAddress[]>();
  /** All requests are serialized on this promise, which never rejects. */
  private queue: Promise<void> = Promise.resolve();
  private lastProblem: string | undefined;

  constructor(private readonly host: LifetimesHost) {}

  /** Replaces the addresses that `set` applies to. Resolves when the kernel has executed all earlier requests. */
  track(resource: ResourceId, addresses: readonly InterfaceAddress[]): Promise<void> {
    if (addresses.length > 0) this.addresses.set(resource, addresses);
    else this.addresses.delete(resource);
    return this.queue;
  }

  /** Sets the remaining lifetime in whole seconds. 0 removes and forgets the addresses; Infinity makes them permanent. */
  set(resource: ResourceId, seconds: number): void {
    const addresses = this.addresses.get(resource);
    if (!addresses) return;
    if (seconds === 0) this.addresses.delete(resource);
    const requestedAt = this.host.now();
    this.queue = this.queue
      .then(() => (seconds === 0 ? this.remove(addresses) : this.renew(addresses, seconds, requestedAt)))
      .catch((error) => this.warn(`cannot set the lifetime of the addresses of ${resource}: ${errorSummary(error)}`));
  }

  async close(): Promise<void> {
    this.addresses.clear();
    await this.queue;
    this.socket?.close();
    this.socket = undefined;
  }

  private async renew(addresses: readonly InterfaceAddress[], seconds: number, requestedAt: Millis): Promise<void> {
    const lateMs = Math.max(0, this.host.now() - requestedAt - TOLERATED_DELAY_MS);
    const lifetimeSeconds = seconds - Math.ceil(lateMs / 1000);
    if (lifetimeSeconds <= 0) return;
    // When a permanent IPv6 address gets a lifetime, Linux 6.18 marks its route as expired. A second request repairs that.
    const routeOwners = addresses.filter(({ address, isRouteShared }) => isIPv6(address) && !isRouteShared);
    const requests = [...addresses, ...routeOwners].map((each) => setAddress(each, { lifetimeSeconds }));
    throwFirst(await this.open().requestInThread(requests));
    this.lastProblem = undefined;
  }

  /** The addresses may have expired already. */
  private async remove(addresses: readonly InterfaceAddress[]): Promise<void> {
    const errors = await this.open().requestInThread(addresses.map(removeAddress));
    throwFirst(errors.filter((error) => error?.code !== "EADDRNOTAVAIL"));
  }

  private open(): NetlinkSocket {
    this.socket ??= NetlinkSocket.open(NETLINK_ROUTE);
    return this.socket;
  }

  private warn(problem: string): void {
    if (problem !== this.lastProblem) this.host.warn(problem);
    this.lastProblem = problem;
  }
}
