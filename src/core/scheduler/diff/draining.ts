/** Postpones a move while the source of the previous live migration is still stopping. */
import { at } from "../../model/collections.js";
import type { Model, Source } from "../compile/model.js";
import { withFixed } from "./immovable.js";
import { isFitToMigrate } from "./life-cycle.js";
import { instanceAt, relatedInstances } from "./lookup.js";
import type { LifeCycleStep, Plan } from "./plan.js";
import { handoverFault } from "./service-faults.js";

/**
 * Quorate rule: an instance cannot migrate again before its old source has stopped. A stop and a start would have to
 * wait for that too, with the service down. So the instance, and everything active that is tied to it, stays until
 * then, unless one of them needs recovery. Returns the model to solve again, or undefined if the plan stands.
 */
export function holdWhileDraining(model: Model, { steps }: Plan): Model | undefined {
  if (!steps.some((instanceSteps) => movesTooEarly(model, instanceSteps))) return undefined;
  const sources: (Source | undefined)[] = [];
  for (const related of relatedInstances(model)) {
    if (!related.some((index) => movesTooEarly(model, at(steps, index)))) continue;
    if (related.some((index) => needsRecovery(model, index))) continue;
    for (const index of related) if (instanceAt(model, index).active.length > 0) sources[index] = { kind: "draining" };
  }
  return withFixed(model, sources);
}

function movesTooEarly(model: Model, steps: readonly LifeCycleStep[]): boolean {
  const [first] = steps;
  if (first?.cause.kind !== "migration-cleanup" || steps.some(({ blocked }) => blocked)) return false;
  const { resource, active } = instanceAt(model, first.instance);
  const start = steps.find(({ operation }) => operation === "start");
  if (!start || !resource.allowMigrate || active.length !== 1) return false;
  return active.every((activity) => activity.node !== start.node && isFitToMigrate(model, activity));
}

function needsRecovery(model: Model, index: number): boolean {
  const { active, migration } = instanceAt(model, index);
  if (migration || active.length > 1 || handoverFault(model, index)) return true;
  return active.some(({ node, failure }) => failure || at(model.observation.nodes, node).unclean);
}
