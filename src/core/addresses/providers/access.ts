/** Tests whether the node's calls work. A standby calls `ready` for that, and the readings of a holder are its test. */
import { type FailingAccess, isFailing, type ProviderAccess } from "../../cib/health/provider-reports.js";
import { formatDuration, type Millis } from "../../model/duration.js";
import type { DriverFailure, DriverResult } from "./driver.js";
import type { Access, Facts, PlannedCall, Reconciler } from "./state.js";
import { withAccess, withAssignments, withReadings } from "./updates.js";

/** A single error is common, so a test is repeated before its failure counts. */
export const RETEST_MS: Millis = 2000;
/**
 * Any user who may read the status can request tests, and must not use up the provider's limit on calls. A slow test
 * counts as failed, because the command that waits for it gives up after 5 s.
 */
const REQUESTS = { max: 10, windowMs: 900_000, timeoutMs: 4000 };

export function initialAccess(now: number): Access {
  return { lacks: [], failures: 0, hasLooked: false, testAt: now, testedAt: -Infinity, requests: [] };
}

export function hasOwner({ access }: Reconciler): boolean {
  return !access.lacks.includes("owner");
}

/** Returns the access as the node reports it. */
export function accessOf({ access: { denial, result, lacks } }: Reconciler): ProviderAccess | undefined {
  if (isFailing(result)) return result;
  return denial?.access ?? (lacks.includes("owner") && lacks.includes("ready") ? { kind: "untested" } : result);
}

/** Returns the state with a test of the access for which an administrator waits, unless there have been too many. */
export function withRequestedTest(state: Reconciler, now: number): Reconciler {
  const requests = state.access.requests.filter((time) => now < time + REQUESTS.windowMs);
  if (requests.length >= REQUESTS.max || state.access.requestedAt !== undefined) return state;
  return withTestAt(withAccess(state, { requestedAt: now, requests: [...requests, now] }), now);
}

/** Returns the state with an early test of the access, because that of another node has changed. */
export function withEarlyTest(state: Reconciler, now: number): Reconciler {
  return withTestAt(state, Math.max(now, state.access.testedAt + RETEST_MS));
}

function withTestAt(state: Reconciler, at: number): Reconciler {
  const testing = withAccess(state, { testAt: Math.min(state.access.testAt, at) });
  if (!state.tenure) return testing;
  return withRetryAt(withReadings(testing, { dueAt: Math.min(state.tenure.readings.dueAt, at) }), at);
}

/** Brings the repetition of a failed `assign` forward. */
function withRetryAt(state: Reconciler, at: number): Reconciler {
  const assignments = state.tenure?.assignments;
  return assignments?.failures ? withAssignments(state, { dueAt: Math.min(assignments.dueAt, at) }) : state;
}

/** A standby finds out its id and the owner, and then tests its access. */
export function plannedTest(state: Reconciler, { candidates, self, company }: Facts): PlannedCall | undefined {
  const { tenure, createdAt } = state;
  const { server, hasLooked, testAt, result, failures, lacks } = state.access;
  const hasReady = !lacks.includes("ready");
  const ready = hasReady ? ({ operation: "ready", at: testAt } as const) : undefined;
  if (!tenure && !candidates.includes(self)) return undefined;
  if (!hasOwner(state)) return ready;
  if (tenure) return server === undefined ? ready : undefined;
  const isFirstTestDone = !hasReady || result !== undefined || failures > 0;
  if (!hasLooked && isFirstTestDone) return { operation: "owner", at: createdAt };
  // A node that has yielded may take the address again if the provider names it.
  return !hasReady || (company === "split" && server !== undefined) ? { operation: "owner", at: testAt } : ready;
}

/** Returns the state after a call of `ready` or `owner`. */
export function withTestResult(state: Reconciler, result: DriverResult, { now, testIntervalMs }: Facts): Reconciler {
  const { access } = state;
  const tested = withAccess(state, { testedAt: now, testAt: now + testIntervalMs, requestedAt: undefined });
  if (result.kind !== "refused" && result.kind !== "unknown") {
    // If readings were refused too, the refusal of `assign` had the same cause, and has ended with it.
    const denial = access.result?.kind === "refused" ? undefined : access.denial;
    const server = result.kind === "ready" ? result.server : access.server;
    const working = withAccess(tested, { failures: 0, result: { kind: "works" }, denial, server });
    return isFailing(access.result) ? withRetryAt(working, now) : working;
  }
  const failures = access.failures + 1;
  const isCertain = result.kind === "refused" || failures > 1 || access.requestedAt !== undefined;
  if (!isCertain) return withAccess(tested, { failures, testAt: now + RETEST_MS });
  const testAt = now + Math.min(testIntervalMs, RETEST_MS * 2 ** failures);
  return withAccess(tested, { failures, testAt, result: failingAccess(result, access.result) });
}

/** Keeps the first wording of a failure, because a reason may contain a time, and each change is replicated. */
export function failingAccess({ kind, reason }: DriverFailure, earlier: ProviderAccess | undefined): FailingAccess {
  const access = { kind: kind === "refused" ? kind : "unavailable", reason } as const;
  return isFailing(earlier) && earlier.kind === "unavailable" && kind === "unknown" ? earlier : access;
}

/** Forgets failed calls of `assign`, except a refusal. A test tells when an outage has ended, but not whether a token may write. */
export function withoutOutage(state: Reconciler): Reconciler {
  return state.access.denial?.access.kind === "refused" ? state : withAccess(state, { denial: undefined });
}

export function withAccessTimeouts(state: Reconciler, now: number): Reconciler {
  const { denial, requestedAt = Infinity, result } = state.access;
  const current = denial && now >= denial.until ? withAccess(state, { denial: undefined }) : state;
  if (now < requestedAt + REQUESTS.timeoutMs) return current;
  const reason = `it has not answered within ${formatDuration(REQUESTS.timeoutMs)}`;
  // A slow `assign` is no sign of an outage.
  const hangs = state.call !== undefined && state.call !== "assign" && !isFailing(result);
  return withAccess(current, { requestedAt: undefined, result: hangs ? { kind: "unavailable", reason } : result });
}

export function accessDeadlines({ access: { requestedAt = Infinity, denial } }: Reconciler): number[] {
  return [requestedAt + REQUESTS.timeoutMs, denial?.until ?? Infinity];
}
