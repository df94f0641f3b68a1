/** The order in which nodes reload a resource, so that a failure shows first where no client notices it. */

import type { NodeName, ResourceId } from "../../model/names.js";
import { assertWithinLimits } from "./checked-view.js";
import { compile } from "./compile/compile.js";
import type { ScheduleInput } from "./input.js";
import { observe } from "./observe/observe.js";
import { directDependencies } from "./readiness-plan.js";
import { resolve } from "./resolve/resolve.js";

interface ReloadStep {
  readonly node: NodeName;
  /** One of the resources may be active on the node, and is not stopping. */
  readonly isActive: boolean;
}

/**
 * Sorts `nodes`: first those without the primitives, then those with a mere clone instance, and last those where an
 * instance is promoted, or is tied by a constraint or group to an uncloned resource there, such as a virtual address.
 */
export function standbysFirst(
  input: ScheduleInput,
  resources: readonly ResourceId[],
  nodes: readonly NodeName[],
): readonly ReloadStep[] {
  assertWithinLimits(input);
  const settings = resolve(input);
  const observation = observe(input, settings);
  const dependencies = [...directDependencies(compile(input, settings, observation))];
  const tied = new Set(resources);
  for (const id of tied) for (const [dependent, ids] of dependencies) if (ids.includes(id)) tied.add(dependent.id);
  for (const [dependent, ids] of dependencies) if (resources.includes(dependent.id)) for (const id of ids) tied.add(id);
  const steps = nodes.map((node) => {
    const index = settings.nodesByName.get(node)?.index;
    const local = observation.instances.flatMap(({ resource, active }) =>
      active
        .filter((each) => each.node === index && each.pending !== "stop" && tied.has(resource.id))
        .map(({ role }) => ({ resource, role })),
    );
    const isActive = local.some(({ resource }) => resources.includes(resource.id));
    const serving = local.filter(({ resource, role }) => !resource.clone || role === "Promoted");
    return { node, isActive, rank: isActive ? 1 + serving.length : 0 };
  });
  return steps.sort((a, b) => a.rank - b.rank);
}
