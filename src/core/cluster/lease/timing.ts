/**
 * Timing rules for address leases (`requires=lease`): how long a node may answer for an address, and when the other
 * nodes can be sure that it no longer does. docs/internals/safety.md has the argument and its assumptions.
 *
 * Every heartbeat and witness request carries a *claim*: a duration after which the sender's addresses are silent,
 * unless a quorum acknowledges a later message. The sender counts it from sending, and the receiver from receipt. The
 * kernel enforces it, through the gate (milliseconds) or else the address lifetime (whole seconds).
 */
import { CLOCK_DRIFT_FACTOR, type Millis, withDrift } from "../../model/duration.js";

/** The kernel accepts address lifetimes in whole seconds only. */
const SECOND: Millis = 1000;
/** Covers the delay in setting a lifetime, and in removing the address once the kernel has noticed its expiry. */
const MARGIN_MS: Millis = 100;

/**
 * A confirmed gate is closed this long after `gateUntil`. The host accounts for its own delays, and the kernel rounds
 * timeouts down, so this covers only one late tick of the kernel's clock at the lowest rate, 100 Hz.
 * Normally the gate closes up to 50 ms before `gateUntil`.
 */
export const GATE_MARGIN_MS: Millis = 10;

/** A shorter gate would leave too little for a heartbeat interval, a round trip and a stall of the daemon. */
const MIN_SHORTENED_GATE_MS: Millis = 600;

/**
 * Returns the claim of a node with a working gate. With the allowance for drift it lasts one token, so the others need
 * not wait for it once they have noticed the loss of the node. A short token leaves no room for that.
 */
export function gatedClaimMs(tokenMs: Millis): Millis {
  return Math.max(Math.floor(tokenMs / CLOCK_DRIFT_FACTOR), Math.min(tokenMs, MIN_SHORTENED_GATE_MS)) + GATE_MARGIN_MS;
}

/** An acknowledgement of this age must allow a renewal even with a short token: two heartbeats and a round trip. */
const ACK_AGE_MS: Millis = 200;

/**
 * Returns the length of a lease without a gate. It must leave the kernel's shortest lifetime after the margin and the
 * age of the acknowledgement, or it could never be renewed. Nodes that send no claim use this length.
 */
export function leaseMs(tokenMs: Millis): Millis {
  return Math.max(SECOND + MARGIN_MS + ACK_AGE_MS, SECOND + tokenMs, 2 * tokenMs);
}

/** A constant, because a restarted daemon must know it. */
export const EXTENDED_LEASE_MS: Millis = 20_000;

/** Returns the claim that allows a lease of `lengthMs` to be enforced by the address lifetime alone. */
export function lifetimeClaimMs(lengthMs: Millis): Millis {
  return lengthMs + SECOND + MARGIN_MS;
}

/** Returns the claim during an announced restart. */
export function extendedClaimMs(tokenMs: Millis): Millis {
  return lifetimeClaimMs(Math.max(EXTENDED_LEASE_MS, leaseMs(tokenMs)));
}

/**
 * Returns the time from setting a lifetime of `lifetimeMs` until the address is certainly gone. Linux checks lifetimes
 * at most once a second, and a change of any address restarts that second. A long timer also fires up to an eighth
 * late.
 */
export function removedAfterMs(lifetimeMs: Millis): Millis {
  return Math.max(lifetimeMs + SECOND, 1.125 * lifetimeMs + SECOND / 4) + MARGIN_MS;
}

/**
 * Returns the lifetime, in whole seconds, for an address that must be silent when a claim ends. 0 means do not renew.
 */
export function lifetimeWithinClaim(claimEndsAt: Millis, now: Millis): number {
  let seconds = Math.max(0, Math.floor((claimEndsAt - MARGIN_MS - now) / SECOND));
  while (seconds > 0 && now + MARGIN_MS + removedAfterMs(seconds * SECOND) > claimEndsAt) seconds--;
  return seconds;
}

/**
 * Returns the time until which an agent may add an address, with a lifetime of one second. A gate keeps the address
 * silent after the claim, and guards it for long enough to allow a second more.
 */
export function addingDeadline(claimEndsAt: Millis, isGated: boolean): Millis {
  return isGated ? claimEndsAt - GATE_MARGIN_MS + SECOND : claimEndsAt - MARGIN_MS - removedAfterMs(SECOND);
}

/**
 * Returns the lifetime of a gated address, in whole seconds. It outlasts the gate, so that a brief lapse needs no
 * repair.
 */
export function lifetimeBehindGate(gateUntil: Millis, now: Millis): number {
  return Math.ceil((gateUntil - now) / SECOND) + 1;
}

/** Returns the local time by which a claim that arrived at `arrivedAt` has certainly ended. */
export function claimExpiredAt(arrivedAt: Millis, claimMs: Millis): Millis {
  return arrivedAt + withDrift(claimMs);
}

/** Returns the local time by which every claim has ended that a process may have acknowledged before it restarted. */
export function forgottenClaimsExpiredAt(startedAt: Millis, tokenMs: Millis): Millis {
  return claimExpiredAt(startedAt, extendedClaimMs(tokenMs));
}

/**
 * Returns the local time by which a lease without a gate has certainly expired, given when its last heartbeat arrived.
 */
export function leaseExpiredAt(lastHeartbeatAt: Millis, tokenMs: Millis): Millis {
  return claimExpiredAt(lastHeartbeatAt, lifetimeClaimMs(leaseMs(tokenMs)));
}

/** How long an agent waits for an extension of its deadline. It then succeeds without the address (`require_lease`). */
export const AGENT_WAIT_MS: Millis = 1000;
