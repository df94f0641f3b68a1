/**
 * The DC records which backends have kept their state for long enough to move an address. A proxy cannot be asked to test
 * its servers now, so only time tells a node's own failure from one that the other proxies are about to notice.
 */

import { primitivesOf } from "../../cib/configuration.js";
import { type BackendTrend, belongsToProxy, checkIntervalOf } from "../../cib/health/backend-attributes.js";
import { reportedBackends } from "../../cib/health/backend-states.js";
import { ratedBackends } from "../../cib/health/node-faults.js";
import type { NodeStatus } from "../../cib/status.js";
import { conditionsChange } from "../../cib/status-changes.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import { newestRevision } from "../context/queries.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { changeStatus } from "../replication/broadcast.js";
import type { NodeState, StepContext } from "./state.js";
import { setConditionsDcState } from "./writer.js";

const MIN_MONITOR_MS: Millis = 2000;
/** A longer wait would cost clients more than a needless move. */
const MAX_SETTLE_MS: Millis = 65_000;

type Trends = Record<string, BackendTrend>;
/** See `ConditionsDcSlice.settling`. */
type Timers = Record<string, number>;

export function trackBackends(context: StepContext): void {
  if (context.state.dc?.phase !== "ready") return;
  const { configuration } = newestRevision(context.state);
  const settling: Timers = {};
  for (const [node, status] of Object.entries(context.state.status.nodes)) {
    if (status.state !== "member") continue;
    const stored = status.conditions?.backends;
    if (!stored && reportedBackends(configuration, status.attributes).length === 0) continue;
    const backends = { ...rememberedTrends(context.state, status), ...reportedTrends(context, node, status, settling) };
    if (deepEqual(backends, stored ?? {})) continue;
    const mayMoveAddress = hasBackendProblem(context.state);
    changeStatus(context, [conditionsChange(context.state.status, node, { backends })], { kind: "nothing" });
    if (mayMoveAddress) requestRevalidation(context, cause("backends", [node], `the backends of ${node} changed`));
  }
  if (!deepEqual(settling, context.dc.conditions.settling)) setConditionsDcState(context, { settling });
}

/** Returns the monotonic time at which the next backend settles, or Infinity. */
export function backendDeadline({ dc }: NodeState): number {
  return dc?.phase === "ready" ? Math.min(...Object.values(dc.conditions.settling)) : Infinity;
}

/** Adds the timers that are still running to `settling`. */
function reportedTrends(context: StepContext, node: NodeName, status: NodeStatus, settling: Timers): Trends {
  const trends: Trends = {};
  for (const { id, rating, isSettled } of ratedBackends(newestRevision(context.state).configuration, status)) {
    if (isSettled) {
      trends[id] = rating;
      continue;
    }
    const key = `${node} ${id} ${rating}`;
    const dueAt = getOwn(context.dc.conditions.settling, key) ?? context.now.mono + settleMs(context.state, status, id);
    if (dueAt <= context.now.mono) {
      trends[id] = rating;
      continue;
    }
    settling[key] = dueAt;
    if (getOwn(status.conditions?.backends, id) || rating !== "up") trends[id] = "changing";
  }
  return trends;
}

/**
 * Returns how long the proxies of two nodes may take to agree on the state of a backend. Two proxies differ by the
 * interval of their checks, by a timeout that is rarely longer, and by that of the monitor.
 */
function settleMs(state: NodeState, { attributes }: NodeStatus, backend: string): Millis {
  const monitors = newestRevision(state)
    .configuration.resources.flatMap(primitivesOf)
    .filter(({ id }) => belongsToProxy(backend, id))
    .flatMap(({ operations }) => operations.filter(({ name, interval }) => name === "monitor" && interval > 0));
  const monitorMs = monitors.length > 0 ? Math.min(...monitors.map(({ interval }) => interval)) : 0;
  return Math.min(MAX_SETTLE_MS, 2 * checkIntervalOf(attributes, backend) + Math.max(MIN_MONITOR_MS, monitorMs));
}

/**
 * Returns the trend `changing` for each backend that had a problem and whose proxy no longer reports. A proxy that
 * starts assumes that its servers are up, so a problem is remembered while the proxy is stopped.
 */
function rememberedTrends(state: NodeState, { attributes, conditions }: NodeStatus): Trends {
  const problems = Object.entries(conditions?.backends ?? {}).flatMap(([name, trend]) => (trend === "up" ? [] : name));
  if (problems.length === 0) return {};
  const { configuration } = newestRevision(state);
  const reporting = reportedBackends(configuration, attributes).map(({ resource }) => resource);
  const silent = configuration.resources.flatMap(primitivesOf).filter(({ id }) => !reporting.includes(id));
  const remembered = problems.filter((backend) => silent.some(({ id }) => belongsToProxy(backend, id)));
  return Object.fromEntries(remembered.map((backend) => [backend, "changing"]));
}

function hasBackendProblem({ status }: NodeState): boolean {
  return Object.values(status.nodes).some(({ conditions }) =>
    Object.values(conditions?.backends ?? {}).some((trend) => trend !== "up"),
  );
}
