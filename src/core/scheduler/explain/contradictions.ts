/** Finds mandatory colocations that contradict each other on any set of nodes. */
import { groupBy } from "../../model/collections.js";
import type { Source } from "../compile/model.js";
import { type Colocation, MANDATORY_SCORE, type Problem, type Selector } from "../solve/problem.js";

type Chain = readonly Colocation<Source>[];

/** Each anti-colocation whose two sides some resource must be with, followed by the shortest chains that require it. */
export function contradictions({ relations }: Problem<Source>): Chain[] {
  const colocations = relations
    .filter((each) => each.kind === "colocation")
    .filter(({ classes, dependent, primary }) => !classes && dependent.variables.length * primary.variables.length > 0);
  const together = colocations.filter(({ score }) => score >= MANDATORY_SCORE);
  const byPrimary = groupBy(together, ({ primary }) => selectorKey(primary));
  return colocations.flatMap((apart) => {
    if (apart.score > -MANDATORY_SCORE) return [];
    const toPrimary = chainsTo(apart.primary, byPrimary);
    const conflicts = [...chainsTo(apart.dependent, byPrimary)].flatMap(([key, chain]) => {
      const other = toPrimary.get(key);
      return other ? [[apart, ...chain, ...other]] : [];
    });
    return conflicts.sort((a, b) => a.length - b.length).slice(0, 1);
  });
}

/** The shortest chain of colocations from each direct or indirect dependent to `target`. */
function chainsTo(target: Selector, byPrimary: ReadonlyMap<string, Chain>): Map<string, Chain> {
  const chains = new Map<string, Chain>([[selectorKey(target), []]]);
  for (const [key, chain] of chains) {
    for (const link of byPrimary.get(key) ?? []) {
      if (!chains.has(selectorKey(link.dependent))) chains.set(selectorKey(link.dependent), [link, ...chain]);
    }
  }
  return chains;
}

function selectorKey({ variables, role }: Selector): string {
  return `${variables.join()} ${role ?? ""}`;
}
