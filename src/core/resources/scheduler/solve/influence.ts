/**
 * Colocations without influence (Pacemaker Explained, "Colocation Influence"). The problem is first solved without
 * them. Then their running primaries are held where that put them, and the colocations are added.
 */
import { append, at, reachable } from "../../../model/collections.js";
import { sameValue } from "./network.js";
import { isRunning } from "./objective.js";
import type { Colocation, Placement, Problem, Relation } from "./problem.js";

/**
 * A primary that itself depends on such a colocation can only be held in a later round. Quorate rule: colocations
 * further down a chain than this, or in a cycle, do have influence, because every round solves the problem again. For
 * a chain of mandatory colocations, such as a group, that makes no difference: holding its head holds it all.
 */
const MAX_ROUNDS = 3;

/**
 * Returns the problem with each running primary of a colocation without influence restricted to the value that `place`
 * gives it without those colocations.
 */
export function holdPrimaries<TSource>(
  problem: Problem<TSource>,
  place: (problem: Problem<TSource>) => Placement,
): Problem<TSource> {
  const colocations = problem.relations.filter((relation) => relation.kind === "colocation");
  const runningPrimaries = ({ primary }: Colocation<TSource>) =>
    primary.variables.filter((index) => isRunning(at(problem.variables, index)));
  let deferred = colocations.filter(
    (colocation) => !colocation.influence && colocation.score !== 0 && runningPrimaries(colocation).length > 0,
  );
  let { variables } = problem;
  for (let round = 0; round < MAX_ROUNDS && deferred.length > 0; round++) {
    const waiting = transitiveDependents(deferred, colocations);
    const mustWait = ({ primary }: Colocation<TSource>) => primary.variables.some((index) => waiting.has(index));
    const held = new Set(deferred.filter((colocation) => !mustWait(colocation)).flatMap(runningPrimaries));
    if (held.size === 0) break;
    const omitted = new Set<Relation<TSource>>(deferred);
    const placement = place({ ...problem, variables, relations: problem.relations.filter((r) => !omitted.has(r)) });
    variables = variables.map((variable, index) => {
      const value = placement[index];
      if (!value || !held.has(index)) return variable;
      const candidates = variable.candidates.filter(
        (candidate) => sameValue(candidate, value) || (candidate.node === value.node && !candidate.promoted),
      );
      return { ...variable, candidates };
    });
    deferred = deferred.filter(mustWait);
  }
  return { ...problem, variables };
}

/** Returns the dependents of the `roots` colocations, and the variables that are colocated with them in turn. */
function transitiveDependents<TSource>(
  roots: readonly Colocation<TSource>[],
  colocations: readonly Colocation<TSource>[],
): Set<number> {
  const dependents = new Map<number, (readonly number[])[]>();
  for (const { primary, dependent } of colocations)
    for (const index of primary.variables) append(dependents, index, dependent.variables);
  return reachable(
    roots.flatMap(({ dependent }) => dependent.variables),
    (index) => dependents.get(index)?.flat() ?? [],
  );
}
