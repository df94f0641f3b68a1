/**
 * Translates VRRP's election rules to scores.
 *
 * In keepalived, the node with the highest priority holds the address. A passing check adds a positive weight, a
 * failing check subtracts a negative one, and a failing check without a weight excludes the node. Here the priority
 * becomes a location score, and each check adds its absolute weight where it passes. The difference between two nodes
 * is the same.
 *
 * With `nopreempt` or `preempt_delay`, an address that has moved stays regardless of priorities until something fails.
 * The scores therefore form tiers. From highest to lowest: a passing check, an expired `preempt_delay`, stickiness,
 * priority.
 */
import type { NodeName } from "../../core/model/names.js";
import { INFINITY, type Score } from "../../core/model/score.js";

export interface Candidate {
  readonly node: NodeName;
  readonly priority: number;
  /** The node does not take the address back when it returns. */
  readonly nopreempt: boolean;
  /** The node takes the address back only after `preempt_delay`. */
  readonly hasPreemptDelay: boolean;
  /** Weights by check name. A weight of 0 means that the check must pass. */
  readonly weights: ReadonlyMap<string, number>;
}

export interface ElectionScores {
  readonly locations: ReadonlyMap<NodeName, Score>;
  /** The resource-stickiness of the address. */
  readonly stickiness: Score;
  /** The score that the preferred node gains when its `preempt_delay` expires. */
  readonly preemption?: { readonly node: NodeName; readonly score: Score };
  /** The score that each check adds where it passes. INFINITY means that it must pass. */
  readonly checks: ReadonlyMap<string, Score>;
  /** Checks whose failure on the preferred node is not enough to move the address. */
  readonly ineffectiveChecks: ReadonlySet<string>;
}

/** Exceeds any sum of priority and weights. */
const STICKINESS_SCORE = 1000;
const PREEMPTION_SCORE = 2000;
const CHECK_SCORE = 10_000;

export function computeScores(candidates: readonly Candidate[]): ElectionScores {
  const checkNames = new Set(candidates.flatMap(({ weights }) => [...weights.keys()]));
  const preferred = candidates.reduce((best, candidate) =>
    healthyPriority(candidate) > healthyPriority(best) ? candidate : best,
  );
  const otherCandidates = candidates.filter((candidate) => candidate !== preferred);
  const outranksAnother = (candidate: Candidate) => candidates.some(({ priority }) => priority < candidate.priority);
  const isSticky = candidates.some(
    (candidate) => (candidate.nopreempt || candidate.hasPreemptDelay) && outranksAnother(candidate),
  );
  const failureMovesAddress = (name: string) =>
    otherCandidates.some(
      (candidate) =>
        !candidate.nopreempt &&
        healthyPriority(candidate) > healthyPriority(preferred) - absoluteWeight(preferred, name),
    );
  const score = (name: string): Score => {
    if (candidates.some(({ weights }) => weights.get(name) === 0)) return INFINITY;
    return isSticky && failureMovesAddress(name)
      ? CHECK_SCORE
      : Math.max(...candidates.map((candidate) => absoluteWeight(candidate, name)));
  };
  const checks = new Map([...checkNames].map((name) => [name, score(name)]));
  const hasEqualPriority = otherCandidates.some(({ priority }) => priority === preferred.priority);
  return {
    locations: locationScores(candidates),
    stickiness: isSticky ? STICKINESS_SCORE : hasEqualPriority ? 1 : 0,
    ...(preferred.hasPreemptDelay && isSticky ? { preemption: { node: preferred.node, score: PREEMPTION_SCORE } } : {}),
    checks,
    ineffectiveChecks: new Set(
      [...checkNames].filter(
        (name) => otherCandidates.length > 0 && checks.get(name) !== INFINITY && !failureMovesAddress(name),
      ),
    ),
  };
}

/** The effective priority when all checks pass. */
function healthyPriority({ priority, weights }: Candidate): number {
  return [...weights.values()].reduce((sum, weight) => sum + Math.max(0, weight), priority);
}

function absoluteWeight({ weights }: Candidate, name: string): number {
  return Math.abs(weights.get(name) ?? 0);
}

/**
 * A negative weight becomes a bonus for passing, so it is subtracted from the priority to compensate. The smallest such
 * penalty applies to all nodes alike and is not subtracted.
 */
function locationScores(candidates: readonly Candidate[]): ReadonlyMap<NodeName, Score> {
  const penalties = candidates.map(({ weights }) =>
    [...weights.values()].reduce((sum, weight) => sum - Math.min(0, weight), 0),
  );
  const commonPenalty = Math.min(...penalties);
  return new Map(
    candidates.map(({ node, priority }, index) => [
      node,
      Math.max(1, priority - ((penalties[index] ?? 0) - commonPenalty)),
    ]),
  );
}
