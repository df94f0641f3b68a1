/** Determines until when the acknowledgements of this node's claims let it hold leased addresses. */

import { actingView } from "../../membership/membership.js";
import type { NodeName } from "../../model/names.js";
import { evaluateQuorum } from "../../quorum/quorum.js";
import { currentMembershipConfig, newestRevision } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { acknowledgedClaimEnd } from "./claims.js";
import { membershipLeaseStart, quorateUntil } from "./membership-lease.js";
import { isWitnessBeingReplaced } from "./witness-client.js";

/**
 * The end of the newest claim that a quorum of votes has acknowledged, in whatever views. It can prolong a running
 * lease, but not begin one: after a gap, the address may have been started elsewhere.
 */
export function quorumClaimEnd({ state, self, now }: StepContext): number {
  const { heartbeatAcks, witness } = state.quorum;
  const { membership } = state;
  const peers = Object.entries(heartbeatAcks.peers);
  const witnessSentAt = (isWitnessBeingReplaced(state) ? undefined : witness.claimSentAt) ?? Number.NEGATIVE_INFINITY;
  const configs = { config: currentMembershipConfig(state), previousConfig: newestRevision(state).previousMembership };
  const hasQuorum = (sentAt: number) => {
    const members: NodeName[] = [self, ...peers.flatMap(([node, peer]) => (peer.claimSentAt >= sentAt ? node : []))];
    const witnessVotes = witnessSentAt >= sentAt ? Number.POSITIVE_INFINITY : 0;
    return evaluateQuorum({ ...configs, members, allSeen: membership.allSeen, witnessVotes }).quorate;
  };
  const sendTimes = [now.mono, witnessSentAt, ...peers.map(([, peer]) => peer.claimSentAt)].filter(Number.isFinite);
  const sentAt = sendTimes.sort((a, b) => b - a).find(hasQuorum);
  return acknowledgedClaimEnd(state, sentAt ?? Number.NEGATIVE_INFINITY);
}

/**
 * The end of the newest claim that every member of this node's quorate view has acknowledged in that view. While it
 * runs, no later view has taken over an address.
 */
export function viewClaimEnd(context: StepContext): number {
  const view = actingView(context.state.membership);
  if (!view) return Number.NEGATIVE_INFINITY;
  return Math.min(acknowledgedClaimEnd(context.state, membershipLeaseStart(context, view)), quorateUntil(context));
}
