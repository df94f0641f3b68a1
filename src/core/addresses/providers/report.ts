/** Derives what a node tells the cluster about the address. */
import { type Delivery, isFailing, type ProviderReport } from "../../cib/health/provider-reports.js";
import type { Millis } from "../../model/duration.js";
import { accessOf, hasOwner } from "./access.js";
import { isOverdue, warnsOfDelay } from "./overdue.js";
import { isBlind, isServedUnnamed } from "./phases.js";
import { isContested } from "./repairs.js";
import type { Facts, Reconciler, Tenure } from "./state.js";
import { isStalled, reportedTurn } from "./turns.js";

/** A new address waits at most this long for a node to find out who has it. */
export const FIRST_REPORT_MS: Millis = 3000;

/** Returns undefined while the node is still finding out who has the address. */
export function reportOf(state: Reconciler, facts: Facts): ProviderReport | undefined {
  const { tenure, sighting } = state;
  const { server, hasLooked } = state.access;
  const isCandidate = facts.candidates.includes(facts.self);
  const isAsking = !hasLooked && hasOwner(state) && isCandidate;
  if (isAsking && !tenure && facts.now < state.createdAt + FIRST_REPORT_MS) return undefined;
  const access = tenure || isCandidate ? accessOf(state) : undefined;
  const lostTurn = reportedTurn(state, facts);
  return {
    ...(access && { access }),
    ...(server !== undefined && { server }),
    ...(sighting && { sighting }),
    ...(!hasOwner(state) && { isBlind: true }),
    ...(tenure && { delivery: deliveryOf(state, tenure, facts) }),
    ...((tenure ? isOverdue(state, facts) : warnsOfDelay(state, facts.now)) && { isOverdue: true }),
    ...(isStalled(state, facts) && isFailing(access) && { isCutOff: true }),
    ...(lostTurn !== undefined && { lostTurn }),
    ...(tenure && isContested(state) && { isContested: true }),
  };
}

function deliveryOf(state: Reconciler, { phase }: Tenure, facts: Facts): Delivery {
  const { role, probe } = facts;
  switch (phase.kind) {
    case "confirmed":
      return "delivered";
    case "assumed":
      return "assumed";
    case "acquiring":
    case "repairing": {
      if (isServedUnnamed(state, facts)) return "assumed";
      // One of the two ends of the move answers, so the source must not stop.
      const isOutside = state.sighting?.owner.kind === "outside";
      return role === "leaving" && isBlind(state) && probe === "passing" && !isOutside ? "assumed" : "waiting";
    }
  }
}
