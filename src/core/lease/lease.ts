/**
 * Timing rules for address leases (`requires=lease`): how long a node may hold an address, and when the other nodes can
 * be sure that it is gone.
 *
 * The kernel removes an address when its lifetime ends. The holder sets short lifetimes and renews them only while it
 * has a membership lease (node/quorum/membership-lease.ts). A frozen, crashed, stalled or isolated node therefore loses
 * the address without any action by the other nodes.
 *
 * Safety argument for a takeover without fencing. The holder keeps the address for one lease, by its own clock, from
 * the moment it sent a heartbeat that every member of its quorate view acknowledged. The next quorate view shares a
 * member with that view. The shared member received the heartbeat after it was sent, and has acknowledged nothing since
 * it promised the new view. So the lease ends at most one lease after that member last received a heartbeat from the
 * holder. The shared member is not known, so the latest time among all members is used. A restarted daemon does not
 * remember its acknowledgements, so its start time counts as a received heartbeat.
 *
 * If the views share no member, a witness was involved. The witness grants its votes to one view at a time. An address
 * lease that depends on those votes never outlasts them, and the witness does not grant them again before they expire.
 *
 * Extended leases let addresses outlive an announced restart. The argument is the same with `EXTENDED_LEASE_MS` as the
 * length, if the acknowledged heartbeat asked for an extension. A node keeps asking for as long as it may have such an
 * address, and a restarted daemon assumes that its predecessor both took and granted an extension.
 *
 * Assumptions: monotonic clock rates differ by less than 1 %, and a lifetime is set at most `MARGIN_MS` after it was
 * computed. If a freeze delays a renewal for longer, the old holder can regain the address until its daemon runs again
 * and removes it. A paused virtual machine may keep the address for its remaining lifetime after it resumes. With
 * `two_node` both sides of a split are quorate, so leases are not relied on and only fencing frees an address.
 */
import type { Millis } from "../model/duration.js";

/** The kernel accepts address lifetimes in whole seconds only. */
const SECOND: Millis = 1000;
const CLOCK_DRIFT_FACTOR = 1.01;
/** Covers the delay in setting a lifetime, and in removing the address once it expires (measured: 10 to 50 ms). */
const MARGIN_MS: Millis = 100;

/** An acknowledgement of this age must allow a renewal even with a short token: two heartbeats and a round trip. */
const ACK_AGE_MS: Millis = 200;

/**
 * The length of a lease. It must outlast a view change, during which no heartbeat is acknowledged for over a token. It
 * must also leave the kernel's shortest lifetime after the margin and the age of the acknowledgement, or it could never
 * be renewed. Safety does not depend on the length, only on all nodes using the same one.
 */
export function leaseMs(tokenMs: Millis): Millis {
  return Math.max(SECOND + MARGIN_MS + ACK_AGE_MS, SECOND + tokenMs, 2 * tokenMs);
}

/** A constant, because a restarted daemon must know it. At most the default dc-deadtime, so it delays no cold start. */
export const EXTENDED_LEASE_MS: Millis = 20_000;

/** How much longer an extended lease lasts than a normal one. */
export function leaseExtensionMs(tokenMs: Millis): Millis {
  return Math.max(0, EXTENDED_LEASE_MS - leaseMs(tokenMs));
}

/** The arrival time of a normal heartbeat whose lease ends no earlier than that of an extending one at `arrivedAt`. */
export function equivalentHeartbeatAt(arrivedAt: Millis, tokenMs: Millis): Millis {
  return arrivedAt + CLOCK_DRIFT_FACTOR * leaseExtensionMs(tokenMs);
}

/** The kernel lifetime, in whole seconds, for an address that must be gone by `until`. 0 means do not renew. */
export function lifetimeUntil(until: Millis, now: Millis): number {
  return Math.max(0, Math.floor((until - MARGIN_MS - now) / SECOND));
}

/** The local time by which a node's lease has certainly expired, given when its last heartbeat arrived. */
export function leaseExpiredAt(lastHeartbeatAt: Millis, tokenMs: Millis): Millis {
  return lastHeartbeatAt + CLOCK_DRIFT_FACTOR * leaseMs(tokenMs) + MARGIN_MS;
}
