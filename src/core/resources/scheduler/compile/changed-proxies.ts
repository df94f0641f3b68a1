/**
 * Finds the clones of proxies that still run with earlier parameters. Quorate rule: such a clone takes its new parameters
 * in a rolling restart, because a parameter such as `conf` loads other files. See docs/internals/service-health.md.
 */

import { traitsOf } from "../../../cib/agent-traits.js";
import { isSameAgent } from "../../../cib/configuration.js";
import { lastCallIds, type RestartRequest } from "../../../cib/status.js";
import { at } from "../../../model/collections.js";
import { deepEqual } from "../../../model/deep-equal.js";
import type { ResourceId } from "../../../model/names.js";
import { memoize } from "../../../model/records.js";
import type { Activity, ObservedInstance } from "../observe/observation.js";
import { computeDigest, computeNamedDigest } from "../resolve/digest.js";
import type { CompileContext } from "./context.js";
import { belongsTo, findFixedReason } from "./policy.js";

export interface ChangedProxy {
  readonly clone: ResourceId;
  /** False if maintenance or the like keeps all instances with earlier parameters from restarting. */
  readonly canRestart: boolean;
  /** The request that begins its restart. Absent if the status has one for these parameters, or if it cannot restart. */
  readonly newRequest?: RestartRequest;
}

/** Returns whether the instance runs with earlier parameters, and only a restart request applies the new ones. */
export function awaitsItsTurn({ resource }: ObservedInstance, { drift, agent }: Activity): boolean {
  const isClonedProxy = resource.clone !== undefined && traitsOf(agent).startParameters !== undefined;
  return drift === "restart" && isClonedProxy && isSameAgent(agent, resource.agent);
}

export const changedProxies = memoize((context: CompileContext): readonly ChangedProxy[] => {
  const { instances, nodes } = context.observation;
  const changed = instances.filter((instance) =>
    instance.active.some(
      (each) => awaitsItsTurn(instance, each) && each.pending !== "stop" && at(nodes, each.node).available,
    ),
  );
  return [...Map.groupBy(changed, ({ resource }) => resource.clone?.id ?? "")].map(([clone, members]): ChangedProxy => {
    const canRestart = members.some((each) => !findFixedReason(context, each));
    const request = planRestartRequest(context, clone);
    const isRequested = context.input.status.oneShotRequests.some(
      (each) => each.kind === "restart" && deepEqual(each.parameters, request.parameters),
    );
    return { clone, canRestart, ...(canRestart && !isRequested && { newRequest: { ...request, change: "running" } }) };
  });
});

/** Returns a request to restart the resource, without a test. */
export function planRestartRequest(
  { input, settings, observation }: Pick<CompileContext, "input" | "settings" | "observation">,
  id: ResourceId,
): RestartRequest {
  const request: RestartRequest = { kind: "restart", resource: id, after: lastCallIds(input.status) };
  const clone = observation.instances.find((each) => belongsTo(each, id))?.resource.clone?.id;
  const digests = settings.primitives.flatMap((primitive) => {
    const { startParameters } = traitsOf(primitive.agent);
    if (primitive.clone?.id !== clone || !startParameters) return [];
    return settings.nodes.map((node) => computeNamedDigest(primitive.parametersOn(node), startParameters));
  });
  if (clone === undefined || digests.length === 0) return request;
  return { ...request, parameters: { clone, digest: computeDigest({ all: [...new Set(digests)].sort().join() }) } };
}
