/** Answers "why not there?" for explanations, from the same problem that decided the placement. */
import { append, reachable } from "../../../model/collections.js";
import type { Alternative, Assumption, Placement, Problem, Relation, Variable } from "./problem.js";
import { solve } from "./solve.js";

/**
 * Solves the problem again with the assumption as its highest priority. As always, a primary does not stop for its
 * dependent, and does not move for one without influence: an assumption that needs either is a conflict.
 */
export function solveAssuming<TSource>(problem: Problem<TSource>, assumption: Assumption): Alternative<TSource> {
  const upstream = upstreamProblem(problem, assumption);
  const isConflict = (relations: readonly Relation<TSource>[]) =>
    solveWithAssumption({ ...upstream, relations }, assumption) === "impossible";
  if (isConflict(upstream.relations)) return { kind: "conflict", relations: minimize(upstream.relations, isConflict) };
  const placement = solveWithAssumption(problem, assumption);
  if (placement === "unknown") return { kind: "unknown" };
  if (placement !== "impossible") return { kind: "possible", placement };
  // The conflict involves a relation outside the upstream problem, which holds a primary on its node.
  const holds = (relations: readonly Relation<TSource>[]) =>
    solveWithAssumption({ ...problem, relations }, assumption) === "impossible";
  return { kind: "conflict", relations: minimize(problem.relations, holds) };
}

/** Adds a variable of the highest priority that can only run if the assumption holds. */
function solveWithAssumption(problem: Problem<unknown>, assumption: Assumption): Placement | "impossible" | "unknown" {
  if (problem.nodeCount === 0) return "impossible";
  const index = problem.variables.length;
  const value = { node: assumption.node ?? 0, promoted: false, score: 0 };
  const sentinel: Variable = {
    resource: -1,
    candidates: [value],
    priority: Number.MAX_VALUE,
    current: value,
    fixed: false,
    anchored: true,
  };
  const sides = { dependent: { variables: [index] }, primary: assumption, source: undefined };
  const relation: Relation<unknown> =
    assumption.node === undefined
      ? { kind: "requirement", ...sides, minimum: 1 }
      : { kind: "colocation", ...sides, score: Infinity, influence: true };
  const assumed = new Set(assumption.variables);
  const variables = problem.variables.map((variable, i) =>
    assumed.has(i) ? { ...variable, anchored: false } : variable,
  );
  const { placement, exhausted } = solve({
    ...problem,
    variables: [...variables, sentinel],
    relations: [...problem.relations, relation],
  });
  if (placement[index]) return placement.slice(0, index);
  return exhausted.includes(index) ? "unknown" : "impossible";
}

/**
 * Returns the part of the problem that the assumed variables depend on. All other variables are stopped, unless fixed.
 */
function upstreamProblem<TSource>(problem: Problem<TSource>, assumption: Assumption): Problem<TSource> {
  const bySubject = new Map<number, Relation<TSource>[]>();
  for (const relation of problem.relations)
    for (const index of constrainedVariables(relation)) append(bySubject, index, relation);
  const relationsOf = (index: number) => bySubject.get(index) ?? [];
  const upstream = reachable(assumption.variables, (index) =>
    relationsOf(index).flatMap((relation) => ("primary" in relation ? relation.primary.variables : [])),
  );
  return {
    ...problem,
    variables: problem.variables.map((variable, i) => (upstream.has(i) ? variable : { ...variable, candidates: [] })),
    relations: [...new Set([...upstream].flatMap(relationsOf))],
  };
}

function constrainedVariables(relation: Relation<unknown>): Iterable<number> {
  if (relation.kind === "capacity") return relation.demands.keys();
  return (relation.kind === "limit" ? relation.members : relation.dependent).variables;
}

/** Finds a minimal subset for which `holds` stays true, by removing ever smaller runs of items, last ones first. */
function minimize<T>(items: readonly T[], holds: (items: readonly T[]) => boolean): readonly T[] {
  let kept = items;
  for (let size = kept.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = kept.length; end > 0; end -= size) {
      const candidate = kept.slice(0, Math.max(0, end - size)).concat(kept.slice(end));
      if (holds(candidate)) kept = candidate;
    }
  }
  return kept;
}
