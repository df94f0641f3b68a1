/** Postpones the moves and stops that must wait for a drain or another slow stop. */

import { HELD_CONNECTIONS_ATTRIBUTE } from "../../../addresses/handover/settings.js";
import { implementsLease, isStateless } from "../../../cib/agent-traits.js";
import { findCheck, isNeededBy } from "../../../cib/health/checks.js";
import { namesNode, newestSighting } from "../../../cib/health/provider-reports.js";
import { at } from "../../../model/collections.js";
import { memoize } from "../../../model/records.js";
import type { Model, Source } from "../compile/model.js";
import { isRequestedMove } from "../compile/readiness.js";
import type { Solution } from "../solve/problem.js";
import { withFixed } from "./immovable.js";
import { isFitToMigrate } from "./life-cycle.js";
import { activityOn, instanceAt, isActivation, keepsStopping, relatedInstances } from "./lookup.js";
import type { LifeCycleStep, Plan } from "./plan.js";
import { handoverFault } from "./service-faults.js";

/**
 * Returns the model to solve again with some instances held in place, or undefined if the plan stands. Quorate rule: a
 * move does not begin while it would have to wait for a stop with the service down. So the instance, and everything
 * active that is tied to it, stays until that stop has finished, unless one of them must go at once.
 */
export function holdWhileDraining(model: Model, { placement }: Solution, { steps }: Plan): Model | undefined {
  const sources = steps.map((own): Source | undefined =>
    watchesDrain(model, steps, own) ? { kind: "draining" } : undefined,
  );
  // These instances can start again only after their stop.
  const stopping = placement.map((target, index) =>
    target && keepsStopping(instanceAt(model, index), target.node, at(steps, index)) ? target.node : undefined,
  );
  if (stopping.every((node) => node === undefined) && !steps.some((own) => movesTooEarly(model, own)))
    return withFixed(model, sources);
  for (const related of relatedInstances(model)) {
    const relatedSteps = related.flatMap((index) => at(steps, index));
    const mustWait = (index: number) =>
      movesTooEarly(model, at(steps, index)) || movesServiceTo(model, relatedSteps, stopping[index]);
    if (!related.some(mustWait) || related.some((index) => mustGoAtOnce(model, index))) continue;
    for (const index of related) if (instanceAt(model, index).active.length > 0) sources[index] = { kind: "draining" };
  }
  return withFixed(model, sources);
}

/** Returns whether the steps take an instance or its promotion away from another node, and bring it to this one. */
function movesServiceTo(model: Model, steps: readonly LifeCycleStep[], node: number | undefined): boolean {
  const resourceOf = ({ instance }: LifeCycleStep) => instanceAt(model, instance).resource;
  const arriving = steps.filter((step) => step.node === node && isActivation(step.operation)).map(resourceOf);
  return steps.some(
    (step) =>
      step.node !== node &&
      !isActivation(step.operation) &&
      activityOn(instanceAt(model, step.instance), step.node)?.pending === undefined &&
      step.cause.kind === "placement" &&
      arriving.includes(resourceOf(step)),
  );
}

/**
 * Returns whether the steps would stop a health check that a drain still needs. Quorate rule: on a node in standby, a
 * health check keeps running during the drains of its addresses, so that its failure ends them. It need not if it could
 * be testing a part of the service that stops there.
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
  return check.dependents
    .flatMap(({ resource }) => model.instancesOf(resource))
    .filter((index) => isAddress(index) && isDependent(index) && isDraining(index))
    .some((index) => !relatedByInstance(model).get(index)?.some(mayBeTested));
}

const relatedByInstance = memoize(
  (model: Model) =>
    new Map(relatedInstances(model).flatMap((related) => related.map((index) => [index, related] as const))),
);

/**
 * Returns whether the steps would move an instance that could migrate if it waited. An instance cannot migrate again
 * before its old source has stopped, or that node's lease has ended.
 */
function movesTooEarly(model: Model, steps: readonly LifeCycleStep[]): boolean {
  const [first] = steps;
  const start = steps.find(({ operation }) => operation === "start");
  if (!first || !start) return false;
  const awaitsCleanup =
    first.cause.kind === "migration-cleanup" &&
    !steps.some(({ blocked }) => blocked) &&
    !callsOffMove(model, first, start);
  if (!awaitsCleanup && start.blocked?.kind !== "lease") return false;
  const { resource, active } = instanceAt(model, first.instance);
  if (!resource.allowMigrate || active.length !== 1) return false;
  return active.every((activity) => activity.node !== start.node && isFitToMigrate(model, activity));
}

/**
 * Returns whether an administrator sends an address back to the source of its move, to which the provider still delivers
 * it. The stop there waits for a switch that may never come.
 */
function callsOffMove(model: Model, cleanup: LifeCycleStep, { instance, node }: LifeCycleStep): boolean {
  const { nodes } = model.settings;
  const sighting = newestSighting(nodes, instanceAt(model, instance).resource.id);
  if (node !== cleanup.node || !namesNode(sighting, at(nodes, node).name)) return false;
  const related = relatedByInstance(model).get(instance) ?? [instance];
  return related.some((index) => model.termsOf(index, node, false).some(isRequestedMove));
}

/**
 * Returns whether the instance needs recovery, or has lost the right to run. Another partition or site may be about to
 * start it.
 */
function mustGoAtOnce(model: Model, index: number): boolean {
  const { active, migration } = instanceAt(model, index);
  if (migration || active.length > 1 || handoverFault(model, index)) return true;
  return active.some(
    ({ node, role, failure }) =>
      failure ||
      at(model.observation.nodes, node).unclean ||
      model
        .termsOf(index, node, role === "Promoted")
        .some(({ source }) => ["ticket", "no-quorum"].includes(source.kind)),
  );
}
