/** Rewrites the relations into fewer ones with the same meaning. */
import { MANDATORY_SCORE, type Problem, type Relation, type Selector } from "./problem.js";

/**
 * Drops the requirements that a mandatory colocation implies, as in every group. Merges the mandatory relations that
 * differ only in their dependents, so that a clone is counted once however many resources need it.
 */
export function simplify<TSource>({ relations, variables: declared }: Problem<TSource>): Relation<TSource>[] {
  const dependentsByNeed = new Map<
    string,
    { relation: Extract<Relation<TSource>, { primary: Selector }>; all: Set<number> }
  >();
  const others: Relation<TSource>[] = [];
  for (const relation of relations) {
    const colocates = relation.kind === "colocation" && relation.score >= MANDATORY_SCORE && !relation.classes;
    if (!colocates && relation.kind !== "requirement") others.push(relation);
    // For a fixed dependent each colocation is a score of its own.
    else if (relation.dependent.variables.some((index) => declared[index]?.fixed)) others.push(relation);
    else {
      const key = relationKey(relation, relation.kind === "requirement" ? relation.minimum : "node");
      const need = dependentsByNeed.get(key) ?? { relation, all: new Set() };
      dependentsByNeed.set(key, need);
      for (const index of relation.dependent.variables) need.all.add(index);
    }
  }
  for (const { relation, all } of dependentsByNeed.values()) {
    const mayBeImplied = relation.kind === "requirement" && relation.minimum <= 1;
    const colocated = mayBeImplied ? dependentsByNeed.get(relationKey(relation, "node"))?.all : undefined;
    const variables = [...all].filter((index) => !colocated?.has(index));
    if (variables.length > 0) others.push({ ...relation, dependent: { variables, role: relation.dependent.role } });
  }
  return others;
}

function relationKey(
  { dependent, primary }: { dependent: Selector; primary: Selector },
  extent: number | "node",
): string {
  return `${extent} ${dependent.role} ${primary.role} ${primary.variables}`;
}
