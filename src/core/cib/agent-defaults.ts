/**
 * The defaults that depend on a resource's agent. They are never written into the configuration, so they are the same
 * however a resource was created.
 *
 * They do not depend on the shape of the cluster either. The scheduler turns `lease` into fencing or availability mode
 * where there is no majority, so a new node, witness or fence device changes the protection as it does for a written value.
 */
import { implementsLease } from "./address-agents.js";
import { type AgentName, formatAgent, type OperationConfig } from "./configuration.js";

const STATELESS_AGENTS: readonly string[] = ["ocf:quorate:ping", "ocf:quorate:check", "ocf:quorate:notify"];
const PROXY_AGENTS: readonly string[] = ["haproxy", "nginx", "httpd", "lvs"].map((type) => `ocf:quorate:${type}`);

const DEFAULT_MONITOR: OperationConfig = { name: "monitor", interval: 2000, options: {} };

/** Whether the agent only observes or reports on its own node. */
export function isStateless(agent: AgentName): boolean {
  return STATELESS_AGENTS.includes(formatAgent(agent));
}

function isAddressOrProxy(agent: AgentName): boolean {
  return implementsLease(agent) || PROXY_AGENTS.includes(formatAgent(agent));
}

/** The value of `requires` for a resource that neither sets nor inherits one. Undefined means that it needs fencing. */
export function defaultRequires(agent: AgentName): "lease" | "quorum" | undefined {
  if (implementsLease(agent)) return "lease";
  return isStateless(agent) || isAddressOrProxy(agent) ? "quorum" : undefined;
}

/** Adds a recurring monitor to an address or a proxy that has none. A disabled monitor counts as one. */
export function withDefaultMonitor(
  agent: AgentName,
  operations: readonly OperationConfig[],
): readonly OperationConfig[] {
  const hasMonitor = operations.some(({ name, interval }) => name === "monitor" && interval > 0);
  return hasMonitor || !isAddressOrProxy(agent) ? operations : [...operations, DEFAULT_MONITOR];
}
