/**
 * Clean shutdown of a node.
 *
 * The DC marks a node (cib/node-stops.ts) when its daemon has got a signal, or at an administrator's request. The scheduler
 * then moves its resources away. When the cluster is idle and the node may leave (resources/scheduler/departures.ts), the DC records
 * it as `left` and grants the shutdown.
 * If a stop fails while the whole partition shuts down, the node exits without leaving, and so stays unclean.
 */

import { isDrainingStop } from "../../cib/agent-traits.js";
import { markStop, type StopPhase, stopPhaseOf, stoppingMembers } from "../../cib/node-stops.js";
import {
  pendingMigrationsTo,
  reprobeChanges,
  unconfirmedAtTarget,
  unconfirmedFromSource,
} from "../../cib/operations/migrations.js";
import { lockAttributes } from "../../cib/shutdown-locks.js";
import type { NodeStatus } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { actingView } from "../../cluster/membership/membership.js";
import type { NodeName } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { checkedView, tryView } from "../../resources/scheduler/checked-view.js";
import { activeInstancesOn, findDepartures, remainingInstances } from "../../resources/scheduler/departures.js";
import type { Activity } from "../../resources/scheduler/observe/observation.js";
import { abortTransition } from "../controller/abort.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { reprobeAndReplicate } from "../executor/interrupted-migrations.js";
import { reactToOwnFencing } from "../fencer/fence-reaction.js";
import { disarmWatchdog } from "../fencer/watchdog.js";
import { recordLocalEvent, writeJournal } from "../journal/replication.js";
import { unextendedAddresses } from "../leases/addresses.js";
import { leaveSilently } from "../peers/membership.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";
import { setSharedState, setShutdownDcState, setShutdownState } from "./writer.js";

export function beginShutdown(context: StepContext): void {
  if (context.state.stopping) return;
  commitToShutdown(context);
  context.trace("info", "node.shutdown-started", {}, "shutting down: waiting for resources to stop or move");
  const view = actingView(context.state.membership);
  if (view) context.send([view.id.node], { kind: "request-shutdown", view: view.id });
}

/**
 * Makes a requested stop final once the DC has recorded the node as `left`. That ends its mark, and the view may end
 * before the grant arrives.
 */
export function observeOwnDeparture(context: StepContext, changes: readonly StatusChange[]): void {
  const hasLeft = changes.some(
    (each) => each.kind === "node" && each.node === context.self && each.status.state === "left",
  );
  if (!hasLeft || context.state.stopping) return;
  setShutdownState(context, { isRequested: true });
  commitToShutdown(context);
}

function commitToShutdown(context: StepContext): void {
  setSharedState(context, { stopping: true });
  recordLocalEvent(context, { kind: "stopping" });
}

/**
 * Stops a node that cannot store the cluster's configuration. A follower lets its DC move the resources away first. Any
 * other node would have to schedule from a stale configuration, so it exits at once; then the result is true.
 */
export function exitIfOutdated(context: StepContext, reason: string | undefined): boolean {
  if (reason === undefined) return false;
  const isFollower = actingView(context.state.membership) !== undefined && !context.state.dc;
  setShutdownState(context, { outdated: reason });
  if (isFollower) beginShutdown(context);
  else context.emit({ kind: "exit", code: "outdated", reason: reason, final: true });
  return !isFollower;
}

/** Sets the node's `shutdown` attribute, so that the scheduler moves its resources away. DC only. */
export function prepareShutdown(context: StepContext, node: NodeName): void {
  if (context.dc.phase !== "ready") {
    setShutdownDcState(context, { earlyShutdownRequests: [...context.dc.shutdown.earlyShutdownRequests, node] });
    return;
  }
  changeStatus(context, [markStop(node, "signalled", context.now.wall)], { kind: "nothing" });
  abortTransition(context, cause("shutdown", [node], `${node} requested shutdown`));
}

/**
 * Reacts to the news that this node was fenced. The peers are told that it left only after its resources have stopped.
 */
export function shutDownAfterFencing(context: StepContext, from: NodeName): void {
  context.leaveView();
  leaveSilently(context);
  reactToOwnFencing(context, from);
  writeJournal(context);
}

export function completeShutdown(context: StepContext): void {
  for (const resource of unextendedAddresses(context)) {
    const text = `${resource} will stop although it is not managed: a leased address ends with its daemon`;
    context.trace("warn", "operation.lease-abandoned", { resource }, text);
  }
  context.leaveView();
  context.driveMembership({ kind: "leave" });
  writeJournal(context);
  context.trace("info", "node.left", {}, "left the cluster");
  disarmWatchdog(context);
  const { outdated, isRequested } = context.state.shutdown;
  context.emit(
    outdated
      ? { kind: "exit", code: "outdated", reason: outdated, final: true }
      : { kind: "exit", code: "shutdown", reason: "shutdown requested", ...(isRequested && { isRequested }) },
  );
}

/**
 * Lets the nodes go that may leave: those of a request together, others one at a time, and the DC last. Call only when
 * the cluster is idle.
 */
export function grantNextShutdown(context: StepContext): void {
  const { status } = context.state;
  const drained = findDepartures(status, (node) => isDrained(context, node)).sort(
    (a, b) => Number(a === context.self) - Number(b === context.self),
  );
  const migrations = drained.flatMap((node) => unconfirmedAtTarget(status.nodes, node));
  reprobeAndReplicate(context, migrations);
  if (migrations.length > 0) return;
  const free = drained.filter((node) => !hasIncomingMigrations(context, node));
  const inPhase = (phase: StopPhase) => free.filter((node) => stopPhaseOf(status, node) === phase);
  const mayAllLeave = free.length === drained.length;
  const requested = mayAllLeave ? inPhase("requested") : [];
  const ready = mayAllLeave ? inPhase("held").map((node) => markStop(node, "ready", context.now.wall)) : [];
  changeStatus(context, ready, { kind: "nothing" });
  for (const node of requested.length > 0 ? requested : inPhase("signalled").slice(0, 1)) grantShutdown(context, node);
  if (drained.length === 0) exitIfStopFailed(context);
}

/**
 * Exits the daemon if a stop has failed here while the whole cluster shuts down. Once every member is shutting down,
 * none will fence this node or take over, so waiting would only hold up the machine's shutdown. To its peers the exit
 * is a crash. An armed watchdog stays armed, and resets the machine.
 */
function exitIfStopFailed(context: StepContext): void {
  const leaving = stoppingMembers(context.state.status);
  const { nodes } = context.state.status;
  if (
    !context.state.stopping ||
    Object.keys(nodes).some((name) => nodes[name]?.state === "member" && !leaving.includes(name))
  )
    return;
  const observation = tryView(currentSchedulerInput(context))?.observation;
  const isFailedStop = ({ node, failure, pending }: Activity) =>
    observation?.nodes[node]?.name === context.self && failure?.record.operation === "stop" && !pending;
  const failed = observation?.instances.filter(({ active }) => active.some(isFailedStop)) ?? [];
  const isBusy = Object.values(context.state.executor.execution.calls).some(({ spec }) => spec.interval === 0);
  if (failed.length === 0 || isBusy) return;
  const ids = failed.map(({ historyId }) => historyId).join(", ");
  writeJournal(context);
  context.emit({
    kind: "exit",
    code: "stop-failed",
    reason: `${ids} failed to stop, and no node is left to fence this one; power it off, or stop ${ids} by hand`,
    final: true,
  });
}

function hasIncomingMigrations(context: StepContext, node: NodeName): boolean {
  const incoming = pendingMigrationsTo(context.state.status.nodes, node);
  if (incoming.length > 0)
    context.trace(
      "info",
      "node.shutdown-delayed",
      { node, arriving: incoming },
      `shutdown of ${node} delayed: waiting for the migration of ${incoming.join(", ")} to it`,
    );
  return incoming.length > 0;
}

/**
 * Returns whether no managed resource can be active on the node. One may be active even in an idle cluster, if its stop
 * failed and the node cannot be fenced. Unmanaged resources may keep running, but an operation in flight must end
 * first.
 */
function isDrained(context: StepContext, node: NodeName): boolean {
  const records = Object.values(context.state.status.nodes[node]?.operations ?? {});
  const pending = records.filter(({ outcome }) => outcome === "pending");
  // The cluster counts as idle during this stop, but the shutdown is not stuck, so skip the warning below.
  if (pending.some(isDrainingStop)) return false;
  const view = tryView(currentSchedulerInput(context));
  if (!view) return false;
  const activeInstances = remainingInstances(view, node);
  if (activeInstances.length > 0) {
    const ids = activeInstances.map((instance) => instance.id).join(", ");
    context.trace(
      "warn",
      "node.shutdown-blocked",
      { node, active: activeInstances.map(({ id }) => id) },
      `cannot shut down ${node}: ${ids} may still be active there`,
    );
  }
  return activeInstances.length === 0 && pending.length === 0;
}

/**
 * Returns the records of the resources that are still active on a drained node. Leaving does not prove that they have
 * stopped.
 */
function recordsLeftRunning(
  context: StepContext,
  node: NodeName,
  { operations }: NodeStatus,
): NodeStatus["operations"] {
  const active = activeInstancesOn(checkedView(currentSchedulerInput(context)), node).map(({ historyId }) => historyId);
  return Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => active.includes(resource)));
}

/** Marks the node as `left`. The node is allowed to exit once every member has acknowledged that. */
function grantShutdown(context: StepContext, node: NodeName): void {
  const currentStatus = context.state.status.nodes[node];
  const granted = Object.values(context.dc.replication.pendingBroadcasts).some(
    ({ then }) => then.kind === "grant-shutdown" && then.node === node,
  );
  if (granted || !currentStatus || currentStatus.state === "left") return;
  // The node disarms its watchdog when it exits.
  const { restartTimeoutMs: _restart, watchdogMs: _watchdog, conditions: _conditions, ...previous } = currentStatus;
  const status: NodeStatus = {
    ...previous,
    state: "left",
    attributes: lockAttributes(previous.attributes),
    operations: recordsLeftRunning(context, node, currentStatus),
  };
  // Clearing the node's history loses the record of its outgoing migrations, so their targets are probed again.
  const migrations = unconfirmedFromSource(context.state.status.nodes, currentStatus).flatMap(reprobeChanges);
  changeStatus(context, [{ kind: "node", node, status }, ...migrations], { kind: "grant-shutdown", node });
}
