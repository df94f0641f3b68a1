/**
 * A reference solver that tries every placement. It follows the definitions in solve/problem.ts literally and shares no
 * code with the real solver.
 */
import type {
  Colocation,
  NodeAndRole,
  Placement,
  Problem,
  Relation,
  Selector,
  Variable,
} from "../../../../../../src/core/resources/scheduler/solve/problem.js";

type AnyProblem = Problem<unknown>;
const MANDATORY = 1_000_000;

function matchingInstances({ variables, role }: Selector, placement: Placement): { index: number; node: number }[] {
  return variables.flatMap((index) => {
    const value = placement[index];
    return value && (!role || value.promoted === (role === "promoted")) ? [{ index, node: value.node }] : [];
  });
}

function isWithPrimary({ primary, classes }: Colocation<unknown>, node: number, placement: Placement): boolean {
  return matchingInstances(primary, placement).some((other) =>
    classes ? classes[other.node] === classes[node] : other.node === node,
  );
}

function relationHolds(problem: AnyProblem, relation: Relation<unknown>, placement: Placement): boolean {
  const movable = (selector: Selector) =>
    matchingInstances(selector, placement).filter(({ index }) => !problem.variables[index]?.fixed);
  switch (relation.kind) {
    case "colocation":
      if (Math.abs(relation.score) < MANDATORY) return true;
      return movable(relation.dependent).every(
        ({ node }) => isWithPrimary(relation, node, placement) === relation.score > 0,
      );
    case "requirement":
      return (
        movable(relation.dependent).length === 0 ||
        matchingInstances(relation.primary, placement).length >= relation.minimum
      );
    case "limit": {
      const { members, total = Infinity, perNode = Infinity } = relation;
      const all = matchingInstances(members, placement);
      return movable(members).every(
        ({ node }) => all.length <= total && all.filter((m) => m.node === node).length <= perNode,
      );
    }
    case "capacity":
      return relation.available.every((available, node) => {
        const demandsOnNode = [...relation.demands].filter(
          ([index, demand]) => demand > 0 && placement[index]?.node === node,
        );
        const used = demandsOnNode.reduce((sum, [, demand]) => sum + demand, 0);
        return used <= available || demandsOnNode.every(([index]) => problem.variables[index]?.fixed);
      });
  }
}

const sameValue = (a: NodeAndRole | undefined, b: NodeAndRole | undefined) =>
  a?.node === b?.node && a?.promoted === b?.promoted;

function domains({ variables }: AnyProblem): (NodeAndRole | undefined)[][] {
  return variables.map(({ fixed, current, candidates }) => (fixed ? [current] : [undefined, ...candidates]));
}

export function isValid(problem: AnyProblem, placement: Placement): boolean {
  return (
    domains(problem).every((domain, index) => domain.some((value) => sameValue(value, placement[index]))) &&
    problem.relations.every((relation) => relationHolds(problem, relation, placement))
  );
}

/** The priority and depth of each goal, as one number that is lower for earlier tiers. */
function createRanker({ variables, relations }: AnyProblem): (index: number, promoted: boolean) => number {
  const key = (index: number, promoted: boolean) => `${variables[index]?.resource}/${promoted}`;
  const goals = new Map<string, { priority: number; depth: number; upstream: Set<string> }>();
  const edges: [string, string, number][] = [];
  for (const [index, { priority, candidates }] of variables.entries()) {
    for (const promoted of [false, ...candidates.map((candidate) => candidate.promoted)]) {
      goals.set(key(index, promoted), { priority, depth: 0, upstream: new Set([key(index, promoted)]) });
    }
    edges.push([key(index, true), key(index, false), 0]);
  }
  for (const relation of relations) {
    const score = "score" in relation ? relation.score : MANDATORY;
    if (!("primary" in relation) || Math.abs(score) < MANDATORY) continue;
    const { dependent, primary } = relation;
    for (const from of dependent.variables.map((index) => key(index, dependent.role === "promoted"))) {
      for (const index of primary.variables) {
        edges.push([from, key(index, primary.role === "promoted"), score < 0 ? 1 : 0]);
        if (score > 0 && primary.role === "unpromoted") edges.push([from, key(index, true), 1]);
      }
    }
  }
  // The first half of the rounds finds the cycles, and the second half the depths.
  for (let round = 0; round < 2 * goals.size; round++) {
    for (const [from, to, step] of edges) {
      const dependent = goals.get(from);
      const primary = goals.get(to);
      if (!dependent || !primary) continue;
      primary.priority = Math.max(primary.priority, dependent.priority);
      if (round < goals.size) for (const goal of primary.upstream) dependent.upstream.add(goal);
      else dependent.depth = Math.max(dependent.depth, primary.depth + (primary.upstream.has(from) ? 0 : step));
    }
  }
  return (index, promoted) => {
    const { priority = 0, depth = 0 } = goals.get(key(index, promoted)) ?? {};
    return depth - priority * goals.size;
  };
}

/** Returns a function that lists the criteria of the objective for a placement, most important first. */
export function createScorer(problem: AnyProblem): (placement: Placement) => number[] {
  const { variables, relations } = problem;
  const rank = createRanker(problem);
  const tiers = [...new Set(variables.flatMap((_, index) => [rank(index, false), rank(index, true)]))].sort(
    (a, b) => a - b,
  );
  const isRunning = ({ candidates, current }: Variable) => candidates.some(({ node }) => node === current?.node);
  const restricted = relations.flatMap((relation) => {
    if (relation.kind === "colocation" && Math.abs(relation.score) >= MANDATORY) return relation.dependent.variables;
    if (relation.kind !== "limit") return [];
    const { members, total = Infinity } = relation;
    return !members.role && total < members.variables.length ? members.variables : [];
  });
  const countSlots = variables.map((variable) => {
    const siblings = variables.filter(({ resource }) => resource === variable.resource);
    const interchangeable = siblings.length > 1 && restricted.some((i) => variables[i]?.resource === variable.resource);
    const active = interchangeable ? (siblings.some(isRunning) ? 2 : 3) : isRunning(variable) ? 1 : 3;
    return { active, promoted: siblings.some((each) => isRunning(each) && each.current?.promoted) ? 2 : 3 };
  });
  return (placement) => {
    const counts = tiers.flatMap(() => [0, 0, 0, 0]);
    let score = 0;
    let unchanged = 0;
    for (const [index, { fixed, current, candidates, anchored }] of variables.entries()) {
      const value = placement[index];
      if (fixed || !value) continue;
      const addToCount = (promoted: boolean, slot: number) => {
        const position = 4 * tiers.indexOf(rank(index, promoted)) + slot;
        counts[position] = (counts[position] ?? 0) + 1;
      };
      addToCount(false, countSlots[index]?.active ?? 3);
      if (value.promoted) addToCount(true, countSlots[index]?.promoted ?? 3);
      if (anchored && value.node === current?.node) addToCount(false, 0);
      score += candidates.find((candidate) => sameValue(candidate, value))?.score ?? 0;
      unchanged += Number(value.node === current?.node) + Number(sameValue(value, current));
    }
    for (const relation of relations) {
      if (relation.kind !== "colocation") continue;
      for (const { index, node } of matchingInstances(relation.dependent, placement)) {
        if (!isWithPrimary(relation, node, placement)) continue;
        if (Math.abs(relation.score) < MANDATORY) score += relation.score;
        else if (variables[index]?.fixed) score += Math.sign(relation.score) * MANDATORY;
      }
    }
    return [...counts, score, unchanged];
  };
}

/** The criteria of the best valid placement. */
export function bestCriteria(problem: AnyProblem): number[] {
  const criteriaOf = createScorer(problem);
  const values = domains(problem);
  const lastVariable = (relation: Relation<unknown>) =>
    "primary" in relation
      ? Math.max(...relation.primary.variables, ...relation.dependent.variables)
      : values.length - 1;
  const relationsToCheck = values.map((_, index) =>
    problem.relations.filter((relation) => lastVariable(relation) === index),
  );
  let best: number[] = [];
  const extend = (placement: Placement) => {
    if (relationsToCheck[placement.length - 1]?.some((relation) => !relationHolds(problem, relation, placement)))
      return;
    for (const value of values[placement.length] ?? []) extend([...placement, value]);
    if (placement.length < values.length) return;
    const criteria = criteriaOf(placement);
    const decisive = criteria.findIndex((value, position) => value !== best[position]);
    if (decisive >= 0 && (criteria[decisive] ?? 0) > (best[decisive] ?? -Infinity)) best = criteria;
  };
  extend([]);
  return best;
}
