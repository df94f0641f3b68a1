/**
 * Leases of addresses: until when a node may hold a leased address, and when it has run out elsewhere for certain.
 *
 * The kernel takes an address away by itself when its lifetime ends. So a node that holds a leased address (`requires=lease`) gives it short
 * lifetimes, again and again, and only while it can prove that it is wanted (node/vouching.ts): a frozen, dead, stalled or isolated
 * node loses the address by its kernel's hand, and nobody has to reach it for that.
 *
 * Why another node may take it over then, without a shot. The holder's proof is the sending of a heartbeat that every member of its
 * quorate view has confirmed; it holds the address for one lease from that moment on, by its own clock. The next quorate view has a member in
 * common with that one: this member heard that heartbeat after it was sent, and has confirmed nothing since it promised the new view. So
 * the lease is over when that member last heard the holder + one lease. Nobody knows which member it is, so the latest counts; a
 * daemon that started later than it heard may have forgotten what it confirmed before, so its start counts as hearing.
 * Without a common member there was a witness, which lends its votes to one view at a time: what hangs on them is held no longer than they are
 * lent, and they are lent to nobody else before.
 *
 * Assumed: monotonic clocks differ by less than 1 %, and a lifetime is set at most `MARGIN_MS` after it was decided. A renewal that a
 * freeze has held up for longer can give the address back to the holder, until it runs again: it takes it away first of all then. A paused virtual
 * machine may hold the address for what was left of its lifetime when it goes on.
 * With `two_node` both halves of a split are quorate: there nobody counts on a lease, and only fencing frees an address.
 */
import type { Millis } from "../model/duration.js";

/** The kernel knows whole seconds only. */
const SECOND: Millis = 1000;
const CLOCKS_DIFFER = 1.01;
/** From a decision to the kernel's clock being set, and from the end of a lifetime to the address being gone (measured: 10 to 50 ms). */
const MARGIN_MS: Millis = 100;

/** However short the token, a proof of this age still allows a renewal: it is two heartbeats and a round trip old. */
const PROOF_AGE_MS: Millis = 200;

/**
 * The length of a lease. It must outlive a view change, during which nobody vouches for the holder for over a token. It
 * must also leave the kernel's shortest lifetime after the margin and the age of the proof, or it could never be renewed.
 * Safety does not depend on the length, only on all nodes using the same one.
 */
export function leaseMs(tokenMs: Millis): Millis {
  return Math.max(SECOND + MARGIN_MS + PROOF_AGE_MS, SECOND + tokenMs, 2 * tokenMs);
}

/** Whole seconds for which the kernel may keep an address that is to be gone at `until`; 0: it is not to be renewed. */
export function lifetimeUntil(until: Millis, now: Millis): number {
  return Math.max(0, Math.floor((until - MARGIN_MS - now) / SECOND));
}

/** When the lease of a node that was last heard then has run out for certain, by the clock that it was heard by. */
export function runOutAfter(heardAt: Millis, tokenMs: Millis): Millis {
  return heardAt + CLOCKS_DIFFER * leaseMs(tokenMs) + MARGIN_MS;
}
