/** This node's own claim to leased addresses (lease/lease.ts), which executor/address-leases.ts chooses. */

import { EXTENDED_LEASE_MS, lifetimeClaimMs } from "../../lease/lease.js";
import type { Millis } from "../../model/duration.js";
import type { NodeState } from "../context/state.js";

/** The claim for a message sent now: the length that this node asks for, or more if an earlier lease lasts longer. */
export function currentClaimMs({ executor: { leases } }: NodeState, now: number): Millis {
  const askedMs = leases.claims.at(-1)?.lengthMs ?? 0;
  const inheritedMs = leases.mayHaveInherited ? lifetimeClaimMs(EXTENDED_LEASE_MS) : 0;
  return Math.ceil(Math.max(askedMs, inheritedMs, leases.silentAt - now));
}

/**
 * Monotonic time until which an acknowledgement of the message sent at `sentAt` lets this node hold addresses. A
 * shorter claim that was sent since may have replaced that message's at the receiver, so the shortest one counts.
 */
export function acknowledgedClaimEnd(
  {
    executor: {
      leases: { claims },
    },
  }: NodeState,
  sentAt: number,
): number {
  const first = claims.findLastIndex(({ since }) => since < sentAt);
  if (first < 0) return Number.NEGATIVE_INFINITY;
  return sentAt + Math.min(...claims.slice(first).map(({ lengthMs }) => lengthMs));
}
