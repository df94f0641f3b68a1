/** Problems of a scheduler run that the operator should fix, although the resulting transition is safe. */

import { whyCommand } from "../../../cib/setups/resource-names.js";
import { at } from "../../../model/collections.js";
import type { Model, Source } from "../compile/model.js";
import type { Plan } from "../diff/plan.js";
import { type Colocation, MANDATORY_SCORE, type Problem, type Selector, type Solution } from "../solve/problem.js";
import { formatList } from "./context.js";
import { describeSource } from "./sources.js";

type Chain = readonly Colocation<Source>[];

export function collectWarnings(model: Model, solution: Solution, plans: readonly Plan[]): string[] {
  return [
    ...new Set([
      ...colocationWarnings(model),
      ...immovableWarnings(model),
      ...plans.flatMap((plan) => cycleWarnings(model, plan)),
      ...budgetWarnings(model, solution),
    ]),
  ];
}

function colocationWarnings({ problem }: Model): string[] {
  return contradictions(problem).map((colocations) => {
    const sources = formatList(colocations.map(({ source }) => describeSource(source)).sort());
    return `the mandatory colocations in ${sources} contradict each other: remove one or give it a finite score`;
  });
}

function cycleWarnings({ orders }: Model, { steps }: Plan): string[] {
  const cycles = new Set(steps.flat().flatMap(({ blocked }) => (blocked?.kind === "cycle" ? [blocked.orders] : [])));
  return [...cycles].map((cycle) => {
    const sources = formatList(cycle.map((order) => describeSource(at(orders, order).source)).sort());
    return `an ordering cycle blocks the resources in ${sources}: remove one of these orders or make it optional`;
  });
}

function budgetWarnings({ observation }: Model, { exhausted }: Solution): string[] {
  if (exhausted.length === 0) return [];
  const names = formatList(exhausted.map((index) => at(observation.instances, index).resource.id));
  return [`the placement of ${names} is valid but may not be optimal: the search reached its step limit`];
}

function immovableWarnings({ input, instances, observation }: Model): string[] {
  return instances.flatMap(({ fixed }, index) => {
    if (fixed?.kind !== "immovable") return [];
    const { id } = at(observation.instances, index).resource;
    return `${id} stays where it is, because ${describeSource(fixed.order)} blocks its stop: see ${whyCommand(input.configuration, id)}`;
  });
}

/**
 * Finds mandatory colocations that contradict each other on any set of nodes.
 *
 * Returns each anti-colocation whose two sides some resource must be with, followed by the shortest chains that require it.
 */
function contradictions({ relations }: Problem<Source>): Chain[] {
  const colocations = relations
    .filter((each) => each.kind === "colocation")
    .filter(({ classes, dependent, primary }) => !classes && dependent.variables.length * primary.variables.length > 0);
  const together = colocations.filter(({ score }) => score >= MANDATORY_SCORE);
  const byPrimary = Map.groupBy(together, ({ primary }) => selectorKey(primary));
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

/** Returns the shortest chain of colocations from each direct or indirect dependent to `target`. */
function chainsTo(target: Selector, byPrimary: ReadonlyMap<string, Chain>): Map<string, Chain> {
  const chains = new Map<string, Chain>([[selectorKey(target), []]]);
  for (const [key, chain] of chains) {
    for (const link of byPrimary.get(key) ?? [])
      if (!chains.has(selectorKey(link.dependent))) chains.set(selectorKey(link.dependent), [link, ...chain]);
  }
  return chains;
}

function selectorKey({ variables, role }: Selector): string {
  return `${variables.join()} ${role ?? ""}`;
}
