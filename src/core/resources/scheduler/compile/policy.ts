/** Decides which instances the cluster must leave alone. */

import { isStateless } from "../../../cib/agent-traits.js";
import type { ResourceId } from "../../../model/names.js";
import { memoize } from "../../../model/records.js";
import { configuredDevices } from "../../fencing/device.js";
import { hasLeftCleanly } from "../input.js";
import type { ObservedInstance, ObservedNode } from "../observe/observation.js";
import { needsFencing, type PrimitiveSettings, type Settings } from "../resolve/settings.js";
import type { CompileContext } from "./context.js";
import type { Source } from "./source.js";

/** Returns the cluster-wide conditions that the policy of each instance depends on. */
const clusterConditions = memoize((context: CompileContext) => ({
  blockedGroups: new Set(
    context.observation.instances
      .filter((instance) => multipleActivePolicy(context, instance) === "block")
      .flatMap(({ resource: { group } }) => (group?.multipleActive === "block" ? group : [])),
  ),
}));

/** Returns why no action may change the instance (Pacemaker Explained, "Resource Meta-Attributes"). */
export function findFixedReason(context: CompileContext, instance: ObservedInstance): Source | undefined {
  const { resource, active } = instance;
  const { blockedGroups } = clusterConditions(context);
  if (instance.blocked)
    return { kind: "failure", node: (active.find(({ failure }) => failure) ?? active[0])?.node ?? 0 };
  if (!isManaged(context, instance)) return { kind: "unmanaged" };
  // Quorate rule: where a live migration leaves the resource is known only when it ends, so wait for its result.
  if (active.some(({ node, pending }) => pending === "migrate_to" && !context.observation.nodes[node]?.unclean))
    return { kind: "migrating" };
  for (const { node } of active) {
    const source = findNodeFixedReason(context, context.observation.nodes[node]);
    if (source) return source;
  }
  if (multipleActivePolicy(context, instance) === "block" || (resource.group && blockedGroups.has(resource.group)))
    return { kind: "multiple-active", policy: "block" };
  // Quorate rule: a device is disabled for a repair, and its resources must still stop for a command or a shutdown.
  const mayStop = configuredDevices(context.input.configuration).length > 0;
  return !mayStop && waitsForFenceDevice(context, instance) ? { kind: "no-fence-device" } : undefined;
}

/**
 * Returns whether the instance cannot start until a node has an enabled fence device. Quorate rule: only the resources
 * that need fencing wait for a device, except in a pair without availability mode. A stateless agent never has to. A
 * deleted resource is stopped wherever leases or availability mode are possible, because it may have been the last
 * address.
 */
export function waitsForFenceDevice(
  { input, settings }: CompileContext,
  { kind, resource }: ObservedInstance,
): boolean {
  if (!settings.options["stonith-enabled"] || settings.hasFenceDevice) return false;
  if (kind === "orphan") return input.leases === undefined && !input.twoNode;
  return needsFencing(resource) || !(settings.runsWithoutDevice || isStateless(resource.agent));
}

/**
 * Returns whether the cluster may start and stop the instance. `stop-orphan-resources` overrides `is-managed`, but not
 * maintenance (Pacemaker Explained, "Cluster Options").
 */
function isManaged({ settings }: CompileContext, { kind, resource }: ObservedInstance): boolean {
  return kind === "orphan" ? settings.options["stop-orphan-resources"] && !resource.maintenance : resource.managed;
}

function findNodeFixedReason({ input }: CompileContext, node: ObservedNode | undefined): Source | undefined {
  if (!node || node.fence) return undefined;
  if (hasLeftCleanly(input, node.name)) return { kind: "left-running", node: node.index };
  if (node.maintenance) return { kind: "unmanaged" };
  // Quorate rule: a node whose daemon is expected back keeps its resources, because nothing can stop them meanwhile.
  if (node.presence === "awaited" || node.presence === "pending") return { kind: "node", state: node.presence };
  return undefined;
}

/** Returns the instance's `multiple-active` setting, if it applies now. */
export function multipleActivePolicy(
  { observation, settings }: CompileContext,
  { resource, active, migration }: ObservedInstance,
): PrimitiveSettings["multipleActive"] | undefined {
  // Quorate rule: a deleted resource stops everywhere. It may have been a clone.
  if (resource.orphan || active.length <= (migration ? 2 : 1)) return undefined;
  // A resource that does not wait for fencing is expected to run elsewhere while its old node is still unclean.
  const awaitsFencing = needsFencing(resource);
  // Quorate rule: a pending stop counts as done, so that the outcome does not depend on when its result arrives.
  // Quorate rule: a failed stop on the source of a migration is no reason to restart the instance on the target.
  const counted = active.filter(
    ({ node, pending, departed }) =>
      !departed && (observation.nodes[node]?.unclean ? awaitsFencing : pending !== "stop"),
  );
  return counted.length > 1 ? effectiveMultipleActive(settings, resource) : undefined;
}

/** Returns the configured `multiple-active`, or else the default for this kind of resource. */
export function effectiveMultipleActive(
  settings: Settings,
  resource: PrimitiveSettings,
): PrimitiveSettings["multipleActive"] {
  return survivesDuplicate(settings, resource) && resource.meta["multiple-active"] === undefined
    ? "stop_unexpected"
    : resource.multipleActive;
}

/**
 * Returns whether the resource keeps running when a second instance is found. Quorate rule: an address or a proxy that
 * is recovered without fencing is expected on two nodes when the old one returns. The second instance has done no harm,
 * so the one that serves the clients is not restarted.
 */
export function survivesDuplicate({ recoversBeforeFencing }: Settings, resource: PrimitiveSettings): boolean {
  return resource.availability !== undefined || (recoversBeforeFencing && !needsFencing(resource));
}

/** Returns whether `id` names the instance's primitive, group or clone. */
export function belongsTo({ resource }: ObservedInstance, id: ResourceId): boolean {
  return resource.id === id || resource.group?.id === id || resource.clone?.id === id;
}
