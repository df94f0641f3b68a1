/** Chooses the systemd scope in which an OCF agent or an init script runs (agents/systemd/scopes.ts). */
import type { Scope } from "../../agents/systemd/scopes.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";

/** These start no service. A stop must also not depend on any limit that its resource can reach. */
const UNSCOPED_OPERATIONS: ReadonlySet<string> = new Set(["stop", "validate-all", "ready", "announce"]);

/** Returns the scope for the operation, or undefined if it runs in the daemon's unit. */
export function operationScope({ resource, operation, interval }: OperationSpec): Scope | undefined {
  if (operation === "monitor") return interval > 0 ? { kind: "monitor", owner: resource } : undefined;
  return UNSCOPED_OPERATIONS.has(operation) ? undefined : { kind: "resource", owner: resource };
}
