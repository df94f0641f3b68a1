/**
 * The two-phase view change. The coordinator proposes a view, and each member persists the epoch and promises. The
 * coordinator then installs the view. A node takes part in at most one view change at a time.
 *
 * Never: a node acts in an older view after its promise; an epoch is used before it is on disk; a member abandons peers
 * that it still reaches just because a poorly connected proposer does not reach them.
 */

import type { NodeName } from "../../model/names.js";
import { chainStep } from "../../model/step.js";
import { type TraceFields, trace } from "../../model/trace.js";
import { formatViewId, sameViewId, type ViewId } from "../../model/view-id.js";
import { findCandidateView, findSoundMajority, intactView } from "./candidate-view.js";
import { reachableWithin } from "./failure-detector.js";
import { countFailedJoins, countFlaps, traceFlapping } from "./flap-damping.js";
import type { MembershipMessage } from "./messages.js";
import { markLate } from "./path-quality.js";
import {
  formatMembers,
  HEARTBEATS_PER_TOKEN,
  heartbeatIntervalMs,
  isExcluded,
  type MembershipSettings,
  type MembershipState,
  type MembershipStep,
  otherNodes,
  overdueAfterMs,
  sameMember,
  scheduleReview,
  stopActing,
  updateState,
  type ViewChangeAttempt,
} from "./state.js";
import { type Member, memberNames, type View } from "./view.js";

/** How long proposals omit a peer that failed to answer one. */
const SKIP_TOKENS = 5;

const MAX_BACKOFF_TOKENS = 8;

/** After this many rejected proposals, a node forms a view of its own and retries later. */
const MAX_REJECTIONS = 3;

/**
 * The longest wait for peers that are still persisting the epoch. The floor in milliseconds is needed because a slow
 * disk does not get faster with a short token.
 */
const MAX_WAIT_TOKENS = 4;
const MAX_WAIT_FLOOR_MS = 2000;

/** Stops acting and persists a new epoch. The proposal is sent when the write completes. */
export function prepareProposal(state: MembershipState, members: readonly Member[], now: number): MembershipStep {
  const epoch = Math.max(state.highestEpoch, state.promised) + 1;
  const view: View = { id: { epoch, node: state.settings.self, incarnation: state.settings.incarnation }, members };
  const text = `proposing view ${formatViewId(view.id)}: ${formatMembers(members)}`;
  const stopped = stopActing(state, { name: "membership.proposed", fields: viewFields(view), text }, now);
  return chainStep(stopped, (next) => ({
    state: updateState(next, { promised: epoch, highestEpoch: epoch, attempt: { kind: "preparing", view } }),
    effects: [{ kind: "persist-epoch", epoch }],
  }));
}

function propose(state: MembershipState, view: View, now: number): MembershipStep {
  const others = memberNames(view).filter((node) => node !== state.settings.self);
  const collecting: ViewChangeAttempt = {
    kind: "collecting",
    view,
    promised: [state.settings.self],
    allSeen: state.allSeen,
    ...attemptDeadlines(state, now),
  };
  const sent: MembershipStep = {
    state: updateState(state, { attempt: collecting }),
    effects:
      others.length === 0
        ? []
        : [{ kind: "send", to: others, message: { kind: "propose", view: view.id, members: view.members } }],
  };
  return chainStep(sent, (next) => installIfAgreed(next, now));
}

/** Counts a promise on the coordinator, and installs the view once every member has promised. */
export function handlePromise(
  state: MembershipState,
  from: NodeName,
  id: ViewId,
  allSeen: boolean,
  now: number,
): MembershipStep {
  const attempt = state.attempt;
  if (attempt.kind !== "collecting" || !sameViewId(attempt.view.id, id)) return { state, effects: [] };
  const promised = attempt.promised.includes(from) ? attempt.promised : [...attempt.promised, from];
  const counted = updateState(state, { attempt: { ...attempt, promised, allSeen: attempt.allSeen || allSeen } });
  return installIfAgreed(counted, now);
}

function installIfAgreed(state: MembershipState, now: number): MembershipStep {
  const attempt = state.attempt;
  if (attempt.kind !== "collecting") return { state, effects: [] };
  const { view, promised } = attempt;
  if (view.members.some((member) => !promised.includes(member.node))) return { state, effects: [] };
  const hasAllNodes = view.members.length === Object.keys(state.settings.nodeIds).length;
  const allSeen = attempt.allSeen || hasAllNodes;
  const others = memberNames(view).filter((node) => node !== state.settings.self);
  const message: MembershipMessage = { kind: "install", view: view.id, members: view.members, allSeen };
  const installed = install(state, view, allSeen, now);
  if (others.length === 0) return installed;
  return { state: installed.state, effects: [{ kind: "send", to: others, message }, ...installed.effects] };
}

/** Drops the coordinator's proposal after a refusal, and backs off. */
export function handleRejection(
  state: MembershipState,
  from: NodeName,
  { view: id, promised, isImpaired }: Extract<MembershipMessage, { kind: "refuse" }>,
  now: number,
): MembershipStep {
  const attempt = state.attempt;
  if (attempt.kind !== "collecting" || !sameViewId(attempt.view.id, id)) return { state, effects: [] };
  const rank = state.candidate.findIndex((member) => member.node === state.settings.self);
  const backoffTokens = Math.min(MAX_BACKOFF_TOKENS, ((rank + 1) / (2 * HEARTBEATS_PER_TOKEN)) * 2 ** state.failures);
  const retryAt = now + backoffTokens * state.settings.tokenMs;
  const text = `proposal ${formatViewId(id)} refused by ${from}`;
  const next: MembershipState = updateState(state, {
    attempt: { kind: "none" },
    idleSince: now,
    highestEpoch: Math.max(state.highestEpoch, promised),
    failures: state.failures + 1,
    notBefore: retryAt,
    ...(promised < id.epoch && !isImpaired ? recordDecline(state, from, attempt.view) : {}),
  });
  const traceStep: MembershipStep = {
    state: scheduleReview(next, retryAt),
    effects: [trace("info", "membership.proposal-rejected", { view: formatViewId(id), by: from }, text)],
  };
  // Without any view, this node could not stop its resources while it keeps retrying.
  return next.failures >= MAX_REJECTIONS
    ? chainStep(traceStep, (updated) => prepareProposal(updated, [selfMember(updated)], now))
    : traceStep;
}

/** Records a rejection that was caused by neither the epoch nor a bad path: the peer prefers its current view. */
function recordDecline(state: MembershipState, node: NodeName, view: View): Partial<MembershipState> {
  const declined = { view: state.peers[node]?.view, size: view.members.length };
  return { declined: { ...state.declined, [node]: declined }, candidateStale: true };
}

function selfMember({ settings }: MembershipState): Member {
  return { node: settings.self, incarnation: settings.incarnation };
}

/** Refuses another node's proposal, or stops acting and persists its epoch. The promise is sent after the write. */
export function handleProposal(state: MembershipState, from: NodeName, view: View, now: number): MembershipStep {
  const next = updateState(state, { highestEpoch: Math.max(state.highestEpoch, view.id.epoch) });
  const isImpaired = isImpairedProposer(state, view);
  if (
    isImpaired ||
    view.id.epoch <= state.promised ||
    !includesSelf(view, state.settings) ||
    isExcluded(state, from) ||
    wouldAbandonPeers(state, view, now)
  ) {
    const message: MembershipMessage = {
      kind: "refuse",
      view: view.id,
      promised: state.promised,
      ...(isImpaired && { isImpaired }),
    };
    return { state: next, effects: [{ kind: "send", to: [from], message }] };
  }
  const text = `accepting proposed view ${formatViewId(view.id)}: ${formatMembers(view.members)}`;
  const stopped = stopActing(next, { name: "membership.promised", fields: viewFields(view), text }, now);
  return chainStep(stopped, (inactive) => ({
    state: updateState(inactive, {
      promised: view.id.epoch,
      admitted: admitMembers(state, view),
      attempt: { kind: "promising", view, ...attemptDeadlines(state, now) },
    }),
    effects: [{ kind: "persist-epoch", epoch: view.id.epoch }],
  }));
}

/**
 * Returns whether this node is in the sound majority and the proposer is not. A promise would leave this node without a
 * view for as long as the proposer's messages take.
 */
function isImpairedProposer(state: MembershipState, proposal: View): boolean {
  const proposer = proposal.id.node;
  const sound = findSoundMajority(state, state.reachable, { indirect: [], proposal });
  return sound.includes(state.settings.self) && !sound.includes(proposer);
}

function includesSelf(view: View, { self, incarnation }: MembershipSettings): boolean {
  return view.members.some((member) => member.node === self && member.incarnation === incarnation);
}

/**
 * Returns true if the proposal omits members of the current view that this node still reaches. A poorly connected node
 * could otherwise break up a healthy view again and again. A proposal that is larger than the current view is exempt.
 */
function wouldAbandonPeers(state: MembershipState, view: View, now: number): boolean {
  if (!state.acting || !state.view || view.members.length > state.view.members.length) return false;
  const recentlyReachable = reachableWithin(state, now, overdueAfterMs(state));
  const connected =
    intactView(state, recentlyReachable, view) ??
    findCandidateView(state, recentlyReachable, { indirect: [], proposal: view });
  return connected.some(
    (member) =>
      state.view?.members.some((other) => sameMember(member, other)) &&
      !view.members.some((other) => sameMember(member, other)),
  );
}

/** Sends the proposal or promise that was waiting for the epoch to reach the disk. */
export function handleEpochPersisted(
  state: MembershipState,
  epoch: number,
  error: string | undefined,
  now: number,
): MembershipStep {
  const attempt = state.attempt;
  if (attempt.kind === "none" || attempt.view.id.epoch !== epoch) return { state, effects: [] };
  if (error !== undefined) return handleEpochWriteFailure(state, error, now);
  if (attempt.kind === "preparing") return propose(updateState(state, { eligible: true }), attempt.view, now);
  if (attempt.kind !== "promising") return { state, effects: [] };
  const message: MembershipMessage = { kind: "promise", view: attempt.view.id, allSeen: state.allSeen };
  return {
    state: updateState(state, { eligible: true, attempt: { ...attempt, kind: "promised" } }),
    effects: [{ kind: "send", to: [attempt.view.id.node], message }],
  };
}

/**
 * Announces that this node is ineligible, so that the others continue without it, and schedules a retry. A node that
 * cannot persist epochs must not take part in views, because after a restart it could promise the same epoch twice.
 */
function handleEpochWriteFailure(state: MembershipState, error: string, now: number): MembershipStep {
  const retryAt = now + state.settings.tokenMs;
  const next: MembershipState = updateState(state, {
    eligible: false,
    attempt: { kind: "none" },
    idleSince: now,
    notBefore: retryAt,
  });
  const traceEffects = state.eligible
    ? [
        trace(
          "error",
          "membership.epoch-write-failed",
          { error },
          `cannot join the cluster: writing the epoch to the state directory failed: ${error}`,
        ),
      ]
    : [];
  return {
    state: scheduleReview(next, retryAt),
    effects: [...traceEffects, { kind: "send-heartbeat", to: otherNodes(state) }],
  };
}

export function handleInstall(state: MembershipState, id: ViewId, allSeen: boolean, now: number): MembershipStep {
  const attempt = state.attempt;
  if (attempt.kind !== "promised" || !sameViewId(attempt.view.id, id)) return { state, effects: [] };
  return install(state, attempt.view, allSeen, now);
}

function admitMembers({ admitted }: MembershipState, { members }: View): MembershipState["admitted"] {
  return { ...admitted, ...Object.fromEntries(members.map(({ node, incarnation }) => [node, incarnation])) };
}

function install(state: MembershipState, view: View, allSeen: boolean, now: number): MembershipStep {
  const peers = Object.fromEntries(
    Object.entries(state.peers).map(([node, peer]) => {
      const inView = peer.acting && sameViewId(peer.view, view.id);
      return [node, { ...peer, outOfViewSince: inView ? Number.POSITIVE_INFINITY : now }];
    }),
  );
  const lost = state.view?.members.filter((member) => !view.members.some((other) => other.node === member.node)) ?? [];
  const text = `view ${formatViewId(view.id)}: ${formatMembers(view.members)}${lost.length ? ` (without ${formatMembers(lost)})` : ""}`;
  const flaps = countFlaps(state, view, now);
  const isAlone = view.members.length === 1;
  const installed: MembershipState = updateState(state, {
    candidateStale: true,
    peers,
    flaps,
    view,
    acting: true,
    installedAt: now,
    allSeen: state.allSeen || allSeen,
    admitted: admitMembers(state, view),
    attempt: { kind: "none" },
    failures: isAlone ? state.failures : 0,
    notBefore: isAlone ? state.notBefore : now,
    reviewedAt: now,
    // Review at once, in case a node joined or failed during the view change.
    reviewAt: now,
  });
  return {
    state: updateState(installed, { heartbeatSentAt: now, nextHeartbeatAt: now + heartbeatIntervalMs(installed) }),
    effects: [
      trace("info", "membership.installed", { ...viewFields(view), lost: lost.map(({ node }) => node) }, text),
      ...traceFlapping(state, flaps, view),
      { kind: "installed", view },
      { kind: "send-heartbeat", to: otherNodes(installed) },
    ],
  };
}

function attemptDeadlines(
  state: MembershipState,
  now: number,
): { readonly deadline: number; readonly maxDeadline: number } {
  const { tokenMs } = state.settings;
  return { deadline: now + tokenMs, maxDeadline: now + Math.max(MAX_WAIT_TOKENS * tokenMs, MAX_WAIT_FLOOR_MS) };
}

/**
 * Returns true if the peer's heartbeats show that it has accepted the proposal. Waiting is then cheaper than excluding
 * it.
 */
function isPersistingEpoch(state: MembershipState, node: NodeName, view: View): boolean {
  const peer = state.peers[node];
  return peer !== undefined && !peer.acting && peer.epoch === view.id.epoch;
}

/**
 * Returns true if the proposer is still between views. It may have given up on another member and be about to send a
 * new proposal, so the delay says nothing about the path to it.
 */
function isStillProposing(state: MembershipState, { id }: View): boolean {
  const peer = state.peers[id.node];
  return peer !== undefined && !peer.acting && peer.epoch >= id.epoch;
}

function extendDeadline(
  state: MembershipState,
  attempt: Extract<ViewChangeAttempt, { deadline: number }>,
  now: number,
): MembershipStep {
  const deadline = Math.min(attempt.maxDeadline, now + heartbeatIntervalMs(state));
  return { state: updateState(state, { attempt: { ...attempt, deadline } }), effects: [] };
}

/** Abandons a view change that has timed out or lost a participant. */
export function dropStaleAttempt(state: MembershipState, now: number): MembershipStep {
  const attempt = state.attempt;
  switch (attempt.kind) {
    case "none":
    case "preparing":
      return { state, effects: [] };
    case "collecting":
      return dropStaleProposal(state, attempt, now);
    case "promising":
    case "promised": {
      const proposer = attempt.view.id.node;
      const isProposerGone = !state.reachable.some((member) => member.node === proposer);
      if (!isProposerGone && now < attempt.deadline) return { state, effects: [] };
      if (!isProposerGone && isStillProposing(state, attempt.view) && now < attempt.maxDeadline)
        return extendDeadline(state, attempt, now);
      const fields = { view: formatViewId(attempt.view.id), cause: isProposerGone ? "proposer-gone" : "timeout" };
      const text = `abandoning proposed view ${formatViewId(attempt.view.id)}: ${isProposerGone ? `${proposer} is gone` : "it was not installed in time"}`;
      return {
        state: updateState(markLate(state, proposer, now), { attempt: { kind: "none" }, idleSince: now }),
        effects: [trace("info", "membership.promise-expired", fields, text)],
      };
    }
  }
}

function dropStaleProposal(
  state: MembershipState,
  attempt: Extract<ViewChangeAttempt, { kind: "collecting" }>,
  now: number,
): MembershipStep {
  const lost = attempt.view.members.filter(
    (member) => !state.candidate.some((candidate) => sameMember(candidate, member)),
  );
  if (lost.length > 0) {
    const text = `proposal ${formatViewId(attempt.view.id)} dropped: lost ${formatMembers(lost)}`;
    const fields = { view: formatViewId(attempt.view.id), lost: lost.map(({ node }) => node) };
    const next = countFailedJoins(state, lost, now);
    return {
      state: updateState(next, { attempt: { kind: "none" }, idleSince: now }),
      effects: [trace("info", "membership.proposal-dropped", fields, text)],
    };
  }
  if (now < attempt.deadline) return { state, effects: [] };
  const silent = attempt.view.members.filter((member) => !attempt.promised.includes(member.node));
  const allPersisting = silent.every((member) => isPersistingEpoch(state, member.node, attempt.view));
  if (allPersisting && now < attempt.maxDeadline) return extendDeadline(state, attempt, now);
  const until = now + SKIP_TOKENS * state.settings.tokenMs;
  const skippedUntil = { ...state.skippedUntil, ...Object.fromEntries(silent.map((member) => [member.node, until])) };
  const text = `proposal ${formatViewId(attempt.view.id)} dropped: ${formatMembers(silent)} did not answer in time`;
  const fields = { view: formatViewId(attempt.view.id), silent: silent.map(({ node }) => node) };
  const marked = silent.reduce((each, { node }) => markLate(each, node, now), state);
  const next = countFailedJoins(marked, silent, now);
  return {
    state: updateState(next, { attempt: { kind: "none" }, idleSince: now, skippedUntil }),
    effects: [trace("warn", "membership.proposal-timeout", fields, text)],
  };
}

function viewFields(view: View): TraceFields {
  return { view: formatViewId(view.id), members: memberNames(view) };
}
