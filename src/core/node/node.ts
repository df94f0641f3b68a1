/**
 * The state machine of one cluster node, composed of the subsystems in this folder.
 *
 * `stepNode` takes an input (protocol/host-io.ts) and the time, and returns the new state and the effects. It is pure:
 * the host, either the daemon or the simulator, does all I/O.
 *
 * Every step first checks whether the process was stalled, so that its own pause is not mistaken for a peer's silence.
 */

import { membershipDeadline, onlyTimestampsChanged } from "../cluster/membership/membership.js";
import { publicText } from "../model/public-text.js";
import type { Now, Step } from "../model/step.js";
import type { DiskState, NodeEffect, NodeInput, NodeSettings } from "../protocol/host-io.js";
import { runningActions } from "../resources/transition/transition.js";
import { mayHoldDuplicate } from "./availability/addresses.js";
import { reportConditions } from "./conditions/report.js";
import { currentQuorum } from "./context/queries.js";
import { Context, type Upcalls } from "./context/step-context.js";
import { abortTransition, completeAction } from "./controller/abort.js";
import { isDispatchLimitReached } from "./controller/dispatch.js";
import { hasPeerExits } from "./fencer/restart-grace.js";
import { earlyHeartbeatDeadline, sendHeartbeat } from "./heartbeat.js";
import { flushJournal, journalQuorumChange, recordLocalEvent } from "./journal/replication.js";
import { journalLocalChanges } from "./local-events.js";
import { trackAwaitedMessages } from "./peers/connection-faults.js";
import { extendReservation } from "./peers/epoch-reservation.js";
import { trackAgentRuns } from "./peers/overdue-tasks.js";
import { journalStall, measureStall } from "./peers/pause-detection.js";
import { isCheckDue } from "./peers/progress.js";
import { detectReconnect } from "./peers/reconnect.js";
import { updateQuorum } from "./quorum/quorum-status.js";
import { driveWitnessClient } from "./quorum/witness-client.js";
import { reconcile } from "./reconcile.js";
import { endRest, isSkipped, mayGoOnResting, planRest } from "./rest.js";
import { handleInput } from "./routing.js";
import { resumeAfterWrite } from "./shared-handlers.js";
import { hooks, initialNodeState, type NodeState, type StepContext } from "./subsystems.js";
import { driveMembership, leaveView, updateExclusions } from "./view-changes.js";
import { untrackedLoopState } from "./writer.js";

export { isBatchable, takeInput } from "./batches.js";
export { newestRevision } from "./context/queries.js";
export { clusterState } from "./snapshot.js";
export type { NodeState } from "./subsystems.js";

const UPCALLS: Upcalls = {
  abortTransition,
  completeAction,
  runningActions: ({ dc }: StepContext) => (dc.controller.transition ? runningActions(dc.controller.transition) : []),
  driveMembership,
  reportConditions,
  leaveView,
  resumeAfterWrite,
};
const VISIBLE_CHANGES = hooks("hasVisibleChange");

/** Creates the context of one step. `state` itself is never modified. */
export function beginStep(state: NodeState, now: Now): StepContext {
  return new Context(state, now, UPCALLS);
}

export function createNode(settings: NodeSettings, disk: DiskState, now: Now): Step<NodeState, NodeEffect> {
  const context = beginStep(initialNodeState(settings, disk, now), now);
  reportStartFaults(context, disk);
  extendReservation(context, context.state.peers.reservedEpoch);
  const first = stepNode(context.state, { kind: "time" }, now);
  return { state: first.state, effects: [...context.effects, ...first.effects] };
}

function reportStartFaults(context: StepContext, { damage = [], hasCrashed }: DiskState): void {
  for (const detail of damage) {
    context.trace("error", "node.storage-damaged", { damage: detail }, detail);
    recordLocalEvent(context, { kind: "disk", what: "state", condition: "damaged", detail });
  }
  if (!hasCrashed) return;
  const message = publicText`quorated on ${context.self} crashed or was killed, and has restarted`;
  recordLocalEvent(context, { kind: "fault", peer: context.self, message, publicMessage: message, isCrash: true });
}

/** Handles one input. `before` is not modified. The host must carry out the effects in order. */
export function stepNode(before: NodeState, input: NodeInput, now: Now): Step<NodeState, NodeEffect> {
  const context = beginStep(before, now);
  detectStall(context);
  if (context.state.quorum.witness.lease) expireWitnessVotes(context);
  handleInput(context, input);
  if (!canSkipReconcile(context, before)) finishStep(context, before);
  trackAgentRuns(context, input);
  trackAwaitedMessages(context);
  untrackedLoopState(context).steppedAt = now.mono;
  return { state: context.state, effects: context.effects };
}

/**
 * Returns whether the step needs no reconciliation, as after the common heartbeat that changes nothing. Timers need no
 * check before `wakeAt`. The exception is the DC's restart grace, which depends on how long peers have been silent.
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
  if (!mayGoOnResting(context, before)) endRest(context);
  reconcile(context);
  if (earlyHeartbeatDeadline(context.state) <= context.now.mono)
    sendHeartbeat(context, context.state.membership.roster.others);
  if (VISIBLE_CHANGES.some(({ bit, run }) => !isSkipped(context.state, bit) && run(before, context.state))) {
    context.emit({ kind: "changed" });
    const quorum = currentQuorum(context.state);
    if (quorum) journalQuorumChange(context, quorum.quorate, quorum.note);
  }
  journalLocalChanges(context, before);
  if (!mayHoldDuplicate(context.state)) detectReconnect(context, before);
  flushJournal(context);
  const { state, now } = context;
  const deadline = Math.min(membershipDeadline(state.membership), earlyHeartbeatDeadline(state), planRest(context));
  // A deadline that is already past is moved to now, so that the next step does not count as a stall.
  untrackedLoopState(context).wakeAt = isDispatchLimitReached(context) ? now.mono : Math.max(deadline, now.mono);
}

/** Returns the monotonic time at which the host must deliver a `time` input, or Infinity if no timer is pending. */
export function nextDeadline(state: NodeState): number {
  return state.wakeAt;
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
