/** Durations: `20s`, `500ms`, `2min`, `1h`, ISO 8601 (`PT10S`), or a bare number of seconds; and clock drift. */

import { DAY, fixedLengthMs, parseIsoDuration } from "./iso8601.js";
import { type PublicText, publicText } from "./public-text.js";

/** A duration or a point in time, in milliseconds. */
export type Millis = number;

const UNITS: Readonly<Record<string, number>> = {
  "": 1000,
  us: 0.001,
  usec: 0.001,
  ms: 1,
  msec: 1,
  s: 1000,
  sec: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  hr: 3_600_000,
};

export const MAX_DURATION_DAYS = 10_000;

/** Returns whether a duration is between 0 and `MAX_DURATION_DAYS`. False for NaN. */
export function isValidDuration(ms: number): boolean {
  return ms >= 0 && ms <= MAX_DURATION_DAYS * DAY;
}

/**
 * Returns whole milliseconds, or undefined if the text is not a duration between 0 and `MAX_DURATION_DAYS`.
 * A year counts as 365 days and a month as 30.
 */
export function parseDuration(text: string): Millis | undefined {
  const iso = parseIsoDuration(text.trim());
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?)\s*([a-z]*)$/.exec(text.trim().toLowerCase()) ?? [];
  const ms = iso
    ? (365 * iso.years + 30 * iso.months) * DAY + fixedLengthMs(iso)
    : Math.round(Number(amount) * Number(UNITS[unit]));
  return isValidDuration(ms) ? ms : undefined;
}

/** Formats a duration so that it parses back to the same value: `10s`, `500ms`, `0s`. */
export function formatDuration(ms: Millis): PublicText {
  return ms % 1000 === 0 ? publicText`${ms / 1000}s` : publicText`${ms}ms`;
}

/** Formats a rounded duration for messages: `90 s`, `12 min`, `3 h`, `181 d`. A negative one counts as zero. */
export function formatRoundedDuration(ms: Millis): PublicText {
  const seconds = Math.max(0, Math.ceil(ms / 1000));
  if (seconds < 120) return publicText`${seconds} s`;
  if (seconds < 7200) return publicText`${Math.round(seconds / 60)} min`;
  return ms < 2 * DAY ? publicText`${Math.round(seconds / 3600)} h` : publicText`${Math.floor(ms / DAY)} d`;
}

/** Formats a measured time: `40 ms`, `1.2 s`, `1 min 5 s`, and from an hour on like `formatRoundedDuration`. */
export function formatElapsed(ms: Millis): string {
  if (Math.round(ms) < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 59_950) return `${(ms / 1000).toFixed(1)} s`;
  const seconds = Math.round(ms / 1000);
  return seconds < 3600 ? `${Math.floor(seconds / 60)} min ${seconds % 60} s` : formatRoundedDuration(ms);
}

// The allowance for clocks that run at different rates. Every lease uses it.

/**
 * The greatest ratio between the rates of two monotonic clocks. To correct the time of day, chrony slews the clock by
 * up to 1/12 (`maxslewrate` in chrony.conf(5)). That affects CLOCK_MONOTONIC and the kernel's timers too. One node may
 * run fast while another runs slow: (13/12) / (11/12) = 1.182.
 */
export const CLOCK_DRIFT_FACTOR = 1.19;

/**
 * Returns how long to wait for `durationMs` to pass on another machine's clock. The wait suffices on the fastest clock,
 * so its remainder can be passed to a third machine without a second allowance.
 */
export function withDrift(durationMs: Millis): Millis {
  return CLOCK_DRIFT_FACTOR * durationMs;
}
