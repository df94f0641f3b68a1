/** Decides when a holder has waited too long for the provider. The scheduler may then place the address elsewhere. */
import type { Millis } from "../model/duration.js";
import { hasOwner } from "./access.js";
import { isBlind, waitOf } from "./phases.js";
import type { Facts, Reconciler } from "./state.js";
import { withPhase } from "./updates.js";

/** The provider is overdue after this time. It doubles with each abandoned tenure, so that a slow provider can finish. */
const PATIENCE_MS: Millis = 10_000;
/** How long an abandoned tenure and a refused `assign` are remembered. */
export const MEMORY_MS: Millis = 300_000;
/** Outlasts the time that the other nodes need to notice a general outage. */
const CUT_OFF_MS: Millis = 30_000;

/** Returns when the provider becomes overdue, or Infinity if the node is not waiting for a call of its own. */
export function overdueAt(state: Reconciler, { switchMs, probe }: Facts): number {
  const { tenure, abandoned, access } = state;
  if (!tenure?.assignments.attempt || !waitOf(state)) return Infinity;
  const { attempt, failures } = tenure.assignments;
  // A call may have made the last sighting obsolete, and the node cannot ask.
  const isInDoubt = isBlind(state) && (attempt.isAccepted || attempt.hasArrived);
  if (isInDoubt && probe !== "silent") return Infinity;
  // After an abandoned tenure, a second error must not send the address back and forth.
  const isOutage = failures > 0 && (access.failures > 0 || failures > 1) && !abandoned;
  if (isOutage && !isInDoubt && !attempt.isAccepted) return attempt.since;
  return attempt.since + PATIENCE_MS * 2 ** (abandoned?.count ?? 0) + (hasOwner(state) ? 0 : switchMs);
}

export function isOverdue(state: Reconciler, facts: Facts): boolean {
  return facts.now >= overdueAt(state, facts);
}

/** Returns the state of a node that gives the address up while the provider is overdue. */
export function withAbandonedTenure(state: Reconciler, now: number): Reconciler {
  return { ...state, abandoned: { count: (state.abandoned?.count ?? 0) + 1, until: now + MEMORY_MS } };
}

export function withoutOldTenures(state: Reconciler, now: number): Reconciler {
  return state.abandoned && now >= state.abandoned.until ? { ...state, abandoned: undefined } : state;
}

/** Call it after a failure. An outage that has just ended must not count, so a failure has to follow the long difference. */
export function withCutOff(state: Reconciler, { now }: Facts): Reconciler {
  const wait = waitOf(state);
  const outdoneSince = state.tenure?.surroundings.outdoneSince ?? now;
  return wait ? withPhase(state, { ...wait, isCutOff: now >= outdoneSince + CUT_OFF_MS }) : state;
}
