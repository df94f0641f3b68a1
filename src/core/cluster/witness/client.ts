/**
 * The node's side of the witness protocol. Every node reports that it is alive, and the DC requests votes for its view.
 *
 * In: answers, failures, the time, and the view that this node is the DC of. Out: requests.
 * Never: votes are counted for a view other than the requested one, or later than `leaseMs` after the request was sent,
 * by this node's monotonic clock. A lease cannot be revoked; it can only expire.
 *
 * Requests are sent several times per token, because the witness uses them to tell which nodes are alive. Only one is
 * in flight at a time, except that a new view sends its request at once. Without answers, the lease expires after three
 * tokens.
 */

import type { RemovalRecord } from "../../cib/membership/credentials.js";
import { isEtcdWitness, type WitnessOptions } from "../../cib/membership/membership-config.js";
import { compareVersions, type RevisionVersion } from "../../cib/revisions/revision.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { pick } from "../../model/records.js";
import type { Step } from "../../model/step.js";
import { storedText, type TraceEvent, trace } from "../../model/trace.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import type { View } from "../membership/view.js";
import type { Fitness, WitnessRequest, WitnessResponse } from "./messages.js";

export interface WitnessClientState {
  /** The sequence number of the last request. */
  readonly number: number;
  /** Monotonic time at which the next request is due. */
  readonly nextAt: Millis;
  /** The identity of the witness. */
  readonly endpoint?: string;
  readonly inFlight?: InFlightRequest;
  readonly lease?: {
    readonly view: ViewId;
    readonly until: Millis;
    readonly change?: RevisionVersion;
    /** When the claims that the witness has acknowledged to nodes outside the view end. */
    readonly otherClaimsEndAt?: Millis;
  };
  /** When this node sent the last claim that the witness acknowledged. */
  readonly claimSentAt?: Millis;
  /** The witness's `longest_lease`, from its last answer. */
  readonly longestLeaseMs?: Millis;
  /** The view that needs votes, the revision that the witness must persist (if any), and since when. */
  readonly voteRequest?: { readonly view: ViewId; readonly change?: RevisionVersion; readonly since: Millis };
  /** The last verdict on `voteRequest`. */
  readonly lastVerdict?: {
    readonly verdict: "granted" | "wait" | "refused" | "failed";
    readonly reason: string;
    readonly otherNodes?: readonly NodeName[];
  };
  /** Why the last request failed. Empty if it was answered, and absent before the first result. */
  readonly lastError?: string;
}

interface InFlightRequest {
  readonly number: number;
  readonly at: Millis;
  readonly leaseMs: Millis;
  readonly view?: ViewId;
  readonly change?: RevisionVersion;
}

export type WitnessClientInput =
  | { readonly kind: "tick" }
  | { readonly kind: "answered"; readonly response: WitnessResponse }
  | { readonly kind: "failed"; readonly number: number; readonly reason: string };

export interface WitnessClientEnvironment {
  readonly witness: WitnessOptions | undefined;
  /** Tells one witness from another. Defaults to its address and port. */
  readonly identity?: string | undefined;
  readonly incarnation: number;
  readonly tokenMs: Millis;
  readonly nodeIds: Readonly<Record<NodeName, number>>;
  /** The nodes that have no vote. Defaults to none. */
  readonly nonVoters?: readonly NodeName[];
  /** See `WitnessRequest`. Defaults to none. */
  readonly removals?: readonly RemovalRecord[] | undefined;
  /** The newest revision that this node knows. */
  readonly revision: RevisionVersion;
  /**
   * Equal to `revision` if the witness must persist it: it changes the membership configuration, or it was written by a
   * view that is quorate only with the witness's votes.
   */
  readonly change?: RevisionVersion;
  /** If true, the votes count only once the witness has persisted `change`. Otherwise an earlier grant counts too. */
  readonly strict: boolean;
  /** Sets the rate of requests while the token changes. Defaults to `tokenMs`. */
  readonly minTokenMs?: Millis;
  /** The view in which this node acts as the DC. */
  readonly view: View | undefined;
  readonly fitness?: Fitness | undefined;
  /** Returns this node's claim to leased addresses (lease/timing.ts), given the time. */
  readonly claimMs: (now: Millis) => Millis;
}

/** The environment and the monotonic time of one step. */
type StepContext = WitnessClientEnvironment & { readonly now: Millis };

type WitnessClientEffect =
  | { readonly kind: "ask"; readonly witness: WitnessOptions; readonly request: WitnessRequest }
  /** See `WitnessResponse.holderEpoch`. */
  | { readonly kind: "outranked"; readonly epoch: number }
  | { readonly kind: "trace"; readonly event: TraceEvent };

type WitnessClientStep = Step<WitnessClientState, WitnessClientEffect>;

const REQUESTS_PER_TOKEN = 5;
const LEASE_TOKENS = 3;
/** An address lease that begins on these votes must not outlast them, and the shortest lifetime is one second. */
const MIN_LEASE_MS: Millis = 1500;
/** How long a view without quorum waits for a verdict before it proceeds without the votes. */
const VERDICT_TIMEOUT_TOKENS = 1;
/** The minimum gap between requests, even if the witness suggests an earlier retry. */
const MIN_RETRY_MS: Millis = 5;

/** Returns the lease that a node requests. The witness refuses it if it exceeds `longest_lease`. */
export function witnessLeaseMs(tokenMs: Millis): Millis {
  return Math.max(MIN_LEASE_MS, LEASE_TOKENS * tokenMs);
}

export const INITIAL_WITNESS_CLIENT: WitnessClientState = { number: 0, nextAt: Number.NEGATIVE_INFINITY };

/**
 * Returns true if `view` holds an unexpired lease. With `change`, the witness must also have persisted that revision.
 */
export function holdsVotes(
  { lease }: WitnessClientState,
  view: View | undefined,
  change: RevisionVersion | undefined,
  now: Millis,
): boolean {
  const isValid = lease !== undefined && sameViewId(lease.view, view?.id) && now < lease.until;
  return isValid && (change === undefined || sameOptionalVersion(lease.change, change));
}

function sameOptionalVersion(a: RevisionVersion | undefined, b: RevisionVersion | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && compareVersions(a, b) === 0);
}

/**
 * Returns true while a verdict on the view's votes is expected soon, so that decisions that depend on quorum should
 * wait.
 */
export function awaitsVotes(state: WitnessClientState, env: WitnessClientEnvironment, now: Millis): boolean {
  const { witness, view, change, strict, tokenMs } = env;
  if (!view || holdsVotes(state, view, strict ? change : undefined, now)) return false;
  if (!hasSubject(state.voteRequest, view, change)) return true;
  const undecided = !state.lastVerdict || state.lastVerdict.verdict === "wait";
  return undecided && now < verdictDeadline(state, witness, tokenMs);
}

/** Returns the monotonic time at which the client next needs a `tick` input, or Infinity. */
export function witnessClientDeadline(
  state: WitnessClientState,
  { witness, tokenMs }: WitnessClientEnvironment,
  now: Millis,
): Millis {
  if (!witness) return Number.POSITIVE_INFINITY;
  const nextRequestAt = state.inFlight ? Number.POSITIVE_INFINITY : state.nextAt;
  const deadline = verdictDeadline(state, witness, tokenMs);
  return Math.min(
    nextRequestAt,
    state.lease?.until ?? Number.POSITIVE_INFINITY,
    deadline > now ? deadline : Number.POSITIVE_INFINITY,
  );
}

/**
 * Returns the time until which the client waits for a verdict, or -Infinity if it has not asked for votes. etcd says
 * `wait` for longer than a witness: for a rival, for its new record, and after a gap for a whole lease.
 */
function verdictDeadline(
  { voteRequest, lastVerdict }: WitnessClientState,
  witness: WitnessOptions | undefined,
  tokenMs: Millis,
): Millis {
  if (!voteRequest) return Number.NEGATIVE_INFINITY;
  const extraMs = isEtcdWitness(witness) && lastVerdict?.verdict === "wait" ? witnessLeaseMs(tokenMs) : 0;
  return voteRequest.since + VERDICT_TIMEOUT_TOKENS * tokenMs + extraMs;
}

export function stepWitnessClient(
  state: WitnessClientState,
  input: WitnessClientInput,
  env: WitnessClientEnvironment,
  now: Millis,
): WitnessClientStep {
  const { witness } = env;
  if (!witness) return { state: state === INITIAL_WITNESS_CLIENT ? state : reset(state), effects: [] };
  const { identity = `${witness.address} ${witness.port}` } = env;
  const context = { ...env, now };
  const current = state.endpoint === identity ? state : { ...reset(state), endpoint: identity };
  const handled = handleInput(dropStaleState(current, context), input, context);
  if (!isDue(handled.state, context)) return handled;
  const sent = sendRequest(handled.state, witness, context);
  return { state: sent.state, effects: [...handled.effects, ...sent.effects] };
}

function reset({ number }: WitnessClientState): WitnessClientState {
  return { ...INITIAL_WITNESS_CLIENT, number };
}

/** Drops a lease that has expired or belongs to another view, and the verdict on a request that no longer applies. */
function dropStaleState(state: WitnessClientState, { view, change, now }: StepContext): WitnessClientState {
  const { lease, voteRequest, lastVerdict, ...rest } = state;
  const validLease = lease && sameViewId(lease.view, view?.id) && now < lease.until ? lease : undefined;
  const isSameSubject = view ? hasSubject(voteRequest, view, change) : voteRequest === undefined;
  if (isSameSubject && validLease === lease) return state;
  const leaseField = validLease ? { lease: validLease } : {};
  if (isSameSubject)
    return { ...rest, ...leaseField, ...(voteRequest && { voteRequest }), ...(lastVerdict && { lastVerdict }) };
  return { ...rest, ...leaseField, ...(view ? { voteRequest: { ...requestSubject(view, change), since: now } } : {}) };
}

/** The view that a request asks votes for, and the revision that the witness must persist. */
interface RequestSubject {
  readonly view?: ViewId;
  readonly change?: RevisionVersion;
}

function requestSubject(view: View, change: RevisionVersion | undefined): { view: ViewId; change?: RevisionVersion } {
  return { view: view.id, ...(change ? { change } : {}) };
}

function hasSubject(request: RequestSubject | undefined, view: View, change: RevisionVersion | undefined): boolean {
  return sameViewId(request?.view, view.id) && sameOptionalVersion(request?.change, change);
}

function sameSubject(a: RequestSubject | undefined, b: RequestSubject | undefined): boolean {
  return sameViewId(a?.view, b?.view) && sameOptionalVersion(a?.change, b?.change);
}

/** Returns the state and effects after an input. Only the outcome of the request in flight counts. */
function handleInput(state: WitnessClientState, input: WitnessClientInput, context: StepContext): WitnessClientStep {
  const awaited = state.inFlight?.number;
  if (input.kind === "answered" && input.response.number === awaited)
    return handleAnswer(state, input.response, context);
  if (input.kind === "failed" && input.number === awaited) return handleFailure(state, input.reason, context);
  return { state, effects: [] };
}

function nextRegularRequestAt({ inFlight }: WitnessClientState, { tokenMs, minTokenMs, now }: StepContext): Millis {
  return (inFlight?.at ?? now) + (minTokenMs ?? tokenMs) / REQUESTS_PER_TOKEN;
}

function handleAnswer(state: WitnessClientState, response: WitnessResponse, context: StepContext): WitnessClientStep {
  const { now } = context;
  const { inFlight, ...rest } = state;
  const retryAt = response.retryMs > 0 ? now + Math.max(response.retryMs, MIN_RETRY_MS) : Number.POSITIVE_INFINITY;
  const nextAt = Math.max(now, Math.min(retryAt, nextRegularRequestAt(state, context)));
  const effects = state.lastError
    ? [trace("info", "quorum.witness-reachable", {}, "the witness is reachable again")]
    : [];
  const claim = inFlight && response.claimAcknowledged ? { claimSentAt: inFlight.at } : {};
  const limit = response.longestLeaseMs === undefined ? {} : { longestLeaseMs: response.longestLeaseMs };
  const next: WitnessClientState = { ...rest, ...claim, ...limit, nextAt, lastError: "" };
  if (!inFlight?.view || !sameSubject(inFlight, state.voteRequest) || response.verdict === "noted")
    return { state: next, effects };
  const { verdict, reason, holderEpoch } = response;
  const outranked = holderEpoch === undefined ? [] : [{ kind: "outranked", epoch: holderEpoch } as const];
  const lease = verdict === "granted" ? { lease: leaseFrom(inFlight, inFlight.view, response, now) } : {};
  const isSameVerdict = state.lastVerdict?.verdict === verdict && state.lastVerdict.reason === reason;
  const latest = { verdict, reason, ...pick(response, "otherNodes") };
  const lastVerdict = deepEqual(state.lastVerdict, latest) ? {} : { lastVerdict: latest };
  const denial = isSameVerdict || verdict === "granted" ? [] : [traceDenial(response)];
  return { state: { ...next, ...lease, ...lastVerdict }, effects: [...effects, ...denial, ...outranked] };
}

/**
 * Returns the lease that a response grants. The lease runs from when the request was sent, and is never longer than
 * requested.
 */
function leaseFrom({ at, leaseMs, change }: InFlightRequest, view: ViewId, response: WitnessResponse, now: Millis) {
  const claimsLeftMs = Math.max(0, ...(response.otherClaims ?? []).map(({ leftMs }) => leftMs));
  const claims = claimsLeftMs > 0 ? { otherClaimsEndAt: now + claimsLeftMs } : {};
  return { view, until: at + Math.min(leaseMs, response.leaseMs), ...(change ? { change } : {}), ...claims };
}

function traceDenial({ verdict, reason }: WitnessResponse): WitnessClientEffect {
  const text = `the witness did not grant its votes: ${reason}`;
  return trace(verdict === "wait" ? "debug" : "info", "quorum.witness-denied", { cause: storedText(reason) }, text);
}

function handleFailure(state: WitnessClientState, reason: string, context: StepContext): WitnessClientStep {
  const { inFlight, ...rest } = state;
  const nextAt = Math.max(context.now + MIN_RETRY_MS, nextRegularRequestAt(state, context));
  const failure =
    inFlight?.view && sameSubject(inFlight, state.voteRequest)
      ? ({ lastVerdict: { verdict: "failed", reason } } as const)
      : {};
  const effects = state.lastError
    ? []
    : [trace("warn", "quorum.witness-unreachable", { error: reason }, `the witness is unreachable: ${reason}`)];
  return { state: { ...rest, nextAt, lastError: reason, ...failure }, effects };
}

function isDue(state: WitnessClientState, { view, change, now }: StepContext): boolean {
  if (state.inFlight) return view !== undefined && !hasSubject(state.inFlight, view, change);
  return now >= state.nextAt || (view !== undefined && !state.lastVerdict);
}

function sendRequest(state: WitnessClientState, witness: WitnessOptions, context: StepContext): WitnessClientStep {
  const { incarnation, tokenMs, nodeIds, nonVoters = [], removals = [], view, change, revision, now } = context;
  const number = state.number + 1;
  const request: WitnessRequest = {
    number,
    incarnation,
    tokenMs,
    leaseMs: witnessLeaseMs(tokenMs),
    algorithm: witness.algorithm,
    tieBreaker: witness.tieBreaker,
    nodeIds,
    ...(nonVoters.length > 0 ? { nonVoters } : {}),
    ...(removals.length > 0 ? { removals } : {}),
    revision,
    reconfiguring: change !== undefined,
    ...(view ? { view } : {}),
    holdsLease: holdsVotes(state, view, undefined, now),
    claimMs: context.claimMs(now),
    ...(context.fitness && { fitness: context.fitness }),
  };
  const inFlight = { number, at: now, leaseMs: request.leaseMs, ...(view ? requestSubject(view, change) : {}) };
  return { state: { ...state, number, inFlight }, effects: [{ kind: "ask", witness, request }] };
}
