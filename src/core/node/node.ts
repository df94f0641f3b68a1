/**
 * One cluster node: membership, quorum, state, DC duties, execution and fencing, composed.
 *
 * In: what happened (protocol/host-io.ts), and the time.   Out: what to do about it.
 * Pure: a host, daemon or simulator, keeps the world; the same state and input give the same step everywhere.
 * A node that was not run for longer than half a token learns that first of all, before it judges anybody's silence.
 */

import { maskExitReason } from "../access/secret-masking.js";
import { nodeIdsByName } from "../cib/membership-config.js";
import { withoutCredentials } from "../cib/revision.js";
import { describeSchedulerError } from "../cib/status.js";
import { retire } from "../fencing/fencer.js";
import { newFencer } from "../fencing/fencer-state.js";
import { newestEntries, newJournal } from "../journal/state.js";
import { createLinks } from "../links/links.js";
import { withoutExpiredLeases } from "../membership/faults.js";
import {
  actingView,
  createMembership,
  type MembershipEffect,
  type MembershipInput,
  membershipDeadline,
  onlyHeard,
  stepMembership,
} from "../membership/membership.js";
import type { View } from "../membership/view.js";
import { deepEqual } from "../model/deep-equal.js";
import { assertNever } from "../model/invariant.js";
import type { NodeName } from "../model/names.js";
import { seedFromText } from "../model/prng.js";
import type { Now, Step } from "../model/step.js";
import { cause } from "../model/trace.js";
import type { SchedulerResult } from "../planner/scheduler-job.js";
import type { ClusterState } from "../protocol/client-api.js";
import {
  type DiskState,
  type NodeEffect,
  type NodeInput,
  type NodeSettings,
  WRITE_IN_DOUBT,
} from "../protocol/host-io.js";
import type { PeerMessage } from "../protocol/peer-messages.js";
import { describeTransition } from "../transition/transition.js";
import { NOT_ASKING } from "../witness/asking.js";
import { adoptRemembered, commitRevision, takenBack } from "./config/commit.js";
import { listJoinTokens, maintainCredentials } from "./config/credentials.js";
import { followKeys, keyGenerated, rotationStatus, witnessKeyUpdated } from "./config/key-rotation.js";
import {
  completed,
  isRemoved,
  layoutDeadline,
  prepared,
  rowsFor,
  sendRevisionToNonMember,
  takeTold,
  tendLayout,
  toldPersisted,
} from "./config/reconfiguration.js";
import { answer } from "./context/reply.js";
import type { Continuation, DcState, NodeState } from "./context/state.js";
import { EMPTY_STATUS, layoutToFollow, newestRevision, StepContext } from "./context/step-context.js";
import { abortTransition } from "./controller/abort.js";
import { takeEarlyResults, takeResult } from "./controller/action-results.js";
import { dampeningDeadline, dampeningTime } from "./controller/attribute-dampening.js";
import {
  advanceTransition,
  decisionDeadline,
  decisionTime,
  isDispatchLimitReached,
  orderCalls,
  takeDecision,
  takeSchedulerFailure,
} from "./controller/transition.js";
import { NO_LEASES, tendLeases } from "./executor/address-leases.js";
import { addressGone, repairFinished } from "./executor/address-repair.js";
import { ranByHand, runByHand } from "./executor/forced-operations.js";
import { inherit, leaveAnew, publishHandoverData } from "./executor/handover-data.js";
import { executionDeadline, operationFinished, runDue, triggerMonitor } from "./executor/operations.js";
import { askDevice, deviceAnswered } from "./fencer/device-queries.js";
import { driveFencer, orderFence } from "./fencer/dispatch.js";
import { beginToEnd, endIfEmptied, isFencedHere, tellFenced } from "./fencer/fence-reaction.js";
import { recallFencing } from "./fencer/history.js";
import { leaseEndDeadline, tendLeaseEnd } from "./fencer/lease-expiry.js";
import {
  connectionClosed,
  forgetEndings,
  graceDeadline,
  hasEndings,
  hearAfterEnding,
  NO_ENDINGS,
  tendGrace,
} from "./fencer/restart-grace.js";
import { disarm, NO_WATCHDOG, released, takeGuarded, tendWatchdog, watchdogOpened } from "./fencer/watchdog.js";
import { becomeDc, gather, synchronised, takeReport, takeRevision, takeTable } from "./join/dc.js";
import {
  fenceAgentFinished,
  handleDcMessage,
  recoveryPersisted,
  reportToDc,
  revisionPersisted,
} from "./join/member.js";
import { newcomersDeadline } from "./join/new-node-wait.js";
import { closeJournal, noteRefusal } from "./journal/dc-events.js";
import { noteChanges } from "./journal/local-events.js";
import {
  damageNotes,
  fetchJournal,
  flushJournal,
  followQuorum,
  journalWritten,
  note,
  openJournal,
  sendJournalIfDue,
  takeJournalMessage,
  writeJournal,
  writeJournalIfDue,
} from "./journal/replication.js";
import { checkRequiredLevel, rejectRequest, rejectRevision } from "./peers/compatibility.js";
import { coverEpoch, epochsWritten, reserveMore } from "./peers/epoch-reservation.js";
import { followLinks, hearOnLink, noteCarrier } from "./peers/links.js";
import { hearStall, journalStall, measureStall, NO_STALLS, stallReports } from "./peers/pause-detection.js";
import { hearMachine, machineReports } from "./peers/peer-info.js";
import {
  checkProgress,
  faultReports,
  INITIAL_PROGRESS,
  isCheckDue,
  observePeer,
  trackAgentRuns,
} from "./peers/progress.js";
import { noticeHealing } from "./peers/reconnect.js";
import { isPermittedSender } from "./peers/senders.js";
import { hearWatch, NO_VOUCHERS } from "./quorum/membership-lease.js";
import { isQuorate, quorumWord, updateQuorum } from "./quorum/quorum-status.js";
import { tendForgettable } from "./quorum/uncommitted-members.js";
import {
  followWitness,
  sameWitnessStatus,
  takeOutcome,
  witnessDeadline,
  witnessStatus,
} from "./quorum/witness-client.js";
import { acknowledged, changeStatus, overdueWrites, replicationDeadline } from "./replication/broadcast.js";
import { exchange, exchangeDeadline, exchanged, exchangeTime, fetched } from "./replication/history-sync.js";
import { knownFromDisk, knowUnwritten, takeWritten } from "./replication/revision-store.js";
import { gaveBackMemory, restoreVotes } from "./replication/state-recovery.js";
import { moveJudged, takeQueued, takeRequest } from "./requests/dispatch.js";
import { guardRequest } from "./requests/guard.js";

export type { NodeState } from "./context/state.js";

export function createNode(settings: NodeSettings, disk: DiskState, now: Now): Step<NodeState, NodeEffect> {
  const { self, incarnation, tokenMs } = settings;
  const nodeIds = nodeIdsByName(settings.layout);
  const state: NodeState = {
    settings,
    membership: createMembership({ self, incarnation, tokenMs, nodeIds }, disk.epoch, now.mono),
    layout: settings.layout,
    layoutOf: undefined,
    layoutSince: undefined,
    nodeIds,
    links: createLinks(self, settings.layout, now.mono, now.wall),
    table: EMPTY_STATUS,
    tableView: undefined,
    tableNumber: 0,
    ...knownFromDisk(disk.revisions),
    memory: disk.memory ?? "whole",
    damage: disk.damage ?? [],
    reserved: disk.epoch,
    reserveAfter: now.mono,
    writes: {},
    witness: NOT_ASKING,
    journal: newJournal(disk.journal ?? [], damageNotes(settings.self, disk.damage ?? [], now.wall)),
    stalls: NO_STALLS,
    progress: INITIAL_PROGRESS,
    machines: {},
    watchdog: NO_WATCHDOG,
    vouching: NO_VOUCHERS,
    leases: NO_LEASES,
    bequests: {},
    endings: NO_ENDINGS,
    noCarrier: [],
    outsidersTold: {},
    aliveAfterShot: {},
    execution: { calls: {}, active: {}, recurring: {}, overtaken: {}, repairs: {} },
    fenceRuns: {},
    deviceQuestions: {},
    runsByHand: {},
    fencer: newFencer(seedFromText(`${settings.self} ${settings.incarnation}`)),
    dc: undefined,
    clients: [],
    alertsTold: 0,
    keys: { ring: { current: settings.clusterKey ?? "0".repeat(64) } },
    stopping: false,
    outdated: undefined,
    fenced: false,
    nextTicket: 1,
    settled: false,
    wakeAt: now.mono,
    steppedAt: now.mono,
    startedAt: now.mono,
  };
  const turn = new StepContext(state, now);
  tellDamage(turn);
  reserveMore(turn, turn.state.reserved);
  const first = stepNode(turn.state, { kind: "time" }, now);
  return { state: first.state, effects: [...turn.effects, ...first.effects] };
}

function tellDamage(turn: StepContext): void {
  for (const text of turn.state.damage) turn.trace("error", "node.storage-damaged", { damage: text }, text);
}

export function stepNode(before: NodeState, input: NodeInput, now: Now): Step<NodeState, NodeEffect> {
  const turn = new StepContext(before, now);
  noticeStall(turn);
  if (turn.state.witness.lease) countVotes(turn);
  handleInput(turn, input);
  if (!isWithoutNews(turn, before)) conclude(turn, before);
  trackAgentRuns(turn, input);
  turn.state.steppedAt = now.mono;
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
  state.wakeAt = isDispatchLimitReached(turn) ? now.mono : Math.max(deadline(state, now.mono), now.mono);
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

/** What `get-state` answers and a watcher sees. */
export function clusterState(state: NodeState): ClusterState {
  const { settings, membership, layout, dc } = state;
  const view = actingView(membership);
  const word = quorumWord(state);
  const witness = witnessStatus(state);
  const faults = faultReports(state);
  return {
    cluster: settings.cluster,
    self: settings.self,
    version: settings.version,
    layout,
    ...(view ? { view, dc: view.id.node } : {}),
    quorate: word?.quorate ?? false,
    quorumNote: word?.note ?? "not judged yet",
    revision: withoutCredentials(newestRevision(state)),
    ...rotationStatus(state),
    status: withoutExpiredLeases(state.table, state.progress.faults),
    activity: dc ? activityOf(state) : "",
    links: state.links.shown,
    stalls: stallReports(state),
    ...(faults.length > 0 ? { faults } : {}),
    machines: machineReports(state),
    ...(witness ? { witness } : {}),
  };
}

function activityOf({ dc }: NodeState): string {
  if (!dc) return "";
  if (dc.phase !== "ready") return "bringing the view together";
  if (dc.walk) return describeTransition(dc.walk);
  return dc.wanted ?? dc.thinking?.why ?? "";
}

function looksDifferent(a: NodeState, b: NodeState): boolean {
  return (
    a.table !== b.table ||
    a.revisions !== b.revisions ||
    a.layout !== b.layout ||
    a.links.shown !== b.links.shown ||
    a.stalls !== b.stalls ||
    a.progress.faults !== b.progress.faults ||
    a.progress.silent !== b.progress.silent ||
    a.machines !== b.machines ||
    !sameWitnessStatus(a, b) ||
    a.membership.view !== b.membership.view ||
    a.membership.acting !== b.membership.acting ||
    a.membership.allSeen !== b.membership.allSeen ||
    a.dc?.walk !== b.dc?.walk ||
    a.dc?.phase !== b.dc?.phase ||
    a.dc?.wanted !== b.dc?.wanted ||
    a.dc?.thinking !== b.dc?.thinking
  );
}

// --- inputs -------------------------------------------------------------------------------------------------------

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

function handleInput(turn: StepContext, input: NodeInput): void {
  switch (input.kind) {
    case "time":
      takeTime(turn);
      return;
    case "heartbeat":
      takeHeartbeat(turn, input);
      return;
    case "message":
      takeMessage(turn, input.from, input.incarnation, input.message);
      return;
    case "connection-closed":
      connectionClosed(turn, { node: input.peer, incarnation: input.incarnation });
      return;
    case "carrier":
      noteCarrier(turn, input.lostOn);
      return;
    case "persisted":
      takePersisted(turn, input.ticket, input.error);
      return;
    case "operation-finished": {
      const result = maskExitReason(input.result, newestRevision(turn.state));
      if (!ranByHand(turn, input.ticket, result) && !repairFinished(turn, input.ticket, result))
        operationFinished(turn, input.ticket, result);
      endIfEmptied(turn);
      return;
    }
    case "fence-agent-finished": {
      const result = maskExitReason(input.result, newestRevision(turn.state));
      if (!deviceAnswered(turn, input.ticket, result)) fenceAgentFinished(turn, input.ticket, result);
      return;
    }
    case "thought":
      if (turn.state.dc) takeThought(turn, input.ticket, input.answer);
      return;
    case "watchdog-opened":
      watchdogOpened(turn, input.error);
      return;
    case "witness":
      takeOutcome(turn, input.number, input.outcome);
      return;
    case "process-gone":
      turn.trace(
        "warn",
        "operation.process-exited",
        { resource: input.resource },
        `a process of ${input.resource} is gone`,
      );
      triggerMonitor(turn, input.resource);
      return;
    case "address-gone":
      addressGone(turn, input.resource, input.what);
      return;
    case "bequest":
      publishHandoverData(turn, input.resource, input.text);
      return;
    case "request": {
      const refusal = guardRequest(turn, input.request, () => takeClientRequest(turn, input));
      if (refusal) turn.reply(input.id, { kind: "refused", ...refusal });
      return;
    }
    case "refused":
      noteRefusal(turn, input);
      return;
    case "key-generated":
      keyGenerated(turn, input.key);
      return;
    case "witness-key-updated":
      witnessKeyUpdated(turn, input.ticket, input.stored);
      return;
    case "shutdown":
      beginShutdown(turn);
      return;
    default:
      assertNever(input);
  }
}

function takeThought(turn: StepContext, ticket: number, thought: SchedulerResult): void {
  if (thought.kind === "decided") takeDecision(turn, ticket, thought.decision);
  else if (thought.kind === "move-judged") moveJudged(turn, ticket, thought.refusal);
  else if (turn.dc.moves[ticket])
    moveJudged(turn, ticket, { code: "failed", message: describeSchedulerError(thought.error) });
  else takeSchedulerFailure(turn, ticket, thought.error);
}

/** Who is not in the list of nodes, not yet or no longer, is not heard. */
function takeHeartbeat(turn: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): void {
  if (!Object.hasOwn(turn.state.nodeIds, input.from) || !hearOnLink(turn, input)) return;
  if (exitIfOutdated(turn, checkRequiredLevel(turn, input.heartbeat))) return;
  hearStall(turn, input.from, input.heartbeat);
  hearMachine(turn, input.from, input.heartbeat);
  hearWatch(turn, input.from, input.heartbeat);
  hearAfterEnding(turn, input.from, input.heartbeat.incarnation);
  if (observePeer(turn, input)) updateExclusions(turn);
  membership(turn, input);
  reserveMore(turn, input.heartbeat.epoch);
  sendRevisionToNonMember(turn, input.from, input.heartbeat);
  tellFenced(turn, input.from, input.heartbeat);
}

function takeTime(turn: StepContext): void {
  if (membershipDeadline(turn.state.membership) <= turn.now.mono) membership(turn, { kind: "time" });
  runDue(turn);
  writeJournalIfDue(turn);
  if (turn.state.dc) sendJournalIfDue(turn);
  if (turn.state.dc) expireWrites(turn);
  if (turn.state.dc?.phase !== "ready") return;
  exchangeTime(turn);
  dampeningTime(turn);
  decisionTime(turn);
}

/** The next writer's turn; and whoever lacks what was written is given it. */
function written(turn: StepContext): void {
  // Before the queue, so that a stream of writes cannot starve a key rotation.
  maintainCredentials(turn);
  takeQueued(turn);
  exchange(turn);
}

function markWriteInDoubt(turn: StepContext, node: NodeName): void {
  if (!turn.dc.writesInDoubt.includes(node)) turn.updateDc({ writesInDoubt: [...turn.dc.writesInDoubt, node] });
}

function expireWrites(turn: StepContext): void {
  for (const { from, number, error } of overdueWrites(turn)) {
    markWriteInDoubt(turn, from);
    takeAcknowledgement(turn, from, number, error);
  }
}

/** What this node sent to itself, what follows from it, and what the DC decides then; until nothing more follows. */
function settle(turn: StepContext): void {
  for (;;) {
    const message = turn.inbox.shift();
    if (message) {
      takeMessage(turn, turn.self, turn.state.settings.incarnation, message);
      continue;
    }
    const epoch = turn.covered.shift();
    if (epoch !== undefined) {
      membership(turn, { kind: "epoch-persisted", epoch });
      continue;
    }
    const member = turn.evictions.shift();
    if (member) {
      membership(turn, { kind: "evict", member });
      continue;
    }
    turn.hasChanged = false;
    followLayout(turn);
    followKeys(turn);
    followWitness(turn);
    if (turn.state.dc?.phase === "gathering") gather(turn);
    if (turn.state.dc?.phase === "ready") {
      updateQuorum(turn);
      if (isQuorate(turn.state)) restoreVotes(turn);
      if (adoptRemembered(turn)) written(turn);
      tendLayout(turn);
      maintainCredentials(turn);
      tendForgettable(turn);
      tendGrace(turn);
      tendLeaseEnd(turn);
    }
    if (turn.state.dc) advanceTransition(turn);
    if (turn.inbox.length + turn.covered.length + turn.evictions.length > 0) continue;
    turn.state.settled = !turn.hasChanged;
    return;
  }
}

/** The layout of the newest revision is in force, as soon as this node knows it. */
function followLayout(turn: StepContext): void {
  const revision = newestRevision(turn.state);
  if (revision === turn.state.layoutOf) return;
  turn.update({ layoutOf: revision });
  const { layout: before } = turn.state;
  const layout = layoutToFollow(turn.state);
  if (isRemoved(turn, layout)) return;
  turn.update({ table: rowsFor(turn.state.table, before, layout) });
  if (deepEqual(before, layout)) return;
  const nodeIds = nodeIdsByName(layout);
  turn.update({ layout, nodeIds, layoutSince: revision.version });
  turn.emit({ kind: "layout", layout });
  followLinks(turn);
  membership(turn, { kind: "nodes", nodeIds });
}

function takePersisted(turn: StepContext, ticket: number, error: string | undefined): void {
  const { [ticket]: purpose, ...writes } = turn.state.writes;
  if (!purpose) return;
  turn.update({ writes });
  switch (purpose.kind) {
    case "epoch":
      for (const epoch of epochsWritten(turn, purpose, error)) {
        membership(turn, { kind: "epoch-persisted", epoch, ...(error === undefined ? {} : { error }) });
      }
      return;
    case "incarnation":
      membership(turn, { kind: "incarnation-persisted", ...(error === undefined ? {} : { error }) });
      return;
    case "revision":
      revisionPersisted(turn, purpose, error);
      return;
    case "journal":
      journalWritten(turn, error);
      return;
    case "recovered":
      recoveryPersisted(turn, purpose, error);
      return;
    case "fetched":
      takeWritten(turn, purpose.revision, error);
      if (!turn.actsIn(purpose.view) || !turn.state.dc) return;
      fetched(turn, purpose.revision.version);
      return;
    case "told":
      toldPersisted(turn, purpose.revision, error);
      return;
    default:
      assertNever(purpose);
  }
}

function takeClientRequest(turn: StepContext, input: Extract<NodeInput, { kind: "request" }>): void {
  const { id, author, request } = input;
  if (request.kind === "get-state") {
    turn.reply(id, { kind: "state", state: clusterState(turn.state) });
    return;
  }
  if (request.kind === "get-history") {
    turn.reply(id, { kind: "history", revisions: turn.state.revisions.map(withoutCredentials) });
    return;
  }
  if (request.kind === "get-journal") {
    turn.reply(id, { kind: "journal", entries: newestEntries(turn.state.journal, request) });
    return;
  }
  if (request.kind === "get-join-tokens") {
    turn.reply(id, { kind: "join-tokens", tokens: listJoinTokens(turn) });
    return;
  }
  if (request.kind === "ask-device") {
    askDevice(turn, id, request);
    return;
  }
  if (request.kind === "run-by-hand") {
    runByHand(turn, id, author, request);
    return;
  }
  const view = actingView(turn.state.membership);
  if (!view) {
    const message = "this node is in no view of the cluster yet: try again when `crm status` shows a DC";
    turn.reply(id, { kind: "refused", code: "not-connected", message });
    return;
  }
  turn.update({ clients: [...turn.state.clients, id] });
  turn.send([view.id.node], { kind: "request", view: view.id, id, author, request });
}

// --- membership -----------------------------------------------------------------------------------------------------

function membership(turn: StepContext, input: MembershipInput): void {
  const { state, effects } = stepMembership(turn.state.membership, input, turn.now.mono);
  turn.state.membership = state;
  for (const effect of effects) carryOut(turn, effect);
}

function updateExclusions(turn: StepContext): void {
  const exclusions = checkProgress(turn);
  if (exclusions) membership(turn, { kind: "exclusions", exclusions });
}

function carryOut(turn: StepContext, effect: MembershipEffect): void {
  switch (effect.kind) {
    case "beat":
      turn.beat(effect.to);
      return;
    case "send":
      turn.send(effect.to, effect.message);
      return;
    case "persist-epoch":
      coverEpoch(turn, effect.epoch);
      return;
    case "persist-incarnation":
      turn.persist({ kind: "incarnation", incarnation: effect.incarnation }, { kind: "incarnation" });
      return;
    case "start-anew":
      turn.emit({ kind: "exit", code: "new-incarnation", why: effect.why });
      return;
    case "installed":
      enterView(turn, effect.view);
      return;
    case "stopped-acting":
      leaveView(turn);
      return;
    case "trace":
      turn.emit(effect);
      return;
    default:
      assertNever(effect);
  }
}

function enterView(turn: StepContext, view: View): void {
  knowUnwritten(turn);
  forgetEndings(turn, view);
  if (view.id.node === turn.self) becomeDc(turn, view);
  else turn.update({ fencer: retire(turn.state.fencer) });
  reportToDc(turn, view);
  openJournal(turn, view);
  leaveAnew(turn);
  if (turn.state.stopping) turn.send([view.id.node], { kind: "request-shutdown", view: view.id });
}

/** Whoever waits for an answer of that view's DC will not get it. */
function leaveView(turn: StepContext): void {
  closeJournal(turn);
  const { clients } = turn.state;
  turn.update({ dc: undefined, clients: [] });
  const message = "the cluster membership changed before the DC answered";
  for (const id of clients) turn.reply(id, { kind: "refused", code: "outcome-unknown", message });
}

// --- messages -------------------------------------------------------------------------------------------------------

function takeMessage(turn: StepContext, from: NodeName, incarnation: number, message: PeerMessage): void {
  if (!isPermittedSender(turn.state, { node: from, incarnation }, message)) return;
  switch (message.kind) {
    case "tell-revision":
      takeTold(turn, message.revision);
      return;
    case "unreadable-revision":
      exitIfOutdated(turn, rejectRevision(turn, message));
      return;
    case "tell-fenced":
      if (isFencedHere(turn, message.incarnation)) endFenced(turn, from);
      return;
    case "bequest":
      inherit(turn, message.resource, message.text);
      return;
    case "propose":
    case "promise":
    case "refuse":
    case "install":
    case "leave":
      membership(turn, { kind: "message", from, incarnation, message });
      return;
    default:
      if (turn.actsIn(message.view)) takeViewMessage(turn, from, message);
  }
}

type ViewMessage = Exclude<
  PeerMessage,
  {
    kind:
      | "propose"
      | "promise"
      | "refuse"
      | "install"
      | "leave"
      | "tell-revision"
      | "unreadable-revision"
      | "tell-fenced"
      | "bequest";
  }
>;

/** A message of the view in which this node acts. */
function takeViewMessage(turn: StepContext, from: NodeName, message: ViewMessage): void {
  switch (message.kind) {
    case "fetch-revision":
    case "fetch-table":
    case "snapshot":
    case "change-status":
    case "write-revision":
    case "recovered":
    case "execute":
    case "cancel":
    case "execute-fence":
      if (from === message.view.node) handleDcMessage(turn, message);
      return;
    case "journal":
    case "journal-spans":
    case "fetch-journal":
    case "fetched-journal":
    case "journal-notes":
      takeJournalMessage(turn, from, message);
      if (message.kind === "fetched-journal" && turn.state.dc) recallFencing(turn, message.entries);
      return;
    case "response":
      if (turn.state.clients.includes(message.id)) turn.reply(message.id, message.response);
      turn.update({ clients: turn.state.clients.filter((id) => id !== message.id) });
      return;
    case "grant-shutdown":
      if (from === message.view.node && turn.state.stopping) completeShutdown(turn);
      return;
    default:
      if (turn.state.dc) takeAsDc(turn, from, message);
  }
}

type DcMessage = Extract<
  ViewMessage,
  {
    kind:
      | "report"
      | "revision"
      | "table"
      | "acknowledge"
      | "executed"
      | "executed-fence"
      | "request"
      | "unreadable-request"
      | "request-shutdown"
      | "guarded";
  }
>;

function takeAsDc(turn: StepContext, from: NodeName, message: DcMessage): void {
  switch (message.kind) {
    case "report":
      takeReport(turn, from, message.report);
      return;
    case "revision":
      takeRevision(turn, message.revision);
      return;
    case "table":
      takeTable(turn, from, message.table);
      return;
    case "acknowledge":
      takeAcknowledgement(turn, from, message.number, message.error);
      return;
    case "executed":
      takeResult(turn, from, message.record);
      return;
    case "executed-fence":
      // one that comes too early is told again: the fencer repeats its orders as soon as the view is ready
      if (turn.dc.phase !== "ready") return;
      driveFencer(turn, { kind: "agent-finished", ticket: message.ticket, result: message.result });
      return;
    case "request":
      takeRequest(turn, { from, id: message.id, author: message.author, request: message.request });
      return;
    case "unreadable-request":
      rejectRequest(turn, from, message);
      return;
    case "request-shutdown":
      prepareShutdown(turn, from);
      return;
    case "guarded":
      takeGuarded(turn, from, message.watchdogMs);
      return;
    default:
      assertNever(message);
  }
}

function takeAcknowledgement(turn: StepContext, from: NodeName, number: number, error: string): void {
  if (error.includes(WRITE_IN_DOUBT)) markWriteInDoubt(turn, from);
  const done = acknowledged(turn, from, number, error);
  if (done) onAllAcknowledged(turn, done.then, done.error);
}

function onAllAcknowledged(turn: StepContext, then: Continuation, error: string): void {
  switch (then.kind) {
    case "nothing":
      return;
    case "synced":
      synchronised(turn, error);
      if (turn.dc.phase !== "ready") return;
      driveFencer(turn, { kind: "changed" });
      takeEarlyResults(turn);
      for (const node of turn.dc.leaving) prepareShutdown(turn, node);
      takeQueued(turn);
      fetchJournal(turn);
      return;
    case "execute":
      orderCalls(turn, then.calls);
      return;
    case "order-fence":
      orderFence(turn, then.node, then.ticket, then.run);
      return;
    case "answer":
      answer(turn, then.to, { kind: "done", message: then.message });
      return;
    case "adopt":
      commitRevision(turn, then.to, then.revision, then.message, error);
      written(turn);
      return;
    case "prepared":
      prepared(turn, then.to, then.revision, then.message, error);
      exchange(turn);
      return;
    case "completed":
      completed(turn, then.to, then.revision, then.message, error);
      written(turn);
      return;
    case "taken-back":
      takenBack(turn, then.to, then.revision, then.error);
      written(turn);
      return;
    case "recovered":
      gaveBackMemory(turn, then.to, error);
      return;
    case "exchanged":
      exchanged(turn, then.to, then.version);
      return;
    case "released":
      released(turn, then.node);
      return;
    case "grant-shutdown":
      turn.send([then.node], { kind: "grant-shutdown", view: turn.dc.view.id });
      return;
    default:
      assertNever(then);
  }
}

// --- stopping -------------------------------------------------------------------------------------------------------

function beginShutdown(turn: StepContext): void {
  if (turn.state.stopping) return;
  turn.update({ stopping: true });
  note(turn, { kind: "stopping" });
  turn.trace("info", "node.shutdown-started", {}, "stops when everything has moved away");
  const view = actingView(turn.state.membership);
  if (view) turn.send([view.id.node], { kind: "request-shutdown", view: view.id });
}

/**
 * Stops a node that cannot store the cluster's configuration. A follower lets its DC move the resources away first. Any
 * other node would have to schedule from a stale configuration, so it exits at once; then the result is true.
 */
function exitIfOutdated(turn: StepContext, why: string | undefined): boolean {
  if (why === undefined) return false;
  const isFollower = actingView(turn.state.membership) !== undefined && !turn.state.dc;
  turn.update({ outdated: why });
  if (isFollower) beginShutdown(turn);
  else turn.emit({ kind: "exit", code: "outdated", why, final: true });
  return !isFollower;
}

/** The node becomes a place where nothing may run; when nothing does, it is told to go. */
function prepareShutdown(turn: StepContext, node: NodeName): void {
  if (turn.dc.phase !== "ready") {
    turn.updateDc({ leaving: [...turn.dc.leaving, node] });
    return;
  }
  const set = { shutdown: String(Math.floor(turn.now.wall / 1000)) };
  changeStatus(turn, [{ kind: "attributes", node, set, remove: [] }], { kind: "nothing" });
  abortTransition(turn, cause("shutdown", [node], `${node} wishes to stop`));
}

/** Its leave is told when nothing runs here any more. */
function endFenced(turn: StepContext, from: NodeName): void {
  leaveView(turn);
  turn.update({ membership: stepMembership(turn.state.membership, { kind: "leave" }, turn.now.mono).state });
  beginToEnd(turn, from);
  writeJournal(turn);
}

function completeShutdown(turn: StepContext): void {
  leaveView(turn);
  membership(turn, { kind: "leave" });
  writeJournal(turn);
  turn.trace("info", "node.left", {}, "has taken leave");
  disarm(turn);
  const { outdated } = turn.state;
  turn.emit(
    outdated
      ? { kind: "exit", code: "outdated", why: outdated, final: true }
      : { kind: "exit", code: "shutdown", why: "stopped as asked" },
  );
}
