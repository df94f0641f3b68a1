/**
 * The state machine of one cluster node, composed of the subsystems in this folder.
 *
 * `stepNode` takes an input (protocol/host-io.ts) and the time, and returns the new state and the effects. It is pure:
 * the host, either the daemon or the simulator, does all I/O.
 *
 * Every step first checks whether the process was stalled, so that its own pause is not mistaken for a peer's silence.
 */

import { holderDeadline } from "../lease/holder.js";
import { membershipDeadline, onlyTimestampsChanged } from "../membership/membership.js";
import type { Now, Step } from "../model/step.js";
import type { DiskState, NodeEffect, NodeInput, NodeSettings } from "../protocol/host-io.js";
import { reconfigurationDeadline } from "./config/reconfiguration.js";
import { timingDeadline } from "./config/timing.js";
import { currentQuorum } from "./context/queries.js";
import { type DcState, initialNodeState, type NodeState } from "./context/state.js";
import { StepContext, type TransitionControl } from "./context/step-context.js";
import { abortTransition, completeAction } from "./controller/abort.js";
import { dampeningDeadline } from "./controller/attribute-dampening.js";
import { isDispatchLimitReached } from "./controller/dispatch.js";
import { controllerDeadline } from "./controller/transition.js";
import { etcdDeadline } from "./etcd/connection.js";
import { executionDeadline } from "./executor/operations.js";
import { graceDeadline, hasPeerExits } from "./fencer/restart-grace.js";
import { updateWatchdog } from "./fencer/watchdog.js";
import { updateFiles } from "./files/member.js";
import { newNodeWaitDeadline } from "./join/new-node-wait.js";
import { journalLocalChanges } from "./journal/local-events.js";
import { flushJournal, journalQuorumChange } from "./journal/replication.js";
import { updateLeases } from "./leases/addresses.js";
import { leaseExpiryDeadline } from "./leases/takeover.js";
import { extendReservation } from "./peers/epoch-reservation.js";
import { journalStall, measureStall } from "./peers/pause-detection.js";
import { isCheckDue, trackAgentRuns } from "./peers/progress.js";
import { detectReconnect } from "./peers/reconnect.js";
import { updateQuorum } from "./quorum/quorum-status.js";
import { driveWitnessClient, witnessDeadline } from "./quorum/witness-client.js";
import { readinessDeadline, updateReadiness } from "./readiness/readiness.js";
import { reconcile } from "./reconcile.js";
import { replicationDeadline } from "./replication/broadcast.js";
import { historySyncDeadline } from "./replication/history-sync.js";
import { handleInput } from "./routing.js";
import { hasVisibleChange } from "./snapshot.js";
import { ticketsDeadline } from "./tickets/dc.js";
import { driveMembership, updateExclusions } from "./view-changes.js";
import { untrackedLoopState } from "./writer.js";

export { newestRevision } from "./context/queries.js";
export type { NodeState } from "./context/state.js";
export { clusterState } from "./snapshot.js";

const CONTROLLER: TransitionControl = { abortTransition, completeAction };

/** Creates the context of one step. `state` itself is never modified. */
export function beginStep(state: NodeState, now: Now): StepContext {
  return new StepContext(state, now, CONTROLLER);
}

export function createNode(settings: NodeSettings, disk: DiskState, now: Now): Step<NodeState, NodeEffect> {
  const context = beginStep(initialNodeState(settings, disk, now), now);
  logStorageDamage(context);
  extendReservation(context, context.state.peers.reservedEpoch);
  const first = stepNode(context.state, { kind: "time" }, now);
  return { state: first.state, effects: [...context.effects, ...first.effects] };
}

function logStorageDamage(context: StepContext): void {
  for (const text of context.state.replication.storageDamage)
    context.trace("error", "node.storage-damaged", { damage: text }, text);
}

/** Handles one input. `before` is not modified. The host must carry out the effects in order. */
export function stepNode(before: NodeState, input: NodeInput, now: Now): Step<NodeState, NodeEffect> {
  const context = beginStep(before, now);
  detectStall(context);
  if (context.state.quorum.witness.lease) expireWitnessVotes(context);
  handleInput(context, input);
  if (!canSkipReconcile(context, before)) finishStep(context, before);
  trackAgentRuns(context, input);
  untrackedLoopState(context).steppedAt = now.mono;
  return { state: context.state, effects: context.effects };
}

/**
 * Fast path for the common heartbeat that changes nothing. Timers need no check before `wakeAt`. The exception is the
 * DC's restart grace, which depends on how long peers have been silent.
 */
function canSkipReconcile(context: StepContext, before: NodeState): boolean {
  const { state, now } = context;
  return (
    before.settled &&
    now.mono < before.wakeAt &&
    !context.hasChanged &&
    context.entries.length === 0 &&
    onlyTimestampsChanged(before.membership, state.membership) &&
    !(state.dc && hasPeerExits(state))
  );
}

/** Lets every subsystem react to the new state, and computes the next deadline. */
function finishStep(context: StepContext, before: NodeState): void {
  if (isCheckDue(context)) updateExclusions(context);
  reconcile(context);
  updateWatchdog(context);
  updateLeases(context);
  updateFiles(context);
  updateReadiness(context);
  while (context.inbox.length > 0) {
    reconcile(context);
    // The DC may have told itself to install or reload.
    updateFiles(context);
  }
  if (hasVisibleChange(before, context.state)) {
    context.emit({ kind: "changed" });
    const quorum = currentQuorum(context.state);
    if (quorum) journalQuorumChange(context, quorum.quorate, quorum.note);
  }
  journalLocalChanges(context, before);
  detectReconnect(context, before);
  flushJournal(context);
  const { state, now } = context;
  // A deadline that is already past is moved to now, so that the next step does not count as a stall.
  untrackedLoopState(context).wakeAt = isDispatchLimitReached(context)
    ? now.mono
    : Math.max(computeDeadline(state, now.mono), now.mono);
}

/** Monotonic time at which the host must deliver a `time` input; Infinity if no timer is pending. */
export function nextDeadline(state: NodeState): number {
  return state.wakeAt;
}

function computeDeadline(state: NodeState, steppedAt: number): number {
  return Math.min(
    membershipDeadline(state.membership),
    etcdDeadline(state),
    ticketsDeadline(state),
    witnessDeadline(state, steppedAt),
    executionDeadline(state.executor.execution),
    holderDeadline(state.leases.holder, steppedAt),
    readinessDeadline(state),
    state.dc ? dcDeadline(state.dc, state, steppedAt) : Number.POSITIVE_INFINITY,
  );
}

function dcDeadline(dc: DcState, state: NodeState, steppedAt: number): number {
  return Math.min(
    replicationDeadline(dc.replication.pendingBroadcasts),
    historySyncDeadline(dc, steppedAt),
    graceDeadline(dc),
    leaseExpiryDeadline(state, dc),
    controllerDeadline(dc, state.fencer.coordinator, steppedAt),
    dampeningDeadline(dc),
    reconfigurationDeadline(dc, state.membershipConfig, steppedAt),
    timingDeadline(dc, steppedAt),
    newNodeWaitDeadline(state, dc, steppedAt),
  );
}

/** Tells membership of a stall before the input is handled, because membership may deactivate the view. */
function detectStall(context: StepContext): void {
  const lateMs = measureStall(context);
  if (lateMs > 0) {
    context.trace(
      "warn",
      "node.stalled",
      { ms: Math.round(lateMs) },
      `the daemon was stalled (not scheduled) for ${Math.round(lateMs)} ms`,
    );
    driveMembership(context, { kind: "stalled", forMs: lateMs });
  }
  journalStall(context);
}

/** Drops witness votes whose lease has expired, before anything in this step can rely on them. */
function expireWitnessVotes(context: StepContext): void {
  driveWitnessClient(context);
  if (context.state.dc) updateQuorum(context);
}
