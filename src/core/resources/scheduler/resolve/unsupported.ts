/**
 * Refuses configurations that need Pacemaker Remote. Validation keeps them out of a live cluster, but not out of files.
 */
import type { ClusterStatus } from "../../../cib/status.js";
import type { PrimitiveSettings } from "./settings.js";

/** A configuration that the scheduler cannot evaluate. The message names the resource. */
export class UnsupportedConfigurationError extends Error {
  constructor(name: string, feature: string, remedy = "remove the resource from the configuration") {
    super(`${name}: ${feature} are not supported; ${remedy}`);
  }
}

/** Throws `UnsupportedConfigurationError` if a primitive defines a node or runs inside another resource. */
export function refuseRemote({ id, agent, meta }: PrimitiveSettings): void {
  if (agent.provider === "pacemaker" && agent.type === "remote")
    throw new UnsupportedConfigurationError(id, "remote nodes (ocf:pacemaker:remote)");
  if (meta["remote-node"]) throw new UnsupportedConfigurationError(id, `guest nodes (${meta["remote-node"]})`);
  if (meta.container) throw new UnsupportedConfigurationError(id, `resources in a container (${meta.container})`);
}

/** Throws `UnsupportedConfigurationError` for the status of a remote node, on which resources may still be active. */
export function refuseRemoteNodes({ nodes }: ClusterStatus): void {
  for (const [name, { imported }] of Object.entries(nodes))
    if (imported?.remote)
      throw new UnsupportedConfigurationError(name, "remote nodes", "remove its <node_state> from the CIB");
}
