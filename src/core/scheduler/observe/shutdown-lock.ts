/** Ties resources to a node that was shut down cleanly (Pacemaker Explained, "Cluster Options", `shutdown-lock`). */
import type { Settings } from "../resolve/settings.js";
import type { ReportedInstance } from "./instances.js";
import type { LocalStatus } from "./local-status.js";
import type { ObservedNode } from "./observation.js";

export interface ShutdownLock {
  readonly node: ObservedNode;
  /** Milliseconds since the epoch, possibly in the past. Infinity without a `shutdown-lock-limit`. */
  readonly expiresAt: number;
}

/** An active resource is locked while its node shuts down. A stopped one is locked if its history says so. */
export function findShutdownLock({ options }: Settings, instance: ReportedInstance): ShutdownLock | undefined {
  if (!options["shutdown-lock"] || instance.kind !== "primitive" || instance.resource.isFenceDevice) return undefined;
  const active = instance.statuses.filter(({ activity }) => activity);
  const holder = (active.length > 0 ? active : instance.statuses).find((status) => lockedSinceSeconds(status) > 0);
  if (!holder || active.length > 1) return undefined;
  const limitMs = options["shutdown-lock-limit"];
  return { node: holder.report.node, expiresAt: limitMs > 0 ? lockedSinceSeconds(holder) * 1000 + limitMs : Infinity };
}

/** Seconds since the epoch; 0 if this node holds no lock. */
function lockedSinceSeconds({ activity, report: { node, nodeSettings, history } }: LocalStatus): number {
  if (!activity) return history?.shutdownLock ?? 0;
  return node.presence === "online" ? Number(nodeSettings.attributes.shutdown) || 0 : 0;
}
