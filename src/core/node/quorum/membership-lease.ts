/**
 * The membership lease: a node's proof, from heartbeat acknowledgements, that it is still a member of a quorate view.
 *
 * Each heartbeat echoes the highest heartbeat number received from each peer. The lease counts from the time at which
 * this node *sent* the acknowledged heartbeat, on its own clock, so a delayed acknowledgement cannot extend it.
 *
 * Only acknowledgements from members that are active in the same view count. Once a node has promised to join another
 * view, its acknowledgements no longer count for the old one.
 *
 * The watchdog (fencer/watchdog.ts) depends on this lease. An address lease begins with it, and is then renewed by a
 * quorum of acknowledgements (claim-quorum.ts). Clusters that use neither send no acknowledgements.
 */

import { claimExpiredAt, forgottenClaimsExpiredAt, leaseMs, lifetimeClaimMs } from "../../lease/lease.js";
import type { Heartbeat, HeartbeatAcks } from "../../membership/heartbeat.js";
import { actingView } from "../../membership/membership.js";
import { memberNames, type View } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import { sameViewId } from "../../model/view-id.js";
import { isQuorate } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import type { HeartbeatAckState, PeerAck } from "./state.js";
import { witnessLeaseRemainingMs } from "./witness-client.js";
import { setQuorumState, setQuorumStateUntracked } from "./writer.js";

/** How long the send time of a heartbeat is kept, in token timeouts. Longer than any lease lasts. */
const SEND_TIME_RETENTION_TOKENS = 3;

/**
 * Records the send time of the heartbeat with this sequence number, and returns the acknowledgements that it carries.
 */
export function buildHeartbeatAcks(
  context: StepContext,
  sequence: number,
  flags: Pick<HeartbeatAcks, "watchdogArmed" | "claimMs">,
): HeartbeatAcks {
  const { heartbeatAcks } = context.state.quorum;
  const { membership, settings } = context.state;
  const keepSince = context.now.mono - SEND_TIME_RETENTION_TOKENS * settings.tokenMs;
  updateAcks(context, {
    sent: [...heartbeatAcks.sent.filter(({ at }) => at >= keepSince), { number: sequence, at: context.now.mono }],
  });
  const ackedSequences = membership.reachable.map(({ node, incarnation }) => {
    const peer = heartbeatAcks.peers[node];
    return peer?.incarnation === incarnation ? peer.number : 0;
  });
  const quorateMs = witnessLeaseRemainingMs(context);
  return {
    ...flags,
    quorate: isQuorate(context.state),
    numbers: ackedSequences,
    ...(quorateMs === undefined ? {} : { quorateMs }),
  };
}

export function recordHeartbeatAcks(context: StepContext, from: NodeName, heartbeat: Heartbeat): void {
  const { heartbeatAcks } = context.state.quorum;
  const { acks, incarnation, number: sequence } = heartbeat;
  const previous = heartbeatAcks.peers[from];
  if (
    previous &&
    (incarnation < previous.incarnation || (incarnation === previous.incarnation && sequence <= previous.number))
  )
    return;
  const acknowledgedSentAt = acknowledgedSendTime(context.state, heartbeat);
  // A peer that has no leased resource yet sends no claim.
  const claimMs = acks?.claimMs ?? lifetimeClaimMs(leaseMs(context.state.timing.maxMs));
  const peer: PeerAck = {
    incarnation,
    number: sequence,
    watchdogArmed: acks?.watchdogArmed ?? false,
    view: heartbeat.inView ? heartbeat.view : undefined,
    quorate: acks?.quorate ?? false,
    quorateMs: acks?.quorateMs,
    claimEndsAt: Math.max(
      claimExpiredAt(context.now.mono, claimMs),
      unreplacedClaimEnd(context.state, from, heartbeat),
    ),
    claimMs,
    claimSentAt: Math.max(
      previous?.claimSentAt ?? Number.NEGATIVE_INFINITY,
      isInViewWithoutSelf(context.state, heartbeat) ? Number.NEGATIVE_INFINITY : acknowledgedSentAt,
    ),
    acknowledgedSentAt,
  };
  const updated = { ...heartbeatAcks, peers: { ...heartbeatAcks.peers, [from]: peer } };
  if (previous && isSameAckState(previous, peer)) setQuorumStateUntracked(context, { heartbeatAcks: updated });
  else setQuorumState(context, { heartbeatAcks: updated });
}

/** Monotonic time at which the peer's claim ends. An earlier daemon on this node may have acknowledged a long one. */
export function peerClaimEnd({ quorum: { heartbeatAcks }, startedAt, timing }: NodeState, peer: NodeName): number {
  return heartbeatAcks.peers[peer]?.claimEndsAt ?? forgottenClaimsExpiredAt(startedAt, timing.maxMs);
}

/**
 * Counts the members' claims from now. Called when a joint configuration ends: a member may have renewed its lease with
 * a quorum of the old configuration, which need not share a node with a quorum of the new one.
 */
export function restartMemberClaims(context: StepContext): void {
  const { heartbeatAcks } = context.state.quorum;
  const { membership } = context.state;
  const peers = { ...heartbeatAcks.peers };
  for (const node of memberNames(membership.view)) {
    const peer = peers[node];
    if (!peer) continue;
    peers[node] = { ...peer, claimEndsAt: Math.max(peer.claimEndsAt, claimExpiredAt(context.now.mono, peer.claimMs)) };
  }
  updateAcks(context, { peers });
}

/** A claim replaces the earlier ones, provided that it was sent after this daemon started. */
function unreplacedClaimEnd(state: NodeState, from: NodeName, { reachable }: Heartbeat): number {
  const { self, incarnation } = state.settings;
  const isRecent = reachable.some((member) => member.node === self && member.incarnation === incarnation);
  return isRecent ? Number.NEGATIVE_INFINITY : peerClaimEnd(state, from);
}

/**
 * Whether the peer may have told the DC of its view when this node's claim ends. A peer that is between views reports
 * what it has acknowledged when it joins the next one.
 */
function isInViewWithoutSelf({ membership: { view, attempt } }: NodeState, heartbeat: Heartbeat): boolean {
  if (!heartbeat.inView || sameViewId(heartbeat.view, view?.id)) return false;
  return attempt.kind === "none" || !sameViewId(heartbeat.view, attempt.view.id);
}

/** Whether at most the lease times differ. That needs no reconciliation before this node's next heartbeat. */
function isSameAckState(before: PeerAck, after: PeerAck): boolean {
  return (
    before.incarnation === after.incarnation &&
    before.watchdogArmed === after.watchdogArmed &&
    before.quorate === after.quorate &&
    sameViewId(before.view, after.view)
  );
}

function acknowledgedSendTime(
  { settings, quorum: { heartbeatAcks } }: NodeState,
  { reachable, acks }: Heartbeat,
): number {
  const index = reachable.findIndex(({ node, incarnation }) => {
    return node === settings.self && incarnation === settings.incarnation;
  });
  const sequence = acks?.numbers[index] ?? 0;
  return heartbeatAcks.sent.findLast((sent) => sent.number === sequence)?.at ?? Number.NEGATIVE_INFINITY;
}

/**
 * The start of the lease: the monotonic send time of the newest heartbeat that every member of the view has
 * acknowledged. -Infinity if some member has acknowledged none.
 */
export function membershipLeaseStart({ state, now }: StepContext, view: View): number {
  let leaseStart = now.mono;
  for (const { node, incarnation } of view.members) {
    if (node === state.settings.self) continue;
    const peer = state.quorum.heartbeatAcks.peers[node];
    const isInSameView = peer?.incarnation === incarnation && sameViewId(peer.view, view.id);
    leaseStart = Math.min(leaseStart, isInSameView ? peer.acknowledgedSentAt : Number.NEGATIVE_INFINITY);
  }
  return leaseStart;
}

/** Also checks the DC's latest heartbeat, because the status broadcast that reports a loss of quorum may be delayed. */
export function isQuorumConfirmedByDc({ state, self }: StepContext, { id }: View): boolean {
  return isQuorate(state) && (id.node === self || state.quorum.heartbeatAcks.peers[id.node]?.quorate === true);
}

/**
 * Monotonic time until which the view is certain to be quorate, given that witness votes expire. Infinity if the
 * members have quorum without the witness; -Infinity without quorum.
 */
export function quorateUntil(context: StepContext): number {
  const view = actingView(context.state.membership);
  if (!view || !isQuorumConfirmedByDc(context, view)) return Number.NEGATIVE_INFINITY;
  if (view.id.node === context.self)
    return context.now.mono + (witnessLeaseRemainingMs(context) ?? Number.POSITIVE_INFINITY);
  const { acknowledgedSentAt = Number.NEGATIVE_INFINITY, quorateMs } =
    context.state.quorum.heartbeatAcks.peers[view.id.node] ?? {};
  return quorateMs === undefined ? Number.POSITIVE_INFINITY : acknowledgedSentAt + quorateMs;
}

function updateAcks(context: StepContext, changes: Partial<HeartbeatAckState>): void {
  setQuorumState(context, { heartbeatAcks: { ...context.state.quorum.heartbeatAcks, ...changes } });
}
