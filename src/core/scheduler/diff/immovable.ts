/** Feeds blocked stops back into the model, so that no resource goes down for a move that cannot happen. */
import { at } from "../../model/collections.js";
import type { Model, Source } from "../compile/model.js";
import type { Plan, Step } from "./plan.js";

/**
 * Quorate rule: if the plan strands an instance, those that an order keeps from stopping are fixed where they are.
 * Returns the model to solve again, or undefined if the plan stands.
 */
export function fixImmovable(model: Model, { steps }: Plan): Model | undefined {
  if (!steps.some(isStranded)) return undefined;
  const sources = steps.map((own) => immovableBy(model, own));
  if (!sources.some(Boolean)) return undefined;
  const instances = model.instances.map((each, index) => ({ ...each, fixed: each.fixed ?? sources[index] }));
  const variables = model.problem.variables.map((each, index) => (sources[index] ? { ...each, fixed: true } : each));
  return { ...model, instances, problem: { ...model.problem, variables } };
}

/** The instance stops, but cannot start again because another one does not reach its placement. */
function isStranded(steps: readonly Step[]): boolean {
  return (
    steps.some(({ operation, blocked }) => operation === "stop" && !blocked) &&
    steps.some(({ operation, blocked }) => operation === "start" && blocked && "instance" in blocked)
  );
}

function immovableBy(model: Model, steps: readonly Step[]): Source | undefined {
  const [first] = steps;
  if (first?.blocked?.kind !== "order" || steps.some(({ blocked }) => !blocked)) return undefined;
  if (first.operation !== "stop" && first.operation !== "demote") return undefined;
  // A failed instance cannot serve as a primary.
  const { instances, nodes } = model.observation;
  if (at(instances, first.instance).active.some(({ node, failure }) => failure || nodes[node]?.unclean))
    return undefined;
  return { kind: "immovable", order: at(model.orders, first.blocked.order).source, waitsFor: first.blocked.instance };
}
