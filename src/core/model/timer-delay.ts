import type { Millis } from "./duration.js";

/** About 24.8 days. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/**
 * Limits a delay to the range of `setTimeout`. Use it for every delay that is computed from a deadline or comes from the
 * user: outside that range, Node.js prints a warning and fires the timer at once, even if the delay was too long.
 */
export function timerDelay(ms: Millis): Millis {
  return Math.min(Math.max(0, ms), MAX_TIMER_MS);
}
