/**
 * The state machine that has a provider deliver an address to the node that holds it. This file passes each event to the
 * file that handles it. state.ts has the phases, and docs/internals/providers.md the design.
 *
 * Never: a node has two calls running.
 */
import { namesNode, newerSighting } from "../../cib/health/provider-reports.js";
import { accessDeadlines, initialAccess, plannedTest, withAccessTimeouts, withTestResult } from "./access.js";
import { beginAssign, endAssign, plannedAssign } from "./assignments.js";
import type { DriverOperation, DriverResult } from "./driver.js";
import { overdueDeadlines, withoutOldTenures } from "./overdue.js";
import { probeDeadlines } from "./probe-evidence.js";
import { endReading, plannedReading } from "./readings.js";
import { repairsDeadline, withoutOldRepairs } from "./repairs.js";
import { FIRST_REPORT_MS } from "./report.js";
import type { Facts, PlannedCall, Reconciler } from "./state.js";
import { beginTenure, continueTenure, endTenure } from "./tenure.js";
import { followTurns, lostTurnExpiry, turnEndsAt } from "./turns.js";
import { withAccess, withAssignments, withReadings } from "./updates.js";

export function initialReconciler(now: number): Reconciler {
  return { createdAt: now, access: initialAccess(now), doubts: 0, repairs: [] };
}

/** Returns the state for a new token, endpoint or driver. It keeps what is known about the address, and tests the rest. */
export function withNewDriver(state: Reconciler, now: number): Reconciler {
  const untested = { ...state, access: initialAccess(now), abandoned: undefined, lostTurn: undefined };
  const unread = withReadings(untested, { dueAt: now, last: "none", assignable: [] });
  return withAssignments(unread, { dueAt: now, failures: 0, attempt: undefined });
}

/** Returns the state after the facts, or the passing of time, have been taken in. */
export function observe(before: Reconciler, facts: Facts): Reconciler {
  return followTurns(followTenure(before, facts), facts);
}

function followTenure(before: Reconciler, facts: Facts): Reconciler {
  const sighting = newerSighting(facts.sighting, before.sighting);
  const state = withTimeouts({ ...before, sighting }, facts.now);
  if (facts.role === "none") return state.tenure ? endTenure(state, facts) : state;
  if (!state.tenure) return beginTenure(state, facts);
  const isContradicted = sighting !== before.sighting && !namesNode(sighting, facts.self);
  return continueTenure(state, state.tenure, isContradicted, facts);
}

function withTimeouts(state: Reconciler, now: number): Reconciler {
  return withoutOldRepairs(withoutOldTenures(withAccessTimeouts(state, now), now), now);
}

/** Returns the next call and its earliest time, or undefined if none is planned. A call that clients wait for goes first. */
export function nextCall(state: Reconciler, facts: Facts): PlannedCall | undefined {
  if (state.call) return undefined;
  const planned = [plannedAssign(state, facts), plannedReading(state, facts), plannedTest(state, facts)];
  const calls = planned.filter((each) => each !== undefined);
  return calls.find(({ at }) => at <= facts.now) ?? calls.sort((a, b) => a.at - b.at)[0];
}

export function beginCall(state: Reconciler, call: DriverOperation, now: number): Reconciler {
  const calling = { ...state, call };
  return call === "assign" ? beginAssign(calling, now) : calling;
}

/** Returns the state after the running call has ended. A result of an earlier driver is `undefined`. */
export function endCall(before: Reconciler, result: DriverResult | undefined, facts: Facts): Reconciler {
  const { call } = before;
  const state = { ...before, call: undefined };
  if (!call || !result) return state;
  if (call === "assign") return endAssign(state, result, facts);
  if (result.kind === "unsupported") return withAccess(state, { lacks: [...state.access.lacks, call] });
  const tested = withTestResult(state, result, facts);
  return call === "ready" ? tested : endReading(tested, result, facts);
}

/** Returns the next time after `facts.now` at which the state or the report may change by itself, or Infinity. */
export function reconcilerDeadline(state: Reconciler, facts: Facts): number {
  const times = [
    nextCall(state, facts)?.at ?? Infinity,
    turnEndsAt(state, facts),
    lostTurnExpiry(state),
    state.createdAt + FIRST_REPORT_MS,
    repairsDeadline(state),
    ...overdueDeadlines(state, facts),
    ...accessDeadlines(state),
    ...probeDeadlines(state, facts),
  ];
  return Math.min(...times.filter((time) => time > facts.now));
}
