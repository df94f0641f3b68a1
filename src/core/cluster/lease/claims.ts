/**
 * This node's own claims: their length, and how long an acknowledgement of one lets the node hold its addresses.
 *
 * Never: a claim ends before a lease that this node has already taken.
 */
import type { Millis } from "../../model/duration.js";
import type { HolderState } from "./state.js";
import { AGENT_WAIT_MS, EXTENDED_LEASE_MS, extendedClaimMs, gatedClaimMs, leaseMs, lifetimeClaimMs } from "./timing.js";

/** Returns the length of the claim that this node asks for, or 0 without leased resources. */
export function askedClaimMs({ claims }: HolderState): Millis {
  return claims.at(-1)?.lengthMs ?? 0;
}

/** Asks for the length that suits the gate. `isExtended` asks for one that outlasts the restart of a daemon. */
export function updateClaim(state: HolderState, tokenMs: Millis, isExtended: boolean, now: Millis): HolderState {
  const lengthMs = chooseClaimMs(state, tokenMs, isExtended);
  if (lengthMs === askedClaimMs(state)) return state;
  const oldestNeeded = state.claims.findLastIndex(({ since }) => since < now - EXTENDED_LEASE_MS);
  return { ...state, claims: [...state.claims.slice(Math.max(0, oldestNeeded)), { since: now, lengthMs }] };
}

function chooseClaimMs({ gate }: HolderState, tokenMs: Millis, isExtended: boolean): Millis {
  if (gate.kind === "off") return 0;
  if (isExtended) return extendedClaimMs(tokenMs);
  return gate.kind === "working" ? gatedClaimMs(tokenMs) : lifetimeClaimMs(leaseMs(tokenMs));
}

/**
 * Returns the claim for a message sent now: the length that this node asks for, or more if an earlier lease lasts
 * longer.
 */
export function currentClaimMs(state: HolderState, now: Millis): Millis {
  const inheritedMs = state.mayHaveInherited ? lifetimeClaimMs(EXTENDED_LEASE_MS) : 0;
  return Math.ceil(Math.max(askedClaimMs(state), inheritedMs, state.silentAt - now));
}

/**
 * Returns the time until which an acknowledgement of the message sent at `sentAt` lets this node hold addresses. A
 * shorter claim that was sent since may have replaced that message's at the receiver, so the shortest one counts.
 */
export function acknowledgedClaimEnd({ claims }: HolderState, sentAt: Millis): Millis {
  const first = claims.findLastIndex(({ since }) => since < sentAt);
  if (first < 0) return Number.NEGATIVE_INFINITY;
  return sentAt + Math.min(...claims.slice(first).map(({ lengthMs }) => lengthMs));
}

/**
 * Returns when the heartbeat after the one at `sentAt` is due because of a first claim, or Infinity. All nodes begin
 * to claim when the first leased address is configured. Its agent waits for one heartbeat in each direction, which a
 * long token would otherwise delay until the agent has given up.
 */
export function earlyHeartbeatAt({ claims }: HolderState, sentAt: Millis): Millis {
  const first = claims[claims.findLastIndex(({ lengthMs }) => lengthMs === 0) + 1];
  if (!first || sentAt >= first.since + AGENT_WAIT_MS) return Number.POSITIVE_INFINITY;
  return Math.max(first.since, sentAt) + AGENT_WAIT_MS / 4;
}
