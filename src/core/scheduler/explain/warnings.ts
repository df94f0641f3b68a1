/** Problems of a scheduler run that the operator should fix, although the resulting transition is safe. */
import { at } from "../../model/collections.js";
import type { Model } from "../compile/model.js";
import type { Plan } from "../diff/plan.js";
import type { Solution } from "../solve/problem.js";
import { formatList } from "./context.js";
import { contradictions } from "./contradictions.js";
import { describeSource } from "./sources.js";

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

function immovableWarnings({ instances, observation }: Model): string[] {
  return instances.flatMap(({ fixed }, index) => {
    if (fixed?.kind !== "immovable") return [];
    const { id } = at(observation.instances, index).resource;
    return `${id} stays where it is, because ${describeSource(fixed.order)} blocks its stop: see crm why ${id}`;
  });
}
