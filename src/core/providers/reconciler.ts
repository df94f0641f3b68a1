/**
 * The state machine that has a provider deliver an address to the node that holds it. See docs/internals/providers.md.
 *
 * Never: a node assigns without `Facts.mayAssign`; it has two calls running; it takes the address from a server outside
 * the cluster unasked; a node of a split pair takes the address back from its peer.
 */
import {
  type Delivery,
  type FailingAccess,
  isFailing,
  namesNode,
  newerSighting,
  type ProviderAccess,
  type ProviderReport,
} from "../cib/health/provider-reports.js";
import { formatDuration, type Millis } from "../model/duration.js";
import type { Name } from "../model/names.js";
import type { DriverFailure, DriverOperation, DriverResult } from "./driver.js";
import { interpretReading, type OwnerResult, sight } from "./owners.js";
import type { Facts, Reconciler, Tenure } from "./state.js";

/** A new address waits at most this long for a node to find out who has it. */
const FIRST_REPORT_MS: Millis = 3000;
/** Any user who may read the status can request tests, and must not use up the provider's limit on calls. */
const MAX_REQUESTS = 10;
const REQUEST_WINDOW_MS: Millis = 900_000;
/** A requested test that takes longer counts as failed, because the command that waits for it gives up after 5 s. */
const REQUEST_TIMEOUT_MS: Millis = 4000;
/** A single error is common, so a test is repeated before its failure counts. */
const RETEST_MS: Millis = 2000;
/** The limits of the pause between two readings while the provider delivers here, and while it does not. */
const WATCH_MS = { min: 2000, max: 60_000 };
const POLL_MS = { min: 300, max: 30_000 };
/** A repeated `assign` gets this time before the next reading. Quick readings after each would exceed the share of calls. */
const REPEAT_READ_MS: Millis = 5000;
/** The limits of the pause after a failed `assign`, and after an accepted one that has not taken effect. */
const RETRY_MS = { min: 1000, max: 40_000 };
const RETRY_GROWTH = 1.25;
const REPEAT_MS = { min: 10_000, max: 60_000 };
/** Without `owner` and without the address probe, only another `assign` repairs a fault. */
const BLIND_REPEAT_MS: Millis = 90_000;
/** The provider is overdue after this time. It doubles with each abandoned tenure, so that a slow provider can finish. */
const PATIENCE_MS: Millis = 10_000;
/** How long an abandoned tenure and a refused `assign` are remembered. */
const MEMORY_MS: Millis = 300_000;
/** Outlasts the time that the other nodes need to notice a general outage. */
const CUT_OFF_MS: Millis = 30_000;
/** A peer that cannot reach the address has taken it within this time after a split. */
const DISPUTE_MS: Millis = 15_000;
/** The DC stops a second holder far sooner, unless it cannot. */
const RIVALRY_MS: Millis = 30_000;
const MAX_REPAIRS = 3;
const REPAIR_WINDOW_MS: Millis = 600_000;
const CONTESTED_PAUSE_MS: Millis = 120_000;
/** An earlier result of the address probe leaves the status within this time. */
const STALE_PROBE_MS: Millis = 1000;

export function initialReconciler(now: number): Reconciler {
  return {
    createdAt: now,
    lacks: [],
    failures: 0,
    hasLooked: false,
    testAt: now,
    testedAt: -Infinity,
    requests: [],
    repairs: [],
  };
}

/** Returns the state for a new token, endpoint or driver. It keeps what is known about the address, and tests the rest. */
export function withNewDriver({ createdAt, call, sighting, tenure, repairs }: Reconciler, now: number): Reconciler {
  const fresh = { ...initialReconciler(now), createdAt, call, sighting, repairs };
  return {
    ...fresh,
    tenure: tenure && {
      ...tenure,
      readAt: now,
      assignAt: now,
      assignFailures: 0,
      isCutOff: false,
      reading: "none",
      assignable: [],
    },
  };
}

/** Returns the state with a test of the access for which an administrator waits, unless there have been too many. */
export function withRequestedTest(state: Reconciler, now: number): Reconciler {
  const requests = state.requests.filter((time) => now < time + REQUEST_WINDOW_MS);
  if (requests.length >= MAX_REQUESTS || state.requestedAt !== undefined) return state;
  return withTestAt({ ...state, requestedAt: now, requests: [...requests, now] }, now);
}

/** Returns the state with an early test of the access, because that of another node has changed. */
export function withEarlyTest(state: Reconciler, now: number): Reconciler {
  return withTestAt(state, Math.max(now, state.testedAt + RETEST_MS));
}

function withTestAt(state: Reconciler, at: number): Reconciler {
  const { tenure, testAt } = state;
  return {
    ...state,
    testAt: Math.min(testAt, at),
    tenure: tenure && { ...tenure, readAt: Math.min(tenure.readAt, at), assignAt: hastenRetry(tenure, at) },
  };
}

function hastenRetry({ assignAt, assignFailures }: Tenure, at: number): number {
  return assignFailures > 0 ? Math.min(assignAt, at) : assignAt;
}

/** Returns the state in which the holder may take the address once from a server outside the cluster. */
export function withPermissionToTake(state: Reconciler, now: number): Reconciler {
  return withTenure(state, { mayTake: true, assignAt: now, readAt: now });
}

// --- Reactions to the facts ---

/** Returns the state after the facts, or the passing of time, have been taken in. */
export function observe(before: Reconciler, facts: Facts): Reconciler {
  const state = withTimeouts({ ...before, sighting: newerSighting(facts.sighting, before.sighting) }, facts);
  if (facts.role === "none") return state.tenure ? endTenure(state, facts) : state;
  if (!state.tenure) return { ...state, tenure: beginTenure(state, facts) };
  const { tenure } = state;
  const isContradicted = state.sighting !== before.sighting && !namesNode(state.sighting, facts.self);
  const hasFallenSilent = facts.probe === "silent" && tenure.probe !== "silent";
  const isNews = isContradicted || facts.company !== tenure.company || hasFallenSilent;
  const watched = withTenure(state, {
    probe: facts.probe,
    company: facts.company,
    ...(facts.company !== tenure.company && { companySince: facts.now, isUndisputed: false }),
    outdoneSince: facts.worksElsewhere && isFailing(accessOf(state)) ? (tenure.outdoneSince ?? facts.now) : undefined,
    ...(isNews && { readAt: facts.now, watchedSince: facts.now }),
    // The API may have returned since that failure, and an outside server may have the address now.
    ...(hasFallenSilent && tenure.reading === "failed" && { reading: "none" }),
  });
  const isDisplaced = isContradicted && state.lacks.includes("owner") && tenure.waitingSince === undefined;
  if (isDisplaced) return withTenure(startWaiting(watched, facts.now), { acceptedAt: undefined });
  return withProbeEvidence(watched, facts);
}

function withTimeouts(state: Reconciler, { now }: Facts): Reconciler {
  const { denial, abandoned, repairs, requestedAt } = state;
  const reason = `it has not answered within ${formatDuration(REQUEST_TIMEOUT_MS)}`;
  const isLate = requestedAt !== undefined && now >= requestedAt + REQUEST_TIMEOUT_MS;
  // A slow `assign` is no sign of an outage.
  const hangs = isLate && state.call !== undefined && state.call.operation !== "assign" && !isFailing(state.access);
  return {
    ...state,
    denial: denial && now < denial.until ? denial : undefined,
    abandoned: abandoned && now < abandoned.until ? abandoned : undefined,
    repairs: repairs.filter((time) => now < time + REPAIR_WINDOW_MS),
    ...(isLate && { requestedAt: undefined }),
    ...(hangs && { access: { kind: "unavailable", reason } }),
  };
}

function beginTenure({ sighting }: Reconciler, { now, self, wasFound, probe, company }: Facts): Tenure {
  const isDelivered = sighting ? namesNode(sighting, self) : wasFound;
  return {
    waitingSince: isDelivered ? undefined : now,
    isConfirmed: false,
    reading: "none",
    watchedSince: now,
    readAt: now,
    assignAt: now,
    attempts: 0,
    assignFailures: 0,
    assignable: [],
    mayTake: false,
    isCutOff: false,
    probe,
    company,
    companySince: now,
    isUndisputed: company === "split",
  };
}

function endTenure(state: Reconciler, facts: Facts): Reconciler {
  const { now } = facts;
  const abandoned = isOverdue(state, facts)
    ? { count: (state.abandoned?.count ?? 0) + 1, until: now + MEMORY_MS }
    : state.abandoned;
  // The tests of a standby tell when an outage has ended, but not whether a token may write.
  const denial = state.denial?.access.kind === "refused" ? state.denial : undefined;
  const testAt = Math.min(state.testAt, now + (facts.company === "split" ? RETEST_MS : facts.testIntervalMs));
  // An accepted call usually takes effect, and no other node may be able to find that out.
  const isExpected =
    isAwaitingEffect(state) && isBlind(state) && facts.probe !== "silent" && abandoned === state.abandoned;
  const sighting = isExpected ? sight({ kind: "node", node: facts.self }, state.sighting) : state.sighting;
  return { ...state, tenure: undefined, sighting, abandoned, denial, testAt };
}

/** Lets the address probe decide while `owner` cannot. The source of a move and an outside server answer it too. */
function withProbeEvidence(state: Reconciler, facts: Facts): Reconciler {
  const { tenure, sighting } = state;
  const { now, role, probe, company } = facts;
  if (!tenure || role !== "holder" || !isBlind(state) || sighting?.owner.kind === "outside") return state;
  const { waitingSince, acceptedAt } = tenure;
  const lacksOwner = state.lacks.includes("owner");
  if (probe === "silent") return lacksOwner || isFailing(state.access) ? startWaiting(state, now) : state;
  if (probe === "passing" && company === "none" && now >= (waitingSince ?? -Infinity) + STALE_PROBE_MS)
    return withDelivery(state, facts, true);
  const hasHadTime = lacksOwner && acceptedAt !== undefined && now >= acceptedAt + facts.switchMs;
  return waitingSince !== undefined && hasHadTime ? withDelivery(state, facts, false) : state;
}

function withDelivery(state: Reconciler, { self }: Facts, isConfirmed: boolean): Reconciler {
  const sighting = sight({ kind: "node", node: self }, state.sighting);
  return withTenure(
    { ...state, sighting, abandoned: undefined },
    { waitingSince: undefined, isConfirmed, attempts: 0, askingSince: undefined, mayTake: false, isCutOff: false },
  );
}

/** Returns the state of a holder that has found that the provider does not deliver to it. */
function startWaiting(state: Reconciler, now: number): Reconciler {
  const { tenure, repairs } = state;
  if (!tenure || tenure.waitingSince !== undefined) return state;
  const assignAt = isContested(state) ? Math.max(...repairs) + CONTESTED_PAUSE_MS : now;
  return withTenure(state, { waitingSince: now, watchedSince: now, assignAt, attempts: 0, askingSince: undefined });
}

// --- Calls ---

export interface PlannedCall {
  readonly operation: DriverOperation;
  readonly at: number;
}

/** Returns the next call and its earliest time, or undefined if none is planned. A call that clients wait for goes first. */
export function nextCall(state: Reconciler, facts: Facts): PlannedCall | undefined {
  if (state.call) return undefined;
  const planned = [plannedAssign(state, facts), plannedReading(state, facts), plannedTest(state, facts)];
  const calls = planned.filter((each) => each !== undefined);
  return calls.find(({ at }) => at <= facts.now) ?? calls.sort((a, b) => a.at - b.at)[0];
}

function plannedAssign(state: Reconciler, facts: Facts): PlannedCall | undefined {
  const { tenure } = state;
  if (!tenure || !mayAssign(state, facts)) return undefined;
  const { waitingSince, reading, acceptedAt, assignAt } = tenure;
  const call = { operation: "assign", at: assignAt } as const;
  if (!state.lacks.includes("owner")) {
    const isSuspected = reading === "failed" && facts.probe === "silent";
    return reading !== "none" && (waitingSince !== undefined || isSuspected) ? call : undefined;
  }
  if (acceptedAt === undefined) return call;
  if (facts.company === "split" || facts.probe === "passing") return undefined;
  return facts.probe === "silent" ? call : { ...call, at: Math.max(assignAt, acceptedAt + BLIND_REPEAT_MS) };
}

function mayAssign(state: Reconciler, facts: Facts): boolean {
  if (facts.role !== "holder" || !facts.mayAssign || mustYield(state, facts)) return false;
  return restrictedAddresses(state)?.length !== 0 && (facts.rivals.length === 0 || outranksRivals(state, facts));
}

/** Returns whether this node calls for several holders, because the DC has not stopped any of them. */
function outranksRivals({ tenure, sighting }: Reconciler, { now, self, rivals }: Facts): boolean {
  if (now < (tenure?.companySince ?? now) + RIVALRY_MS || rivals.some((node) => namesNode(sighting, node)))
    return false;
  return namesNode(sighting, self) || rivals.every((node) => self < node);
}

/** Returns the addresses that the holder may assign while an outside server has the others, or undefined for all. */
export function restrictedAddresses({ tenure, sighting }: Reconciler): readonly Name[] | undefined {
  return sighting?.owner.kind === "outside" && !tenure?.mayTake ? (tenure?.assignable ?? []) : undefined;
}

/** Returns whether a node of a split pair must give the address up, because its peer has taken it. */
export function mustYield({ tenure, sighting, lacks }: Reconciler, { company, self }: Facts): boolean {
  if (company !== "split" || !tenure?.isConfirmed || tenure.waitingSince === undefined || lacks.includes("owner"))
    return false;
  const kind = sighting?.owner.kind;
  return kind === "unidentified" || (kind === "node" && !namesNode(sighting, self));
}

function plannedReading({ tenure, lacks }: Reconciler, { role }: Facts): PlannedCall | undefined {
  if (!tenure || role === "starting" || lacks.includes("owner")) return undefined;
  return { operation: "owner", at: tenure.readAt };
}

/** A standby finds out its id and the owner, and then tests its access. The readings of a holder are its test. */
function plannedTest(state: Reconciler, { candidates, self, company }: Facts): PlannedCall | undefined {
  const { tenure, server, hasLooked, testAt, createdAt, access, failures } = state;
  const hasReady = !state.lacks.includes("ready");
  const hasOwner = !state.lacks.includes("owner");
  if (!tenure && !candidates.includes(self)) return undefined;
  if (tenure && hasOwner) return hasReady && server === undefined ? { operation: "ready", at: testAt } : undefined;
  const isFirstTestDone = !hasReady || access !== undefined || failures > 0;
  if (hasOwner && !hasLooked && isFirstTestDone) return { operation: "owner", at: createdAt };
  // A node that has yielded may take the address again if the provider names it.
  if (hasOwner && (!hasReady || (company === "split" && server !== undefined)))
    return { operation: "owner", at: testAt };
  return hasReady ? { operation: "ready", at: testAt } : undefined;
}

export function beginCall(state: Reconciler, operation: DriverOperation, now: number): Reconciler {
  const calling = { ...state, call: { operation, since: now } };
  const { tenure } = state;
  if (operation !== "assign" || !tenure) return calling;
  const isRepair = tenure.isConfirmed && tenure.waitingSince !== undefined && tenure.attempts === 0;
  return withTenure(
    { ...calling, repairs: isRepair ? [...state.repairs, now] : state.repairs },
    {
      attempts: tenure.attempts + 1,
      askingSince: tenure.askingSince ?? now,
      reading: "none",
      ...(tenure.reading === "answered" && { reachedAt: now }),
    },
  );
}

/** Returns the state after the running call has ended. A result of an earlier driver is `undefined`. */
export function endCall(before: Reconciler, result: DriverResult | undefined, facts: Facts): Reconciler {
  const { call } = before;
  const state = { ...before, call: undefined };
  if (!call || !result) return state;
  const { operation } = call;
  if (operation === "assign") return endAssign(state, result, facts);
  if (result.kind === "unsupported") return { ...state, lacks: [...state.lacks, operation] };
  const tested = withTestResult({ ...state, hasLooked: state.hasLooked || operation === "owner" }, result, facts);
  if (operation === "ready") return result.kind === "ready" ? { ...tested, server: result.server } : tested;
  const isAnswer = result.kind === "self" || result.kind === "nobody" || result.kind === "server";
  return scheduleReading(isAnswer ? withOwner(tested, result, facts) : withFailedReading(tested, facts), facts);
}

function withTestResult(state: Reconciler, result: DriverResult, { now, testIntervalMs }: Facts): Reconciler {
  const tested = { ...state, testedAt: now, testAt: now + testIntervalMs, requestedAt: undefined };
  if (result.kind !== "refused" && result.kind !== "unknown") {
    // If readings were refused too, the refusal of `assign` had the same cause, and has ended with it.
    const denial = state.access?.kind === "refused" ? undefined : state.denial;
    return { ...tested, failures: 0, access: { kind: "works" }, denial };
  }
  const failures = state.failures + 1;
  const isCertain = result.kind === "refused" || failures > 1 || state.requestedAt !== undefined;
  if (!isCertain) return { ...tested, failures, testAt: now + RETEST_MS };
  const testAt = now + Math.min(testIntervalMs, RETEST_MS * 2 ** failures);
  return { ...tested, failures, testAt, access: failingAccess(result, state.access) };
}

/** Keeps the first wording of a failure, because a reason may contain a time, and each change is replicated. */
function failingAccess({ kind, reason }: DriverFailure, earlier: ProviderAccess | undefined): FailingAccess {
  const access = { kind: kind === "refused" ? kind : "unavailable", reason } as const;
  return isFailing(earlier) && earlier.kind === "unavailable" && kind === "unknown" ? earlier : access;
}

function withOwner(state: Reconciler, result: OwnerResult, facts: Facts): Reconciler {
  const { owner, assignable } = interpretReading(result, state.sighting, facts);
  const read = withTenure({ ...state, sighting: sight(owner, state.sighting) }, { reading: "answered", assignable });
  if (result.kind !== "self") return startWaiting(read, facts.now);
  const isNew = state.tenure?.waitingSince !== undefined;
  const denial = state.denial?.access.kind === "refused" ? state.denial : undefined;
  const delivered = withDelivery({ ...read, denial }, facts, true);
  const isUndisputed = facts.company === "split" && facts.now >= (state.tenure?.companySince ?? Infinity) + DISPUTE_MS;
  return withTenure(delivered, {
    assignFailures: 0,
    ...(isUndisputed && { isUndisputed }),
    ...(isNew && { watchedSince: facts.now }),
  });
}

function withFailedReading(state: Reconciler, facts: Facts): Reconciler {
  return withCutOff(withTenure(state, { reading: "failed" }), facts);
}

/** Call it after a failure. An outage that has just ended must not count, so a failure has to follow the long difference. */
function withCutOff(state: Reconciler, { now }: Facts): Reconciler {
  const { outdoneSince = now, waitingSince } = state.tenure ?? {};
  return withTenure(state, { isCutOff: waitingSince !== undefined && now >= outdoneSince + CUT_OFF_MS });
}

function scheduleReading(state: Reconciler, { now }: Facts): Reconciler {
  const { tenure } = state;
  if (!tenure) return state;
  const pauseMs = Math.max(readingPauseMs(state, tenure, now), isContested(state) ? POLL_MS.max : 0);
  // While the provider does not answer, the next `assign` sets the pace.
  const isPacedByAssign = tenure.waitingSince !== undefined && tenure.reading === "failed";
  return withTenure(state, { readAt: Math.max(now + pauseMs, isPacedByAssign ? tenure.assignAt : now) });
}

function readingPauseMs({ failures }: Reconciler, tenure: Tenure, now: number): Millis {
  const watchedMs = now - tenure.watchedSince;
  if (tenure.waitingSince === undefined) return failures === 1 ? RETEST_MS : within(watchedMs, WATCH_MS);
  // Only a call of this node is expected to take effect soon, and not if its calls keep failing.
  if (tenure.attempts === 0 || tenure.assignFailures > 1)
    return within(watchedMs / 2, { min: WATCH_MS.min, max: POLL_MS.max });
  return within(watchedMs / 4, tenure.reading === "failed" ? RETRY_MS : POLL_MS);
}

function isContested({ repairs }: Reconciler): boolean {
  return repairs.length >= MAX_REPAIRS;
}

function endAssign(state: Reconciler, result: DriverResult, facts: Facts): Reconciler {
  const { tenure } = state;
  const { now } = facts;
  if (!tenure) return state;
  if (result.kind !== "refused" && result.kind !== "unknown") {
    const pauseMs = within(REPEAT_MS.min * 2 ** (tenure.attempts - 1), REPEAT_MS);
    const assignAt = now + (state.lacks.includes("owner") ? Math.max(pauseMs, facts.switchMs) : pauseMs);
    const isRepeat = isContested(state) || isAwaitingEffect(state);
    return withTenure(
      { ...state, denial: undefined },
      {
        acceptedAt: now,
        assignFailures: 0,
        assignAt,
        ...(isRepeat ? { readAt: now + REPEAT_READ_MS } : { readAt: now, watchedSince: now }),
      },
    );
  }
  const assignFailures = tenure.assignFailures + 1;
  const assignAt = now + within(RETRY_MS.min * RETRY_GROWTH ** tenure.assignFailures, RETRY_MS);
  const isCertain = result.kind === "refused" || assignFailures > 1;
  const denial = isCertain
    ? { access: failingAccess(result, state.denial?.access), until: now + MEMORY_MS }
    : undefined;
  // Only the reply may have been lost, so the first failure is followed by a reading at once.
  const readAt = assignFailures === 1 ? now : assignAt;
  return withCutOff(withTenure({ ...state, denial }, { assignFailures, assignAt, readAt }), facts);
}

// --- Results ---

/** Returns whether the node cannot learn from the provider who has the address. */
function isBlind({ lacks, tenure, failures }: Reconciler): boolean {
  return lacks.includes("owner") || (failures > 0 && tenure?.reading !== "answered");
}

/**
 * Returns whether the address probe should run. It would blame this node while the provider names another owner, and credit
 * it while the source of a move answers.
 */
export function wantsProbe(state: Reconciler): boolean {
  const { tenure } = state;
  if (!tenure) return true;
  if (tenure.company === "source" && !tenure.isConfirmed) return false;
  return tenure.waitingSince === undefined || isBlind(state);
}

function accessOf({ denial, access, lacks }: Reconciler): ProviderAccess | undefined {
  if (isFailing(access)) return access;
  return denial?.access ?? (lacks.includes("owner") && lacks.includes("ready") ? { kind: "untested" } : access);
}

/** Returns whether the provider has accepted one of the calls whose effect the node has not seen yet. */
function isAwaitingEffect({ tenure }: Reconciler): boolean {
  return (tenure?.acceptedAt ?? -Infinity) >= (tenure?.askingSince ?? Infinity);
}

/** Returns whether a call may have made the last sighting obsolete, and the node cannot ask. */
function mayHaveSwitched(state: Reconciler): boolean {
  const { reachedAt = -Infinity, askingSince = Infinity } = state.tenure ?? {};
  return isBlind(state) && (isAwaitingEffect(state) || reachedAt >= askingSince);
}

/** Returns when the provider becomes overdue, or Infinity if the node is not waiting for a call of its own. */
function overdueAt(state: Reconciler, { switchMs, probe }: Facts): number {
  const { tenure, abandoned, failures, lacks } = state;
  if (tenure?.waitingSince === undefined || tenure.askingSince === undefined) return Infinity;
  const isInDoubt = mayHaveSwitched(state);
  if (isInDoubt && probe !== "silent") return Infinity;
  // After an abandoned tenure, a second error must not send the address back and forth.
  const isOutage = tenure.assignFailures > 0 && (failures > 0 || tenure.assignFailures > 1) && !abandoned;
  if (isOutage && !isInDoubt && !isAwaitingEffect(state)) return tenure.askingSince;
  return tenure.askingSince + PATIENCE_MS * 2 ** (abandoned?.count ?? 0) + (lacks.includes("owner") ? switchMs : 0);
}

function isOverdue(state: Reconciler, facts: Facts): boolean {
  return facts.now >= overdueAt(state, facts);
}

function deliveryOf(state: Reconciler, { waitingSince, isConfirmed }: Tenure, { role, probe }: Facts): Delivery {
  if (waitingSince === undefined) return isConfirmed ? "delivered" : "assumed";
  // One of the two ends of the move answers, so the source must not stop.
  const isOutside = state.sighting?.owner.kind === "outside";
  return role === "leaving" && isBlind(state) && probe === "passing" && !isOutside ? "assumed" : "waiting";
}

/** Returns what the node tells the cluster, or undefined while it is still finding out who has the address. */
export function reportOf(state: Reconciler, facts: Facts): ProviderReport | undefined {
  const { tenure, server, sighting, hasLooked, lacks, abandoned } = state;
  const isAsking = !hasLooked && !lacks.includes("owner") && facts.candidates.includes(facts.self);
  if (isAsking && !tenure && facts.now < state.createdAt + FIRST_REPORT_MS) return undefined;
  const access = tenure || facts.candidates.includes(facts.self) ? accessOf(state) : undefined;
  return {
    ...(access && { access }),
    ...(server !== undefined && { server }),
    ...(sighting && { sighting }),
    ...(lacks.includes("owner") && { isBlind: true }),
    ...(tenure && { delivery: deliveryOf(state, tenure, facts) }),
    ...((tenure ? isOverdue(state, facts) : abandoned !== undefined) && { isOverdue: true }),
    ...(tenure?.isCutOff && { isCutOff: true }),
    ...(tenure && isContested(state) && { isContested: true }),
  };
}

/** Returns the next time after `facts.now` at which the state or the report may change by itself, or Infinity. */
export function reconcilerDeadline(state: Reconciler, facts: Facts): number {
  const { tenure, denial, abandoned, repairs, requestedAt = Infinity, createdAt } = state;
  const times = [
    nextCall(state, facts)?.at,
    overdueAt(state, facts),
    createdAt + FIRST_REPORT_MS,
    requestedAt + REQUEST_TIMEOUT_MS,
    denial?.until,
    abandoned?.until,
    (repairs[0] ?? Infinity) + REPAIR_WINDOW_MS,
    (tenure?.waitingSince ?? Infinity) + STALE_PROBE_MS,
    (tenure?.acceptedAt ?? Infinity) + facts.switchMs,
  ];
  return Math.min(...times.map((time) => (time !== undefined && time > facts.now ? time : Infinity)));
}

function withTenure(state: Reconciler, changes: Partial<Tenure>): Reconciler {
  return state.tenure ? { ...state, tenure: { ...state.tenure, ...changes } } : state;
}

function within(value: Millis, { min, max }: { readonly min: Millis; readonly max: Millis }): Millis {
  return Math.min(max, Math.max(min, value));
}
