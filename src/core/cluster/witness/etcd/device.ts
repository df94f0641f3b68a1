/**
 * etcd as the quorum device: answers the requests of this node's witness client (../client.ts) from keys in etcd.
 *
 * In: witness requests, results of etcd requests. Out: etcd requests, and at most one outcome per witness request.
 * Never: the DCs of two disjoint views both consider their lease valid. docs/internals/etcd-quorum.md has the argument.
 *
 * A request is answered from a read that was sent after it, preceded by any writes that the answer depends on. A new
 * request abandons the previous one. The device has no timers, because the client sends several requests per token.
 */

import { deepEqual } from "../../../model/deep-equal.js";
import type { Millis } from "../../../model/duration.js";
import type { Step } from "../../../model/step.js";
import { sameViewId } from "../../../model/view-id.js";
import { type EtcdOperation, type EtcdRequest, type EtcdResult, readRequest } from "../../etcd/messages.js";
import { memberNames } from "../../membership/view.js";
import { reportOtherNodes } from "../arbiter.js";
import type { WitnessClientInput } from "../client.js";
import type { WitnessRequest } from "../messages.js";
import { type Decision, decide, findStaleRevision, mayAcknowledgeClaim, type Situation } from "./decision.js";
import { type EtcdDeviceEnvironment, type Observation, observe, publishedAt } from "./observation.js";
import { nextPresenceRequest, type PresenceState, recordPresenceResult } from "./presence.js";
import {
  CLAIMS_PREFIX,
  type ClaimRecord,
  decodeRecords,
  HOLDER_KEY,
  NODES_PREFIX,
  REVISION_KEY,
  type Stored,
} from "./records.js";

export interface EtcdDeviceState {
  readonly query?: Query;
  readonly observation?: Observation;
  /** This daemon's latest attempt to write its claim, and the length that may be acknowledged if that is stored. */
  readonly claim?: { readonly record: ClaimRecord; readonly usableMs: Millis };
  readonly presence: PresenceState;
}

/** The latest witness request. */
interface Query {
  readonly request: WitnessRequest;
  readonly viewSince: Millis;
  /** The previous request had the same claim. */
  readonly isClaimSteady: boolean;
  /** When the latest transaction was sent, and how many writes were attempted. */
  readonly sentAt: Millis;
  readonly writes: number;
}

/** The host must deliver only the result of the latest request on each channel. */
export type EtcdChannel = "votes" | "presence";

export type EtcdDeviceInput =
  | { readonly kind: "request"; readonly request: WitnessRequest }
  | { readonly kind: "finished"; readonly channel: EtcdChannel; readonly result: EtcdResult };

type EtcdDeviceEffect =
  | { readonly kind: "send"; readonly channel: EtcdChannel; readonly request: EtcdRequest; readonly timeoutMs: Millis }
  /** An input for the witness client. */
  | { readonly kind: "outcome"; readonly outcome: WitnessClientInput };

type EtcdDeviceStep = Step<EtcdDeviceState, EtcdDeviceEffect>;

export const INITIAL_ETCD_DEVICE: EtcdDeviceState = { presence: { isBusy: false } };

/** A lease survives one request that times out. */
const TIMEOUTS_PER_LEASE = 3;
/** Bounds the retries of a compare-and-swap within one request. */
const MAX_WRITES = 4;

export function stepEtcdDevice(
  state: EtcdDeviceState,
  input: EtcdDeviceInput,
  env: EtcdDeviceEnvironment,
  now: Millis,
): EtcdDeviceStep {
  switch (input.kind) {
    case "request":
      return beginQuery(state, input.request, env, now);
    case "finished":
      if (input.channel === "presence")
        return { state: { ...state, presence: recordPresenceResult(state.presence, input.result, now) }, effects: [] };
      return state.query ? continueQuery(state, state.query, input.result, env, now) : { state, effects: [] };
  }
}

function beginQuery(
  state: EtcdDeviceState,
  request: WitnessRequest,
  env: EtcdDeviceEnvironment,
  now: Millis,
): EtcdDeviceStep {
  const previous = state.query;
  const query: Query = {
    request,
    viewSince: previous && sameViewId(previous.request.view?.id, request.view?.id) ? previous.viewSince : now,
    isClaimSteady: previous?.request.claimMs === request.claimMs,
    sentAt: now,
    writes: 0,
  };
  return { state: { ...state, query }, effects: [send("votes", readRequest(env.directory, true), request)] };
}

function continueQuery(
  state: EtcdDeviceState,
  query: Query,
  result: EtcdResult,
  env: EtcdDeviceEnvironment,
  now: Millis,
): EtcdDeviceStep {
  const { request, viewSince, sentAt } = query;
  if (result.kind === "failed") return fail(state, request, result.reason);
  const records = decodeRecords(result.entries, env.directory);
  if (typeof records === "string") return fail(state, request, records);
  const observation = observe(state.observation, { sentAt, header: result.header, records }, env, now);
  const situation: Situation = { request, viewSince, observation, env, now };
  const announced = announcePresence({ ...state, observation }, situation);
  const { state: next, effects } = writeOrAnswer(updateUsableClaim(announced.state, situation), query, situation);
  return { state: next, effects: [...announced.effects, ...effects] };
}

function writeOrAnswer(state: EtcdDeviceState, query: Query, situation: Situation): EtcdDeviceStep {
  const { request, observation, env, now } = situation;
  const decision = decide(situation);
  const claim = claimToWrite(state, query, situation);
  if (decision.holder || decision.revision || claim) {
    if (query.writes >= MAX_WRITES) return fail(state, request, "other nodes keep changing the records in etcd");
    const usableMs = Math.min(state.claim?.usableMs ?? 0, claim?.claimMs ?? 0);
    return {
      state: {
        ...state,
        query: { ...query, sentAt: now, writes: query.writes + 1 },
        ...(claim && { claim: { record: claim, usableMs } }),
      },
      effects: [send("votes", writeRequest(decision, claim, situation), request)],
    };
  }
  const { claimMs } = request;
  const isCovered = isClaimStored(state, situation) && claimMs <= (state.claim?.usableMs ?? 0);
  const claimAcknowledged = claimMs > 0 && isCovered && mayAcknowledgeClaim(situation);
  // A running lease may be about to lapse, so a longer claim should not wait for the next regular request.
  const claimUsableInMs = isCovered
    ? 0
    : publishedAt(observation.claimSeenAt[env.self] ?? Number.NEGATIVE_INFINITY, env) - now;
  const delays = [decision.verdict.retryMs, claimUsableInMs].filter((delayMs) => delayMs > 0);
  const retryMs = delays.length > 0 ? Math.min(...delays) : 0;
  const others = reportOtherNodes(request, (node) => Object.hasOwn(observation.records.nodes, node));
  const response = { ...decision.verdict, ...others, number: request.number, retryMs, claimAcknowledged };
  return { state, effects: [{ kind: "outcome", outcome: { kind: "answered", response } }] };
}

/** Writes the given values unless they or the holder have changed, and reads all keys either way. */
function writeRequest(
  { holder, revision }: Decision,
  claim: ClaimRecord | undefined,
  { observation: { records }, env }: Situation,
): EtcdRequest {
  const entry = (key: string, stored: Stored<unknown> | undefined, value: object | undefined) => ({
    key: env.directory + key,
    revision: stored?.modRevision ?? 0,
    value,
  });
  const entries = [
    entry(HOLDER_KEY, records.holder, holder),
    entry(REVISION_KEY, records.revision, revision),
    entry(CLAIMS_PREFIX + env.self, records.claims[env.self], claim),
  ];
  const puts = entries.flatMap(({ key, value }): EtcdOperation[] =>
    value ? [{ kind: "put", key, value: JSON.stringify(value) }] : [],
  );
  const read = { kind: "get", key: env.directory, prefix: true } as const;
  const compare = entries.map(({ key, revision }) => ({ key, revision }));
  return { kind: "txn", compare, success: [...puts, read], failure: [read] };
}

/**
 * Returns whether etcd has the claim that this node wrote last. False while an earlier write may still be applied: the
 * latest one makes its comparison fail.
 */
function isClaimStored({ claim }: EtcdDeviceState, { observation, env }: Situation): boolean {
  return claim !== undefined && deepEqual(claim.record, observation.records.claims[env.self]?.value);
}

function updateUsableClaim(state: EtcdDeviceState, situation: Situation): EtcdDeviceState {
  const { observation, env, now } = situation;
  if (!state.claim || !isClaimStored(state, situation)) return state;
  const { record } = state.claim;
  const isPublished = observation.sentAt >= publishedAt(observation.claimSeenAt[env.self] ?? now, env);
  return isPublished ? { ...state, claim: { record, usableMs: record.claimMs } } : state;
}

/**
 * Returns the claim that this node should write to etcd, or undefined if no write is due. A claim that is shrinking
 * from request to request is recorded once it has settled.
 */
function claimToWrite(
  state: EtcdDeviceState,
  { isClaimSteady, writes }: Query,
  situation: Situation,
): ClaimRecord | undefined {
  const { request, observation, env } = situation;
  const { claimMs, incarnation, number } = request;
  const { holder, claims } = observation.records;
  // A write by an excluded node would prolong the holder's wait for its claim.
  if (!memberNames(holder?.value.view).includes(env.self)) return undefined;
  const storedMs = claims[env.self]?.value.claimMs ?? 0;
  const mustRaise = claimMs > storedMs || (claimMs > 0 && !isClaimStored(state, situation));
  const mayLower = claimMs < storedMs && isClaimSteady;
  return mustRaise || mayLower ? { claimMs, nonce: `${incarnation}.${number}.${writes}` } : undefined;
}

/**
 * Returns the step that keeps this node's presence record in etcd up to date. A node with a stale revision publishes no
 * view: it cannot get the votes, and must not keep them from another partition.
 */
function announcePresence(state: EtcdDeviceState, situation: Situation): EtcdDeviceStep {
  const { request, observation, env, now } = situation;
  const { view, fitness } = request;
  const value = findStaleRevision(situation) ? {} : { ...(view && { view }), ...(fitness && { fitness }) };
  const key = env.directory + NODES_PREFIX + env.self;
  const stored = observation.records.nodes[env.self];
  const next = nextPresenceRequest(state.presence, { key, value, stored }, request.tokenMs, now);
  if (!next) return { state, effects: [] };
  return {
    state: { ...state, presence: { ...state.presence, isBusy: true } },
    effects: [send("presence", next, request)],
  };
}

function send(channel: EtcdChannel, request: EtcdRequest, { leaseMs }: WitnessRequest): EtcdDeviceEffect {
  return { kind: "send", channel, request, timeoutMs: Math.ceil(leaseMs / TIMEOUTS_PER_LEASE) };
}

function fail(state: EtcdDeviceState, { number }: WitnessRequest, reason: string): EtcdDeviceStep {
  return { state, effects: [{ kind: "outcome", outcome: { kind: "failed", number, reason } }] };
}
