/**
 * Which steps wait for which probes. The plan assumes that probes find nothing. One that finds something aborts the
 * transition, so a step that waits for it never acts on a wrong assumption.
 */
import { at, groupBy } from "../../model/collections.js";
import type { Model } from "../compile/model.js";
import { isActivation } from "../diff/lookup.js";
import type { LifeCycleStep } from "../diff/plan.js";
import { connectedComponents } from "../solve/graphs.js";
import type { TransitionBuilder } from "./transition.js";

/** A start waits for the probes on all nodes (Pacemaker Explained, "Monitoring Resources for Failure"). */
export function orderOwnProbes(transition: TransitionBuilder): void {
  if (transition.plan.probes.length === 0) return;
  for (const replicas of groupBy(transition.model.observation.instances, ({ resource }) => resource).values()) {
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
 * Quorate rule: a step waits for the probes of all related instances, whose results could make it unnecessary or wrong.
 * Recovery does not wait, because a slow probe would prolong the outage.
 */
export function orderRelatedProbes(transition: TransitionBuilder): void {
  const { model, plan, steps } = transition;
  if (plan.probes.length === 0) return;
  const isRecovery = ({ cause, implied }: LifeCycleStep) => implied || cause.kind === "failure";
  for (const instances of relatedInstances(model)) {
    if (instances.some((instance) => at(steps, instance).some(isRecovery))) continue;
    transition.prefer(transition.probesOf(instances), transition.executedSteps(instances));
  }
}

/** Partitions the instances into the sets that clones, orders and colocations connect. */
function relatedInstances({ observation: { instances }, clones, orders, problem }: Model): number[][] {
  const links = [
    ...clones.map(({ replicas }) => replicas.flat()),
    ...orders.map(({ first, then }) => [...first.instances, ...then.instances]),
    ...problem.relations.map((each) =>
      "primary" in each ? [...each.primary.variables, ...each.dependent.variables] : [],
    ),
  ];
  const linked = links.map((link) => link.map((index) => at(instances, index)));
  return connectedComponents(instances, linked).map((component) => component.map(({ index }) => index));
}
