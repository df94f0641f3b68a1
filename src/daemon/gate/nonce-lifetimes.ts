/**
 * Chooses the lifetime of the nonce that protects an update of the lease gate (docs/internals/lease-gate.md). No I/O.
 *
 * The gate closes early by up to that lifetime, so it should be short. But the kernel refuses an update whose nonce has
 * expired, and a refusal takes much longer than a success. A slow machine therefore needs a longer nonce at once.
 */
import { at } from "../../core/model/collections.js";
import type { Millis } from "../../core/model/duration.js";

/** The shortest lifetimes in successive attempts at one update. */
const MIN_LIFETIMES_MS = [14, 20, 40, 80, 160] as const;
export const ATTEMPTS = MIN_LIFETIMES_MS.length;

/** The lifetime exceeds the recent delay by this factor. */
const HEADROOM = 1.5;
/** About three token timeouts of renewals. */
const REMEMBERED_ATTEMPTS = 16;
/** A lease can have as little as 0.24 token timeouts left when it is renewed, and the gate must still be open then. */
const MAX_LIFETIME_TOKENS = 0.15;

export class NonceLifetimes {
  private recentDelaysMs: readonly Millis[] = [];

  /** Returns the lifetime for an attempt, counted from 0. */
  choose(attempt: number, tokenMs: Millis): Millis {
    // The longest delay may have been a single pause.
    const [, delayMs = 0] = this.recentDelaysMs.toSorted((a, b) => b - a);
    const wantedMs = Math.min(HEADROOM * delayMs, MAX_LIFETIME_TOKENS * tokenMs);
    return Math.max(at(MIN_LIFETIMES_MS, attempt), Math.floor(wantedMs));
  }

  /** Records how long an attempt took, whether or not it succeeded. */
  record(elapsedMs: Millis): void {
    this.recentDelaysMs = [...this.recentDelaysMs, elapsedMs].slice(-REMEMBERED_ATTEMPTS);
  }
}
