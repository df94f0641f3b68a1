/** Corpus cases in which Quorate deliberately differs from Pacemaker. docs/scheduler.md describes the classes. */

/**
 * - `tie`: both placements are valid and have the same score.
 * - `better`: our placement runs more, or has a higher score.
 * - `safer`: one of Quorate's safety rules applies.
 */
export type DifferenceClass = "tie" | "better" | "safer";

/** Cases with a different outcome, by name. */
export const OUTCOME_DIFFERENCES: Readonly<Record<string, readonly [DifferenceClass, reason: string]>> = {
  //
};

export interface OrderingException {
  readonly reason: string;
  /** Per case, a pattern for the orderings that our graph omits. Each is written `stop vip n1 < start vip n2`. */
  readonly cases: Readonly<Record<string, RegExp>>;
}

/** Orderings of Pacemaker's graph that ours omits although the outcome is the same. */
export const ORDERING_EXCEPTIONS: readonly OrderingException[] = [
  //
];
