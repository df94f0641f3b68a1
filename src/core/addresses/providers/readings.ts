/** Asks the provider who has the address, and takes in the answers. */
import { namesNode } from "../../cib/health/provider-reports.js";
import type { Millis } from "../../model/duration.js";
import { hasOwner, RETEST_MS, withoutOutage } from "./access.js";
import { isBelieved, withDoubt } from "./doubts.js";
import type { DriverResult } from "./driver.js";
import { interpretReading, type Reading, sight } from "./owners.js";
import { PAUSES, within } from "./pauses.js";
import { startWaiting, waitOf, withDelivery } from "./phases.js";
import { isContested } from "./repairs.js";
import type { Facts, PlannedCall, Reconciler, Tenure } from "./state.js";
import { finalReadingAt, withProgress } from "./turns.js";
import { withAccess, withAssignments, withReadings, withSurroundings } from "./updates.js";

/** A peer that cannot reach the address has taken it within this time after a split. */
const DISPUTE_MS: Millis = 15_000;
/** Many outages of an API are this short. While clients wait, the holder looks for the end of one without backing off. */
const URGENCY = { durationMs: 20_000, pauseMs: 500 };

export function plannedReading(state: Reconciler, facts: Facts): PlannedCall | undefined {
  if (!state.tenure || facts.role === "starting" || !hasOwner(state)) return undefined;
  return { operation: "owner", at: Math.min(state.tenure.readings.dueAt, finalReadingAt(state, facts)) };
}

export function endReading(state: Reconciler, result: DriverResult, facts: Facts): Reconciler {
  const looked = withAccess(state, { hasLooked: true });
  if (result.kind !== "self" && result.kind !== "nobody" && result.kind !== "server")
    return scheduleReading(withReadings(looked, { last: "failed" }), facts);
  const reading = interpretReading(result, state.sighting, facts);
  if (!isBelieved(state, reading.owner, facts)) return withDoubt(looked, facts.now);
  return scheduleReading(withOwner({ ...looked, doubts: 0 }, reading, facts), facts);
}

function withOwner(state: Reconciler, { owner, assignable }: Reading, facts: Facts): Reconciler {
  const { now, self, company } = facts;
  const sighted = withProgress({ ...state, sighting: sight(owner, state.sighting) }, state, facts);
  const read = withReadings(sighted, { last: "answered", answeredAt: now, assignable });
  if (!namesNode(read.sighting, self)) return startWaiting(read, now);
  const delivered = withAssignments(withDelivery(withoutOutage(read), "confirmed", facts), { failures: 0 });
  const watched = waitOf(state) ? withReadings(delivered, { watchedSince: now }) : delivered;
  const isUndisputed = company === "split" && now >= (state.tenure?.surroundings.companySince ?? now) + DISPUTE_MS;
  return isUndisputed ? withSurroundings(watched, { isUndisputed }) : watched;
}

function scheduleReading(state: Reconciler, { now, role, company }: Facts): Reconciler {
  const { tenure } = state;
  if (!tenure) return state;
  const pauseMs = Math.max(readingPauseMs(state, tenure, now), isContested(state) ? PAUSES.poll.max : 0);
  const wait = waitOf(state);
  if (!wait || tenure.readings.last !== "failed") return withReadings(state, { dueAt: now + pauseMs });
  const isUrgent =
    role === "holder" && company !== "source" && now < wait.since + URGENCY.durationMs && !isContested(state);
  if (isUrgent) return withReadings(state, { dueAt: now + URGENCY.pauseMs });
  // While the provider does not answer, the next `assign` sets the pace.
  return withReadings(state, { dueAt: Math.max(now + pauseMs, tenure.assignments.dueAt) });
}

function readingPauseMs(state: Reconciler, { readings, assignments, turn }: Tenure, now: number): Millis {
  const watchedMs = now - readings.watchedSince;
  if (!waitOf(state)) return state.access.failures === 1 ? RETEST_MS : within(watchedMs, PAUSES.watch);
  // Only a call of this node is expected to take effect soon, and not if its calls keep failing, or a turn has run out.
  const isAfterTurn = turn.earlier > 0 || state.lostTurn !== undefined;
  if (!assignments.attempt || assignments.failures > 1 || isAfterTurn)
    return within(watchedMs / 2, { min: PAUSES.watch.min, max: PAUSES.poll.max });
  return within(watchedMs / 4, readings.last === "failed" ? PAUSES.retry : PAUSES.poll);
}
