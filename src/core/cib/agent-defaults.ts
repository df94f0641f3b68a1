/**
 * The defaults that depend on a resource's agent. They are never written into the configuration, so they are the same
 * however a resource was created.
 *
 * They do not depend on the shape of the cluster either. The scheduler turns `lease` into fencing or availability mode
 * where there is no majority, so a new node, witness or fence device changes the protection as it does for a written value.
 */

import { traitsOf } from "./agent-traits.js";
import type { AgentName, OperationConfig } from "./configuration.js";

const DEFAULT_MONITOR: OperationConfig = { name: "monitor", interval: 2000, options: {} };

/**
 * Returns the value of `requires` for a resource that neither sets nor inherits one. Undefined means that it needs
 * fencing.
 */
export function defaultRequires(agent: AgentName): "lease" | "quorum" | undefined {
  return traitsOf(agent).requires;
}

/** Adds a recurring monitor to an address or a proxy that has none. A disabled monitor counts as one. */
export function withDefaultMonitor(
  agent: AgentName,
  operations: readonly OperationConfig[],
): readonly OperationConfig[] {
  const hasMonitor = operations.some(({ name, interval }) => name === "monitor" && interval > 0);
  return hasMonitor || !traitsOf(agent).hasDefaultMonitor ? operations : [...operations, DEFAULT_MONITOR];
}
