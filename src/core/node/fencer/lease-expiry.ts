/**
 * The end of other nodes' leases: from when on the DC may give leased addresses to somebody else, although the nodes that could hold them
 * were not reached (lease/lease.ts says why).
 *
 * In: when each member last heard each node outside of the view.   Out: `leases` in the status: over, or until when they may run.
 * Never: over without quorum. With `two_node`, whose quorum both halves of a split have, nobody counts on leases.
 */

import type { LeaseStatus } from "../../cib/status.js";
import { leaseExpiredAt } from "../../lease/lease.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import type { LastSeen } from "../../protocol/peer-messages.js";
import type { DcState, NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { holdsLeases } from "../executor/address-leases.js";
import { changeStatus } from "../replication/broadcast.js";
import { setFencerDcState } from "./writer.js";

/** By which an end may seem to move because two clocks drift: it is not said anew for that. */
const DRIFT_MS = 100;

/** For the DC of a new view. Of what it confirmed before its start a daemon knows nothing, so that is when it heard everybody last. */
export function lastHeard({ state, now }: StepContext): readonly LastSeen[] {
  if (!holdsLeases(state)) return [];
  const { membership, startedAt } = state;
  return membership.roster.others.map((node) => {
    const heardAt = Math.max(startedAt, membership.lastHeartbeatAt[membership.roster.ranks[node] ?? -1] ?? startedAt);
    return { node, agoMs: Math.max(0, Math.floor(now.mono - heardAt)) };
  });
}

export function takeLastHeard(context: StepContext, reports: readonly LastSeen[]): void {
  if (reports.length === 0) return;
  const heardAt = { ...context.dc.lastHeartbeatAt };
  for (const { node, agoMs } of reports) {
    heardAt[node] = Math.max(heardAt[node] ?? Number.NEGATIVE_INFINITY, context.now.mono - agoMs);
  }
  setFencerDcState(context, { lastHeartbeatAt: heardAt });
}

/** After every step of a DC whose view is ready. */
export function tendLeaseEnd(context: StepContext): void {
  const before = context.state.status.leases;
  const word = judge(context);
  if (before?.over === word?.over && before?.until === word?.until) return;
  changeStatus(context, [{ kind: "leases", ...(word ? { status: word } : {}) }], { kind: "nothing" });
  if (!word?.over) return;
  const nodes = outsiders(context.state, context.dc);
  context.abortTransition(cause("leases-expired", [nodes], `the leases of ${nodes.join(" and ")} have run out`));
}

/** Undefined where nobody but the members could hold any. */
function judge({ state, dc, now }: StepContext): LeaseStatus | undefined {
  const end = leaseEnd(state, dc);
  if (end === Number.NEGATIVE_INFINITY) return undefined;
  const over = end <= now.mono && dc.quorateSince !== undefined;
  const until = Math.round(now.wall + end - now.mono);
  const said = state.status.leases?.until;
  return { over, until: said !== undefined && Math.abs(said - until) < DRIFT_MS ? said : until };
}

/** Monotonic time at which a DC has to look again. */
export function leaseEndDeadline(state: NodeState, dc: DcState): number {
  const isAwaited = state.status.leases?.over === false && dc.quorateSince !== undefined && dc.phase === "ready";
  return isAwaited ? leaseEnd(state, dc) : Number.POSITIVE_INFINITY;
}

/** When the last of those outside of the view has lost its leases for certain. A node that was added since counts as heard until then. */
function leaseEnd(state: NodeState, dc: DcState): number {
  if (!holdsLeases(state)) return Number.NEGATIVE_INFINITY;
  const ends = outsiders(state, dc).map((node) =>
    leaseExpiredAt(dc.lastHeartbeatAt[node] ?? dc.installedAt, state.settings.tokenMs),
  );
  return Math.max(...ends);
}

/** Whoever is neither a member nor known to be off. */
function outsiders({ status }: NodeState, { view }: DcState): readonly NodeName[] {
  return sortedKeys(status.nodes).filter((node) => {
    const isOff = ["fenced", "left"].includes(status.nodes[node]?.state ?? "unseen");
    return !isOff && !view.members.some((member) => member.node === node);
  });
}
