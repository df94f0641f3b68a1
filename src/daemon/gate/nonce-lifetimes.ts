/**
 * Chooses the lifetime of the nonce that protects a renewal of the lease gate (docs/internals/lease-gate.md). No I/O.
 *
 * The gate closes early by up to that lifetime, so it should be short. But the kernel refuses a renewal whose nonce has
 * expired. A machine that has been slow therefore begins with a longer nonce.
 */
import { at } from "../../core/model/collections.js";
import type { Millis } from "../../core/model/duration.js";

/** The lifetimes that a renewal can select. Each is the constant of a rule. */
export const NONCE_STEPS_MS: readonly Millis[] = [12, 20, 40, 80, 160, 320, 640, 1280];
/** Successive attempts at one update use at least the successive steps. */
export const ATTEMPTS = 5;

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
    const allowed = NONCE_STEPS_MS.filter((step) => step <= MAX_LIFETIME_TOKENS * tokenMs);
    const wantedMs = allowed.find((step) => step >= HEADROOM * delayMs) ?? allowed.at(-1) ?? 0;
    return Math.max(at(NONCE_STEPS_MS, attempt), wantedMs);
  }

  /** Records how long an attempt took, whether or not it succeeded. */
  record(elapsedMs: Millis): void {
    this.recentDelaysMs = [...this.recentDelaysMs, elapsedMs].slice(-REMEMBERED_ATTEMPTS);
  }
}
