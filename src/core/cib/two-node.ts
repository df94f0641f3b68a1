/**
 * `two-node-mode=availability`: when it applies, and the transient node attributes through which each node tells the
 * scheduler what it has found on the network of a leased address. See docs/internals/two-node-availability.md.
 */
import type { ResourceId } from "../model/names.js";
import type { Configuration } from "./configuration.js";
import type { MembershipConfig } from "./membership-config.js";
import { clusterProperty } from "./options/registry.js";

export function isAvailabilityMode(configuration: Configuration, { quorum }: MembershipConfig): boolean {
  return quorum.twoNode && clusterProperty(configuration, "two-node-mode") === "availability";
}

/**
 * Whether a node without its peer may have an address.
 *
 * - `probing`: not known yet.
 * - `free`: no other host answers for it.
 * - `in-use`: another host answers for it.
 * - `yielding`: the node must release it, so that the peer can take or keep it.
 */
export type Claim = "probing" | "free" | "in-use" | "yielding";

/** Holds the claim on addresses without one of their own. Only a live DC sets it, so simulations see a takeover. */
export const DEFAULT_CLAIM_ATTRIBUTE = "#claim";

export function claimAttribute(resource: ResourceId): string {
  return `${DEFAULT_CLAIM_ATTRIBUTE}-${resource}`;
}

/** The attribute is absent if there is no gateway, and while its state is changing. */
export type GatewayState = "reachable" | "unreachable";

export function gatewayAttribute(resource: ResourceId): string {
  return `#gateway-${resource}`;
}

/** The resource that a claim or gateway attribute belongs to. Undefined for any other attribute. */
export function twoNodeAttributeResource(attribute: string): ResourceId | undefined {
  return /^#(?:claim|gateway)-(.+)$/.exec(attribute)?.[1];
}
