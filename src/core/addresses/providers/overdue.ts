/**
 * Decides when the provider is overdue. The scheduler then prefers the node to which the provider still delivers, which
 * needs no call. If that node is not available, turns.ts decides when another one tries.
 */
import type { Millis } from "../../model/duration.js";
import { hasOwner } from "./access.js";
import { isBlind, isServedUnnamed, waitOf } from "./phases.js";
import type { Facts, Reconciler } from "./state.js";
import { MEMORY_MS, turnMs } from "./turns.js";

/** The provider is overdue after this time. It doubles with each abandoned tenure, so that a slow provider can finish. */
const PROVIDER_TIMEOUT_MS: Millis = 10_000;

/** Returns when the provider becomes overdue, or Infinity if the node is not waiting for a call of its own. */
function overdueAt(state: Reconciler, facts: Facts): number {
  const { tenure, abandoned, access } = state;
  const { now, switchMs, probe } = facts;
  if (!tenure?.assignments.attempt || !waitOf(state) || isServedUnnamed(state, facts)) return Infinity;
  const { attempt, failures } = tenure.assignments;
  // A call may have made the last sighting obsolete, and the node cannot ask.
  const isInDoubt = isBlind(state) && (attempt.isAccepted || attempt.hasArrived);
  if (isInDoubt && probe !== "silent") return Infinity;
  // After an abandoned tenure, a second error must not send the address back and forth.
  const isOutage = failures > 0 && (access.failures > 0 || failures > 1) && !warnsOfDelay(state, now);
  if (isOutage && !isInDoubt && !attempt.isAccepted) return attempt.since;
  // To follow the late call of an earlier holder would make this node's own call a late one.
  if (tenure.turn.earlier > 0) return (tenure.turn.since ?? attempt.since) + turnMs(state, facts);
  const timeoutMs =
    (facts.isAbandonedElsewhere ? turnMs(state, facts) : PROVIDER_TIMEOUT_MS) * 2 ** (abandoned?.count ?? 0);
  return attempt.since + (hasOwner(state) ? Math.max(timeoutMs, switchMs) : timeoutMs + switchMs);
}

export function isOverdue(state: Reconciler, facts: Facts): boolean {
  return facts.now >= overdueAt(state, facts);
}

/** Returns whether the node has recently given the address up while the provider was overdue. */
export function warnsOfDelay({ abandoned }: Reconciler, now: number): boolean {
  return abandoned !== undefined && now < abandoned.warnsUntil;
}

/** Each warning lasts twice as long as the last, so that a preference does not keep drawing a unit to a useless node. */
export function withAbandonedTenure(state: Reconciler, now: number): Reconciler {
  const count = state.abandoned?.count ?? 0;
  return { ...state, abandoned: { count: count + 1, warnsUntil: now + MEMORY_MS * 2 ** count } };
}

export function withoutOldTenures(state: Reconciler, now: number): Reconciler {
  const isOld = state.abandoned && now >= state.abandoned.warnsUntil + MEMORY_MS;
  return isOld ? { ...state, abandoned: undefined } : state;
}

export function overdueDeadlines(state: Reconciler, facts: Facts): number[] {
  const warnsUntil = state.abandoned?.warnsUntil ?? Infinity;
  return [overdueAt(state, facts), warnsUntil, warnsUntil + MEMORY_MS];
}
