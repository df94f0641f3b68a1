/**
 * One cluster node: membership, quorum, state, DC duties, execution and fencing, composed.
 *
 * In: what happened (protocol/host-io.ts), and the time.   Out: what to do about it.
 * Pure: a host, daemon or simulator, keeps the world; the same state and input give the same step everywhere.
 * A node that was not run for longer than half a token learns that first of all, before it judges anybody's silence.
 */

import { membershipDeadline, onlyHeard } from "../membership/membership.js";
import type { Now, Step } from "../model/step.js";
import type { DiskState, NodeEffect, NodeInput, NodeSettings } from "../protocol/host-io.js";
import { layoutDeadline } from "./config/reconfiguration.js";
import { quorumWord } from "./context/queries.js";
import { type DcState, initialNodeState, type NodeState } from "./context/state.js";
import { StepContext, type TransitionControl } from "./context/step-context.js";
import { abortTransition, completeAction } from "./controller/abort.js";
import { dampeningDeadline } from "./controller/attribute-dampening.js";
import { isDispatchLimitReached } from "./controller/dispatch.js";
import { decisionDeadline } from "./controller/transition.js";
import { tendLeases } from "./executor/address-leases.js";
import { executionDeadline } from "./executor/operations.js";
import { leaseEndDeadline } from "./fencer/lease-expiry.js";
import { graceDeadline, hasEndings } from "./fencer/restart-grace.js";
import { tendWatchdog } from "./fencer/watchdog.js";
import { newcomersDeadline } from "./join/new-node-wait.js";
import { noteChanges } from "./journal/local-events.js";
import { flushJournal, followQuorum } from "./journal/replication.js";
import { reserveMore } from "./peers/epoch-reservation.js";
import { journalStall, measureStall } from "./peers/pause-detection.js";
import { isCheckDue, trackAgentRuns } from "./peers/progress.js";
import { noticeHealing } from "./peers/reconnect.js";
import { updateQuorum } from "./quorum/quorum-status.js";
import { followWitness, witnessDeadline } from "./quorum/witness-client.js";
import { settle } from "./reconcile.js";
import { replicationDeadline } from "./replication/broadcast.js";
import { exchangeDeadline } from "./replication/history-sync.js";
import { handleInput } from "./routing.js";
import { looksDifferent } from "./snapshot.js";
import { membership, updateExclusions } from "./view-changes.js";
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
  const turn = beginStep(initialNodeState(settings, disk, now), now);
  tellDamage(turn);
  reserveMore(turn, turn.state.reserved);
  const first = stepNode(turn.state, { kind: "time" }, now);
  return { state: first.state, effects: [...turn.effects, ...first.effects] };
}

function tellDamage(turn: StepContext): void {
  for (const text of turn.state.damage) turn.trace("error", "node.storage-damaged", { damage: text }, text);
}

export function stepNode(before: NodeState, input: NodeInput, now: Now): Step<NodeState, NodeEffect> {
  const turn = beginStep(before, now);
  noticeStall(turn);
  if (turn.state.witness.lease) countVotes(turn);
  handleInput(turn, input);
  if (!isWithoutNews(turn, before)) conclude(turn, before);
  trackAgentRuns(turn, input);
  untrackedLoopState(turn).steppedAt = now.mono;
  return { state: turn.state, effects: turn.effects };
}

/**
 * Most heartbeats say what the one before said. Then nothing follows that has not followed already: what comes of time alone comes at
 * `wakeAt`, but for what a grace makes of silences.
 */
function isWithoutNews(turn: StepContext, before: NodeState): boolean {
  const { state, now } = turn;
  return (
    before.settled &&
    now.mono < before.wakeAt &&
    !turn.hasChanged &&
    turn.entries.length === 0 &&
    onlyHeard(before.membership, state.membership) &&
    !(state.dc && hasEndings(state))
  );
}

/** What follows from all that is known now. */
function conclude(turn: StepContext, before: NodeState): void {
  if (isCheckDue(turn)) updateExclusions(turn);
  settle(turn);
  tendWatchdog(turn);
  tendLeases(turn);
  if (turn.inbox.length > 0) settle(turn);
  if (looksDifferent(before, turn.state)) {
    turn.emit({ kind: "changed" });
    const word = quorumWord(turn.state);
    if (word) followQuorum(turn, word.quorate, word.note);
  }
  noteChanges(turn, before);
  noticeHealing(turn, before);
  flushJournal(turn);
  const { state, now } = turn;
  // What became due while it was nobody's duty is due now: that is no stall.
  untrackedLoopState(turn).wakeAt = isDispatchLimitReached(turn)
    ? now.mono
    : Math.max(deadline(state, now.mono), now.mono);
}

/** Monotonic time at which `time` must be handed in; Infinity for never. */
export function nextDeadline(state: NodeState): number {
  return state.wakeAt;
}

function deadline(state: NodeState, steppedAt: number): number {
  const duty = state.dc ? dcDeadline(state.dc, state, steppedAt) : Number.POSITIVE_INFINITY;
  const asking = witnessDeadline(state, steppedAt);
  return Math.min(membershipDeadline(state.membership), executionDeadline(state.execution), duty, asking);
}

function dcDeadline(dc: DcState, state: NodeState, steppedAt: number): number {
  const { fencer, layout } = state;
  const decision = decisionDeadline(dc, fencer, steppedAt);
  const upkeep = Math.min(exchangeDeadline(dc, steppedAt), layoutDeadline(dc, layout, steppedAt));
  const waiting = Math.min(replicationDeadline(dc.waiting), graceDeadline(dc), dampeningDeadline(dc));
  const leases = leaseEndDeadline(state, dc);
  return Math.min(decision, waiting, upkeep, leases, newcomersDeadline(state, dc, steppedAt));
}

/** Membership first, which may stop this node from acting. */
function noticeStall(turn: StepContext): void {
  const lateMs = measureStall(turn);
  if (lateMs > 0) {
    turn.trace(
      "warn",
      "node.stalled",
      { ms: Math.round(lateMs) },
      `this node was not run for ${Math.round(lateMs)} ms`,
    );
    membership(turn, { kind: "stalled", forMs: lateMs });
  }
  journalStall(turn);
}

/** Votes of the witness whose lease has run out are gone before anything rests on them. */
function countVotes(turn: StepContext): void {
  followWitness(turn);
  if (turn.state.dc) updateQuorum(turn);
}
