/** The resources that the protection model keeps waiting, and the options that undermine it. */
import type { NodeName, ResourceId } from "../../core/model/names.js";
import type { ClusterView } from "../../core/resources/scheduler/current.js";
import { hasLeftCleanly } from "../../core/resources/scheduler/input.js";

interface LeftRunning {
  readonly node: NodeName;
  readonly resources: readonly ResourceId[];
  /** One of the resources is managed again, so it would be recovered if a stop were proven. */
  readonly isWaiting: boolean;
}

/** Returns the nodes that shut down with active resources. */
export function resourcesLeftRunning({ input, observation }: ClusterView): LeftRunning[] {
  return observation.nodes.flatMap(({ index, name, unclean, maintenance }) => {
    if (unclean || !hasLeftCleanly(input, name)) return [];
    const instances = observation.instances.filter(({ active }) => active.some(({ node }) => node === index));
    const isWaiting = !maintenance && instances.some(({ resource }) => resource.managed);
    return instances.length > 0
      ? { node: name, resources: instances.map(({ historyId }) => historyId), isWaiting }
      : [];
  });
}

const UNSAFE_OPTIONS = [
  { option: "startup-fencing", condition: "the cluster starts without one of its nodes" },
  { option: "enable-startup-probes", condition: "a node joins while it runs there" },
] as const;

/** Returns each option with which the cluster assumes a stop that nothing has proven, and a warning. */
export function unsafeOptions({ settings: { options, primitives } }: ClusterView) {
  if (!options["stonith-enabled"] || !primitives.some(({ isExclusive }) => isExclusive)) return [];
  return UNSAFE_OPTIONS.flatMap(({ option, condition }) =>
    options[option] ? [] : { option, message: `${option}=false: a resource may run twice if ${condition}` },
  );
}
