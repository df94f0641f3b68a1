/** The token (the failure detection timeout): its profiles, and the steps in which a cluster changes it. */
import { formatDuration, type Millis, parseDuration } from "./duration.js";

/** The token of each profile. `relaxed` is short enough for the default `longest_lease` of a witness. */
export const TIMING_PROFILES = { fast: 120, default: 1000, relaxed: 3000 } as const;

export const MIN_TOKEN_MS: Millis = 60;
export const MAX_TOKEN_MS: Millis = 60_000;

/** Completes the phrase "must be ...". */
export const TIMING_SYNTAX = `${Object.keys(TIMING_PROFILES).join(", ")}, or a duration from ${formatDuration(MIN_TOKEN_MS)} to ${formatDuration(MAX_TOKEN_MS)}`;

/** Returns the token timeout for a profile name or a duration. Undefined if the text is neither, or out of range. */
export function parseTiming(text: string): Millis | undefined {
  const tokenMs = Object.entries(TIMING_PROFILES).find(([name]) => name === text)?.[1] ?? parseDuration(text);
  return tokenMs !== undefined && tokenMs >= MIN_TOKEN_MS && tokenMs <= MAX_TOKEN_MS ? tokenMs : undefined;
}

/** The timing that nodes use. `minMs <= tokenMs <= maxMs`; they differ only during a change. */
export interface Timing {
  /** The shortest token that any node may be using. Determines how often a node sends and renews. */
  readonly minMs: Millis;
  /** Determines failure detection, and the length of the leases that a node takes. */
  readonly tokenMs: Millis;
  /** The longest token that any running lease may be based on. Determines how long the DC waits for a lost node. */
  readonly maxMs: Millis;
}

export function steadyTiming(tokenMs: Millis): Timing {
  return { minMs: tokenMs, tokenMs, maxMs: tokenMs };
}

/**
 * Returns the next step towards `targetMs`, or undefined if it is reached: widen the range, move the token, narrow the
 * range. The token of each step lies within the range of the steps before and after it.
 */
export function nextTiming(current: Timing, targetMs: Millis): Timing | undefined {
  const { minMs, tokenMs, maxMs } = current;
  if (targetMs < minMs || targetMs > maxMs)
    return { minMs: Math.min(minMs, targetMs), tokenMs, maxMs: Math.max(maxMs, targetMs) };
  if (tokenMs !== targetMs) return { ...current, tokenMs: targetMs };
  return minMs === maxMs ? undefined : steadyTiming(targetMs);
}

/** Returns the token timeout as text: `1s`, or `1s (150ms to 1s)` during a change. */
export function formatTiming({ minMs, tokenMs, maxMs }: Timing): string {
  const range = minMs === maxMs ? "" : ` (${formatDuration(minMs)} to ${formatDuration(maxMs)})`;
  return formatDuration(tokenMs) + range;
}
