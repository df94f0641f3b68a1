/** Lets the address probe decide where the provider delivers while `owner` cannot, and says when the probe runs. */
import { isFailing } from "../../cib/health/provider-reports.js";
import type { Millis } from "../../model/duration.js";
import { hasOwner } from "./access.js";
import { isArriving, isBlind, STALE_PROBE_MS, startWaiting, waitOf, withDelivery } from "./phases.js";
import type { Facts, Reconciler } from "./state.js";

/** Most providers have switched by then. If the readings lag, the probe shows that before the provider is overdue. */
const PROBE_DELAY_MS: Millis = 5000;

/**
 * Returns whether the address probe should run. It would credit this node while the source of a move answers. A failure from
 * before the switch would blame the node afterwards, so a pause discards it.
 */
export function wantsProbe(state: Reconciler, { now, probe, company }: Facts): boolean {
  const { tenure } = state;
  if (!tenure) return true;
  if (isArriving(state)) return false;
  if (isBlind(state)) return true;
  const { phase, assignments } = tenure;
  if (waitOf(state)) return company === "none" && now >= (assignments.attempt?.since ?? Infinity) + PROBE_DELAY_MS;
  return !(phase.kind === "confirmed" && probe !== "passing" && now < phase.since + STALE_PROBE_MS);
}

/** The source of a move and an outside server answer the probe too, so it proves nothing beside them. */
export function withProbeEvidence(state: Reconciler, facts: Facts): Reconciler {
  const { tenure, sighting } = state;
  const { now, role, probe, company } = facts;
  if (!tenure || role !== "holder" || !isBlind(state) || sighting?.owner.kind === "outside") return state;
  const wait = waitOf(state);
  if (probe === "silent") return !hasOwner(state) || isFailing(state.access.result) ? startWaiting(state, now) : state;
  if (probe === "passing" && company === "none" && now >= (wait?.since ?? -Infinity) + STALE_PROBE_MS)
    return withDelivery(state, "confirmed", facts);
  const { acceptedAt = Infinity } = tenure.assignments;
  // The probe ends when the unit stops for the next node's turn. That must not revive a call that has had no effect.
  const isDisproved = acceptedAt <= (state.lostTurn?.at ?? -Infinity);
  const hasHadTime = !hasOwner(state) && now >= acceptedAt + facts.switchMs;
  return wait && hasHadTime && !isDisproved ? withDelivery(state, "assumed", facts) : state;
}

export function probeDeadlines(state: Reconciler, { switchMs }: Facts): number[] {
  if (!state.tenure) return [];
  const { phase, assignments } = state.tenure;
  return [
    phase.kind === "assumed" ? Infinity : phase.since + STALE_PROBE_MS,
    (assignments.acceptedAt ?? Infinity) + switchMs,
    (assignments.attempt?.since ?? Infinity) + PROBE_DELAY_MS,
  ];
}
