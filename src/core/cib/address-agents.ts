import { type AgentName, formatAgent } from "./configuration.js";
import type { OperationSpec } from "./operation-spec.js";

/** The types of the agents that manage nothing but an IP address. */
export const ADDRESS_AGENTS: readonly string[] = ["vip", "routed-vip", "IPaddr", "IPaddr2"];

/**
 * Whether the agent announces its address to routers, for which several nodes may answer at once. Such an address stays
 * on the source of a migration until the stop, and an anonymous clone holds it on many nodes.
 */
export function isRoutedAddress({ provider, type }: AgentName): boolean {
  return provider === "quorate" && type === "routed-vip";
}

/** Why `vip` refuses the loopback interface. */
export const LOOPBACK_PROBLEM = "clients cannot reach an address on lo: omit nic, or use ocf:quorate:routed-vip";

/** The agents whose resource the kernel stops when its lease ends. Only they can have `requires=lease`. */
export const LEASE_AGENTS: readonly string[] = ["ocf:quorate:vip", "ocf:quorate:routed-vip"];

export function implementsLease(agent: AgentName): boolean {
  return LEASE_AGENTS.includes(formatAgent(agent));
}

/** Whether the resource no longer runs on the node after the operation has succeeded. */
export function releasesResource({ agent, operation }: Pick<OperationSpec, "agent" | "operation">): boolean {
  return operation === "stop" || (operation === "migrate_to" && !isRoutedAddress(agent));
}
