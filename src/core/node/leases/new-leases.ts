/** Decides when an address that exists without a lease may be given one. Every node that holds it must limit it first. */

import type { Configuration } from "../../cib/configuration.js";
import { primitiveId, sortedKeys } from "../../model/names.js";
import { shellQuote } from "../../model/shell.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { compile } from "../../resources/scheduler/compile/compile.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import { planProbes } from "../../resources/scheduler/diff/monitors.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import type { ObservedInstance } from "../../resources/scheduler/observe/observation.js";
import { needsFencing } from "../../resources/scheduler/resolve/settings.js";

/**
 * Returns an error if the change begins the lease of an address that an offline node may hold, or else undefined. That
 * node does not learn of the change, so its address would never expire.
 */
export function newLeaseError(input: ScheduleInput, configuration: Configuration): string | undefined {
  const { nodes } = input.status;
  if (!Object.values(nodes).some(({ state }) => state === "lost" || state === "left")) return undefined;
  const before = tryView(input);
  for (const { resource, active } of before ? newlyLeased(input, before, configuration) : []) {
    // Any other address has already been recovered from the offline node.
    if (!needsFencing(resource)) continue;
    const hasReported = (node: string) =>
      Object.values(nodes[node]?.operations ?? {}).some(
        (record) => primitiveId(record.resource) === resource.id && record.outcome !== "pending",
      );
    const holder =
      active.map(({ node }) => before?.observation.nodes[node]).find((node) => node?.presence !== "online")?.name ??
      sortedKeys(nodes).find((node) => nodes[node]?.state === "lost" && !hasReported(node));
    if (holder === undefined) continue;
    return (
      `cannot set requires=lease on ${resource.id}: ${holder} is offline and may hold it without a lease; ` +
      `wait until it is fenced or rejoins, or confirm that it is off with \`crm node clearstate ${shellQuote(holder)}\``
    );
  }
  return undefined;
}

/**
 * Returns whether an address whose lease begins has yet to be probed. A daemon that has just started learns only from a
 * probe that its machine holds an address.
 */
export function awaitsProbes(input: ScheduleInput, configuration: Configuration): boolean {
  const before = tryView(input);
  if (!before) return false;
  const unknown = newlyLeased(input, before, configuration).filter(
    ({ unprobed, probing }) => unprobed.length + probing.length > 0,
  );
  if (unknown.length === 0) return false;
  try {
    const probes = planProbes(compile(input, before.settings, before.observation));
    return probes.some(({ instance }) => unknown.some(({ index }) => index === instance));
  } catch {
    // The scheduler runs no probe with such a configuration, so the wait would never end.
    return false;
  }
}

function newlyLeased(input: ScheduleInput, before: ClusterView, configuration: Configuration): ObservedInstance[] {
  const after = tryView({ ...input, configuration })?.settings.primitives ?? [];
  const leased = new Set(after.filter(({ requires }) => requires === "lease").map(({ id }) => id));
  return before.observation.instances.filter(
    ({ resource }) => !resource.orphan && resource.requires !== "lease" && leased.has(resource.id),
  );
}
