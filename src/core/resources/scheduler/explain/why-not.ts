/**
 * Why an instance is not on a node, not promoted, or not running at all.
 *
 * Causes are tried from the most to the least fundamental: a ban, a missing primary, a dependent that could not
 * follow, a lower score, and only then a rival for the node. A rival is often there only because the instance left.
 */

import type { NodeName } from "../../../model/names.js";
import { publicText } from "../../../model/public-text.js";
import { INFINITY } from "../../../model/score.js";
import { causeCode } from "../../../model/trace.js";
import type { Source } from "../compile/model.js";
import type { Term } from "../compile/source.js";
import { sameValue } from "../solve/network.js";
import type { Limit } from "../solve/problem.js";
import { describeSetter } from "./attribute-setters.js";
import {
  type Assignment,
  type ExplainContext,
  type ExplanationPoint,
  formatList,
  hasRole,
  selects,
} from "./context.js";
import { describeColocation, describeDependency, describeLimit, describeViolation, selectorName } from "./relations.js";
import { scoreDifferences, scoreLost, scoreTerms } from "./scores.js";
import { describeRestriction, describeTerm, ruleAttributes } from "./sources.js";
import { explainTradeOff } from "./trade-off.js";
import { type Arrival, type DependencyRelation, Trial, tryAssignment } from "./trial.js";

/** Why an assignment was not chosen. The points are computed on demand. */
export interface Rejection {
  readonly kind: "forbidden" | "lower-score" | "occupied" | "tie" | "trade-off";
  /** How much lower the total score would be. */
  readonly lost: number;
  readonly points: () => readonly ExplanationPoint[];
}

/**
 * Returns the reasons why the assignment was not chosen, or none if it was. `neededBy` is a dependent that cannot run
 * without the assignment. Keeping a resource running outranks all scores, so scores are then never the cause.
 */
export function whyNot(
  context: ExplainContext,
  candidate: Assignment,
  neededBy?: Assignment,
): readonly ExplanationPoint[] {
  if (sameValue(context.placed(candidate.instance), candidate)) return [];
  const { kind, points } = evaluateCandidate(context, candidate, neededBy);
  const limit = kind === "forbidden" ? undefined : exhaustedLimit(context, candidate);
  if (!limit) return points();
  const immovable = new Trial(context).matching(limit.members).filter((each) => context.variable(each).fixed);
  return [
    // A move takes the place of another instance, if there is one that can give way.
    { ...describeLimit(limit), yieldsToMove: limit.total !== 0 && immovable.length === 0 },
    ...immovable.flatMap((instance) => describeBans(context, { ...candidate, instance })),
    ...points(),
  ];
}

/**
 * Tries an assignment, and returns why the solver rejected it. In a clone that is at its limit, the assignment is tried
 * in exchange for the instance with the lowest score.
 */
export function evaluateCandidate(context: ExplainContext, candidate: Assignment, neededBy?: Assignment): Rejection {
  if (isBanned(context, candidate)) return forbidden(() => describeBans(context, candidate));
  const limit = exhaustedLimit(context, candidate);
  const rival = new Trial(context).assignment((limit && lowestScoringHolder(context, limit)) ?? candidate.instance);
  const isExchange = rival !== undefined && (rival.promoted || !candidate.promoted);
  const trial = tryAssignment(context, candidate, rival?.instance);
  const unmet = trial.unmetDependencies(candidate);
  if (unmet.length > 0) {
    return forbidden(() =>
      unmet.map((each) => missingPrimary(context, each, candidate, neededBy ?? (isExchange ? undefined : candidate))),
    );
  }
  const stuck = trial.arrivals.find((each) => isBanned(context, each) || trial.unmetDependencies(each).length > 0);
  if (stuck) return forbidden(() => whyCannotFollow(context, trial, stuck));
  return evaluateTrial(context, trial, neededBy ?? candidate, isExchange && !neededBy ? rival : undefined);
}

function forbidden(points: Rejection["points"]): Rejection {
  return { kind: "forbidden", lost: 0, points };
}

/** Evaluates a trial that breaks no ban and no dependency. Scores count only if it competes with a `rival`. */
function evaluateTrial(
  context: ExplainContext,
  trial: Trial,
  candidate: Assignment,
  rival: Assignment | undefined,
): Rejection {
  const lost = rival ? scoreLost(context, trial) : 0;
  const conflicts = trial
    .changed()
    .flatMap((assignment) => trial.violatedBy(assignment).map((relation) => ({ at: assignment, relation })));
  const scores = () => (lost > 0 ? scoreDifferences(context, trial) : []);
  if (conflicts.length > 0) {
    const rivals = () =>
      conflicts.map(({ at: assignment, relation }) => describeViolation(context, trial, assignment, relation));
    return {
      kind: "occupied",
      lost,
      points: () => [...scores(), ...rivals(), ...(lost > 0 ? [] : explainTradeOff(context, candidate))],
    };
  }
  if (lost > 0) return { kind: "lower-score", lost, points: scores };
  if (rival && lost === 0)
    return { kind: "tie", lost, points: () => [describeTie(context, rival, [context.nodeName(candidate.node)])] };
  return { kind: "trade-off", lost, points: () => whyBetterTrialLost(context, trial, candidate) };
}

/** Pacemaker Explained, "Placement Strategy". */
const TIE_BREAKERS = {
  default: "resource count, then node order",
  utilization: "resource count, then node order",
  balanced: "free capacity, then resource count and node order",
  minimal: "node order",
} as const;

export function describeTie(
  context: ExplainContext,
  winner: Assignment,
  losers: readonly NodeName[],
): ExplanationPoint {
  const node = context.nodeName(winner.node);
  const code = causeCode(winner.promoted ? "promotion-tie" : "tie", node);
  const tie = publicText`${node} ties with ${formatList(losers)} on ${winner.promoted ? "promotion " : ""}score`;
  if (!sameValue(context.variable(winner.instance).current, winner))
    return { code, text: publicText`${tie} and wins by ${TIE_BREAKERS[context.model.problem.strategy]}` };
  return {
    code,
    text: publicText`${tie}, and ${context.name(winner.instance)} is already ${winner.promoted ? "promoted " : ""}on ${node}`,
  };
}

/** Returns why a valid trial with a better score was not chosen. A criterion that outranks scores must have decided. */
function whyBetterTrialLost(context: ExplainContext, trial: Trial, candidate: Assignment): readonly ExplanationPoint[] {
  const name = context.name(candidate.instance);
  const anchored = trial.arrivals.find(({ replaces }) => context.variable(replaces).anchored);
  if (anchored) return [{ text: publicText`${context.name(anchored.replaces)} has infinite stickiness` }];
  if (context.run.solution.exhausted.includes(candidate.instance))
    return [{ text: publicText`the search for a better placement of ${name} reached its step limit` }];
  const relations = trial.arrivals.flatMap(({ replaces }) => context.relationsOf(replaces));
  const withoutInfluence = relations.flatMap((each) =>
    each.kind === "colocation" &&
    !each.influence &&
    each.primary.variables.some((primary) => trial.changes.has(primary))
      ? selectorName(context, each.dependent)
      : [],
  );
  if (withoutInfluence.length === 0) return explainTradeOff(context, candidate);
  const held = context.name(trial.arrivals[0]?.instance ?? candidate.instance);
  return [
    { text: publicText`${held} is not moved for ${formatList(withoutInfluence)} (critical=false or influence=false)` },
  ];
}

function isBanned(context: ExplainContext, candidate: Assignment): boolean {
  return context.variable(candidate.instance).fixed || context.score(candidate) === undefined;
}

/** Bans that apply to every node, and so make the state of any one node irrelevant. */
const GLOBAL_BANS: readonly Source["kind"][] = [
  "orphan",
  "target-role",
  "stop-all-resources",
  "no-quorum",
  "losing-quorum",
  "no-fence-device",
  "ticket",
  "multiple-active",
];

function describeBans(context: ExplainContext, candidate: Assignment): ExplanationPoint[] {
  const fixed = context.model.instances[candidate.instance]?.fixed;
  if (fixed) return [describeRestriction(context, candidate.instance, fixed)];
  const negative = scoreTerms(context, candidate).filter(({ score }) => score < 0);
  // A ban that only results from the sum of the other terms is explained by listing them.
  const direct = negative.filter(
    ({ score, source }) => score <= -INFINITY && source.kind !== "promotion-score" && source.kind !== "negative-score",
  );
  return (direct.length > 0 ? direct : negative).map((term) => describeBan(context, term.subject, term));
}

/** Continues with the resources that set the attributes of a rule, since the rule itself is rarely at fault. */
function describeBan(context: ExplainContext, subject: Assignment, term: Term): ExplanationPoint {
  const point = describeTerm(context, subject, term);
  if (!context.detailed) return point;
  const { instance, node } = subject;
  const whyNotThere = (setter: number) => whyNot(context, { instance: setter, node, promoted: false });
  const setters = ruleAttributes(context, term.source).flatMap(
    (name) => describeSetter(context, name, node, whyNotThere) ?? [],
  );
  return setters.length === 0 ? point : { ...point, next: { instance, node, points: () => setters } };
}

/** Returns why a dependent could not come along: its bans, or the other primaries that it would lose. */
function whyCannotFollow(context: ExplainContext, trial: Trial, dependent: Arrival): ExplanationPoint[] {
  const link = dependent.via ? [{ text: describeColocation(context, dependent.via) }] : [];
  if (isBanned(context, dependent)) return [...describeBans(context, dependent), ...link];
  const unmet = trial.unmetDependencies(dependent).map((each) => describeDependency(context, each, dependent.node));
  return [...link, ...unmet];
}

/** Names an unmet dependency, and continues with the question why the primary is not where it is needed. */
function missingPrimary(
  context: ExplainContext,
  unmet: DependencyRelation,
  dependent: Assignment,
  neededBy?: Assignment,
): ExplanationPoint {
  const { node } = dependent;
  const relation = narrowDependency(context, unmet, dependent);
  const point = describeDependency(context, relation, node);
  const { variables, role } = relation.primary;
  const [first] = variables;
  if (first === undefined || role === "unpromoted") return point;
  const promoted = role === "promoted";
  const instance = context.counterpart(first, node);
  if (relation.kind === "colocation" && context.observed(instance).blocked) {
    const points = () => describeBans(context, { instance, node, promoted });
    return { text: describeColocation(context, relation), next: { instance, node, points } };
  }
  const present = new Trial(context).matching(relation.primary);
  if (relation.kind === "colocation" && present.length > 0) {
    return {
      ...point,
      next: { instance, node, points: () => whyNot(context, { instance, node, promoted }, neededBy) },
    };
  }
  const nodes = context.nodesFor(dependent.instance);
  const canServe = (each: number) =>
    relation.kind === "requirement" || relation.classes || nodes.includes(context.observed(each).node ?? node);
  const absent = variables.filter((each) => !present.includes(each) && canServe(each));
  const changed = absent.find((each) => context.steps(each).length > 0) ?? absent[0] ?? first;
  // The stop of one replica does not explain why no surviving replica is promoted.
  const survivor = absent.find((each) => context.placed(each) && context.steps(each).length === 0);
  const blamed = context.placed(changed) ? changed : (survivor ?? changed);
  return {
    ...point,
    next: { instance: blamed, points: () => absent.flatMap((each) => whyNowhere(context, each, promoted)) },
  };
}

/** Reduces a dependency to one dependent and the primary to blame: the first missing member of a set or group. */
function narrowDependency(
  context: ExplainContext,
  relation: DependencyRelation,
  { instance, node }: Assignment,
): DependencyRelation {
  const solution = new Trial(context);
  const dependent = { ...relation.dependent, variables: [instance] };
  let { primary } = relation;
  if (
    relation.kind === "requirement" &&
    relation.minimum > 1 &&
    new Set(primary.variables.map((each) => context.name(each))).size === relation.minimum
  ) {
    const missing = primary.variables.filter((each) => !hasRole(primary, context.placed(each)));
    return { ...relation, dependent, primary: { ...primary, variables: missing.slice(0, 1) }, minimum: 1 };
  }
  while (relation.source.kind === "group") {
    const member = { instance: primary.variables[0] ?? 0, node, promoted: primary.role === "promoted" };
    const earlier = solution.unmetDependencies(member).find(({ source }) => source.kind === "group");
    if (
      !earlier ||
      isBanned(context, member) ||
      solution.matching(earlier.primary).length > solution.matching(primary).length
    )
      break;
    primary = earlier.primary;
  }
  return { ...relation, dependent, primary };
}

/** Returns the total limit of a clone that has no room for one more instance. */
function exhaustedLimit(context: ExplainContext, candidate: Assignment): Limit<Source> | undefined {
  return context.relationsOf(candidate.instance).find((relation): relation is Limit<Source> => {
    if (relation.kind !== "limit" || relation.total === undefined || !selects(relation.members, candidate))
      return false;
    const holders = new Trial(context).matching(relation.members);
    return holders.length >= relation.total && !holders.includes(candidate.instance);
  });
}

function lowestScoringHolder(context: ExplainContext, { members }: Limit<Source>): number | undefined {
  const solution = new Trial(context);
  const holders = solution.matching(members).flatMap((each) => solution.assignment(each) ?? []);
  const movable = holders.filter(({ instance }) => !context.variable(instance).fixed);
  return movable.sort((a, b) => (context.score(a) ?? 0) - (context.score(b) ?? 0))[0]?.instance;
}

/** Returns why an instance runs, or is promoted, on no node. The node on which it is active now comes first. */
export function whyNowhere(context: ExplainContext, instance: number, promoted: boolean): readonly ExplanationPoint[] {
  const { current, fixed, candidates } = context.variable(instance);
  const nodes = context
    .nodesFor(instance)
    .toSorted((a, b) => Number(b === current?.node) - Number(a === current?.node));
  const [node] = nodes;
  if (node === undefined) return [{ text: publicText`the cluster has no nodes` }];
  const candidate = { instance, node, promoted };
  if (fixed) return describeBans(context, candidate);
  const globalBans = scoreTerms(context, candidate).filter(({ source }) => GLOBAL_BANS.includes(source.kind));
  if (globalBans.length > 0) return globalBans.map((term) => describeTerm(context, term.subject, term));
  const solution = new Trial(context);
  const stoppedPrimaries = solution
    .unmetDependencies(candidate)
    .filter(({ kind, primary }) => kind === "requirement" || solution.matching(primary).length === 0);
  if (stoppedPrimaries.length > 0 && candidates.some((each) => each.promoted === promoted))
    return stoppedPrimaries.map((relation) => missingPrimary(context, relation, candidate, candidate));
  return nodes.flatMap((each) => whyNot(context, { instance, node: each, promoted }));
}
