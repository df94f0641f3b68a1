/**
 * Decides when a holder whose calls make no progress lets another node try. The nodes report the numbers of the turns that
 * have run out on them, so neither a move nor a change of DC resets the count. Each turn is twice as long as the last.
 *
 * Never: a turn runs out while the source of a move or an outside server has the clients, or while the address probe
 * passes; it runs out before `switch_time`, unless the provider has refused the call.
 */
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { hasOwner } from "./access.js";
import { isBlind, isServedUnnamed, waitOf } from "./phases.js";
import { isContested } from "./repairs.js";
import type { Facts, Reconciler, Tenure, Turn } from "./state.js";

/**
 * The first turn outlasts a call that hangs, and the time that the standbys need to notice a general outage. The next node
 * still serves within a minute. A refused call has no effect to wait for.
 */
const FIRST_TURN_MS = { pending: 40_000, refused: 30_000 };
/** How long the node remembers what a call has shown, if no later call disproves it. */
export const MEMORY_MS: Millis = 300_000;

/** Returns the time that the holder's present turn lasts. */
export function turnMs({ access, tenure }: Reconciler, { switchMs }: Facts): Millis {
  const isRefused = access.denial?.access.kind === "refused" && !tenure?.assignments.attempt?.isAccepted;
  const firstMs = isRefused ? FIRST_TURN_MS.refused : Math.max(FIRST_TURN_MS.pending, switchMs);
  return firstMs * 2 ** (tenure?.turn.earlier ?? 0);
}

/** Returns when the holder's turn runs out, or Infinity if none is running. */
export function turnEndsAt(state: Reconciler, facts: Facts): number {
  return (state.tenure?.turn.since ?? Infinity) + turnMs(state, facts);
}

/** Returns whether the holder's turn has run out, and clients are still not served. */
export function isStalled(state: Reconciler, facts: Facts): boolean {
  const { tenure, sighting } = state;
  const { now, probe, company, isProbeDoubted } = facts;
  if (!tenure || !waitOf(state) || now < turnEndsAt(state, facts)) return false;
  if (company !== "none" || probe === "passing" || sighting?.owner.kind === "outside") return false;
  if (hasLostTurn(state, facts)) return true;
  if (!hasOwner(state)) return !tenure.assignments.attempt?.isAccepted || (probe === "silent" && !isProbeDoubted);
  return !needsFinalReading(state, facts);
}

/** The verdict stands while the address leaves, although the probe and the calls end then. */
function hasLostTurn(state: Reconciler, facts: Facts): boolean {
  return (state.lostTurn?.at ?? -Infinity) >= turnEndsAt(state, facts);
}

/** An older answer may date from before the switch. A node that gets no answers leaves the question to one that does. */
function needsFinalReading(state: Reconciler, facts: Facts): boolean {
  const answeredAt = state.tenure?.readings.answeredAt ?? -Infinity;
  return facts.probe !== "silent" && !isBlind(state) && answeredAt < turnEndsAt(state, facts);
}

/** Returns when the holder must read the owner to find out whether it is stalled, or Infinity. */
export function finalReadingAt(state: Reconciler, facts: Facts): number {
  return needsFinalReading(state, facts) && state.doubts === 0 ? turnEndsAt(state, facts) : Infinity;
}

/** Returns the state with the turn begun, ended or forgotten, as the facts require. */
export function followTurns(state: Reconciler, facts: Facts): Reconciler {
  const { tenure } = state;
  const { now, role, rivalDelivery } = facts;
  if (!tenure) {
    const isOver = rivalDelivery === "delivered" || (rivalDelivery !== "waiting" && now >= lostTurnExpiry(state));
    return isOver ? { ...state, lostTurn: undefined } : state;
  }
  const turn = nextTurn(state, tenure, facts);
  const next = { ...state, tenure: { ...tenure, turn } };
  if (role === "holder" && tenure.phase.kind === "confirmed") return { ...next, lostTurn: undefined };
  const isNewlyLost = isStalled(next, facts) && !hasLostTurn(next, facts);
  return isNewlyLost ? { ...next, lostTurn: { number: turn.earlier + 1, at: now } } : next;
}

function nextTurn(state: Reconciler, { phase, assignments, turn }: Tenure, facts: Facts): Turn {
  const { now, role, mayAssign, hasAlternative } = facts;
  // Calls of the earlier turns may still take effect, and their repair needs as long as they did.
  const isSettled = phase.kind === "confirmed" && now >= phase.since + MEMORY_MS;
  const owner = state.sighting?.owner;
  const isNewOutage = phase.kind === "repairing" && (owner?.kind !== "node" || owner.node === facts.self);
  const isAsking =
    waitOf(state) && assignments.attempt && role === "holder" && (mayAssign || hasLostTurn(state, facts));
  // In a contest, accepted calls work and are undone. The next node would only resume the fight at full speed.
  const isOutbid = isContested(state) && assignments.failures === 0;
  return {
    earlier: isSettled || isNewOutage ? 0 : turn.earlier,
    since: isAsking && hasAlternative && !isOutbid && !isServedUnnamed(state, facts) ? (turn.since ?? now) : undefined,
  };
}

export function firstTurn({ lostTurn }: Reconciler, { lastTurn }: Facts): Turn {
  return { earlier: Math.max(lastTurn, lostTurn?.number ?? 0) };
}

/** A switch to the node of an earlier turn shows that the provider is only slow, so the holder's turn begins again. */
export function withProgress(state: Reconciler, before: Reconciler, { now }: Facts): Reconciler {
  const { tenure, sighting } = state;
  if (tenure?.turn.since === undefined || tenure.turn.earlier === 0 || sighting?.owner.kind !== "node") return state;
  if (deepEqual(sighting.owner, before.sighting?.owner)) return state;
  return { ...state, tenure: { ...tenure, turn: { ...tenure.turn, since: now } } };
}

/** Returns the number that the node reports. A holder reports none during a new turn, so that it keeps the address. */
export function reportedTurn(state: Reconciler, facts: Facts): number | undefined {
  const isTrying = state.tenure && facts.role !== "leaving" && !isStalled(state, facts);
  return isTrying ? undefined : state.lostTurn?.number;
}

export function lostTurnExpiry({ lostTurn }: Reconciler): number {
  return (lostTurn?.at ?? Infinity) + MEMORY_MS;
}
