/**
 * Detects stalls: periods in which the daemon was not scheduled, for example under load or in a paused VM.
 *
 * A stall is measured as the lateness of a step relative to the requested wake-up time. It is measured before every
 * input, so that a message that waited in a socket during the stall is not taken as current.
 *
 * A stall of more than a quarter of the token timeout is reported in heartbeats, the journal and the status. At more
 * than half of the token timeout, membership is told too, so that it does not mistake the pause for silent peers.
 */

import type { Heartbeat, Stall } from "../../cluster/membership/heartbeat.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { StallReport } from "../../protocol/client-api.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { NodeState, OwnStall, StepContext } from "./state.js";
import { setPeersState } from "./writer.js";

/** Thresholds, as fractions of the token timeout. */
const REPORT_THRESHOLD = 0.25;
const MEMBERSHIP_THRESHOLD = 0.5;

/** How long a stall is remembered and reported. */
const STALL_RETENTION_MS = 600_000;
/** Minimum interval between journal entries, unless a stall is twice as long as the last one recorded. */
const JOURNAL_INTERVAL_MS = 60_000;

/** Records a stall. Returns the lateness of this step in milliseconds if membership must be told, otherwise 0. */
export function measureStall(context: StepContext): Millis {
  const { wakeAt, settings } = context.state;
  const lateMs = context.now.mono - wakeAt;
  if (lateMs <= REPORT_THRESHOLD * settings.tokenMs) return 0;
  recordStall(context, lateMs);
  return lateMs > MEMBERSHIP_THRESHOLD * settings.tokenMs ? lateMs : 0;
}

function recordStall(context: StepContext, lateMs: Millis): void {
  const { mono, wall } = context.now;
  const stall: OwnStall = { lateMs: Math.round(lateMs), time: wall, at: mono };
  const own = [
    ...context.state.peers.stalls.own.filter((other) => other.lateMs > stall.lateMs && isRecent(other, mono)),
    stall,
  ];
  setPeersState(context, { stalls: { ...context.state.peers.stalls, own } });
}

function isRecent(stall: OwnStall, now: number): boolean {
  return now - stall.at < STALL_RETENTION_MS;
}

/** Records this step's stall in the journal. Call after membership has handled it. */
export function journalStall(context: StepContext): void {
  const { own, lastJournaled } = context.state.peers.stalls;
  const last = own.at(-1);
  if (last?.at !== context.now.mono) return;
  const isRateLimited =
    lastJournaled !== undefined &&
    last.at - lastJournaled.at < JOURNAL_INTERVAL_MS &&
    last.lateMs < 2 * lastJournaled.lateMs;
  if (isRateLimited) return;
  setPeersState(context, { stalls: { ...context.state.peers.stalls, lastJournaled: last } });
  const { tokenMs } = context.state.settings;
  const worst = own[0] ?? last;
  const suggestedTokenMs = suggestedToken(worst.lateMs, tokenMs);
  recordLocalEvent(context, { kind: "stall", lateMs: last.lateMs, tokenMs, suggestedTokenMs });
}

/** Returns this node's longest stall within the window. `now` is monotonic time. */
export function worstStall({ peers: { stalls } }: Pick<NodeState, "peers">, now: number): Stall | undefined {
  const worst = stalls.own.find((stall) => isRecent(stall, now));
  return worst && { lateMs: worst.lateMs, time: worst.time };
}

export function recordPeerStall(context: StepContext, from: NodeName, { stall }: Heartbeat): void {
  const { peers } = context.state.peers.stalls;
  if (peers[from]?.time === stall?.time && peers[from]?.lateMs === stall?.lateMs) return;
  const { [from]: _known, ...others } = peers;
  setPeersState(context, {
    stalls: { ...context.state.peers.stalls, peers: stall ? { ...others, [from]: stall } : others },
  });
}

/** Returns the longest recent stall of this node and of each peer, sorted by node name. */
export function stallReports(state: Pick<NodeState, "peers" | "settings" | "nodeIds" | "steppedAt">): StallReport[] {
  const { self, tokenMs } = state.settings;
  const own = worstStall(state, state.steppedAt);
  const stallsByNode: Readonly<Record<NodeName, Stall>> = {
    ...state.peers.stalls.peers,
    ...(own ? { [self]: own } : {}),
  };
  return sortedKeys(stallsByNode).flatMap((node) => {
    const stall = stallsByNode[node];
    if (!stall || !Object.hasOwn(state.nodeIds, node)) return [];
    return [{ node, ...stall, tokenMs, suggestedTokenMs: suggestedToken(stall.lateMs, tokenMs) }];
  });
}

/**
 * Suggests a token timeout of five times the longest stall. Such a stall then costs one of the five heartbeats per
 * token timeout, like a lost datagram, and is below the reporting threshold. The result is rounded up, and is never
 * less than the current timeout.
 */
export function suggestedToken(worstMs: Millis, tokenMs: Millis): Millis {
  const minimumMs = 5 * worstMs;
  const roundingMs = minimumMs < 1000 ? 100 : minimumMs < 10_000 ? 500 : 5000;
  return Math.max(tokenMs, Math.ceil(minimumMs / roundingMs) * roundingMs);
}
