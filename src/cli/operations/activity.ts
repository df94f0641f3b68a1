/** Describes what the cluster is working on. */

import { unfinishedOperations } from "../../core/change/verdict.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { isProbe } from "../../core/cib/operations/operation-result.js";
import { describeSchedulerError } from "../../core/cib/status.js";
import { inputWithoutSecrets } from "../../core/client/scheduler-input.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { sortedKeys } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { tryView } from "../../core/scheduler/checked-view.js";
import { runScheduler } from "../../core/scheduler/pipeline.js";
import { describeRequest } from "../../status/text/request-lines.js";
import { awaitedDrains } from "./drain-progress.js";

type Operations = ReturnType<typeof unfinishedOperations>;

/** Describes the work in flight as far as this node knows. Returns undefined if the cluster is idle. */
export function describeActivity(state: ClusterState): string | undefined {
  if (state.dc === undefined) return "the cluster has no DC";
  if (state.status.schedulerError !== undefined) return describeSchedulerError(state.status.schedulerError);
  const [request] = state.status.oneShotRequests;
  if (request) return describeRequest(request);
  const fencing = state.status.fencing.find((record) => record.state === "pending");
  if (fencing) return `${fencing.action} of ${fencing.target}`;
  return state.activity || pendingOperation(state) || (state.dc === state.self ? undefined : dueProbe(state));
}

/** Returns the result of `describeActivity`, or undefined if only stops on nodes that drain connections remain. */
export function describeActivityExceptDrains(state: ClusterState): string | undefined {
  if (awaitedDrains(state).length === 0 || state.dc === undefined) return describeActivity(state);
  const operations = unlessThrown(() => unfinishedOperations(runScheduler(inputWithoutSecrets(state, Date.now()))));
  const onlyDrains = operations && withoutDrainingStops(state, operations).length === 0;
  return onlyDrains ? undefined : describeActivity(state);
}

/** Returns the operations without the stops on nodes that drain connections, which can last as long as the drain. */
export function withoutDrainingStops(state: ClusterState, operations: Operations): Operations {
  const draining = awaitedDrains(state).map(({ node }) => node);
  return operations.filter(({ operation, node }) => operation !== "stop" || !draining.includes(node));
}

/**
 * Returns a description of a probe that is due, if any. A probe has no pending record, so only the DC knows that it
 * runs. The other nodes ask the scheduler.
 */
function dueProbe(state: ClusterState): string | undefined {
  const input = inputWithoutSecrets(state, Date.now());
  if (!state.quorate || !tryView(input)?.observation.instances.some(({ unprobed }) => unprobed.length > 0))
    return undefined;
  const probe = dueActions(state).find(isProbe);
  return probe && `probe of ${probe.resource} on ${probe.node}`;
}

function dueActions(state: ClusterState) {
  const actions = unlessThrown(() => runScheduler(inputWithoutSecrets(state, Date.now())).graph.actions) ?? [];
  return actions.filter((action) => action.kind === "resource");
}

function pendingOperation(state: ClusterState): string | undefined {
  for (const node of sortedKeys(state.status.nodes)) {
    const { state: nodeState, operations } = state.status.nodes[node] ?? { operations: {} };
    if (nodeState !== "member") continue;
    const pending = Object.values(operations).find((record) => record.outcome === "pending");
    if (pending) return `${pending.operation} of ${pending.resource} on ${node}`;
  }
  return undefined;
}

/** Returns whether a member is starting or stopping a systemd unit, whose time limit only that member knows. */
export function awaitsUnit({ status }: ClusterState): boolean {
  return Object.values(status.nodes)
    .flatMap(({ state, operations }) => (state === "member" ? Object.values(operations) : []))
    .some(({ outcome, agent }) => outcome === "pending" && mayBeUnit(agent));
}
