/** The resources that the protection model keeps waiting, and the options that undermine it. */
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import type { ClusterView } from "../../core/scheduler/current.js";
import { hasLeftCleanly } from "../../core/scheduler/input.js";

export interface LeftRunning {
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

export function describeLeftRunning({ node, resources }: LeftRunning): string {
  return (
    `left running on ${node} and not recovered elsewhere: ${resources.join(" ")}; run crm cluster start there, ` +
    `or if it is powered off, confirm with: crm node clearstate ${shellQuote(node)}`
  );
}

/** Returns a warning for each option with which the cluster assumes a stop that nothing has proven. */
export function protectionWarnings({ settings: { options, primitives } }: ClusterView): string[] {
  if (!options["stonith-enabled"] || !primitives.some(({ isExclusive }) => isExclusive)) return [];
  return [
    ...(options["startup-fencing"]
      ? []
      : ["startup-fencing=false: a resource may run twice if the cluster starts without one of its nodes"]),
    ...(options["enable-startup-probes"]
      ? []
      : ["enable-startup-probes=false: a resource may run twice if a node joins while it runs there"]),
  ];
}
