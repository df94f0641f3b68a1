/**
 * Determines when the leases of unreachable nodes have expired, after which the DC may start leased addresses elsewhere
 * without fencing. docs/internals/safety.md has the safety argument.
 *
 * The expiry follows from the last claim that any member, or the witness, received from each node outside the view. It
 * is published as `leases` in the status.
 *
 * Never: leases are declared expired without quorum. With `two_node` both partitions have quorum, so leases are not
 * used.
 */

import type { LeaseStatus } from "../../cib/status.js";
import { claimExpiredAt, leaseExpiredAt } from "../../lease/lease.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import type { LastSeen } from "../../protocol/peer-messages.js";
import type { DcState, NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { usesLeases } from "../executor/address-leases.js";
import { peerClaimEnd } from "../quorum/membership-lease.js";
import { witnessClaimsEndAt } from "../quorum/witness-client.js";
import { changeStatus } from "../replication/broadcast.js";
import { setFencerDcState } from "./writer.js";

/** A smaller change of the expiry time is attributed to clock drift and is not published. */
const DRIFT_TOLERANCE_MS = 100;

/** Returns the remaining time of each peer's claim, for the join report. */
export function lastSeenReports({ state, now }: StepContext): readonly LastSeen[] {
  if (!usesLeases(state)) return [];
  return state.membership.roster.others.map((node) => {
    const claimLeftMs = Math.ceil(peerClaimEnd(state, node) - now.mono);
    return { node, claimLeftMs };
  });
}

export function mergeLastSeenReports(context: StepContext, reports: readonly LastSeen[]): void {
  if (reports.length === 0) return;
  const { mono } = context.now;
  const claimEndsAt = { ...context.dc.fencer.claimEndsAt };
  for (const { node, claimLeftMs } of reports) {
    const endsAt = Math.max(mono + claimLeftMs, claimExpiredAt(mono, claimLeftMs));
    claimEndsAt[node] = Math.max(claimEndsAt[node] ?? Number.NEGATIVE_INFINITY, endsAt);
  }
  setFencerDcState(context, { claimEndsAt });
}

/** Publishes changes of the lease status. Called after every step of a DC whose view is ready. */
export function updateLeaseStatus(context: StepContext): void {
  const previousStatus = context.state.status.leases;
  const leaseStatus = computeLeaseStatus(context);
  if (previousStatus?.expired === leaseStatus?.expired && previousStatus?.until === leaseStatus?.until) return;
  changeStatus(context, [{ kind: "leases", ...(leaseStatus ? { status: leaseStatus } : {}) }], { kind: "nothing" });
  if (!leaseStatus?.expired) return;
  const nodes = absentNodes(context.state, context.dc);
  context.abortTransition(cause("leases-expired", [nodes], `address leases of ${nodes.join(", ")} expired`));
}

/** Returns undefined if no node outside the view can hold a lease. */
function computeLeaseStatus({ state, dc, now }: StepContext): LeaseStatus | undefined {
  const expiresAt = leaseExpiryTime(state, dc);
  if (expiresAt === Number.NEGATIVE_INFINITY) return undefined;
  const hasExpired = expiresAt <= now.mono && dc.quorum.quorateSince !== undefined;
  const until = Math.round(now.wall + expiresAt - now.mono);
  const published = state.status.leases?.until;
  return {
    expired: hasExpired,
    until: published !== undefined && Math.abs(published - until) < DRIFT_TOLERANCE_MS ? published : until,
  };
}

/** Monotonic time at which the leases expire; Infinity if the DC is not waiting for that. */
export function leaseExpiryDeadline(state: NodeState, dc: DcState): number {
  const isAwaited =
    state.status.leases?.expired === false && dc.quorum.quorateSince !== undefined && dc.phase === "ready";
  return isAwaited ? leaseExpiryTime(state, dc) : Number.POSITIVE_INFINITY;
}

/**
 * Returns the monotonic time by which every absent node has certainly lost its leases. For a node without a reported
 * claim, such as one added since the join, the time counts from the installation of the view.
 */
function leaseExpiryTime(state: NodeState, dc: DcState): number {
  if (!usesLeases(state)) return Number.NEGATIVE_INFINITY;
  const expiryTimes = absentNodes(state, dc).map(
    (node) => dc.fencer.claimEndsAt[node] ?? leaseExpiredAt(dc.installedAt, state.timing.maxMs),
  );
  return expiryTimes.length === 0 ? Number.NEGATIVE_INFINITY : Math.max(...expiryTimes, witnessClaimsEndAt(state));
}

/** Returns the nodes that are neither members nor known to be down. */
function absentNodes({ status }: NodeState, { view }: DcState): readonly NodeName[] {
  return sortedKeys(status.nodes).filter((node) => {
    const isKnownDown = ["fenced", "left"].includes(status.nodes[node]?.state ?? "unseen");
    return !isKnownDown && !view.members.some((member) => member.node === node);
  });
}
