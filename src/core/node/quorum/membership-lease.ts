/**
 * Vouching: a node proves to itself that it is wanted, by what the members of its view say in their heartbeats.
 *
 * In: heartbeats.   Out: since when, by this node's own clock, every member of its quorate view confirms it.
 * A heartbeat says of each peer the highest number of a heartbeat that came from it. What counts is when this node *sent* that one, so it
 * does not matter how long the answer was on its way; and only the word of a member that acts in the same view. From its promise of another
 * view on nobody vouches for anybody in this one.
 * What rests on it: watchdogs (fencer/watchdog.ts) and leases of addresses (executor/address-leases.ts). Where there is neither, heartbeats say nothing of it.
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

/** Tokens for which a heartbeat is remembered: longer than any proof counts. */
const REMEMBERED = 3;

/** What the heartbeat of that number says; undefined where nothing rests on it. */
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

/** Only the time of the proof is another: who acts on that does so with this node's own next heartbeat, if not before. */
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

/** Since when every member of the view confirms this node: the sending of the oldest heartbeat that one of them has heard last. */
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

/** The DC's word goes to all as a change of the status, which may be late: what its heartbeats say is not. */
export function isQuorateToDc({ state, self }: StepContext, { id }: View): boolean {
  return isQuorate(state) && (id.node === self || state.heartbeatAcks.peers[id.node]?.quorate === true);
}

/**
 * Until when the view is quorate for certain, by this node's clock: a witness lends its votes for a while only. Infinity where the
 * members alone have the quorum.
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
