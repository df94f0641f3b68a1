/** When a cluster is in availability mode. See docs/internals/two-node-availability.md. */
import type { Configuration } from "../../cib/configuration.js";
import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { NodeName } from "../../model/names.js";
import { hasEnabledDevice } from "./plan.js";

export function isAvailabilityMode(configuration: Configuration, { quorum, nodes }: MembershipConfig): boolean {
  return quorum.twoNode && choosesAvailability(configuration, Object.keys(nodes));
}

/**
 * Returns whether `two-node-mode` selects availability mode for this pair. `auto` looks at the configured devices and
 * not at their health, so that a fault never weakens protection.
 */
export function choosesAvailability(configuration: Configuration, nodes: readonly NodeName[]): boolean {
  const mode = clusterProperty(configuration, "two-node-mode");
  if (mode !== "auto") return mode === "availability";
  const hasDevice = (node: NodeName) => hasEnabledDevice(configuration, node);
  return !clusterProperty(configuration, "stonith-enabled") || !nodes.every(hasDevice);
}
