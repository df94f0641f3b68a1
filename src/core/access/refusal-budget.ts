/**
 * Limits how many denied requests are journalled. The journal is bounded, so unlimited entries would let any user push
 * the audit trail out of it. Each user has a token bucket, so that one cannot use up another's.
 */
import type { Millis } from "../model/duration.js";

/** A bucket holds at most BURST tokens, and gains one every REFILL_MS. */
const BURST = 10;
const REFILL_MS: Millis = 3_600_000;

export class RefusalBudget {
  private readonly buckets = new Map<string, { tokens: number; at: Millis; skipped: number }>();

  /** Returns the message to journal, or undefined if the budget is used up. `now` is monotonic time in milliseconds. */
  admit(user: string, message: string, now: Millis) {
    const { tokens: storedTokens, at, skipped } = this.buckets.get(user) ?? { tokens: BURST, at: now, skipped: 0 };
    const tokens = Math.min(BURST, storedTokens + (now - at) / REFILL_MS);
    if (tokens < 1) {
      this.buckets.set(user, { tokens, at: now, skipped: skipped + 1 });
      return undefined;
    }
    this.buckets.set(user, { tokens: tokens - 1, at: now, skipped: 0 });
    return skipped === 0 ? message : `(${skipped} earlier refusals were not recorded) ${message}`;
  }
}
