/** Begins and ends the time for which a node has the address, and follows the events around it meanwhile. */
import { namesNode } from "../../cib/health/provider-reports.js";
import { hasOwner, RETEST_MS, withoutOutage } from "./access.js";
import { isOverdue, withAbandonedTenure } from "./overdue.js";
import { sight } from "./owners.js";
import { isBlind, startWaiting, waitOf } from "./phases.js";
import { withProbeEvidence } from "./probe-evidence.js";
import type { Facts, Reconciler, Surroundings, Tenure } from "./state.js";
import { firstTurn } from "./turns.js";
import { withAccess, withAssignments, withReadings, withSurroundings } from "./updates.js";

export function beginTenure(state: Reconciler, facts: Facts): Reconciler {
  const { now, self, wasFound, probe, company } = facts;
  const isDelivered = state.sighting ? namesNode(state.sighting, self) : wasFound;
  const tenure: Tenure = {
    phase: isDelivered ? { kind: "assumed" } : { kind: "acquiring", since: now },
    readings: { dueAt: now, last: "none", watchedSince: now, assignable: [] },
    assignments: { dueAt: now, failures: 0, mayTake: false },
    surroundings: { probe, company, companySince: now, isUndisputed: company === "split" },
    turn: firstTurn(state, facts),
  };
  return { ...state, tenure, doubts: 0 };
}

export function endTenure(state: Reconciler, facts: Facts): Reconciler {
  const { now, self, company, probe } = facts;
  const testAt = Math.min(state.access.testAt, now + (company === "split" ? RETEST_MS : facts.testIntervalMs));
  const standby = { ...withAccess(withoutOutage(state), { testAt }), tenure: undefined, doubts: 0 };
  if (isOverdue(state, facts)) return withAbandonedTenure(standby, now);
  // An accepted call usually takes effect, and no other node may be able to find that out.
  const isExpected = state.tenure?.assignments.attempt?.isAccepted && isBlind(state) && probe !== "silent";
  return isExpected ? { ...standby, sighting: sight({ kind: "node", node: self }, state.sighting) } : standby;
}

/** `isContradicted` says that another node has just seen another owner. */
export function continueTenure(state: Reconciler, tenure: Tenure, isContradicted: boolean, facts: Facts): Reconciler {
  const { now, probe, company } = facts;
  const { surroundings, readings } = tenure;
  // Silence is no news to a holder that knows that the provider delivers elsewhere.
  const hasFallenSilent = probe === "silent" && surroundings.probe !== "silent" && (!waitOf(state) || isBlind(state));
  const isNews = isContradicted || company !== surroundings.company || hasFallenSilent;
  const watched = withReadings(withSurroundings(state, nextSurroundings(surroundings, facts)), {
    ...(isNews && { dueAt: now, watchedSince: now }),
    // The API may have returned since that failure, and an outside server may have the address now.
    ...(hasFallenSilent && readings.last === "failed" && { last: "none" }),
  });
  const isDisplaced = isContradicted && !hasOwner(state) && !waitOf(state);
  if (isDisplaced) return withAssignments(startWaiting(watched, now), { acceptedAt: undefined });
  return withProbeEvidence(watched, facts);
}

function nextSurroundings(last: Surroundings, { now, probe, company }: Facts): Surroundings {
  if (company === last.company) return { ...last, probe };
  return { probe, company, companySince: now, isUndisputed: false };
}
