/**
 * The timeouts that a renewal of the lease gate can select (docs/internals/lease-gate.md). Each is the constant of a
 * rule, so they are few, and they suit every token timeout. No I/O.
 */
import type { Millis } from "../../core/model/duration.js";
import type { AppliedLease, GateLease } from "./gated-addresses.js";

const series = (length: number, term: (index: number) => number) => Array.from({ length }, (_, index) => term(index));

/**
 * The timeouts of `open`, longest first. The longest fits into the lease of an announced restart. The shortest exceeds
 * a clock tick at 100 Hz, because the kernel would round less than that down to "never". All are whole ticks at 250 Hz.
 */
export const OPEN_STEPS_MS: readonly Millis[] = [
  ...series(14, (index) => 4 * Math.floor((19_500 * 0.8 ** index) / 4)),
  // These cover the leases of the default profile, and the last series those of the fast one. Neither needs a top-up.
  ...series(16, (index) => 880 - 32 * index),
  ...[328, 264, 212, 172],
  ...series(17, (index) => 140 - 8 * index),
];

/** The timeouts of `guarded`, shortest first. The longest covers the lifetime of an address at the longest token. */
export const GUARD_STEPS_MS: readonly Millis[] = series(11, (index) => 500 * Math.round(6 * 1.5 ** index));

/** A top-up that is later than this selects the next shorter step. */
const TOP_UP_SLACK_MS: Millis = 4;

/** Returns the smallest gain that is worth a second renewal. */
function minTopUpMs(openMs: Millis): Millis {
  return openMs < 400 ? 8 : 28;
}

/** The timeouts of an address's elements. 0 means that the set has no such element. */
interface Timeouts {
  readonly openMs: Millis;
  readonly guardedMs: Millis;
}

export interface Renewal extends AppliedLease, Timeouts {
  /**
   * The elements must be deleted first. An element remembers the timeout with which it was created. If it has more
   * time left than that, the kernel cannot load a ruleset that was saved with `nft list ruleset`.
   */
  readonly isFresh: boolean;
  /** The elements were created with at least these timeouts. */
  readonly created: Timeouts;
}

/** Deletes the elements of an address. */
export const RELEASE = { isFresh: true, openMs: 0, guardedMs: 0 } as const;

/**
 * Returns the renewal that applies a lease, if the kernel executes it between `now` and `now + nonceMs`. `previous` is
 * undefined if the state of the elements is unknown.
 */
export function planRenewal(lease: GateLease, previous: Renewal | undefined, now: Millis, nonceMs: Millis): Renewal {
  const leftMs = lease.openUntil - (now + nonceMs);
  const openMs = OPEN_STEPS_MS.find((step) => step <= leftMs) ?? 0;
  const guardedMs = GUARD_STEPS_MS.find((step) => step >= lease.guardedUntil - now) ?? Math.max(...GUARD_STEPS_MS);
  // After this long, the same step ends at the deadline.
  const waitMs = leftMs - openMs - TOP_UP_SLACK_MS;
  const topUpAt =
    openMs > 0 && waitMs >= minTopUpMs(openMs) ? now + Math.min(waitMs, openMs / 2) : Number.POSITIVE_INFINITY;
  const timeouts = { openMs, guardedMs };
  const isFresh =
    !previous || openMs === 0 || openMs > previous.created.openMs || guardedMs > previous.created.guardedMs;
  // A renewal creates an expired element again. The kernel rounds timeouts, so it may expire one slightly early.
  const mayHaveExpired = !previous || previous.closesAt <= now + 2 * nonceMs;
  const created = isFresh || mayHaveExpired ? timeouts : previous.created;
  return { lease, closesAt: now + openMs, topUpAt, ...timeouts, isFresh, created };
}

/** Returns the state of a key whose tables have been loaded again, and may have lost its elements. */
export function unconfirmed(renewal: Renewal): Renewal {
  return { ...renewal, topUpAt: Number.NEGATIVE_INFINITY, created: RELEASE };
}
