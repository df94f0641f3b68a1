/** Feeds blocked stops back into the model, so that no resource goes down for a move that cannot happen. */
import { at } from "../../../model/collections.js";
import { compile } from "../compile/compile.js";
import type { Model, Source } from "../compile/model.js";
import { isActivation } from "./lookup.js";
import type { LifeCycleStep, Plan } from "./plan.js";

/**
 * Returns the model to solve again, or undefined if the plan stands. Quorate rule: if the plan strands a resource, the
 * instances that an order keeps from stopping become fixed.
 */
export function fixImmovable(model: Model, { steps }: Plan): Model | undefined {
  const byResource = Map.groupBy(steps.flat(), ({ instance }) => at(model.problem.variables, instance).resource);
  if (![...byResource.values()].some(isStranded)) return undefined;
  const sources = steps.map((instanceSteps) => findImmovableReason(model, instanceSteps));
  return withFixed(model, sources);
}

/** Fixes the instances that have a source. Undefined if none has. */
export function withFixed(model: Model, sources: readonly (Source | undefined)[]): Model | undefined {
  return sources.some(Boolean) ? compile(model.input, model.settings, model.observation, sources) : undefined;
}

/**
 * Returns whether the resource is stopped or demoted, and cannot resume because another instance does not reach its
 * placement.
 */
function isStranded(steps: readonly LifeCycleStep[]): boolean {
  return (
    steps.some(({ operation, blocked }) => !isActivation(operation) && !blocked) &&
    steps.some(({ operation, blocked }) => isActivation(operation) && blocked && "instance" in blocked)
  );
}

function findImmovableReason(model: Model, steps: readonly LifeCycleStep[]): Source | undefined {
  const [first] = steps;
  if (!first?.blocked || steps.some(({ blocked }) => !blocked)) return undefined;
  if (first.operation !== "stop" && first.operation !== "demote") return undefined;
  // A failed instance cannot serve as a primary.
  const { instances, nodes } = model.observation;
  if (at(instances, first.instance).active.some(({ node, failure }) => failure || nodes[node]?.unclean))
    return undefined;
  const { blocked } = first;
  const order = blocked.kind === "order" ? blocked.order : blocked.kind === "cycle" ? blocked.orders[0] : undefined;
  const waitsFor = blocked.kind === "order" ? blocked.instance : undefined;
  return order === undefined ? undefined : { kind: "immovable", order: at(model.orders, order).source, waitsFor };
}
