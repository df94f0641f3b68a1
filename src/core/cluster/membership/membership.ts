/**
 * The membership state machine: agrees on which nodes are currently in the cluster.
 *
 * In: heartbeats and messages of peers, the time. Out: heartbeats, proposals, promises, installed views.
 *
 * A peer is reachable if a heartbeat from it arrived within the last token. Heartbeats list the sender's reachable
 * peers. From these lists every node computes the same fully connected candidate view and the same coordinator
 * (candidate-view.ts). The coordinator proposes the view with an epoch higher than any it knows. Each member persists
 * the epoch and promises. Once all have promised, the view is installed (view-change.ts). Two phases are needed because
 * a member that did not know of the new view would keep acting in the old one.
 *
 * Never: two views have the same id but different members (a node proposes each epoch once, and persists it first); a
 * node acts in a view after it has promised a newer one, or after it has sent no heartbeat for over a token.
 */

import type { NodeName } from "../../model/names.js";
import { chainStep } from "../../model/step.js";
import type { Timing } from "../../model/timing.js";
import { isKeptOut } from "./candidate-view.js";
import { detectFailures, overduePeers, recordHeartbeat, updateRoster } from "./failure-detector.js";
import { admissionTime, countOutOfViewMembers, forgetFlaps, updateProbation } from "./flap-damping.js";
import type { Heartbeat } from "./heartbeat.js";
import { checkIncarnation, handleIncarnationPersisted, isIncarnationStale } from "./own-incarnation.js";
import {
  buildRoster,
  type Exclusions,
  heartbeatIntervalMs,
  type MembershipEffect,
  type MembershipInput,
  type MembershipSettings,
  type MembershipState,
  type MembershipStep,
  minTokenMs,
  NEVER,
  otherNodes,
  overdueAfterMs,
  sameMember,
  scheduleReview,
  silenceMs,
  stopActing,
  updateState,
} from "./state.js";
import { type Member, memberNames, type View } from "./view.js";
import {
  dropStaleAttempt,
  handleEpochPersisted,
  handleInstall,
  handlePromise,
  handleProposal,
  handleRejection,
  prepareProposal,
} from "./view-change.js";

export type { MembershipEffect, MembershipInput, MembershipState } from "./state.js";

/** Joining nodes are admitted once the candidate view has been unchanged for this long, so that they join together. */
const JOIN_BATCH_TOKENS = 0.1;

/** How long a member may take to report that it acts in a new view. Allows for packet loss. */
const OUT_OF_VIEW_TOKENS = 1;

/** How long to wait before dropping a member that is reachable from here but not fully connected. */
const PARTIAL_REACH_TOKENS = 0.5;

/** A member that has been silent for this long is suspected to have failed too. */
const SUSPECT_TOKENS = 0.7;

/** The minimum gap between non-urgent reviews, which batches the changes when many nodes start or stop at once. */
const REVIEW_GAP_TOKENS_PER_NODE = 1 / 5000;

/** The minimum gap between heartbeats that are sent early because their content changed. */
const HEARTBEAT_GAP_TOKENS_PER_NODE = 1 / 2000;

/** The rate of extra heartbeats to peers with packet loss. */
const URGENT_HEARTBEATS_PER_TOKEN = 20;

/** On receiving a heartbeat, a node sends its own early if that is due within this fraction of the interval. */
const COALESCE_FRACTION = 1 / 4;

/** In larger clusters, simultaneous heartbeats would overflow the receivers' buffers. */
const MAX_COALESCE_NODES = 8;

/** How long a node that receives peers, but is not received by them, waits before it forms a view of its own. */
const ISOLATION_TOKENS = 1;

/** How long a node without a view waits for the coordinator's proposal before it forms a view of its own. */
const COORDINATOR_TIMEOUT_TOKENS = 2;

/**
 * Returns the state of a node that has no view yet. `epoch` is the highest epoch that was persisted before this start.
 * Every `now` is monotonic milliseconds.
 */
export function createMembership(settings: MembershipSettings, epoch: number, now: number): MembershipState {
  const roster = buildRoster(settings);
  return {
    settings,
    roster,
    peers: {},
    lastHeartbeatAt: roster.nodes.map(() => NEVER),
    paths: {},
    impaired: [],
    packetLoss: [],
    promised: epoch,
    highestEpoch: epoch,
    view: undefined,
    acting: false,
    eligible: true,
    exclusions: { unreachable: [], unconnected: [], lagging: [], slow: [], countsOnWitness: false, withdrawal: "none" },
    installedAt: now,
    allSeen: Object.keys(settings.nodeIds).length === 1,
    admitted: {},
    attempt: { kind: "none" },
    reachable: [],
    unreachable: [],
    nextTimeoutAt: Number.POSITIVE_INFINITY,
    urgent: [],
    heartbeatSentAt: NEVER,
    nextHeartbeatAt: now,
    nextUrgentHeartbeatAt: now,
    candidate: [],
    candidateSince: now,
    coordinator: settings.self,
    sound: [],
    candidateStale: true,
    graceUntil: now + settings.tokenMs,
    idleSince: now,
    failures: 0,
    notBefore: now,
    skippedUntil: {},
    declined: {},
    flaps: {},
    startedAt: now,
    persistingIncarnation: false,
    duplicateIncarnation: undefined,
    reviewedAt: NEVER,
    reviewAt: now,
    left: false,
  };
}

export function stepMembership(state: MembershipState, input: MembershipInput, now: number): MembershipStep {
  if (state.left) return { state, effects: [] };
  switch (input.kind) {
    case "time":
      return review(state, now);
    case "heartbeat":
      return handleHeartbeat(state, input.from, input.heartbeat, now);
    case "message":
      return handleMessage(state, input, now);
    case "epoch-persisted":
      return handleEpochPersisted(state, input.epoch, input.error, now);
    case "nodes":
      return review(updateRoster(state, input.nodeIds), now);
    case "start-over":
      return startOver(state, now);
    case "timing":
      return applyTiming(state, input.timing, now);
    case "incarnation-persisted":
      return handleIncarnationPersisted(state, input.error, now);
    case "exclusions":
      return applyExclusions(state, input.exclusions, now);
    case "stalled":
      return handleStall(state, input.forMs, now);
    case "evict":
      return evict(state, input.member, now);
    case "forget-flaps":
      return { state: forgetFlaps(state, input.node), effects: [] };
    case "outranked":
      return proposeAbove(state, input.epoch, now);
    case "all-seen":
      return { state: updateState(state, { allSeen: true }), effects: [] };
    case "leave":
      return leave(state);
  }
}

/** Returns the monotonic time in milliseconds at which the state machine next needs a `time` input. */
export function membershipDeadline(state: MembershipState): number {
  if (state.left) return Number.POSITIVE_INFINITY;
  let deadline = Math.min(state.nextHeartbeatAt, state.reviewAt, state.nextTimeoutAt);
  if (state.urgent.length > 0) deadline = Math.min(deadline, state.nextUrgentHeartbeatAt);
  if (state.attempt.kind !== "none" && state.attempt.kind !== "preparing")
    deadline = Math.min(deadline, state.attempt.deadline);
  return deadline;
}

/**
 * Builds this node's heartbeat; call it after a review. `extra` holds the fields that other subsystems own. Every field
 * is always set, because V8 reads objects of a single shape faster.
 */
export function buildHeartbeat(
  state: MembershipState,
  extra: Pick<
    Heartbeat,
    "number" | "broadcastNumber" | "revision" | "downLinks" | "stall" | "acks" | "peerInfo" | "faults" | "fenced"
  >,
): Heartbeat {
  return {
    incarnation: state.settings.incarnation,
    number: extra.number,
    broadcastNumber: extra.broadcastNumber,
    reachable: state.reachable,
    overdue: overduePeers(state, state.reviewedAt),
    impaired: state.impaired.length > 0 ? state.impaired : undefined,
    unreachable: state.unreachable,
    view: state.view?.id,
    inView: state.acting,
    eligible: state.eligible && state.exclusions.withdrawal === "none",
    epoch: state.promised,
    revision: extra.revision,
    downLinks: extra.downLinks,
    stall: extra.stall,
    acks: extra.acks,
    peerInfo: extra.peerInfo,
    faults: extra.faults,
    fenced: extra.fenced,
  };
}

/** Returns the view in which this node may act; undefined while it must not. */
export function actingView(state: MembershipState): View | undefined {
  return state.acting ? state.view : undefined;
}

/** Returns true if the only inputs between the two states were heartbeats with unchanged content. */
export function onlyTimestampsChanged(before: MembershipState, after: MembershipState): boolean {
  return before.peers === after.peers && before.reviewedAt === after.reviewedAt && before.reviewAt === after.reviewAt;
}

/** Returns true if the inputs between the two states have changed nothing but timers and the statistics of paths. */
export function onlyTimersChanged(before: MembershipState, after: MembershipState): boolean {
  return (
    before.peers === after.peers &&
    before.reachable === after.reachable &&
    before.view === after.view &&
    before.acting === after.acting &&
    before.attempt === after.attempt &&
    before.promised === after.promised &&
    before.candidate === after.candidate &&
    before.eligible === after.eligible &&
    before.exclusions === after.exclusions &&
    before.allSeen === after.allSeen &&
    before.packetLoss === after.packetLoss
  );
}

const NO_EFFECTS: readonly MembershipEffect[] = [];

function handleHeartbeat(state: MembershipState, from: NodeName, heartbeat: Heartbeat, now: number): MembershipStep {
  const { state: next, review: urgency } = recordHeartbeat(state, from, heartbeat, now);
  if (shouldCoalesceHeartbeat(next, now)) return review(updateState(next, { nextHeartbeatAt: now }), now);
  if (urgency === "none") return { state: next, effects: NO_EFFECTS };
  const dueAt = urgency === "now" ? now : state.reviewedAt + scaledIntervalMs(state, REVIEW_GAP_TOKENS_PER_NODE);
  return dueAt <= now ? review(next, now) : { state: scheduleReview(next, dueAt), effects: NO_EFFECTS };
}

/** Aligns heartbeats across a small cluster: nodes that send at the same time wake each other less often. */
function shouldCoalesceHeartbeat(state: MembershipState, now: number): boolean {
  return (
    state.roster.nodes.length <= MAX_COALESCE_NODES &&
    now >= state.nextHeartbeatAt - COALESCE_FRACTION * heartbeatIntervalMs(state)
  );
}

function handleMessage(
  state: MembershipState,
  input: Extract<MembershipInput, { kind: "message" }>,
  now: number,
): MembershipStep {
  const { from, message } = input;
  switch (message.kind) {
    case "propose":
      return handleProposal(state, from, { id: message.view, members: message.members }, now);
    case "promise":
      return handlePromise(state, from, message.view, message.allSeen, now);
    case "refuse":
      return handleRejection(state, from, message, now);
    case "install":
      return handleInstall(state, message.view, message.allSeen, now);
    case "leave":
      return evict(state, { node: from, incarnation: input.incarnation }, now);
  }
}

function startOver(state: MembershipState, now: number): MembershipStep {
  const graceUntil = now + state.settings.tokenMs;
  const next = updateState(state, { view: undefined, attempt: { kind: "none" }, allSeen: false, graceUntil });
  return stopActing(next, { name: "membership.started-over", fields: {}, text: "the node list was replaced" }, now);
}

/** Forms the current view again, with a higher epoch. */
function proposeAbove(state: MembershipState, epoch: number, now: number): MembershipStep {
  const next = updateState(state, { highestEpoch: Math.max(state.highestEpoch, epoch) });
  return state.acting && state.view ? prepareProposal(next, state.view.members, now) : { state: next, effects: [] };
}

function evict(state: MembershipState, member: Member, now: number): MembershipStep {
  const peer = state.peers[member.node];
  if (peer?.incarnation !== member.incarnation || peer.gone) return { state, effects: [] };
  const peers = { ...state.peers, [member.node]: { ...peer, gone: true } };
  return review(updateState(state, { peers, candidateStale: true }), now);
}

/** Sends a heartbeat at once, because the next one may be scheduled too late for the new token. */
function applyTiming(state: MembershipState, { tokenMs, minMs }: Timing, now: number): MembershipStep {
  const settings = { ...state.settings, tokenMs, minTokenMs: minMs };
  return review(updateState(state, { settings, nextHeartbeatAt: now }), now);
}

function applyExclusions(state: MembershipState, exclusions: Exclusions, now: number): MembershipStep {
  const next = updateState(state, { exclusions, candidateStale: true });
  if (exclusions.withdrawal === "none" || state.exclusions.withdrawal !== "none") return review(next, now);
  const reason = {
    name: "membership.withdrawn",
    fields: {},
    text: "this node is making no progress and withdraws from the cluster",
  } as const;
  return chainStep(stopActing(updateState(next, { attempt: { kind: "none" } }), reason, now), (stopped) =>
    review(stopped, now),
  );
}

function leave(state: MembershipState): MembershipStep {
  const others = otherNodes(state);
  return {
    state: updateState(state, { acting: false, left: true, attempt: { kind: "none" } }),
    effects: [{ kind: "send", to: others, message: { kind: "leave" } }],
  };
}

/**
 * Handles a stall of this node. The stall is not the peers' silence, so their timeouts are extended by its length. But
 * if this node has sent no heartbeat for a token, the peers have dropped it and it must stop acting. The test uses the
 * time of the last heartbeat sent, not the length of the stall: the gap can be one heartbeat interval longer, and
 * repeated short stalls add up.
 */
function handleStall(state: MembershipState, forMs: number, now: number): MembershipStep {
  const lastHeartbeatAt = state.lastHeartbeatAt.map((at) => Math.min(now, at + forMs));
  const adjusted = updateState(state, { lastHeartbeatAt, nextHeartbeatAt: now });
  if (now - state.heartbeatSentAt < state.settings.tokenMs) return review(adjusted, now);
  const ms = Math.round(forMs);
  const reason = { name: "membership.stalled", fields: { ms }, text: `stalled for ${ms} ms` } as const;
  const stopped = stopActing(updateState(adjusted, { attempt: { kind: "none" } }), reason, now);
  return chainStep(stopped, (next) => review(updateState(next, { graceUntil: now + state.settings.tokenMs }), now));
}

/** Re-evaluates the membership from the current state. All timeouts and proposals originate here. */
function review(state: MembershipState, now: number): MembershipStep {
  const detected = detectFailures(updateState(state, { reviewedAt: now, reviewAt: Number.POSITIVE_INFINITY }), now);
  const viewChecked = chainStep(detected, (next) => leaveStaleView(next, now));
  const attemptChecked = chainStep(viewChecked, (next) => dropStaleAttempt(next, now));
  const incarnationChecked = chainStep(attemptChecked, (next) => checkIncarnation(next, now));
  const proposalStep = chainStep(incarnationChecked, (next) => considerProposing(next, now));
  return sendHeartbeatIfDue(state, proposalStep, now);
}

/** Stops acting if a member of this view has moved on to a newer view without this node. */
function leaveStaleView(state: MembershipState, now: number): MembershipStep {
  const view = state.view;
  if (!state.acting || !view) return { state, effects: [] };
  const newestEpoch = Math.max(view.id.epoch, state.promised);
  const memberAhead = view.members.find(({ node }) => {
    const peer = state.peers[node];
    return peer?.acting && !peer.gone && peer.view && peer.view.epoch > newestEpoch;
  });
  if (!memberAhead) return { state, effects: [] };
  const { node } = memberAhead;
  return stopActing(
    state,
    { name: "membership.outdated", fields: { ahead: node }, text: `${node} is in a newer view` },
    now,
  );
}

function considerProposing(initial: MembershipState, now: number): MembershipStep {
  const isPassive = initial.exclusions.withdrawal === "passive";
  if (initial.attempt.kind !== "none" || isPassive || isIncarnationStale(initial))
    return { state: initial, effects: [] };
  const state = countOutOfViewMembers(updateProbation(initial, now), outOfViewMembers(initial, now), now);
  if (state.coordinator !== state.settings.self) return waitForCoordinator(state, now);
  const { proposed, state: next } = selectMembers(state, now);
  const dueAt = proposalDueAt(next, proposed, now);
  if (dueAt === undefined) return { state: next, effects: [] };
  if (dueAt > now) return { state: scheduleReview(next, dueAt), effects: [] };
  return prepareProposal(next, proposed, now);
}

/** Returns the members that have not been acting in the coordinator's view for too long. */
function outOfViewMembers(state: MembershipState, now: number): readonly NodeName[] {
  if (!state.acting) return [];
  const cutoff = now - OUT_OF_VIEW_TOKENS * state.settings.tokenMs;
  return memberNames(state.view).filter((node) => {
    const since = state.peers[node]?.outOfViewSince ?? Number.POSITIVE_INFINITY;
    return Math.max(since, state.installedAt) <= cutoff;
  });
}

/**
 * Selects the members to propose from the candidate view. Omits nodes that missed a recent proposal, joining nodes that
 * are overdue or not connected, nodes that the sound majority keeps out, and nodes on probation unless they are needed
 * for a majority.
 */
function selectMembers(
  state: MembershipState,
  now: number,
): { readonly proposed: readonly Member[]; readonly state: MembershipState } {
  const { self } = state.settings;
  const members = memberNames(state.view);
  const unconnected = state.view ? state.exclusions.unconnected : [];
  const outOfView = outOfViewMembers(state, now);
  const isAvailable = (node: NodeName) =>
    !isKeptOut(state, node, state.acting && members.includes(node) && !outOfView.includes(node)) &&
    (members.includes(node) || (silenceMs(state, node, now) < overdueAfterMs(state) && !unconnected.includes(node)));
  const responsive = state.candidate.filter(
    ({ node }) => node === self || ((state.skippedUntil[node] ?? NEVER) <= now && isAvailable(node)),
  );
  // Nodes whose probation ends at about the same time join together.
  const admitBefore = now + JOIN_BATCH_TOKENS * state.settings.tokenMs;
  const stable = responsive.filter(({ node }) => admissionTime(state, node) <= admitBefore);
  const witnessCount = state.exclusions.countsOnWitness ? 1 : 0;
  if (2 * stable.length + witnessCount <= state.roster.nodes.length) return { proposed: responsive, state };
  const nextAdmissionAt = Math.min(
    ...responsive.map(({ node }) => admissionTime(state, node)).filter((time) => time > admitBefore),
  );
  return { proposed: stable, state: scheduleReview(state, nextAdmissionAt) };
}

/**
 * Returns the time at which to propose a view, or undefined if the view needs no change. Failures are handled at once;
 * joins are batched.
 */
function proposalDueAt(state: MembershipState, proposed: readonly Member[], now: number): number | undefined {
  const { tokenMs, nodeIds } = state.settings;
  const hasAllNodes = proposed.length === Object.keys(nodeIds).length;
  const notBefore = state.notBefore;
  const batchEnd = state.candidateSince + JOIN_BATCH_TOKENS * tokenMs;
  const isolated = proposed.length === 1 && state.reachable.length > 0;
  if (isolated && state.view && memberNames(state.view).length > 1) {
    return Math.max(
      notBefore,
      state.candidateSince + ISOLATION_TOKENS * tokenMs,
      state.idleSince + ISOLATION_TOKENS * tokenMs,
    );
  }
  if (!state.acting || !state.view)
    return Math.max(notBefore, hasAllNodes ? Math.min(batchEnd, state.graceUntil) : state.graceUntil);
  const lost = state.view.members.filter((member) => !proposed.some((other) => sameMember(member, other)));
  const silent = lost.filter((member) => !state.reachable.some((other) => other.node === member.node));
  if (silent.length > 0) return Math.max(notBefore, suspectsResolvedAt(state, proposed, silent, now));
  // A member that is only partly reachable may just not have reported its new peers yet.
  const partlyReachable = lost.filter(({ node }) => !proposed.some((other) => other.node === node));
  if (partlyReachable.length > 0) return Math.max(notBefore, state.candidateSince + PARTIAL_REACH_TOKENS * tokenMs);
  // A short wait lets a restarted daemon be part of the next view.
  if (lost.length > 0 || proposed.length > state.view.members.length) return Math.max(notBefore, batchEnd);
  const outOfViewSince = earliestOutOfView(state, proposed);
  return outOfViewSince === undefined ? undefined : Math.max(notBefore, outOfViewSince + OUT_OF_VIEW_TOKENS * tokenMs);
}

/**
 * Returns the time until which a proposal waits for its suspect members. Nodes that fail together time out at slightly
 * different moments, because their heartbeats are not aligned. A view that includes a suspect member would probably be
 * replaced at once, so wait for the rest of that member's token, but no longer.
 */
function suspectsResolvedAt(
  state: MembershipState,
  proposed: readonly Member[],
  silent: readonly Member[],
  now: number,
): number {
  const { tokenMs } = state.settings;
  const waitedMs = Math.max(...silent.map(({ node }) => silenceMs(state, node, now))) - tokenMs;
  const suspectSilences = proposed
    .map(({ node }) => (node === state.settings.self ? 0 : silenceMs(state, node, now)))
    .filter((silence) => silence >= SUSPECT_TOKENS * tokenMs);
  // A suspect that is past its token has an extension, until the others report that they have lost it too.
  const remainingMs = Math.max(
    0,
    ...suspectSilences.map((silence) => (silence < tokenMs ? tokenMs - silence : tokenMs)),
  );
  return now + Math.min(remainingMs, Math.max(0, (1 - SUSPECT_TOKENS) * tokenMs - waitedMs));
}

function earliestOutOfView(state: MembershipState, members: readonly Member[]): number | undefined {
  let earliest = Number.POSITIVE_INFINITY;
  for (const { node } of members) {
    const since = state.peers[node]?.outOfViewSince ?? Number.POSITIVE_INFINITY;
    if (since < Number.POSITIVE_INFINITY) earliest = Math.min(earliest, Math.max(since, state.installedAt));
  }
  return earliest === Number.POSITIVE_INFINITY ? undefined : earliest;
}

/** Waits for the coordinator, with a timeout: without any view, this node could never stop its resources. */
function waitForCoordinator(state: MembershipState, now: number): MembershipStep {
  if (state.acting) return { state, effects: [] };
  const dueAt =
    Math.max(state.idleSince, state.graceUntil, state.notBefore) + COORDINATOR_TIMEOUT_TOKENS * state.settings.tokenMs;
  if (now < dueAt) return { state: scheduleReview(state, dueAt), effects: [] };
  return prepareProposal(state, [{ node: state.settings.self, incarnation: state.settings.incarnation }], now);
}

/**
 * Sends a heartbeat to all peers five times per token, and early (with a rate limit) when its content changes. Peers
 * with packet loss in either direction get extra heartbeats.
 */
function sendHeartbeatIfDue(before: MembershipState, result: MembershipStep, now: number): MembershipStep {
  const { state, effects } = result;
  if (effects.some((effect) => effect.kind === "send-heartbeat"))
    return { state: markHeartbeatSent(state, now), effects };
  const nextHeartbeatAt = heartbeatChanged(before, state)
    ? Math.min(state.nextHeartbeatAt, state.heartbeatSentAt + scaledIntervalMs(state, HEARTBEAT_GAP_TOKENS_PER_NODE))
    : state.nextHeartbeatAt;
  if (now >= nextHeartbeatAt) {
    const heartbeat: MembershipEffect = { kind: "send-heartbeat", to: otherNodes(state) };
    return { state: markHeartbeatSent(state, now), effects: [heartbeat, ...effects] };
  }
  if (state.urgent.length === 0 || now < state.nextUrgentHeartbeatAt)
    return { state: updateState(state, { nextHeartbeatAt }), effects };
  const heartbeat: MembershipEffect = { kind: "send-heartbeat", to: state.urgent };
  return {
    state: updateState(state, { nextHeartbeatAt, nextUrgentHeartbeatAt: now + urgentIntervalMs(state) }),
    effects: [heartbeat, ...effects],
  };
}

function heartbeatChanged(before: MembershipState, state: MembershipState): boolean {
  return (
    before.acting !== state.acting ||
    before.eligible !== state.eligible ||
    before.promised !== state.promised ||
    before.reachable !== state.reachable
  );
}

function markHeartbeatSent(state: MembershipState, now: number): MembershipState {
  return updateState(state, {
    heartbeatSentAt: now,
    nextHeartbeatAt: now + heartbeatIntervalMs(state),
    nextUrgentHeartbeatAt: now + urgentIntervalMs(state),
  });
}

function urgentIntervalMs(state: MembershipState): number {
  return minTokenMs(state) / URGENT_HEARTBEATS_PER_TOKEN;
}

/** Returns an interval in milliseconds that grows with the cluster size, up to the urgent heartbeat interval. */
function scaledIntervalMs(state: MembershipState, tokensPerNode: number): number {
  return Math.min(1 / URGENT_HEARTBEATS_PER_TOKEN, tokensPerNode * state.roster.nodes.length) * state.settings.tokenMs;
}
