/**
 * The membership lease: a node's proof, from heartbeat acknowledgements (cluster/lease/acks.ts), that it is still a member of a
 * quorate view.
 *
 * The watchdog (fencer/watchdog.ts) depends on this lease. An address lease begins with it, and is then renewed by a
 * quorum of acknowledgements. Clusters that use neither send no acknowledgements.
 */

import { generationOf } from "../../cib/revisions/revision.js";
import {
  acknowledgedByView,
  isAbsenceUnconfirmed,
  type PeerAck,
  recordAbsences,
  recordReceived,
  recordSent,
  restartClaims,
  unconfirmedAbsences,
} from "../../cluster/lease/acks.js";
import { currentClaimMs } from "../../cluster/lease/claims.js";
import type { Heartbeat, HeartbeatAcks } from "../../cluster/membership/heartbeat.js";
import { actingView } from "../../cluster/membership/membership.js";
import type { View } from "../../cluster/membership/view.js";
import type { NodeName } from "../../model/names.js";
import { sameViewId } from "../../model/view-id.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import { witnessLeaseRemainingMs } from "../quorum/witness-client.js";
import type { StepContext } from "./state.js";
import { setLeasesState, setLeasesStateUntracked } from "./writer.js";

/** Records the send time of the heartbeat with this number, and returns its acknowledgements and its claim. */
export function buildHeartbeatAcks(context: StepContext, number: number, watchdogArmed: boolean): HeartbeatAcks {
  const { state, now } = context;
  const { acks, holder } = state.leases;
  setLeasesStateUntracked(context, { acks: recordSent(acks, number, state.settings.tokenMs, now.mono) });
  const numbers = state.membership.reachable.map(({ node, incarnation }) => {
    const peer = acks.peers[node];
    return peer?.incarnation === incarnation ? peer.number : 0;
  });
  const quorateMs = witnessLeaseRemainingMs(context);
  const absences = unconfirmedAbsences(acks, state.membership.roster.others);
  return {
    watchdogArmed,
    ...(state.leases.extensionRecord === "stored" && { allowsExtension: true }),
    ...(absences.length > 0 && { absences }),
    ...(holder.leased.length > 0 && { claimMs: currentClaimMs(holder, now.mono) }),
    quorate: isQuorate(state),
    numbers,
    ...(quorateMs === undefined ? {} : { quorateMs }),
  };
}

export function recordHeartbeatAcks(context: StepContext, from: NodeName, heartbeat: Heartbeat): void {
  const before = context.state.leases.acks;
  const received = recordReceived(before, from, heartbeat, context.state, context.now.mono);
  // The views of an older generation yield to this node, so they are no evidence against its leases.
  const isOverruled = generationOf(heartbeat.revision) < generationOf(newestRevision(context.state).version);
  const acks = isOverruled ? { ...received, missedEpoch: before.missedEpoch } : received;
  // After the loss of the gate, the longer claim must be used before the short lease ends.
  const isUrgent = context.state.leases.holder.gate.kind === "failed";
  const isRoutine =
    !isUrgent && before.missedEpoch === acks.missedEpoch && onlyTimesDiffer(before.peers[from], acks.peers[from]);
  (isRoutine ? setLeasesStateUntracked : setLeasesState)(context, { acks });
  // Until now the peer may have answered for an address that has moved here.
  if (isAbsenceUnconfirmed(before, from) && !isAbsenceUnconfirmed(acks, from)) context.emit({ kind: "network-healed" });
}

/** Notes the nodes that are missing from this node's quorate view, because its DC may take over their addresses. */
export function trackAbsences(context: StepContext): void {
  const { state, now } = context;
  const view = actingView(state.membership);
  if (!view || state.leases.holder.leased.length === 0 || !isQuorate(state)) return;
  const acks = recordAbsences(state.leases.acks, view, state.membership.roster.others, now.mono);
  if (acks !== state.leases.acks) setLeasesState(context, { acks });
}

/**
 * Returns whether two acknowledgements differ at most in their times. Such a change needs no reconciliation before this
 * node's next heartbeat.
 */
function onlyTimesDiffer(before: PeerAck | undefined, after: PeerAck | undefined): boolean {
  return (
    before?.incarnation === after?.incarnation &&
    before?.watchdogArmed === after?.watchdogArmed &&
    before?.allowsExtension === after?.allowsExtension &&
    before?.quorate === after?.quorate &&
    sameViewId(before?.view, after?.view)
  );
}

/**
 * Counts the members' claims from now. Called when a joint configuration ends: a member may have renewed its lease with
 * a quorum of the old configuration, which need not share a node with a quorum of the new one.
 */
export function restartMemberClaims(context: StepContext): void {
  const { leases, membership } = context.state;
  setLeasesState(context, { acks: restartClaims(leases.acks, membership.view, context.now.mono) });
}

/**
 * Forgets the views that this node has missed. Forced quorum outranks them, although their epochs may be higher than
 * its own.
 */
export function forgetMissedViews(context: StepContext): void {
  setLeasesState(context, { acks: { ...context.state.leases.acks, missedEpoch: 0 } });
}

/**
 * Returns the monotonic time at which the lease starts, or -Infinity if some member has acknowledged no heartbeat in
 * this view.
 */
export function membershipLeaseStart({ state, self, now }: StepContext, view: View): number {
  return acknowledgedByView(state.leases.acks, view, self, now.mono);
}

/**
 * Returns whether both the status and the DC's latest heartbeat show quorum. The status broadcast that reports a loss
 * of quorum may be delayed.
 */
export function isQuorumConfirmedByDc({ state, self }: StepContext, { id }: View): boolean {
  return isQuorate(state) && (id.node === self || state.leases.acks.peers[id.node]?.quorate === true);
}

/**
 * Returns the monotonic time until which the view is certain to be quorate, given that witness votes expire. It is
 * Infinity if the members have quorum without the witness, and -Infinity without quorum.
 */
export function quorateUntil(context: StepContext): number {
  const view = actingView(context.state.membership);
  if (!view || !isQuorumConfirmedByDc(context, view)) return Number.NEGATIVE_INFINITY;
  if (view.id.node === context.self)
    return context.now.mono + (witnessLeaseRemainingMs(context) ?? Number.POSITIVE_INFINITY);
  const { acknowledgedSentAt = Number.NEGATIVE_INFINITY, quorateMs } =
    context.state.leases.acks.peers[view.id.node] ?? {};
  return quorateMs === undefined ? Number.POSITIVE_INFINITY : acknowledgedSentAt + quorateMs;
}
