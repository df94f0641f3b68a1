/**
 * Translates VRRP's election rules to scores.
 *
 * In keepalived, a node takes the address from a node with a lower priority, unless it has `nopreempt`. A passing check
 * adds a positive weight, and a failing check subtracts a negative one. Here the priority becomes a location score, and
 * each check adds its absolute weight where it passes. The difference between two nodes is the same.
 *
 * Scores cannot express every election, because stickiness does not depend on the challenger. So several schemes are
 * compared with keepalived's rules, for each pair of nodes and all results of their checks. The best one is used, and a
 * remaining mismatch is returned.
 */
import type { NodeName } from "../../core/model/names.js";
import type { Score } from "../../core/model/score.js";
import { OWNER_PRIORITY } from "./settings.js";

export interface Candidate {
  readonly node: NodeName;
  readonly priority: number;
  /** The node does not take the address from another node. */
  readonly nopreempt: boolean;
  /** The node takes the address back only after `preempt_delay`. */
  readonly hasPreemptDelay: boolean;
  /** The weights of the checks that adjust the priority, by name. Never 0. */
  readonly weights: ReadonlyMap<string, number>;
}

export interface ElectionScores {
  readonly locations: ReadonlyMap<NodeName, Score>;
  /** The resource-stickiness of the address. */
  readonly stickiness: Score;
  /** The score that the preferred node gains when its `preempt_delay` expires. */
  readonly preemption?: { readonly node: NodeName; readonly score: Score };
  /** The score that each check adds where it passes, by node and name. */
  readonly checks: ReadonlyMap<NodeName, ReadonlyMap<string, Score>>;
}

/** A situation in which keepalived and the scores disagree on whether the address moves. */
export interface Mismatch {
  readonly holder: NodeState;
  readonly challenger: NodeState;
  readonly movesInKeepalived: boolean;
}

export interface NodeState {
  readonly candidate: Candidate;
  readonly failing: readonly string[];
}

/** The tiers of the sticky schemes. Each exceeds any sum of priority and weights. */
const STICKINESS_SCORE = 1000;
const PREEMPTION_SCORE = 2000;
const CHECK_SCORE = 10_000;
/** Further checks of a node are assumed to pass, because the comparison is exponential. */
const MAX_COMPARED_CHECKS = 8;

export function computeScores(candidates: readonly Candidate[]): ElectionScores & { readonly mismatch?: Mismatch } {
  const preferred = preferredCandidate(candidates);
  const sticky = { ...weightedScores(candidates, 1), stickiness: STICKINESS_SCORE };
  const schemes: readonly ElectionScores[] = preferred.hasPreemptDelay
    ? [sticky, withDecisiveChecks(candidates, sticky)].map((scores) => ({
        ...scores,
        preemption: { node: preferred.node, score: PREEMPTION_SCORE },
      }))
    : [
        { ...weightedScores(candidates, 1), stickiness: 0 },
        { ...weightedScores(candidates, 1), stickiness: 1 },
        { ...weightedScores(candidates, 10), stickiness: 1 },
        sticky,
        withDecisiveChecks(candidates, sticky),
      ];
  const { scores, mismatches } = schemes
    .map((each) => ({ scores: each, mismatches: findMismatches(candidates, each) }))
    .reduce((best, each) => (severity(each.mismatches) < severity(best.mismatches) ? each : best));
  const [mismatch] = mismatches;
  return mismatch ? { ...scores, mismatch } : scores;
}

/** Returns the checks whose failure on the preferred node is not enough to move the address. */
export function ineffectiveChecks(candidates: readonly Candidate[]): readonly string[] {
  const preferred = preferredCandidate(candidates);
  if (candidates.length < 2) return [];
  return [...preferred.weights.keys()].filter((name) => !failureMovesAddress(candidates, name));
}

function preferredCandidate(candidates: readonly Candidate[]): Candidate {
  const healthy = (candidate: Candidate) => vrrpPriority({ candidate, failing: [] });
  return candidates.reduce((best, candidate) => (healthy(candidate) > healthy(best) ? candidate : best));
}

function failureMovesAddress(candidates: readonly Candidate[], name: string): boolean {
  const holder = { candidate: preferredCandidate(candidates), failing: [name] };
  return candidates.some((candidate) => candidate !== holder.candidate && preempts({ candidate, failing: [] }, holder));
}

// ---- keepalived's rules ----

function vrrpPriority({ candidate: { priority, weights }, failing }: NodeState): number {
  if (priority === OWNER_PRIORITY) return priority;
  const applied = [...weights].filter(([name, weight]) => weight < 0 === failing.includes(name));
  return Math.min(
    254,
    Math.max(
      1,
      applied.reduce((sum, [, weight]) => sum + weight, priority),
    ),
  );
}

function preempts(challenger: NodeState, holder: NodeState): boolean {
  return !challenger.candidate.nopreempt && vrrpPriority(challenger) > vrrpPriority(holder);
}

// ---- schemes ----

/**
 * Returns the scores for each node's priority and for its passing checks. A negative weight becomes a bonus for
 * passing, so it is subtracted from the priority to compensate. All scores are then raised alike, because a negative
 * score would ban the node.
 */
function weightedScores(candidates: readonly Candidate[], scale: number): Omit<ElectionScores, "stickiness"> {
  const penalty = ({ weights }: Candidate) =>
    [...weights.values()].reduce((sum, weight) => sum - Math.min(0, weight), 0);
  const offset = Math.max(
    Math.min(...candidates.map(penalty)),
    ...candidates.map((candidate) => penalty(candidate) - candidate.priority + 1),
  );
  const bonuses = ({ weights }: Candidate) =>
    new Map([...weights].map(([name, weight]) => [name, Math.abs(weight) * scale]));
  return {
    locations: new Map(candidates.map((each) => [each.node, (each.priority - penalty(each) + offset) * scale])),
    checks: new Map(candidates.map((each) => [each.node, bonuses(each)])),
  };
}

/** Returns the scores, raised so that the checks that move the address in keepalived outweigh stickiness. */
function withDecisiveChecks(candidates: readonly Candidate[], scores: ElectionScores): ElectionScores {
  const raise = (bonuses: ReadonlyMap<string, Score>) =>
    new Map([...bonuses].map(([name, score]) => [name, failureMovesAddress(candidates, name) ? CHECK_SCORE : score]));
  return { ...scores, checks: new Map([...scores.checks].map(([node, bonuses]) => [node, raise(bonuses)])) };
}

// ---- comparison ----

/** Compares the outcomes after any `preempt_delay` has expired. Mismatches with fewer failed checks come first. */
function findMismatches(candidates: readonly Candidate[], scores: ElectionScores): readonly Mismatch[] {
  const states = candidates.flatMap((candidate) =>
    subsets([...candidate.weights.keys()].slice(0, MAX_COMPARED_CHECKS)).map((failing) => {
      const state = { candidate, failing };
      return { ...state, score: totalScore(state, scores), priority: vrrpPriority(state) };
    }),
  );
  const mismatches: Mismatch[] = [];
  for (const holder of states) {
    for (const challenger of states) {
      if (challenger.candidate === holder.candidate) continue;
      const lead = challenger.score - holder.score - scores.stickiness;
      const movesInKeepalived = !challenger.candidate.nopreempt && challenger.priority > holder.priority;
      // Equal scores leave the decision to the scheduler's load balancing, so they match neither outcome.
      if (movesInKeepalived ? lead <= 0 : lead >= 0) mismatches.push({ holder, challenger, movesInKeepalived });
    }
  }
  return mismatches.sort((a, b) => failureCount(a) - failureCount(b));
}

/**
 * Returns a measure of how far the placement differs from keepalived's; 0 means not at all. Likely situations count
 * more, and so does an address that stays on a node that keepalived would leave.
 */
function severity(mismatches: readonly Mismatch[]): number {
  return mismatches.reduce((sum, each) => sum + (each.movesInKeepalived ? 3 : 1) / 10 ** failureCount(each), 0);
}

function failureCount({ holder, challenger }: Mismatch): number {
  return holder.failing.length + challenger.failing.length;
}

function totalScore(
  { candidate: { node }, failing }: NodeState,
  { locations, checks, preemption }: ElectionScores,
): Score {
  const base = (locations.get(node) ?? 0) + (preemption?.node === node ? preemption.score : 0);
  return [...(checks.get(node) ?? [])].reduce((sum, [name, score]) => sum + (failing.includes(name) ? 0 : score), base);
}

function subsets(names: readonly string[]): readonly (readonly string[])[] {
  return names.reduce<string[][]>((all, name) => all.flatMap((subset) => [subset, [...subset, name]]), [[]]);
}
