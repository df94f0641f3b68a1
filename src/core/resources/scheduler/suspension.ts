/** Says which setting makes the cluster leave a resource alone, and how to end that. */

import { nameInCommand } from "../../cib/setups/resource-names.js";
import { at } from "../../model/collections.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { shellQuote } from "../../model/shell.js";
import { belongsTo } from "./compile/policy.js";
import type { ClusterView } from "./current.js";
import type { ObservedInstance } from "./observe/observation.js";

export const CLUSTER_MAINTENANCE = withCure("the cluster is in maintenance mode", "crm maintenance off");

/**
 * Returns a clause with the cause and its remedy if some instance of the primitive, group or clone is unmanaged or in any
 * kind of maintenance. Otherwise returns undefined.
 */
export function describeSuspension(view: ClusterView, id: ResourceId): string | undefined {
  return view.observation.instances
    .filter((instance) => belongsTo(instance, id))
    .map((instance) => describeInstance(view, instance))
    .find(Boolean);
}

/**
 * Returns the nodes on which the primitive was last seen active, and where maintenance has paused its monitors. All that
 * the status says about it there may be out of date.
 */
export function unmonitoredNodes({ observation }: ClusterView, id: ResourceId): NodeName[] {
  return (observation.instancesOf.get(id) ?? []).flatMap(({ resource, active }) =>
    active
      .map(({ node }) => at(observation.nodes, node))
      .flatMap(({ name, maintenance }) => (resource.maintenance || maintenance ? name : [])),
  );
}

function describeInstance({ input, settings, observation }: ClusterView, { resource, active }: ObservedInstance) {
  if (settings.options["maintenance-mode"]) return CLUSTER_MAINTENANCE;
  if (!resource.managed) {
    const origin = resource.originOf(resource.maintenance ? "maintenance" : "is-managed");
    // A value from a template or from rsc_defaults is overridden on the resource itself.
    const id = origin !== undefined && settings.resourcesById.has(origin) ? origin : resource.id;
    const name = nameInCommand(input.configuration, id, "serving");
    return resource.maintenance
      ? withCure(`${id} is in maintenance`, `crm resource maintenance ${shellQuote(name)} off`)
      : withCure(`${id} is unmanaged`, `crm resource manage ${shellQuote(name)}`);
  }
  const host = active.map(({ node }) => at(observation.nodes, node)).find(({ maintenance }) => maintenance);
  return host && withCure(`${host.name} is in maintenance`, `crm node ready ${shellQuote(host.name)}`);
}

function withCure(cause: string, command: string): string {
  return `${cause}; to end that, run \`${command}\``;
}
