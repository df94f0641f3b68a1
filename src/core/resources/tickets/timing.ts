/** The durations of ticket arbitration. docs/internals/tickets.md derives them. */
import { type Millis, withDrift } from "../../model/duration.js";

const POLLS_PER_LEASE = 5;
/** Allows for an election in etcd, for a request that times out meanwhile, and for etcd's coarse expiry of leases. */
const ETCD_ALLOWANCE_MS: Millis = 5000;

/** Returns the interval at which a site reads the records of a ticket, which renews the holder's lease. */
export function pollIntervalMs(leaseMs: Millis): Millis {
  return leaseMs / POLLS_PER_LEASE;
}

/**
 * Returns how long a successor must wait for a site that needs up to `stopMs` to stop its resources after its lease
 * ends.
 */
export function waitingTimeMs(leaseMs: Millis, stopMs: Millis): Millis {
  return Math.ceil(withDrift(leaseMs + stopMs));
}

/**
 * Returns the longest time from the loss of the holder, or from the return of etcd, until a healthy site is granted the
 * ticket. `waitMs` is the longest waiting time of any site.
 */
export function recoveryBoundMs(leaseMs: Millis, waitMs: Millis): Millis {
  return leaseMs + pollIntervalMs(leaseMs) + waitMs + ETCD_ALLOWANCE_MS;
}
