/**
 * Decides whether to believe a reading. For a while after a switch, some replicas of an API may still name the former owner.
 *
 * Never: a single reading uses up a repair, or makes a node of a split pair yield; a doubt delays the first `assign` of a
 * failover, or a repair for which the address probe has found the need.
 */
import type { Owner } from "../../cib/health/provider-reports.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { Facts, Reconciler } from "./state.js";
import { withAccess, withReadings } from "./updates.js";

const REREAD_MS: Millis = 500;
/** If the second reading disagrees, it may be the one that lags. The holder therefore reads again within about this time. */
const RECHECK_MS: Millis = 8000;
/**
 * A node of a split pair has no address probe, and its peer may have yielded already. For `durationMs` after the provider
 * has switched to it, it therefore needs more readings.
 */
const SPLIT_LAG = { durationMs: 60_000, readings: 6 };

export function isBelieved(state: Reconciler, owner: Owner, facts: Facts): boolean {
  return state.doubts + 1 >= readingsNeeded(state, owner, facts);
}

function readingsNeeded({ tenure, sighting, access }: Reconciler, owner: Owner, facts: Facts): number {
  const { now, self, probe, company } = facts;
  const isKnown = !sighting || deepEqual(sighting.owner, owner);
  if (!tenure) return isKnown || !access.hasLooked ? 1 : 2;
  const { phase, assignments, surroundings } = tenure;
  // If the node has not asked for the address, the reading may date from an earlier tenure.
  if (owner.kind === "node" && owner.node === self)
    return isKnown || assignments.attempt || phase.kind === "confirmed" ? 1 : 2;
  if (phase.kind !== "confirmed" || probe === "silent") return 1;
  const mayLag = phase.since >= surroundings.companySince && now < phase.since + SPLIT_LAG.durationMs;
  return company === "split" && mayLag ? SPLIT_LAG.readings : 2;
}

/** Returns the state of a node that reads the owner again, instead of believing the answer. */
export function withDoubt(state: Reconciler, now: number): Reconciler {
  const doubting = { ...state, doubts: state.doubts + 1 };
  const dueAt = now + REREAD_MS;
  if (!state.tenure) return withAccess(doubting, { testAt: dueAt });
  const watchedSince = Math.max(state.tenure.readings.watchedSince, now - RECHECK_MS);
  return withReadings(doubting, { dueAt, watchedSince });
}
