/** The diff stage: compares the observed state with the placement and plans the steps from one to the other. */
import type { Model } from "../compile/model.js";
import type { Placement, Solution } from "../solve/problem.js";
import { findBlocked } from "./blocking.js";
import { planFencing } from "./fencing.js";
import { activityOn, findSteps, instanceNumbers, isActivation, isMigrating, type StepsByInstance } from "./lookup.js";
import { planMonitors, planProbes } from "./monitors.js";
import { orderDependencies } from "./order-dependencies.js";
import { placementDependencies } from "./placement-dependencies.js";
import type { Dependency, LifeCycleStep, Plan } from "./plan.js";
import { planSteps, stepKey } from "./restarts.js";
import { planRetries } from "./retries.js";

export function diff(model: Model, { placement }: Solution): Plan {
  const { steps, dependencies } = planLifeCycles(model, placement);

  return {
    steps,
    dependencies,
    numbers: instanceNumbers(model, placement),
    probes: planProbes(model),
    monitors: planMonitors(model, steps),
    fencing: planFencing(model),
    retries: planRetries(model, placement, steps),
  };
}

/**
 * Returns the steps that reach the placement, and their dependencies. Plans again when blocked steps show that the plan
 * relied on something impossible. Quorate rule: a migration that cannot be completed is not begun, and becomes a stop
 * and a start. The obstacles only grow, so the loop ends.
 */
function planLifeCycles(model: Model, placement: Placement): Pick<Plan, "steps" | "dependencies"> {
  const unmigratable = new Set<number>();
  const blockedTriggers = new Set<string>();
  for (;;) {
    const steps = planSteps(model, placement, { unmigratable, blockedTriggers });
    if (steps.every((instanceSteps) => instanceSteps.length === 0)) return { steps, dependencies: [] };
    const dependencies = [
      ...steps.flatMap(lifeCycleDependencies),
      ...orderDependencies(model, steps),
      ...placementDependencies({ model, placement, steps }),
      ...servedAddressDependencies(model, steps),
    ];
    const blocked = findBlocked(model, steps.flat(), dependencies);
    const obstacleCount = unmigratable.size + blockedTriggers.size;
    for (const { instance } of blocked.keys()) if (isMigrating(steps, instance)) unmigratable.add(instance);
    if (unmigratable.size + blockedTriggers.size > obstacleCount) continue;
    for (const step of blocked.keys()) blockedTriggers.add(stepKey(step));
    if (unmigratable.size + blockedTriggers.size > obstacleCount) continue;
    // Dependencies refer to steps by identity, so the new steps are completed in place.
    for (const [step, blocker] of blocked) Object.assign(step, { blocked: blocker });
    return { steps, dependencies };
  }
}

/**
 * Returns the dependencies between the steps of one instance. A step follows all previous steps of its instance, except
 * that stops on different nodes are independent.
 */
function lifeCycleDependencies(steps: readonly LifeCycleStep[]): Dependency[] {
  return steps.slice(1).map((step, index) => ({
    earlier: steps
      .slice(0, index + 1)
      .filter(({ operation, node }) => isActivation(step.operation) || isActivation(operation) || node === step.node),
    later: [step],
    ordering: "mandatory",
    tolerance: 0,
    origin: { kind: "life-cycle" },
  }));
}

/**
 * Returns the dependencies of replicas' stops on the moves of their addresses. Quorate rule: a replica stops only after
 * the address that leaves it is active elsewhere. After a failure, clients wait for that start, which should not
 * compete with the recovery for the DC or for a shared host. In a planned move, the replica must serve until its
 * connections have been handed over.
 */
function servedAddressDependencies(model: Model, steps: StepsByInstance): Dependency[] {
  return model.served.flatMap(({ address, clone }) => {
    const earlier = findSteps(steps, [address.index], "start", "migrate_from");
    const hasLeft = (node: number) => activityOn(address, node) && earlier.some((start) => start.node !== node);
    const later = findSteps(steps, model.instancesOf(clone.id), "stop").filter(
      ({ cause, node, implied }) =>
        (cause.kind === "failure" || isMigrating(steps, address.index)) && !implied && hasLeft(node),
    );
    return { earlier, later, ordering: "preferred", tolerance: Infinity, origin: { kind: "colocation" } };
  });
}
