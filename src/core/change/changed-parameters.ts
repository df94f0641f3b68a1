/** Judges the rolling restart with which a proxy takes new parameters (resources/scheduler/compile/changed-proxies.ts). */

import type { ClusterStatus } from "../cib/status.js";
import { deepEqual } from "../model/deep-equal.js";
import { getOwn } from "../model/records.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { SchedulerRun } from "../resources/scheduler/pipeline.js";
import type { Service } from "../resources/scheduler/services.js";

/**
 * Returns a verdict if the restart of one of the service's proxies is in progress, or has gone wrong since `before`. The
 * service itself is still up then, because the holder restarts last. `failure` describes a failed operation of the service.
 */
export function judgeRollingRestart(
  { parts }: Service,
  before: ClusterState,
  { input: { status }, settings }: SchedulerRun,
  failure: string | undefined,
): { readonly kind: "failed" | "pending"; readonly reason: string } | undefined {
  for (const { id, clone } of settings.primitives) {
    if (!clone || !parts.some((part) => part.id === id)) continue;
    const request = status.oneShotRequests.find(
      (each) => each.kind === "restart" && each.parameters?.clone === clone.id,
    );
    const resultOn = ({ nodes }: ClusterStatus, node: string) =>
      getOwn(getOwn(nodes, node)?.conditions?.restarts, clone.id);
    for (const node of Object.keys(status.nodes)) {
      const result = resultOn(status, node);
      if (result?.state === "worse" && !result.isReload && result.test !== resultOn(before.status, node)?.test)
        return { kind: "failed", reason: `${id} is worse on ${node} after its restart (${result.loss})` };
    }
    if (request?.kind !== "restart" || !request.change) continue;
    if (request.change === "running") return { kind: "pending", reason: `${id} is restarting on one node at a time` };
    if (before.status.oneShotRequests.some((each) => deepEqual(each, request))) continue;
    return { kind: "failed", reason: failure ?? `the restart of ${id} has ended early` };
  }
  return undefined;
}
