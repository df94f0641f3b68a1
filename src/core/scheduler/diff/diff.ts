/** The diff stage: compares the observed state with the placement and plans the steps from one to the other. */
import type { Model } from "../compile/model.js";
import type { Placement, Solution } from "../solve/problem.js";
import { findBlocked } from "./blocking.js";
import { planFencing } from "./fencing.js";
import { isActivation, isMigrating } from "./lookup.js";
import { planMonitors, planProbes } from "./monitors.js";
import { instanceNumbers } from "./numbers.js";
import { orderDependencies } from "./order-dependencies.js";
import { placementDependencies } from "./placement-dependencies.js";
import type { Dependency, Plan, Step } from "./plan.js";
import { planSteps } from "./restarts.js";

export function diff(model: Model, { placement }: Solution): Plan {
  const { steps, dependencies } = planLifeCycles(model, placement);

  const healthy = model.observation.nodes.filter(({ presence, unclean }) => presence === "online" && !unclean);
  const usable = new Set(healthy.map(({ index }) => index));

  return {
    steps,
    dependencies,
    numbers: instanceNumbers(model, placement),
    probes: planProbes(model, usable),
    monitors: planMonitors(model, steps, usable),
    fencing: planFencing(model),
  };
}

/** Quorate rule: a migration that cannot be completed is not begun. It is planned again as a stop and a start. */
function planLifeCycles(model: Model, placement: Placement): Pick<Plan, "steps" | "dependencies"> {
  const unmigratable = new Set<number>();
  for (;;) {
    const steps = planSteps(model, placement, unmigratable);
    const dependencies = [
      ...steps.flatMap(lifeCycleDependencies),
      ...orderDependencies(model, steps),
      ...placementDependencies({ model, placement, steps }),
    ];
    const blocked = findBlocked(model, steps.flat(), dependencies);
    const stalled = [...blocked.keys()].filter(({ instance }) => isMigrating(steps, instance));
    for (const { instance } of stalled) unmigratable.add(instance);
    if (stalled.length > 0) continue;
    // Dependencies refer to steps by identity, so the new steps are completed in place.
    for (const [step, blocker] of blocked) Object.assign(step, { blocked: blocker });
    return { steps, dependencies };
  }
}

/** A step follows all previous steps of its instance, except that stops on different nodes are independent. */
function lifeCycleDependencies(steps: readonly Step[]): Dependency[] {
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
