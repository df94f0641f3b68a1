/**
 * A score is a resource's preference for a node: an integer, clamped to ±INFINITY (1,000,000).
 *
 * In a sum, -INFINITY overrides everything and +INFINITY overrides finite scores (Pacemaker Explained, "Scores").
 * Preferences can therefore never outweigh a ban.
 */
import { type PublicText, publicText } from "./public-text.js";
export type Score = number;

export const INFINITY: Score = 1_000_000;

export function addScores(a: Score, b: Score): Score {
  if (a <= -INFINITY || b <= -INFINITY) return -INFINITY;
  if (a >= INFINITY || b >= INFINITY) return INFINITY;
  return clipScore(a + b);
}

export function clipScore(score: number): Score {
  return Math.max(-INFINITY, Math.min(INFINITY, Math.trunc(score)));
}

/** Parses `100`, `-5`, `inf`, `-inf`, `INFINITY` or `+INFINITY`, ignoring case. Undefined for anything else. */
export function parseScore(text: string): Score | undefined {
  const word = text.trim().toLowerCase();
  const infinite = /^([+-]?)inf(?:inity)?$/.exec(word);
  if (infinite) return infinite[1] === "-" ? -INFINITY : INFINITY;
  return /^[+-]?\d+$/.test(word) ? clipScore(Number(word)) : undefined;
}

export function formatScore(score: Score): PublicText {
  if (score >= INFINITY) return publicText`INFINITY`;
  if (score <= -INFINITY) return publicText`-INFINITY`;
  return publicText`${score}`;
}
