/**
 * Selects the instances that a restart request restarts in this transition. `crm resource restart` makes such a request,
 * and so does a change of a proxy's parameters (changed-proxies.ts).
 *
 * Quorate rule: a clone restarts on one node at a time, and last where it is promoted or an address is active. The
 * progress is read from the operation history, so a new DC continues where the previous one stopped.
 *
 * Never: the restart goes on to another node while an instance that it has stopped is not running again. If that
 * instance cannot start, nothing is left to do, and the request ends. The same holds for a node that has not passed
 * its test (cib/health/restart-results.ts).
 */

import { implementsLease } from "../../../cib/agent-traits.js";
import { isTestedRestart, mayRestartOn } from "../../../cib/health/restart-results.js";
import { type RestartRequest, withRestartRequest } from "../../../cib/status.js";
import { at } from "../../../model/collections.js";
import { memoize } from "../../../model/records.js";
import type { ObservedInstance } from "../observe/observation.js";
import { awaitsItsTurn, changedProxies } from "./changed-proxies.js";
import { type CompileContext, instancesIn, isActiveOn, isPromoted, isRunning } from "./context.js";
import { lastCallId, lastStartCallId } from "./history.js";
import { belongsTo, findFixedReason } from "./policy.js";

/** Returns the instances to restart, each with the reason. */
export const requestedRestarts = memoize(
  (context: CompileContext): ReadonlyMap<ObservedInstance, "requested" | "parameters-changed"> => {
    const added = changedProxies(context).flatMap(({ newRequest }) => newRequest ?? []);
    const requests = added.reduce(withRestartRequest, context.input.status.oneShotRequests);
    return new Map(
      requests.flatMap((request) => {
        if (request.kind !== "restart" || request.change === "halted") return [];
        return dueNow(context, request).map(
          (each) => [each, request.change ? "parameters-changed" : "requested"] as const,
        );
      }),
    );
  },
);

function dueNow(context: CompileContext, request: RestartRequest): ObservedInstance[] {
  const { instances, nodes } = context.observation;
  const callIdAtRequest = (node: number) => request.after[nodes[node]?.name ?? ""] ?? Number.NaN;
  const awaitsRestartOn = (instance: ObservedInstance, node: number) =>
    request.change
      ? instance.active.some((each) => each.node === node && awaitsItsTurn(instance, each))
      : isActiveOn(instance, node) && lastStartCallId(context, instance, node) <= callIdAtRequest(node);
  const waiting = instances.filter(
    (each) => belongsTo(each, request.resource) && nodes.some(({ index }) => awaitsRestartOn(each, index)),
  );
  const clone = waiting[0]?.resource.clone;
  if (!clone) return waiting;

  const movable = waiting.filter((each) => !findFixedReason(context, each));
  const isUnfinishedOn = (instance: ObservedInstance, node: number) =>
    (instance.node ?? node) === node &&
    !isRunning(instance) &&
    lastCallId(context, instance, node, ["start", "stop"]) > callIdAtRequest(node);
  const usable = nodes.filter(({ available }) => available).map(({ index }) => index);
  const unfinished = usable.filter((node) => instancesIn(context, clone).some((each) => isUnfinishedOn(each, node)));
  const next = usable
    .filter((node) => movable.some((each) => awaitsRestartOn(each, node)))
    .sort((a, b) => disruption(context, movable, a) - disruption(context, movable, b))
    .slice(0, 1)
    .filter((node) => !isTestedRestart(request) || mayRestartOn(context.input.status, request, at(nodes, node).name));
  const current = unfinished.length > 0 ? unfinished : next;
  return movable.filter((each) => current.some((node) => awaitsRestartOn(each, node)));
}

/** Ranks a node by how much the clients would notice a restart there. */
function disruption({ observation }: CompileContext, replicas: readonly ObservedInstance[], node: number): number {
  if (replicas.some((each) => isActiveOn(each, node) && isPromoted(each))) return 2;
  return Number(observation.instances.some((each) => implementsLease(each.resource.agent) && isActiveOn(each, node)));
}
