/** The changes between the phases of a tenure, which state.ts draws, and what follows from each phase. */
import { namesNode } from "../../cib/health/provider-reports.js";
import type { Millis } from "../../model/duration.js";
import { hasOwner } from "./access.js";
import { sight } from "./owners.js";
import { nextRepairAt } from "./repairs.js";
import type { Facts, Phase, Reconciler, Waiting } from "./state.js";
import { withAssignments, withPhase, withReadings } from "./updates.js";

/** An earlier result of the address probe leaves the status within this time. */
export const STALE_PROBE_MS: Millis = 1000;

/** Returns the phase of a holder to which the provider does not deliver, or undefined for any other node. */
export function waitOf({ tenure }: Reconciler): Waiting | undefined {
  const phase = tenure?.phase;
  return phase?.kind === "acquiring" || phase?.kind === "repairing" ? phase : undefined;
}

/** Returns the state of a holder that has found that the provider does not deliver to it. */
export function startWaiting(state: Reconciler, now: number): Reconciler {
  if (!state.tenure || waitOf(state)) return state;
  const kind = state.tenure.phase.kind === "confirmed" ? "repairing" : "acquiring";
  const waiting = withReadings(withPhase(state, { kind, since: now }), { watchedSince: now });
  return withAssignments(waiting, { dueAt: nextRepairAt(state, now), attempt: undefined });
}

/** Returns the state of a node to which the provider delivers. */
export function withDelivery(state: Reconciler, kind: "assumed" | "confirmed", { now, self }: Facts): Reconciler {
  const sighting = sight({ kind: "node", node: self }, state.sighting);
  const phase = state.tenure?.phase.kind === kind ? state.tenure.phase : newPhase(kind, now);
  // The count stays for a while, because the calls of the abandoned tenures may still take effect.
  const abandoned = state.abandoned && { ...state.abandoned, warnsUntil: Math.min(state.abandoned.warnsUntil, now) };
  const delivered = withPhase({ ...state, sighting, abandoned }, phase);
  return withAssignments(delivered, { attempt: undefined, mayTake: false });
}

function newPhase(kind: "assumed" | "confirmed", since: number): Phase {
  return kind === "confirmed" ? { kind, since } : { kind };
}

/** Returns whether the node cannot learn from the provider who has the address. */
export function isBlind(state: Reconciler): boolean {
  return !hasOwner(state) || (state.access.failures > 0 && state.tenure?.readings.last !== "answered");
}

/** Returns whether the address probe shows that clients arrive at a waiting holder, whatever the provider says. */
export function isServedUnnamed(state: Reconciler, { now, role, probe, company }: Facts): boolean {
  const isFresh = now >= (waitOf(state)?.since ?? Infinity) + STALE_PROBE_MS;
  const isAlone = role === "holder" && company === "none" && state.sighting?.owner.kind !== "outside";
  return probe === "passing" && isFresh && isAlone;
}

/** Returns whether this node is the target of a planned move, and the provider has never delivered to it. */
export function isArriving({ tenure }: Reconciler): boolean {
  const kind = tenure?.phase.kind;
  return tenure?.surroundings.company === "source" && (kind === "acquiring" || kind === "assumed");
}

/** Returns whether a node of a split pair must give the address up, because its peer has taken it. */
export function mustYield(state: Reconciler, { company, self }: Facts): boolean {
  const { tenure, sighting } = state;
  if (company !== "split" || tenure?.phase.kind !== "repairing" || !hasOwner(state)) return false;
  const kind = sighting?.owner.kind;
  return kind === "unidentified" || (kind === "node" && !namesNode(sighting, self));
}
