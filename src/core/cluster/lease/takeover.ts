/**
 * Decides when the leases of unreachable nodes have expired, after which the DC may start leased addresses elsewhere
 * without fencing. docs/internals/safety.md has the safety argument.
 *
 * The expiry follows from the last claim that any member, or the witness, received from each node outside the view.
 *
 * Never: leases are declared expired without quorum.
 */
import { type ClusterStatus, isDown, type LeaseStatus } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import { memberNames, type View } from "../membership/view.js";

/** Monotonic time at which the last claim that any member received from each node ends. */
export type ClaimEnds = Readonly<Record<NodeName, Millis>>;

/** A member's report on a peer, when it joins a view. */
export interface LastSeen {
  readonly node: NodeName;
  /** Whole milliseconds until the node's last claim ends, including the allowance for drift. Negative if it has ended. */
  readonly claimLeftMs: Millis;
}

/** A smaller change of the expiry time is attributed to clock drift and is not published. */
const DRIFT_TOLERANCE_MS = 100;

export function mergeClaimEnds(before: ClaimEnds, reports: readonly LastSeen[], now: Millis): ClaimEnds {
  const ends = { ...before };
  for (const { node, claimLeftMs } of reports)
    ends[node] = Math.max(ends[node] ?? Number.NEGATIVE_INFINITY, now + claimLeftMs);
  return ends;
}

/**
 * Returns the nodes that may hold a lease that the DC cannot end: they are outside the view or leaving it, and not
 * known to be down.
 */
export function absentNodes({ nodes }: ClusterStatus, view: View): readonly NodeName[] {
  const isAbsent = (node: NodeName) => !memberNames(view).includes(node) || nodes[node]?.state === "left";
  return sortedKeys(nodes).filter((node) => isAbsent(node) && !isDown(nodes[node]));
}

/**
 * Returns the status to publish for leases that expire at the monotonic time `expiresAt`. This is `published` itself if
 * that is still accurate.
 */
export function leaseStatus(
  published: LeaseStatus | undefined,
  expiresAt: Millis,
  mayExpire: boolean,
  now: Now,
): LeaseStatus {
  const expired = mayExpire && expiresAt <= now.mono;
  const until = Math.round(now.wall + expiresAt - now.mono);
  if (!published || Math.abs(published.until - until) >= DRIFT_TOLERANCE_MS) return { expired, until };
  return published.expired === expired ? published : { expired, until: published.until };
}
