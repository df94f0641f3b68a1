/**
 * Which steps wait for which probes. The plan assumes that probes find nothing. One that finds something aborts the
 * transition, so a step that waits for it never acts on a wrong assumption.
 */
import { isSameAgent } from "../../../cib/configuration.js";
import { SETUP_META } from "../../../cib/setups/setup-owner.js";
import { at } from "../../../model/collections.js";
import type { Model } from "../compile/model.js";
import { activityOn, instanceAt, isActivation, relatedInstances } from "../diff/lookup.js";
import type { LifeCycleStep } from "../diff/plan.js";
import { classifyResult } from "../observe/results.js";
import type { TransitionBuilder } from "./transition.js";

/**
 * Orders each resource's steps after its own probes. A start waits for the probes on all nodes (Pacemaker Explained,
 * "Monitoring Resources for Failure").
 */
export function orderOwnProbes(transition: TransitionBuilder): void {
  if (transition.plan.probes.length === 0) return;
  for (const replicas of Map.groupBy(transition.model.observation.instances, ({ resource }) => resource).values()) {
    const instances = replicas.map(({ index }) => index);
    const probes = transition.probesOf(instances);
    for (const step of transition.executedSteps(instances)) {
      if (isActivation(step.operation)) continue;
      transition.prefer(
        probes.filter(({ node }) => node === step.node),
        [step],
      );
    }
    transition.require(
      probes,
      transition.executedSteps(instances).filter(({ operation }) => isActivation(operation)),
    );
  }
}

/**
 * Orders probes after the stops of deleted resources. Quorate rule: a part of a set-up is probed after
 * the deleted resources of the same agent have stopped on that node. A renamed set-up would otherwise find its
 * predecessor's address or unit, and fail when that stops. The same holds for any resource if its predecessor has to wait
 * for another stop.
 */
export function orderProbesAfterPredecessors(transition: TransitionBuilder): void {
  const { model, plan } = transition;
  const orphans = model.observation.instances.filter(({ resource }) => resource.orphan);
  if (orphans.length === 0) return;
  const waiting = new Set(model.orders.flatMap(({ then }) => then.instances));
  const waitingOrphans = orphans.filter(({ index }) => waiting.has(index));
  for (const probe of plan.probes) {
    const { agent, meta } = instanceAt(model, probe.instance).resource;
    const candidates = meta[SETUP_META] === undefined ? waitingOrphans : orphans;
    const predecessors = candidates
      .filter(({ resource }) => isSameAgent(resource.agent, agent))
      .map(({ index }) => index);
    const stops = transition.executedSteps(predecessors).filter(({ node }) => node === probe.node);
    transition.prefer(stops, [probe]);
  }
}

/**
 * Orders steps after the probes of other resources. Quorate rule: a step waits for the probes of all related instances,
 * whose results could make it unnecessary or wrong. Recovery does not wait, because a slow probe would prolong the
 * outage. Nothing waits for such a probe on a node whose executor hangs.
 */
export function orderRelatedProbes(transition: TransitionBuilder): void {
  const { model, plan, steps } = transition;
  if (plan.probes.length === 0) return;
  const isRecovery = (step: LifeCycleStep) =>
    step.implied || (step.cause.kind === "failure" && !mayHaveArrived(model, step));
  const isHung = (node: number) => at(model.settings.nodes, node).conditions.isExecutorHung;
  for (const instances of relatedInstances(model)) {
    if (instances.some((instance) => at(steps, instance).some(isRecovery))) continue;
    const waiting = transition.executedSteps(instances).filter((step) => !mayHaveArrived(model, step));
    const probes = transition.probesOf(instances).filter(({ node }) => !isHung(node));
    transition.prefer(probes, waiting);
  }
}

/**
 * Returns whether the step recovers a migration whose target has yet to be probed. The source stops in either case, but
 * the probe may show that the migration has succeeded, and that dependents need no restart.
 */
function mayHaveArrived(model: Model, { instance, cause }: LifeCycleStep): boolean {
  if (cause.kind !== "failure") return false;
  const observed = instanceAt(model, instance);
  const record = activityOn(observed, cause.node)?.failure?.record;
  const hasLeft = record?.operation === "migrate_to" && classifyResult(record) === "success";
  return hasLeft && observed.unprobed.length + observed.probing.length > 0;
}
