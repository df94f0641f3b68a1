/** Collects the claims of absent nodes at the join, and publishes their expiry in the status (cluster/lease/takeover.ts). */

import { peerClaimEnd } from "../../cluster/lease/acks.js";
import { absentNodes, type LastSeen, leaseStatus, mergeClaimEnds } from "../../cluster/lease/takeover.js";
import { leaseExpiredAt } from "../../cluster/lease/timing.js";
import { memberNames } from "../../cluster/membership/view.js";
import { cause } from "../../model/trace.js";
import { isInMaintenance } from "../context/queries.js";
import { witnessClaimsEndAt } from "../quorum/witness-client.js";
import { changeStatus } from "../replication/broadcast.js";
import { usesLeases } from "./addresses.js";
import type { DcState, NodeState, StepContext } from "./state.js";
import { setLeasesDcState } from "./writer.js";

const REJOIN_TOKENS = 2;

/** Returns the remaining time of each peer's claim, for the join report. */
export function lastSeenReports({ state, now }: StepContext): readonly LastSeen[] {
  if (!usesLeases(state)) return [];
  return state.membership.roster.others.map((node) => ({
    node,
    claimLeftMs: Math.ceil(peerClaimEnd(state.leases.acks, node, state) - now.mono),
  }));
}

export function mergeLastSeenReports(context: StepContext, reports: readonly LastSeen[]): void {
  if (reports.length === 0) return;
  setLeasesDcState(context, { claimEndsAt: mergeClaimEnds(context.dc.leases.claimEndsAt, reports, context.now.mono) });
}

/** Publishes changes of the lease status. Called after every step of a DC whose view is ready. */
export function updateLeaseStatus(context: StepContext): void {
  const { state, dc, now } = context;
  const expiresAt = leaseExpiryTime(state, dc);
  const status =
    expiresAt === undefined ? undefined : leaseStatus(state.status.leases, expiresAt, mayExpire(state, dc), now);
  if (status === state.status.leases) return;
  changeStatus(context, [{ kind: "leases", ...(status && { status }) }], { kind: "nothing" });
  if (!status?.expired) return;
  const nodes = absentNodes(state.status, dc.view);
  context.abortTransition(cause("leases-expired", [nodes], `address leases of ${nodes.join(", ")} expired`));
}

/**
 * Returns whether the DC may declare the absent nodes' leases expired once their time is up. An absent node may have
 * completed a pending change and ended a lease. A node that has been granted its shutdown renews its leases for as long
 * as it is in the view.
 */
function mayExpire({ status }: NodeState, dc: DcState): boolean {
  if (dc.quorum.quorateSince === undefined) return false;
  if (dc.replication.revision.pending && !status.leases?.expired) return false;
  return !absentNodes(status, dc.view).some((node) => memberNames(dc.view).includes(node));
}

/** Returns the monotonic time at which the leases expire, or Infinity if the DC is not waiting for that. */
export function leaseExpiryDeadline(state: NodeState, dc: DcState): number {
  const isAwaited = state.status.leases?.expired === false && dc.phase === "ready" && mayExpire(state, dc);
  return isAwaited ? (leaseExpiryTime(state, dc) ?? Number.NEGATIVE_INFINITY) : Number.POSITIVE_INFINITY;
}

/**
 * Returns the monotonic time by which every absent node has certainly lost its leases; undefined if none can hold one.
 * For a node without a reported claim, such as one added since the join, the time counts from the installation of the
 * view.
 */
function leaseExpiryTime(state: NodeState, dc: DcState): number | undefined {
  const absent = usesLeases(state) ? absentNodes(state.status, dc.view) : [];
  const ends = absent.map((node) => dc.leases.claimEndsAt[node] ?? leaseExpiredAt(dc.installedAt, state.timing.maxMs));
  return ends.length === 0 ? undefined : Math.max(...ends, witnessClaimsEndAt(state), rejoinDeadline(state, dc));
}

/**
 * Returns the monotonic time until which a lost holder in maintenance may rejoin and keep its address; -Infinity
 * without one. After an outage of the whole network, the other nodes may regain quorum a moment before they hear the
 * holder.
 */
function rejoinDeadline(state: NodeState, { quorum: { quorateSince } }: DcState): number {
  const { addressHolders = [], nodes } = state.status;
  if (quorateSince === undefined) return Number.NEGATIVE_INFINITY;
  const isAwaited = addressHolders.some(({ node }) => nodes[node]?.state === "lost" && isInMaintenance(state, node));
  return isAwaited ? quorateSince + REJOIN_TOKENS * state.timing.tokenMs : Number.NEGATIVE_INFINITY;
}
