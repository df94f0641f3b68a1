/** Postpones the moves and stops that must wait for the source of a live migration. */
import { implementsLease } from "../../cib/address-agents.js";
import { isStateless } from "../../cib/agent-defaults.js";
import { findCheck, isNeededBy } from "../../cib/checks.js";
import { HELD_CONNECTIONS_ATTRIBUTE } from "../../handover/settings.js";
import { at } from "../../model/collections.js";
import type { Model, Source } from "../compile/model.js";
import { withFixed } from "./immovable.js";
import { isFitToMigrate } from "./life-cycle.js";
import { activityOn, instanceAt, relatedInstances } from "./lookup.js";
import type { LifeCycleStep, Plan } from "./plan.js";
import { handoverFault } from "./service-faults.js";

/**
 * Quorate rule: an instance cannot migrate again before its old source has stopped. A stop and a start would have to
 * wait for that too, with the service down. So the instance, and everything active that is tied to it, stays until
 * then, unless one of them needs recovery. Returns the model to solve again, or undefined if the plan stands.
 */
export function holdWhileDraining(model: Model, { steps }: Plan): Model | undefined {
  const sources = steps.map((own): Source | undefined =>
    watchesDrain(model, steps, own) ? { kind: "draining" } : undefined,
  );
  if (!steps.some((instanceSteps) => movesTooEarly(model, instanceSteps))) return withFixed(model, sources);
  for (const related of relatedInstances(model)) {
    if (!related.some((index) => movesTooEarly(model, at(steps, index)))) continue;
    if (related.some((index) => needsRecovery(model, index))) continue;
    for (const index of related) if (instanceAt(model, index).active.length > 0) sources[index] = { kind: "draining" };
  }
  return withFixed(model, sources);
}

/**
 * Quorate rule: on a node in standby, a health check keeps running during the drains of its addresses, so that its
 * failure ends them. It need not if it could be testing a part of the service that stops there.
 */
function watchesDrain(model: Model, steps: Plan["steps"], [step]: readonly LifeCycleStep[]): boolean {
  if (step?.operation !== "stop" || step.cause.kind !== "placement") return false;
  const { standby, shutdown, unclean } = at(model.observation.nodes, step.node);
  const { resource: own, active } = instanceAt(model, step.instance);
  const check = standby && !shutdown && !unclean && findCheck(model.input.configuration, own.id);
  if (!check || check.owner === "resource" || active.some(({ failure, pending }) => failure || pending)) return false;
  const isDraining = (index: number) =>
    at(model.settings.nodes, step.node).attributes[HELD_CONNECTIONS_ATTRIBUTE + instanceAt(model, index).resource.id] ||
    at(steps, index).some(({ operation, node }) => operation === "migrate_to" && node === step.node);
  const isDependent = (index: number) => isNeededBy(check, instanceAt(model, index).resource.id, false);
  const isAddress = (index: number) => implementsLease(instanceAt(model, index).resource.agent);
  const mayBeTested = (index: number) =>
    !isDependent(index) &&
    !isStateless(instanceAt(model, index).resource.agent) &&
    activityOn(instanceAt(model, index), step.node);
  return relatedInstances(model).some(
    (related) =>
      related.some((index) => isAddress(index) && isDependent(index) && isDraining(index)) &&
      !related.some(mayBeTested),
  );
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
