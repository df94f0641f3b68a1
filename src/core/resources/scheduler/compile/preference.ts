/** Preferences: the common form of everything that scores or bans nodes for an instance. */
import { addScores, INFINITY, type Score } from "../../../model/score.js";
import type { Source, Term } from "./source.js";

export interface Preference {
  readonly source: Source;
  /** Whether it decides where the instance may be promoted, instead of where it may run. */
  readonly promotion: boolean;
  /** Returns the score on the node, or undefined where the preference does not apply. */
  scoreOn(node: number): Score | undefined;
}

/** Forbids running on the matching nodes; by default on all. */
export function ban(source: Source, matches: (node: number) => boolean = () => true): Preference {
  return { source, promotion: false, scoreOn: (node) => (matches(node) ? -INFINITY : undefined) };
}

/** Forbids promotion on all nodes. */
export function promotionBan(source: Source): Preference {
  return { source, promotion: true, scoreOn: () => -INFINITY };
}

export function preferNode(source: Source, preferred: number | undefined, score: Score): Preference {
  return { source, promotion: false, scoreOn: (node) => (node === preferred ? score : undefined) };
}

/** Returns the sum of the preferences for running, or of those for promotion (Pacemaker Explained, "Scores"). */
export function totalOn(preferences: readonly Preference[], node: number, promotion: boolean): Score {
  let total = 0;
  for (const preference of preferences) {
    const score = preference.promotion === promotion ? preference.scoreOn(node) : undefined;
    if (score) total = addScores(total, score);
  }
  return total;
}

/** Returns the terms that `totalOn` adds up. */
export function termsOn(preferences: readonly Preference[], node: number, promotion: boolean): Term[] {
  return preferences.flatMap((preference) => {
    const score = preference.promotion === promotion ? preference.scoreOn(node) : undefined;
    return score === undefined ? [] : { score, source: preference.source };
  });
}
