/**
 * Why an instance is not on a node, not promoted, or not running at all.
 *
 * Causes are tried from the most to the least fundamental: a ban, a missing primary, a dependent that could not
 * follow, a lower score, and only then a rival for the node. A rival is often there only because the instance left.
 */
import { INFINITY } from "../../model/score.js";
import type { Source } from "../compile/model.js";
import type { Colocation, Limit } from "../solve/problem.js";
import { type Assignment, type Context, type Point, sameValue, selects } from "./context.js";
import { describeColocation, describeDependency, describeLimit, describeViolation } from "./relations.js";
import { scoreDifferences, scoreLost, termsOf } from "./scores.js";
import { describeRestriction, describeTerm } from "./sources.js";
import { tradeOff } from "./trade-off.js";
import { type Arrival, type Dependency, Trial, tryAssignment } from "./trial.js";

/** Why an assignment was not chosen. The points are computed on demand. */
export interface Verdict {
  readonly kind: "forbidden" | "lower-score" | "occupied" | "tie" | "trade-off";
  /** How much lower the total score would be. */
  readonly lost: number;
  readonly points: () => readonly Point[];
}

export function whyNot(context: Context, wanted: Assignment): readonly Point[] {
  return sameValue(context.placed(wanted.instance), wanted) ? [] : judge(context, wanted).points();
}

export function judge(context: Context, wanted: Assignment): Verdict {
  if (isBanned(context, wanted)) return { kind: "forbidden", lost: 0, points: () => bans(context, wanted) };
  const limit = exhaustedLimit(context, wanted);
  const rival = limit && weakestHolder(context, limit);
  const trial = tryAssignment(context, wanted, rival);
  for (const arrival of trial.arrivals) {
    const points = obstacles(context, trial, arrival);
    if (points.length > 0) return { kind: "forbidden", lost: 0, points: () => viaDependent(context, arrival, points) };
  }
  const verdict = compare(context, trial, wanted, rival);
  return limit
    ? { ...verdict, points: () => [describeLimit(context, limit, wanted.node), ...verdict.points()] }
    : verdict;
}

/** Judges a trial that breaks no ban and no dependency. */
function compare(context: Context, trial: Trial, wanted: Assignment, rival = wanted.instance): Verdict {
  const held = context.placed(rival);
  const isSwap = held !== undefined && (held.promoted || !wanted.promoted);
  const lost = isSwap ? scoreLost(context, trial) : 0;
  const violations = () =>
    trial.arrivals.flatMap((at) => trial.violatedBy(at).map((each) => describeViolation(context, trial, at, each)));
  if (lost > 0) {
    const points = () => {
      const { decisive, outweighed } = scoreDifferences(context, trial);
      return context.detailed ? [...decisive, ...outweighed, ...violations()] : decisive;
    };
    return { kind: "lower-score", lost, points };
  }
  const conflicts = violations();
  if (conflicts.length > 0)
    return { kind: "occupied", lost, points: () => [...conflicts, ...tradeOff(context, wanted)] };
  if (isSwap && lost === 0) {
    return {
      kind: "tie",
      lost,
      points: () => [describeTie(context, { ...held, instance: rival }, context.nodeName(wanted.node))],
    };
  }
  return { kind: "trade-off", lost, points: () => whyPassedOver(context, trial, wanted) };
}

/** Pacemaker Explained, "Placement Strategy". */
const TIE_BREAKERS = {
  default: "resource count, then node order",
  utilization: "resource count, then node order",
  balanced: "free capacity, then resource count and node order",
  minimal: "node order",
} as const;

export function describeTie(context: Context, winner: Assignment, losers: string): Point {
  const node = context.nodeName(winner.node);
  const tie = `${node} ties with ${losers} on ${winner.promoted ? "promotion " : ""}score`;
  if (!sameValue(context.variable(winner.instance).current, winner)) {
    return { text: `${tie} and wins by ${TIE_BREAKERS[context.model.problem.strategy]}` };
  }
  return {
    text: `${tie}, and ${context.name(winner.instance)} is already ${winner.promoted ? "promoted " : ""}on ${node}`,
  };
}

/** The trial is valid and scores more, so something that outranks scores decided. */
function whyPassedOver(context: Context, trial: Trial, wanted: Assignment): readonly Point[] {
  const name = context.name(wanted.instance);
  const anchored = trial.arrivals.find(({ replaces }) => context.variable(replaces).anchored);
  if (anchored) return [{ text: `${context.name(anchored.replaces)} has infinite stickiness` }];
  if (context.run.solution.exhausted.includes(wanted.instance)) {
    return [{ text: `the search for a better placement of ${name} reached its step limit` }];
  }
  const points = tradeOff(context, wanted);
  if (points.length > 0) return points;
  return [
    {
      text: `the resources that prefer ${name} on ${context.nodeName(wanted.node)} have no influence on its placement`,
    },
  ];
}

function isBanned(context: Context, wanted: Assignment): boolean {
  return context.variable(wanted.instance).fixed || context.score(wanted) === undefined;
}

/** Bans that apply to every node, and so make the state of any one node irrelevant. */
const GLOBAL_BANS: readonly Source["kind"][] = [
  "orphan",
  "target-role",
  "stop-all-resources",
  "no-quorum",
  "no-fence-device",
  "ticket",
  "multiple-active",
];

function bans(context: Context, wanted: Assignment): Point[] {
  const fixed = context.model.instances[wanted.instance]?.fixed;
  if (fixed) return [describeRestriction(context, wanted.instance, fixed)];
  const negative = termsOf(context, wanted).filter(({ score }) => score < 0);
  // A ban that only results from the sum of the other terms is explained by listing them.
  const direct = negative.filter(
    ({ score, source }) => score <= -INFINITY && source.kind !== "promotion-score" && source.kind !== "negative-score",
  );
  return (direct.length > 0 ? direct : negative).map((term) => describeTerm(context, term.subject, term));
}

/** The bans of an arrival, or else the primaries that it would lack. */
function obstacles(context: Context, trial: Trial, arrival: Arrival): Point[] {
  if (isBanned(context, arrival)) return bans(context, arrival);
  return trial.unmetDependencies(arrival).map((relation) => missingPrimary(context, relation, arrival.node));
}

function viaDependent(context: Context, { via }: Arrival, points: readonly Point[]): readonly Point[] {
  return via ? [...points, { text: describeColocation(context, via) }] : points;
}

/** Names an unmet dependency, and continues with the question why the primary is not where it is needed. */
function missingPrimary(context: Context, relation: Dependency, node: number): Point {
  const point = describeDependency(context, relation);
  const { variables, role } = relation.primary;
  const [first] = variables;
  if (first === undefined || role === "unpromoted") return point;
  const promoted = role === "promoted";
  const present = new Trial(context).matching(relation.primary);
  if (relation.kind === "requirement" || present.length === 0) {
    const absent = variables.filter((each) => !present.includes(each));
    const instance = absent.find((each) => context.steps(each).length > 0) ?? absent[0] ?? first;
    return {
      ...point,
      next: { instance, points: () => absent.flatMap((each) => whyNowhere(context, each, promoted)) },
    };
  }
  const instance = context.counterpart(first, node);
  const points = () => [...whyNot(context, { instance, node, promoted }), ...lackOfInfluence(context, relation)];
  return { ...point, next: { instance, points } };
}

function lackOfInfluence(context: Context, { influence, dependent, primary }: Colocation<Source>): Point[] {
  if (influence) return [];
  const [follower, leader] = [dependent, primary].map(({ variables }) => context.name(variables[0] ?? 0));
  return [{ text: `${leader} does not move for the sake of ${follower} (critical=false or influence=false)` }];
}

/** The total limit of a clone that has no room for one more instance. */
function exhaustedLimit(context: Context, wanted: Assignment): Limit<Source> | undefined {
  return context.relationsOf(wanted.instance).find((relation): relation is Limit<Source> => {
    if (relation.kind !== "limit" || relation.total === undefined || !selects(relation.members, wanted)) return false;
    const holders = new Trial(context).matching(relation.members);
    return holders.length >= relation.total && !holders.includes(wanted.instance);
  });
}

function weakestHolder(context: Context, { members }: Limit<Source>): number | undefined {
  const solution = new Trial(context);
  const holders = solution.matching(members).flatMap((each) => solution.assignment(each) ?? []);
  const movable = holders.filter(({ instance }) => !context.variable(instance).fixed);
  return movable.sort((a, b) => (context.score(a) ?? 0) - (context.score(b) ?? 0))[0]?.instance;
}

/** Why an instance runs, or is promoted, on no node. The node on which it is active now comes first. */
export function whyNowhere(context: Context, instance: number, promoted: boolean): readonly Point[] {
  const { current, fixed, candidates } = context.variable(instance);
  const nodes = context
    .nodesFor(instance)
    .toSorted((a, b) => Number(b === current?.node) - Number(a === current?.node));
  const [node] = nodes;
  if (node === undefined) return [{ text: "the cluster has no nodes" }];
  const wanted = { instance, node, promoted };
  if (fixed) return bans(context, wanted);
  const global = termsOf(context, wanted).filter(({ source }) => GLOBAL_BANS.includes(source.kind));
  if (global.length > 0) return global.map((term) => describeTerm(context, term.subject, term));
  const solution = new Trial(context);
  const stoppedPrimaries = solution
    .unmetDependencies(wanted)
    .filter(({ kind, primary }) => kind === "requirement" || solution.matching(primary).length === 0);
  if (stoppedPrimaries.length > 0 && candidates.some((each) => each.promoted === promoted)) {
    return stoppedPrimaries.map((relation) => missingPrimary(context, relation, node));
  }
  return nodes.flatMap((each) => whyNot(context, { instance, node: each, promoted }));
}
