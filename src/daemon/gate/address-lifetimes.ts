/**
 * Sets the kernel lifetime of leased addresses, so that the kernel removes them unless they are renewed (see
 * core/cluster/lease/timing.ts). If a request fails, the address expires with its previous lifetime.
 *
 * The kernel's request for a renewal also adds a missing address. The executor therefore waits for `track` before an
 * agent removes one, and a renewal that has been delayed is shortened or dropped.
 *
 * Never: a renewal is in progress after `track` has resolved for an empty list; the main loop waits for the kernel.
 */
import { isIPv6 } from "node:net";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { type InterfaceAddress, removeAddress, setAddress } from "../../linux/netlink/addresses.js";
import type { Message } from "../../linux/netlink/message.js";
import { NETLINK_ROUTE, NetlinkSocket } from "../../linux/netlink/socket.js";

/** The part of the lease's margin that a renewal may spend waiting for its turn. */
const TOLERATED_DELAY_MS: Millis = 30;
/**
 * The gate guards an address for a second beyond its lifetime (gated-addresses.ts), so a renewal may use half of that.
 * A shortened one can end before the core's next renewal, and the kernel then removes an address whose lease is running.
 */
const TOLERATED_GATED_DELAY_MS: Millis = 500;

export interface LifetimesHost {
  readonly now: () => Millis;
  readonly warn: (message: string) => void;
}

interface Change {
  readonly resource: ResourceId;
  readonly addresses: readonly InterfaceAddress[];
  readonly seconds: number;
  /** A request that is sent later than this gets a shorter lifetime. */
  readonly dueAt: Millis;
}

export class AddressLifetimes {
  private socket: NetlinkSocket | undefined;
  private readonly addresses = new Map<ResourceId, readonly InterfaceAddress[]>();
  /** The lists in `addresses` that the last request has given a limited lifetime. Any other may be permanent. */
  private readonly limited = new WeakSet<readonly InterfaceAddress[]>();
  /** All requests are serialized on this promise, which never rejects. */
  private queue: Promise<void> = Promise.resolve();
  /** The changes for the next call to the kernel, which is already in `queue`. */
  private readonly waiting: Change[] = [];
  private lastProblem: string | undefined;

  constructor(private readonly host: LifetimesHost) {}

  /** Replaces the addresses that `set` applies to. Resolves when the kernel has executed all earlier requests. */
  track(resource: ResourceId, addresses: readonly InterfaceAddress[]): Promise<void> {
    if (addresses.length === 0) this.addresses.delete(resource);
    // Every monitor reports the addresses again.
    else if (!deepEqual(addresses, this.addresses.get(resource))) this.addresses.set(resource, addresses);
    return this.queue;
  }

  /**
   * Sets the remaining lifetime in whole seconds. 0 removes and forgets the addresses; Infinity makes them permanent.
   * `isGated` means that a working gate enforces the lease.
   */
  set(resource: ResourceId, seconds: number, isGated = false): void {
    const addresses = this.addresses.get(resource);
    if (!addresses) return;
    if (seconds === 0) this.addresses.delete(resource);
    const dueAt = this.host.now() + (isGated ? TOLERATED_GATED_DELAY_MS : TOLERATED_DELAY_MS);
    this.waiting.push({ resource, addresses, seconds, dueAt });
    if (this.waiting.length === 1) this.queue = this.queue.then(() => this.execute(this.waiting.splice(0)));
  }

  async close(): Promise<void> {
    this.addresses.clear();
    await this.queue;
    this.socket?.close();
    this.socket = undefined;
  }

  /**
   * Sends the changes of lifetimes to the kernel. The kernel executes each request by itself, so an error affects only
   * its own address. Never rejects.
   */
  private async execute(changes: readonly Change[]): Promise<void> {
    const requests = changes.flatMap((change) => this.requestsFor(change).map((message) => ({ ...change, message })));
    if (requests.length === 0) return;
    let errors: readonly (NodeJS.ErrnoException | undefined)[];
    try {
      errors = await this.open().requestInThread(requests.map(({ message }) => message));
    } catch (error) {
      errors = [error as Error];
    }
    const [problem] = requests.flatMap(({ resource, seconds }, index) => {
      const error = errors[index];
      const hasExpiredAlready = seconds === 0 && error?.code === "EADDRNOTAVAIL";
      if (!error || hasExpiredAlready) return [];
      return `cannot set the lifetime of the addresses of ${resource}: ${errorSummary(error)}`;
    });
    if (problem !== undefined) for (const { addresses } of changes) this.limited.delete(addresses);
    if (problem !== undefined && problem !== this.lastProblem) this.host.warn(problem);
    this.lastProblem = problem;
  }

  private requestsFor({ addresses, seconds, dueAt }: Change): Message[] {
    if (seconds === 0) return addresses.map(removeAddress);
    const lateMs = Math.max(0, this.host.now() - dueAt);
    const lifetimeSeconds = seconds - Math.ceil(lateMs / 1000);
    if (lifetimeSeconds <= 0) return [];
    // When a permanent IPv6 address gets a lifetime, Linux 6.18 marks its route as expired. A second request repairs that.
    // Later renewals omit it, because each request wakes every program that watches the addresses.
    const repeated = this.limited.has(addresses) ? [] : addresses.filter(ownsIpv6Route);
    if (Number.isFinite(seconds)) this.limited.add(addresses);
    else this.limited.delete(addresses);
    return [...addresses, ...repeated].map((each) => setAddress(each, { lifetimeSeconds }));
  }

  private open(): NetlinkSocket {
    this.socket ??= NetlinkSocket.open(NETLINK_ROUTE);
    return this.socket;
  }
}

function ownsIpv6Route({ address, isRouteShared }: InterfaceAddress): boolean {
  return isIPv6(address) && !isRouteShared;
}
