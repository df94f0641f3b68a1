/**
 * Quorate rules for a lost node in a cluster that has leased addresses: which of its resources count as stopped without
 * fencing, and when it need not be fenced at all.
 *
 * Nothing here changes the status. The node stays `lost`, so it is unclean again as soon as the configuration has a
 * fence device, or a resource that needs fencing and could be active there.
 */

import { type NodeName, primitiveId } from "../../../model/names.js";
import { hasLeftCleanly, type ScheduleInput } from "../input.js";
import type { NodeReport } from "../node-reports.js";
import { protectionOf } from "../protection.js";
import { needsFencing, type PrimitiveSettings, type Settings } from "../resolve/settings.js";

/**
 * Returns whether the history of a resource on an offline node is disregarded. A start still waits for running leases.
 */
export function isHistoryObsolete(
  input: ScheduleInput,
  settings: Settings,
  resource: PrimitiveSettings,
  node: NodeName,
): boolean {
  const { kind } = protectionOf({ input, settings }, resource, node);
  const isShared = kind === "not-needed" || kind === "availability-mode";
  if (hasLeftCleanly(input, node) && kind !== "lease") return isShared;
  if (!settings.options["stonith-enabled"]) return true;
  if (!settings.recoversBeforeFencing) return false;
  if (kind === "lease") return settings.runsWithoutDevice || input.leases === "over";
  if (settings.runsWithoutDevice) return resource.orphan || isShared;
  // The remaining instances of a clone with notifications must be told about the stop.
  return isShared && !resource.isFenceDevice && !resource.clone?.notify;
}

/**
 * Returns whether a lost or unseen node counts as cleanly offline: it cannot be fenced, and it has reported the state
 * of every resource that needs fencing. If one of those is active there, observe.ts makes the node unclean after all.
 */
export function isExemptFromFencing(settings: Settings, state: NodeReport | undefined): boolean {
  if (!settings.runsWithoutDevice) return false;
  const reported = new Set(state?.histories.map(({ resource }) => primitiveId(resource)));
  return settings.primitives.every((primitive) => !needsFencing(primitive) || reported.has(primitive.id));
}
