/** Lets the address probe decide where the provider delivers while `owner` cannot. */
import { isFailing } from "../cib/health/provider-reports.js";
import type { Millis } from "../model/duration.js";
import { hasOwner } from "./access.js";
import { isArriving, isBlind, startWaiting, waitOf, withDelivery } from "./phases.js";
import type { Facts, Reconciler } from "./state.js";

/** An earlier result of the address probe leaves the status within this time. */
const STALE_PROBE_MS: Millis = 1000;

/**
 * Returns whether the address probe should run. It would blame this node while the provider names another owner, and credit
 * it while the source of a move answers.
 */
export function wantsProbe(state: Reconciler): boolean {
  return !isArriving(state) && (!waitOf(state) || isBlind(state));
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
  const hasHadTime = !hasOwner(state) && now >= (tenure.assignments.acceptedAt ?? Infinity) + facts.switchMs;
  return wait && hasHadTime ? withDelivery(state, "assumed", facts) : state;
}

export function probeDeadlines(state: Reconciler, { switchMs }: Facts): number[] {
  const acceptedAt = state.tenure?.assignments.acceptedAt ?? Infinity;
  return [(waitOf(state)?.since ?? Infinity) + STALE_PROBE_MS, acceptedAt + switchMs];
}
