/**
 * Asks the provider to deliver the address to this node, and repeats the call until it does.
 *
 * Never: a node assigns without `Facts.mayAssign`; it takes the address from a server outside the cluster unasked; a node
 * of a split pair takes the address back from its peer.
 */
import { namesNode } from "../../cib/health/provider-reports.js";
import type { Millis } from "../../model/duration.js";
import type { Name } from "../../model/names.js";
import { failingAccess, hasOwner } from "./access.js";
import { DRIVER_TIMEOUTS_MS, type DriverFailure, type DriverResult } from "./driver.js";
import { PAUSES, within } from "./pauses.js";
import { mustYield, waitOf } from "./phases.js";
import { isContested } from "./repairs.js";
import type { Assignments, Attempt, Facts, PlannedCall, Reconciler } from "./state.js";
import { finalReadingAt, MEMORY_MS } from "./turns.js";
import { withAccess, withAssignments, withReadings } from "./updates.js";

const RETRY_GROWTH = 1.25;
/** A call that fails after this time has hung. The driver may have a shorter timeout than the host. */
const HUNG_MS: Millis = 10_000;
/** A repeated `assign` gets this time before the next reading. Quick readings after each would exceed the share of calls. */
const REPEAT_READ_MS: Millis = 5000;
/** Without `owner` and without the address probe, only another `assign` repairs a fault. */
const BLIND_REPEAT_MS: Millis = 90_000;
/** The DC stops a second holder far sooner, unless it cannot. */
const RIVALRY_MS: Millis = 30_000;

/** Returns the state in which the holder may take the address once from a server outside the cluster. */
export function withPermissionToTake(state: Reconciler, now: number): Reconciler {
  return withReadings(withAssignments(state, { mayTake: true, dueAt: now }), { dueAt: now });
}

/** Returns the addresses that the holder may assign while an outside server has the others, or undefined for all. */
export function restrictedAddresses({ tenure, sighting }: Reconciler): readonly Name[] | undefined {
  const isRestricted = sighting?.owner.kind === "outside" && !tenure?.assignments.mayTake;
  return isRestricted ? (tenure?.readings.assignable ?? []) : undefined;
}

export function plannedAssign(state: Reconciler, facts: Facts): PlannedCall | undefined {
  const { tenure } = state;
  if (!tenure || !mayAssign(state, facts)) return undefined;
  const { acceptedAt, dueAt } = tenure.assignments;
  const call = { operation: "assign", at: dueAt } as const;
  if (hasOwner(state)) {
    const { last } = tenure.readings;
    const isSuspected = last === "failed" && facts.probe === "silent";
    if (mayDelayTurn(state, dueAt, facts)) return undefined;
    return last !== "none" && (waitOf(state) || isSuspected) ? call : undefined;
  }
  if (acceptedAt === undefined) return call;
  if (facts.company === "split" || facts.probe === "passing") return undefined;
  return facts.probe === "silent" ? call : { ...call, at: Math.max(dueAt, acceptedAt + BLIND_REPEAT_MS) };
}

/** Returns whether the last call has hung, and another would hold up the reading that ends the turn. */
function mayDelayTurn(state: Reconciler, at: number, facts: Facts): boolean {
  const hasHung = state.tenure?.assignments.attempt?.hasHung === true;
  return hasHung && Math.max(at, facts.now) + DRIVER_TIMEOUTS_MS.assign > finalReadingAt(state, facts);
}

function mayAssign(state: Reconciler, facts: Facts): boolean {
  if (facts.role !== "holder" || !facts.mayAssign || mustYield(state, facts)) return false;
  return restrictedAddresses(state)?.length !== 0 && (facts.rivals.length === 0 || outranksRivals(state, facts));
}

/** Returns whether this node calls for several holders, because the DC has not stopped any of them. */
function outranksRivals({ tenure, sighting }: Reconciler, { now, self, rivals }: Facts): boolean {
  if (now < (tenure?.surroundings.companySince ?? now) + RIVALRY_MS) return false;
  if (rivals.some((node) => namesNode(sighting, node))) return false;
  return namesNode(sighting, self) || rivals.every((node) => self < node);
}

export function beginAssign(state: Reconciler, now: number): Reconciler {
  if (!state.tenure) return state;
  const { phase, readings, assignments } = state.tenure;
  const earlier = assignments.attempt ?? { since: now, calls: 0, isAccepted: false, hasArrived: false, hasHung: false };
  const attempt: Attempt = {
    ...earlier,
    calls: earlier.calls + 1,
    calledAt: now,
    hasArrived: earlier.hasArrived || readings.last === "answered",
  };
  const isRepair = phase.kind === "repairing" && !assignments.attempt;
  const counted = isRepair ? { ...state, repairs: [...state.repairs, now] } : state;
  return withReadings(withAssignments(counted, { attempt }), { last: "none" });
}

export function endAssign(state: Reconciler, result: DriverResult, facts: Facts): Reconciler {
  if (!state.tenure) return state;
  const { assignments } = state.tenure;
  if (result.kind !== "refused" && result.kind !== "unknown") return withAcceptance(state, assignments, facts);
  return withFailure(state, assignments, result, facts.now);
}

function withAcceptance(state: Reconciler, { attempt }: Assignments, { now, switchMs }: Facts): Reconciler {
  const pauseMs = within(PAUSES.repeat.min * 2 ** ((attempt?.calls ?? 0) - 1), PAUSES.repeat);
  const accepted = withAssignments(withAccess(state, { denial: undefined }), {
    dueAt: now + (hasOwner(state) ? pauseMs : Math.max(pauseMs, switchMs)),
    failures: 0,
    acceptedAt: now,
    attempt: attempt && { ...attempt, isAccepted: true, hasHung: false },
  });
  const isRepeat = isContested(state) || attempt?.isAccepted;
  return withReadings(accepted, isRepeat ? { dueAt: now + REPEAT_READ_MS } : { dueAt: now, watchedSince: now });
}

function withFailure(state: Reconciler, assignments: Assignments, result: DriverFailure, now: number): Reconciler {
  const failures = assignments.failures + 1;
  const dueAt = now + within(PAUSES.retry.min * RETRY_GROWTH ** assignments.failures, PAUSES.retry);
  const isCertain = result.kind === "refused" || failures > 1;
  const denial = { access: failingAccess(result, state.access.denial?.access), until: now + MEMORY_MS };
  const attempt = assignments.attempt && {
    ...assignments.attempt,
    hasHung: now >= assignments.attempt.calledAt + HUNG_MS,
  };
  const denied = withAccess(state, { denial: isCertain ? denial : undefined });
  const failed = withAssignments(denied, { failures, dueAt, attempt });
  // Only the reply may have been lost, so the first failure is followed by a reading at once.
  if (failures === 1) return withReadings(failed, { dueAt: now });
  // If the readings fail too, they keep their own pace, because they find the end of the outage.
  return state.access.failures > 0 ? failed : withReadings(failed, { dueAt });
}
