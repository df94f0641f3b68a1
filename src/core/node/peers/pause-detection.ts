/**
 * Stalls: times at which this node was not run when it should have been, what came of them, and which token would bear them.
 *
 * In: how late each step is against the time at which it asked to be woken.   Out: membership learns of it before anything
 * else of the step is done; peers are told the worst of the last minutes in heartbeats, people by the journal and status.
 * What is late by more than a quarter of a token counts as a stall. By more than half a token, and membership must know: a
 * pause of this node is no silence of its peers.
 * Lateness is measured at every step, whatever its input: a message that waited in a socket is not believed before it.
 */

import type { Heartbeat, Stall } from "../../membership/heartbeat.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { StallReport } from "../../protocol/client-api.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { note } from "../journal/replication.js";
import type { OwnStall } from "./state.js";
import { setPeersState } from "./writer.js";

/** Parts of a token. */
const COUNTS = 0.25;
const DISTURBS = 0.5;

/** For so long the worst one is kept and told. */
const WINDOW_MS = 600_000;
/** Entries of the journal, unless one is twice as long as the last that was told there. */
const PAUSE_MS = 60_000;

/** Milliseconds by which this step is late, when membership must know of it; else 0. */
export function measureStall(context: StepContext): Millis {
  const { wakeAt, settings } = context.state;
  const lateMs = context.now.mono - wakeAt;
  if (lateMs <= COUNTS * settings.tokenMs) return 0;
  count(context, lateMs);
  return lateMs > DISTURBS * settings.tokenMs ? lateMs : 0;
}

function count(context: StepContext, lateMs: Millis): void {
  const { mono, wall } = context.now;
  const stall: OwnStall = { lateMs: Math.round(lateMs), time: wall, at: mono };
  const own = [
    ...context.state.stalls.own.filter((other) => other.lateMs > stall.lateMs && isRecent(other, mono)),
    stall,
  ];
  setPeersState(context, { stalls: { ...context.state.stalls, own } });
}

function isRecent(stall: OwnStall, now: number): boolean {
  return now - stall.at < WINDOW_MS;
}

/** After membership has drawn its conclusions. */
export function journalStall(context: StepContext): void {
  const { own, told } = context.state.stalls;
  const last = own.at(-1);
  if (last?.at !== context.now.mono) return;
  const soon = told !== undefined && last.at - told.at < PAUSE_MS && last.lateMs < 2 * told.lateMs;
  if (soon) return;
  setPeersState(context, { stalls: { ...context.state.stalls, told: last } });
  const { tokenMs } = context.state.settings;
  const worst = own[0] ?? last;
  const suggestedTokenMs = suggestedToken(worst.lateMs, tokenMs);
  note(context, { kind: "stall", lateMs: last.lateMs, tokenMs, suggestedTokenMs });
}

/** The worst one of the window, for the heartbeat. */
export function worstStall({ stalls }: Pick<NodeState, "stalls">, now: number): Stall | undefined {
  const worst = stalls.own.find((stall) => isRecent(stall, now));
  return worst && { lateMs: worst.lateMs, time: worst.time };
}

export function hearStall(context: StepContext, from: NodeName, { stall }: Heartbeat): void {
  const { peers } = context.state.stalls;
  if (peers[from]?.time === stall?.time && peers[from]?.lateMs === stall?.lateMs) return;
  const { [from]: _known, ...others } = peers;
  setPeersState(context, { stalls: { ...context.state.stalls, peers: stall ? { ...others, [from]: stall } : others } });
}

/** Of this node and its peers, by name. */
export function stallReports(state: Pick<NodeState, "stalls" | "settings" | "nodeIds" | "steppedAt">): StallReport[] {
  const { self, tokenMs } = state.settings;
  const own = worstStall(state, state.steppedAt);
  const all: Readonly<Record<NodeName, Stall>> = { ...state.stalls.peers, ...(own ? { [self]: own } : {}) };
  return sortedKeys(all).flatMap((node) => {
    const stall = all[node];
    if (!stall || !Object.hasOwn(state.nodeIds, node)) return [];
    return [{ node, ...stall, tokenMs, suggestedTokenMs: suggestedToken(stall.lateMs, tokenMs) }];
  });
}

/**
 * Five times the worst lateness: then a pause like it costs one of the five heartbeats of a token, as a lost datagram does,
 * and counts as a stall no longer. Rounded up to what a person would write; never less than the token in force.
 */
export function suggestedToken(worstMs: Millis, tokenMs: Millis): Millis {
  const enough = 5 * worstMs;
  const unit = enough < 1000 ? 100 : enough < 10_000 ? 500 : 5000;
  return Math.max(tokenMs, Math.ceil(enough / unit) * unit);
}
