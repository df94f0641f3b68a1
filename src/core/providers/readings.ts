/** Asks the provider who has the address, and takes in the answers. */
import { namesNode } from "../cib/health/provider-reports.js";
import type { Millis } from "../model/duration.js";
import { hasOwner, RETEST_MS, withoutOutage } from "./access.js";
import { isBelieved, withDoubt } from "./doubts.js";
import type { DriverResult } from "./driver.js";
import { interpretReading, type Reading, sight } from "./owners.js";
import { withCutOff } from "./patience.js";
import { PAUSES, within } from "./pauses.js";
import { startWaiting, waitOf, withDelivery } from "./phases.js";
import { isContested } from "./repairs.js";
import type { Facts, PlannedCall, Reconciler, Tenure } from "./state.js";
import { withAccess, withAssignments, withReadings, withSurroundings } from "./updates.js";

/** A peer that cannot reach the address has taken it within this time after a split. */
const DISPUTE_MS: Millis = 15_000;

export function plannedReading(state: Reconciler, { role }: Facts): PlannedCall | undefined {
  if (!state.tenure || role === "starting" || !hasOwner(state)) return undefined;
  return { operation: "owner", at: state.tenure.readings.dueAt };
}

export function endReading(state: Reconciler, result: DriverResult, facts: Facts): Reconciler {
  const looked = withAccess(state, { hasLooked: true });
  if (result.kind !== "self" && result.kind !== "nobody" && result.kind !== "server")
    return scheduleReading(withCutOff(withReadings(looked, { last: "failed" }), facts), facts.now);
  const reading = interpretReading(result, state.sighting, facts);
  if (!isBelieved(state, reading.owner, facts)) return withDoubt(looked, facts.now);
  return scheduleReading(withOwner({ ...looked, doubts: 0 }, reading, facts), facts.now);
}

function withOwner(state: Reconciler, { owner, assignable }: Reading, facts: Facts): Reconciler {
  const { now, self, company } = facts;
  const read = withReadings({ ...state, sighting: sight(owner, state.sighting) }, { last: "answered", assignable });
  if (!namesNode(read.sighting, self)) return startWaiting(read, now);
  const delivered = withAssignments(withDelivery(withoutOutage(read), "confirmed", facts), { failures: 0 });
  const watched = waitOf(state) ? withReadings(delivered, { watchedSince: now }) : delivered;
  const isUndisputed = company === "split" && now >= (state.tenure?.surroundings.companySince ?? now) + DISPUTE_MS;
  return isUndisputed ? withSurroundings(watched, { isUndisputed }) : watched;
}

function scheduleReading(state: Reconciler, now: number): Reconciler {
  const { tenure } = state;
  if (!tenure) return state;
  const pauseMs = Math.max(readingPauseMs(state, tenure, now), isContested(state) ? PAUSES.poll.max : 0);
  // While the provider does not answer, the next `assign` sets the pace.
  const isPacedByAssign = waitOf(state) && tenure.readings.last === "failed";
  return withReadings(state, { dueAt: Math.max(now + pauseMs, isPacedByAssign ? tenure.assignments.dueAt : now) });
}

function readingPauseMs(state: Reconciler, { readings, assignments }: Tenure, now: number): Millis {
  const watchedMs = now - readings.watchedSince;
  if (!waitOf(state)) return state.access.failures === 1 ? RETEST_MS : within(watchedMs, PAUSES.watch);
  // Only a call of this node is expected to take effect soon, and not if its calls keep failing.
  if (!assignments.attempt || assignments.failures > 1)
    return within(watchedMs / 2, { min: PAUSES.watch.min, max: PAUSES.poll.max });
  return within(watchedMs / 4, readings.last === "failed" ? PAUSES.retry : PAUSES.poll);
}
