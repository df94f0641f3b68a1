/** Keeps a restart request in the status for each proxy whose parameters have changed (resources/scheduler/compile/changed-proxies.ts). */

import { type OneShotRequest, withRestartRequest } from "../../cib/status.js";
import { cause } from "../../model/trace.js";
import type { TransitionPlan } from "../../resources/planner/scheduler-job.js";
import { changeStatus } from "../replication/broadcast.js";
import { abortTransition } from "./abort.js";
import type { StepContext } from "./state.js";

/** Stores the requests that the plan has assumed. Returns true if there are any: the plan is void, because it lacks their tests. */
export function requestChangedProxies(context: StepContext, { changedProxies }: TransitionPlan): boolean {
  const added = changedProxies.flatMap(({ newRequest }) => newRequest ?? []);
  if (added.length === 0) return false;
  const oneShotRequests = added.reduce(withRestartRequest, context.state.status.oneShotRequests);
  changeStatus(context, [{ kind: "one-shot-requests", oneShotRequests }], { kind: "nothing" });
  const clones = added.map(({ resource }) => resource);
  abortTransition(context, cause("proxy-changed", clones, `the parameters of ${clones.join(", ")} have changed`));
  return true;
}

/**
 * Returns what remains of a request for which nothing is left to do. If a node still has the earlier parameters, the
 * request stays as `halted`. The scheduler would otherwise start over, and give that node the parameters that have failed.
 */
export function remainderOf(request: OneShotRequest, { changedProxies }: TransitionPlan): OneShotRequest | undefined {
  if (request.kind !== "restart") return undefined;
  const proxy = changedProxies.find(({ clone }) => clone === request.parameters?.clone);
  if (request.change === "halted") return proxy && request;
  return proxy?.canRestart ? { ...request, change: "halted" } : undefined;
}
