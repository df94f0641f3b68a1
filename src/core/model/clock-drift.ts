/** The allowance for clocks that run at different rates. Every lease uses it. */
import type { Millis } from "./duration.js";

/**
 * The greatest ratio between the rates of two monotonic clocks. To correct the time of day, chrony slews the clock by
 * up to 1/12 (`maxslewrate` in chrony.conf(5)). That affects CLOCK_MONOTONIC and the kernel's timers too. One node may
 * run fast while another runs slow: (13/12) / (11/12) = 1.182.
 */
export const CLOCK_DRIFT_FACTOR = 1.19;

/**
 * How long to wait for `durationMs` to pass on another machine's clock. The wait suffices on the fastest clock, so its
 * remainder can be passed to a third machine without a second allowance.
 */
export function withDrift(durationMs: Millis): Millis {
  return CLOCK_DRIFT_FACTOR * durationMs;
}
