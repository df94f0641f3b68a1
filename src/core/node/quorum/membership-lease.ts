/**
 * The membership lease: a node's proof, from heartbeat acknowledgements, that it is still a member of a quorate view.
 *
 * Each heartbeat echoes the highest heartbeat number received from each peer. The lease counts from the time at which
 * this node *sent* the acknowledged heartbeat, on its own clock, so a delayed acknowledgement cannot extend it.
 *
 * Only acknowledgements from members that are active in the same view count. Once a node has promised to join another
 * view, its acknowledgements no longer count for the old one.
 *
 * The watchdog (fencer/watchdog.ts) and address leases (executor/address-leases.ts) depend on this lease. Clusters that
 * use neither send no acknowledgements.
 */

import type { Heartbeat, HeartbeatAcks } from "../../membership/heartbeat.js";
import { actingView } from "../../membership/membership.js";
import type { View } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import { sameViewId } from "../../model/view-id.js";
import { isQuorate } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import type { Voucher, VouchingState } from "./state.js";
import { votesLeft } from "./witness-client.js";
import { setQuorumState, untrackedQuorumState } from "./writer.js";

/** How long the send time of a heartbeat is kept, in token timeouts. Longer than any lease lasts. */
const REMEMBERED = 3;

/** Records the send time of heartbeat `number`, and returns the acknowledgements that it carries. */
export function watchWord(context: StepContext, number: number, watchdogArmed: boolean): HeartbeatAcks {
  const { heartbeatAcks, membership, settings } = context.state;
  const since = context.now.mono - REMEMBERED * settings.tokenMs;
  set(context, { sent: [...heartbeatAcks.sent.filter(({ at }) => at >= since), { number, at: context.now.mono }] });
  const numbers = membership.reachable.map(({ node, incarnation }) => {
    const peer = heartbeatAcks.peers[node];
    return peer?.incarnation === incarnation ? peer.number : 0;
  });
  const quorateMs = votesLeft(context);
  return {
    watchdogArmed,
    quorate: isQuorate(context.state),
    numbers,
    ...(quorateMs === undefined ? {} : { quorateMs }),
  };
}

export function hearWatch(context: StepContext, from: NodeName, heartbeat: Heartbeat): void {
  const { heartbeatAcks } = context.state;
  const { acks: watch, incarnation, number } = heartbeat;
  const known = heartbeatAcks.peers[from];
  if (known && (incarnation < known.incarnation || (incarnation === known.incarnation && number <= known.number)))
    return;
  const peer: Voucher = {
    incarnation,
    number,
    fed: watch?.watchdogArmed ?? false,
    view: heartbeat.inView ? heartbeat.view : undefined,
    quorate: watch?.quorate ?? false,
    quorateMs: watch?.quorateMs,
    provesAt: provenBy(context.state, heartbeat),
  };
  const heard = { ...heartbeatAcks, peers: { ...heartbeatAcks.peers, [from]: peer } };
  if (known && saysTheSame(known, peer)) untrackedQuorumState(context).heartbeatAcks = heard;
  else setQuorumState(context, { heartbeatAcks: heard });
}

/** Whether at most the lease times differ. That needs no reconciliation before this node's next heartbeat. */
function saysTheSame(before: Voucher, now: Voucher): boolean {
  return (
    before.incarnation === now.incarnation &&
    before.fed === now.fed &&
    before.quorate === now.quorate &&
    sameViewId(before.view, now.view)
  );
}

function provenBy({ settings, heartbeatAcks }: NodeState, { reachable: heard, acks: watch }: Heartbeat): number {
  const place = heard.findIndex(({ node, incarnation }) => {
    return node === settings.self && incarnation === settings.incarnation;
  });
  const number = watch?.numbers[place] ?? 0;
  return heartbeatAcks.sent.findLast((sent) => sent.number === number)?.at ?? Number.NEGATIVE_INFINITY;
}

/**
 * The start of the lease: the monotonic send time of the newest heartbeat that every member of the view has
 * acknowledged. -Infinity if some member has acknowledged none.
 */
export function vouchedSince({ state, now }: StepContext, view: View): number {
  let since = now.mono;
  for (const { node, incarnation } of view.members) {
    if (node === state.settings.self) continue;
    const peer = state.heartbeatAcks.peers[node];
    const vouches = peer?.incarnation === incarnation && sameViewId(peer.view, view.id);
    since = Math.min(since, vouches ? peer.provesAt : Number.NEGATIVE_INFINITY);
  }
  return since;
}

/** Also checks the DC's latest heartbeat, because the status broadcast that reports a loss of quorum may be delayed. */
export function isQuorateToDc({ state, self }: StepContext, { id }: View): boolean {
  return isQuorate(state) && (id.node === self || state.heartbeatAcks.peers[id.node]?.quorate === true);
}

/**
 * Monotonic time until which the view is certain to be quorate, given that witness votes expire. Infinity if the
 * members have quorum without the witness; -Infinity without quorum.
 */
export function quorateUntil(context: StepContext): number {
  const view = actingView(context.state.membership);
  if (!view || !isQuorateToDc(context, view)) return Number.NEGATIVE_INFINITY;
  if (view.id.node === context.self) return context.now.mono + (votesLeft(context) ?? Number.POSITIVE_INFINITY);
  const { provesAt = Number.NEGATIVE_INFINITY, quorateMs } = context.state.heartbeatAcks.peers[view.id.node] ?? {};
  return quorateMs === undefined ? Number.POSITIVE_INFINITY : provesAt + quorateMs;
}

function set(context: StepContext, changes: Partial<VouchingState>): void {
  setQuorumState(context, { heartbeatAcks: { ...context.state.heartbeatAcks, ...changes } });
}
