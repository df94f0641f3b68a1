/**
 * The acknowledgements and claims that peers send in their heartbeats. All times are monotonic.
 *
 * Each heartbeat echoes the highest heartbeat number received from each peer. A lease counts from the time at which
 * this node *sent* the acknowledged heartbeat, on its own clock, so a delayed acknowledgement cannot extend it.
 */

import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { Timing } from "../../model/timing.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import type { Absence, Heartbeat } from "../membership/heartbeat.js";
import { type MembershipState, silenceMs } from "../membership/state.js";
import { memberNames, type View } from "../membership/view.js";
import { claimExpiredAt, forgottenClaimsExpiredAt, leaseExpiredAt, leaseMs, lifetimeClaimMs } from "./timing.js";

export interface AckState {
  /** This node's recent heartbeats with their send times, oldest first. */
  readonly sent: readonly { readonly number: number; readonly at: Millis }[];
  readonly peers: Readonly<Record<NodeName, PeerAck>>;
  /** Each peer's latest absence from a quorate view of this node, and when that view was first seen to have quorum. */
  readonly absences: Readonly<Record<NodeName, { readonly epoch: number; readonly since: Millis }>>;
  /** The epoch of the newest quorate view that, by the report of a peer, lacked this node. 0 if there is none. */
  readonly missedEpoch: number;
  /** An earlier daemon on this node may have acknowledged an extended claim that is still running. */
  readonly mayHaveForgottenExtension: boolean;
  /** Until this time, a peer may hold an address under a lease that began with a change of the configuration. */
  readonly firstLeasesEndAt?: Millis;
}

/** The content of a peer's latest heartbeat that matters for leases. */
export interface PeerAck {
  readonly incarnation: number;
  /** The highest heartbeat number received from the peer. */
  readonly number: number;
  readonly watchdogArmed: boolean;
  readonly allowsExtension: boolean;
  /** The peer's active view, if it has one. */
  readonly view: ViewId | undefined;
  readonly quorate: boolean;
  /** The minimum time for which the peer remains quorate after sending the heartbeat; undefined if unlimited. */
  readonly quorateMs: Millis | undefined;
  /** The end and the length of the peer's claim. */
  readonly claimEndsAt: Millis;
  readonly claimMs: Millis;
  /** Send time of our newest claim that this peer has acknowledged. Not advanced while its view excludes us. */
  readonly claimSentAt: Millis;
  /** Send time of the heartbeat that the peer's latest heartbeat acknowledges. */
  readonly acknowledgedSentAt: Millis;
}

interface AckEnvironment {
  readonly membership: MembershipState;
  readonly timing: Timing;
  readonly startedAt: Millis;
}

export const NO_ACKS: AckState = { sent: [], peers: {}, absences: {}, missedEpoch: 0, mayHaveForgottenExtension: true };

/** How long the send time of a heartbeat is kept, in token timeouts. Longer than any lease lasts. */
const SEND_TIME_RETENTION_TOKENS = 3;

export function recordSent(state: AckState, number: number, tokenMs: Millis, now: Millis): AckState {
  const kept = state.sent.filter(({ at }) => at >= now - SEND_TIME_RETENTION_TOKENS * tokenMs);
  return { ...state, sent: [...kept, { number, at: now }] };
}

/** Returns `state` itself if the heartbeat is older than the peer's latest. */
export function recordReceived(
  state: AckState,
  from: NodeName,
  heartbeat: Heartbeat,
  env: AckEnvironment,
  now: Millis,
): AckState {
  const { acks, incarnation, number, reachable } = heartbeat;
  const previous = state.peers[from];
  if (previous && (incarnation - previous.incarnation || number - previous.number) <= 0) return state;
  const own = env.membership.settings;
  const ownIndex = reachable.findIndex((member) => member.node === own.self && member.incarnation === own.incarnation);
  const acknowledged = acks?.numbers[ownIndex] ?? 0;
  const acknowledgedSentAt =
    state.sent.findLast((sent) => sent.number === acknowledged)?.at ?? Number.NEGATIVE_INFINITY;
  // A peer that has no leased resource yet sends no claim.
  const claimMs = acks?.claimMs ?? lifetimeClaimMs(leaseMs(env.timing.maxMs));
  // A claim replaces the earlier ones, provided that it was sent after this daemon started.
  const earlierClaimEnd = ownIndex >= 0 ? Number.NEGATIVE_INFINITY : peerClaimEnd(state, from, env);
  const peer: PeerAck = {
    incarnation,
    number,
    watchdogArmed: acks?.watchdogArmed ?? false,
    allowsExtension: acks?.allowsExtension ?? false,
    view: heartbeat.inView ? heartbeat.view : undefined,
    quorate: acks?.quorate ?? false,
    quorateMs: acks?.quorateMs,
    claimEndsAt: Math.max(claimExpiredAt(now, claimMs), earlierClaimEnd),
    claimMs,
    claimSentAt: Math.max(
      previous?.claimSentAt ?? Number.NEGATIVE_INFINITY,
      isInViewWithoutSelf(env.membership, heartbeat) ? Number.NEGATIVE_INFINITY : acknowledgedSentAt,
    ),
    acknowledgedSentAt,
  };
  const missedEpoch = Math.max(state.missedEpoch, acks?.absences?.find(({ node }) => node === own.self)?.epoch ?? 0);
  return { ...state, peers: { ...state.peers, [from]: peer }, missedEpoch };
}

/** Records which of `peers` are missing from the quorate `view`. Returns `state` itself if that is known already. */
export function recordAbsences(state: AckState, view: View, peers: readonly NodeName[], now: Millis): AckState {
  if (view.members.length > peers.length) return state;
  const { epoch } = view.id;
  const members = memberNames(view);
  const added = peers.filter((node) => state.absences[node]?.epoch !== epoch && !members.includes(node));
  if (added.length === 0) return state;
  const entries = added.map((node) => [node, { epoch, since: now }] as const);
  return { ...state, absences: { ...state.absences, ...Object.fromEntries(entries) } };
}

/**
 * Returns the absences that a heartbeat must report. The clock of a paused machine shows its lease as running, so no
 * acknowledgement may reach that machine without this evidence.
 */
export function unconfirmedAbsences(state: AckState, peers: readonly NodeName[]): readonly Absence[] {
  return peers.flatMap((node) => {
    const absence = state.absences[node];
    return absence && isAbsenceUnconfirmed(state, node) ? { node, epoch: absence.epoch } : [];
  });
}

/**
 * Returns whether the peer has an absence that it may not know of yet. A peer knows of its absence once it has
 * acknowledged a heartbeat that reported it.
 */
export function isAbsenceUnconfirmed({ absences, peers }: AckState, node: NodeName): boolean {
  const absence = absences[node];
  return absence !== undefined && (peers[node]?.acknowledgedSentAt ?? Number.NEGATIVE_INFINITY) <= absence.since;
}

/**
 * Returns whether the peer may have told the DC of its view when this node's claim ends. A peer that is between views
 * reports what it has acknowledged when it joins the next one.
 */
function isInViewWithoutSelf({ view, attempt }: MembershipState, heartbeat: Heartbeat): boolean {
  if (!heartbeat.inView || sameViewId(heartbeat.view, view?.id)) return false;
  return attempt.kind === "none" || !sameViewId(heartbeat.view, attempt.view.id);
}

/** Returns the time at which the peer's claim ends. An earlier daemon on this node may have acknowledged one. */
export function peerClaimEnd(state: AckState, peer: NodeName, { startedAt, timing }: AckEnvironment): Millis {
  const expiredAt = state.mayHaveForgottenExtension ? forgottenClaimsExpiredAt : leaseExpiredAt;
  const claimEndsAt = state.peers[peer]?.claimEndsAt ?? expiredAt(startedAt, timing.maxMs);
  return Math.max(claimEndsAt, state.firstLeasesEndAt ?? claimEndsAt);
}

/**
 * Returns the state with the latest time at which the peers' first leases end. Call it when a change of protection
 * takes effect. The peers began their leases earlier, when the change was prepared.
 */
export function assumeFirstLeases(state: AckState, timing: Timing, now: Millis): AckState {
  return { ...state, firstLeasesEndAt: leaseExpiredAt(now, timing.maxMs) };
}

/**
 * Returns the reachable peers whose latest heartbeat, when it arrived, acknowledged one that was more than a token old.
 */
export function peersWithLateAcks({ peers }: AckState, membership: MembershipState, now: Millis): readonly NodeName[] {
  return membership.reachable.flatMap(({ node }) => {
    const ageMs = now - (peers[node]?.acknowledgedSentAt ?? now) - silenceMs(membership, node, now);
    return Number.isFinite(ageMs) && ageMs > membership.settings.tokenMs ? node : [];
  });
}

/** Counts the claims of the view's members from now. */
export function restartClaims(state: AckState, view: View | undefined, now: Millis): AckState {
  const peers = { ...state.peers };
  for (const node of memberNames(view)) {
    const peer = peers[node];
    if (peer) peers[node] = { ...peer, claimEndsAt: Math.max(peer.claimEndsAt, claimExpiredAt(now, peer.claimMs)) };
  }
  return { ...state, peers };
}

/**
 * Returns the send time of the newest heartbeat that every member has acknowledged in `view`, or -Infinity. Once a
 * member has promised to join another view, its acknowledgements no longer count for this one.
 */
export function acknowledgedByView({ peers }: AckState, view: View, self: NodeName, now: Millis): Millis {
  let sentAt = now;
  for (const { node, incarnation } of view.members) {
    if (node === self) continue;
    const peer = peers[node];
    const isInSameView = peer?.incarnation === incarnation && sameViewId(peer.view, view.id);
    sentAt = Math.min(sentAt, isInSameView ? peer.acknowledgedSentAt : Number.NEGATIVE_INFINITY);
  }
  return sentAt;
}

/**
 * Returns the send time of the newest claim that a quorum has acknowledged, or -Infinity. `witnessSentAt` is that of
 * the newest one that the witness has acknowledged. `isQuorum` decides whether this node has quorum together with these
 * voters.
 */
export function acknowledgedByQuorum(
  state: AckState,
  witnessSentAt: Millis,
  isQuorum: (peers: readonly NodeName[], hasWitness: boolean) => boolean,
  now: Millis,
): Millis {
  const peers = Object.entries(state.peers);
  const peersSince = (sentAt: Millis) => peers.filter(([, peer]) => peer.claimSentAt >= sentAt).map(([node]) => node);
  const sendTimes = [now, witnessSentAt, ...peers.map(([, peer]) => peer.claimSentAt)].filter(Number.isFinite);
  const newest = sendTimes
    .sort((a, b) => b - a)
    .find((sentAt) => isQuorum(peersSince(sentAt), witnessSentAt >= sentAt));
  return newest ?? Number.NEGATIVE_INFINITY;
}
