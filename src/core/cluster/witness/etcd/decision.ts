/**
 * Decides a witness request from what this node has observed in etcd. The arbiter's rules choose the partition;
 * docs/internals/etcd-quorum.md explains the waiting times.
 *
 * A waiting time has ended only if the latest read was sent after its end, because the holder may have changed since.
 */
import { compareVersions, type RevisionVersion } from "../../../cib/revisions/revision.js";
import { deepEqual } from "../../../model/deep-equal.js";
import type { Millis } from "../../../model/duration.js";
import { sortedKeys } from "../../../model/names.js";
import { type Cause, cause } from "../../../model/trace.js";
import { sameViewId } from "../../../model/view-id.js";
import { memberNames, type View } from "../../membership/view.js";
import {
  type ClusterRecord,
  findLowEpoch,
  findRefusal,
  findRivalWait,
  isLeftByRemovedNode,
  isSuperseded,
  leaseHeldCause,
  staleRevisionCause,
} from "../arbiter.js";
import type { RemainingClaim, WitnessRequest, WitnessResponse } from "../messages.js";
import { claimEnd, type EtcdDeviceEnvironment, newerRevision, type Observation, publishedAt } from "./observation.js";
import type { HolderRecord } from "./records.js";

export interface Decision {
  /** Valid only if there is nothing to write. */
  readonly verdict: Omit<WitnessResponse, "number">;
  /** The values to write first. */
  readonly holder?: HolderRecord;
  readonly revision?: RevisionVersion;
}

export interface Situation {
  readonly request: WitnessRequest;
  /** Since when this node has asked for votes for `request.view`. */
  readonly viewSince: Millis;
  readonly observation: Observation;
  readonly env: EtcdDeviceEnvironment;
  readonly now: Millis;
}

/** The suggested delay after a waiting time has ended between sending and receiving a read. */
const MIN_RETRY_MS: Millis = 1;

export function decide(situation: Situation): Decision {
  const { request, observation } = situation;
  const decision = decideVotes(situation);
  // The new holder replaces the evidence for this, so both keys must change in one transaction.
  if (isLeftByRemovedNode(observation.minRevision, observation.records.holder?.value.view.id, request))
    return decision.holder ? { ...decision, revision: request.revision } : decision;
  const mustStore = decision.verdict.verdict === "granted" && request.reconfiguring;
  const revision = newerRevision(observation.minRevision, mustStore ? request.revision : undefined);
  const stored = observation.records.revision?.value;
  return revision && (!stored || compareVersions(revision, stored) > 0) ? { ...decision, revision } : decision;
}

export function findStaleRevision({ request, observation, env }: Situation): Cause | undefined {
  return staleRevisionCause(env.self, request, observation.minRevision, observation.records.holder?.value.view.id);
}

/** Returns true if no view that excludes this node can be relying on the end of its claim. */
export function mayAcknowledgeClaim(situation: Situation): boolean {
  const { records, formerHolders, holderWaitsUntil, sentAt } = situation.observation;
  const includesSelf = (view: View) => memberNames(view).includes(situation.env.self);
  const holder = records.holder?.value.view;
  if (!holder || !includesSelf(holder) || sentAt < holderWaitsUntil || findStaleRevision(situation)) return false;
  return formerHolders.every(({ view }) => includesSelf(view) || isSuperseded(view, holder));
}

function decideVotes(situation: Situation): Decision {
  const { request, observation, env, now } = situation;
  const { view, leaseMs } = request;
  const deny = (verdict: "wait" | "refused", { text }: Cause, until?: Millis): Decision => {
    const retryMs = until === undefined ? 0 : Math.max(MIN_RETRY_MS, until - now);
    return { verdict: { verdict, leaseMs: 0, retryMs, reason: text } };
  };
  const stale = findStaleRevision(situation);
  if (stale) return deny("refused", stale);
  if (!view) return { verdict: { verdict: "noted", leaseMs: 0, retryMs: 0, reason: "" } };

  const competition = buildCompetition(situation, view);
  const refusal = findRefusal(competition, request, view, now);
  if (refusal) return deny("refused", refusal);
  const publishing = cause("recording-holder", [], "waiting until the other nodes have read the new holder from etcd");
  const holder: HolderRecord = { view, leaseMs };
  if (!deepEqual(observation.records.holder?.value, holder)) {
    const isHolder = sameViewId(observation.records.holder?.value.view.id, view.id);
    const rivalWait = isHolder ? undefined : findRivalWait(competition, request, view, now);
    if (rivalWait) return deny("wait", rivalWait.cause, rivalWait.until);
    const lowEpoch = findLowEpoch(view, observation.records.holder?.value.view.id);
    return lowEpoch
      ? { verdict: { ...lowEpoch, leaseMs: 0, retryMs: 0 } }
      : { ...deny("wait", publishing, now), holder };
  }

  const { formerHolders, holderSeenAt, holderWaitsUntil, sentAt } = observation;
  const blocking = formerHolders.find((former) => !deepEqual(former.view, view) && !isSuperseded(former.view, view));
  if (blocking) return deny("refused", leaseHeldCause(blocking), blocking.until);
  if (sentAt < holderWaitsUntil) {
    const text = "this node has not been reading etcd without interruption, and an earlier lease may still be valid";
    return deny("wait", cause("missed-reads", [], text), holderWaitsUntil);
  }
  if (sentAt < publishedAt(holderSeenAt, env)) return deny("wait", publishing, publishedAt(holderSeenAt, env));
  return grant(situation, view);
}

/**
 * Returns the decision that grants the votes to `view`, with the claims of the nodes outside it. A running claim is
 * reported as outlasting this lease, so that only a later read can end the DC's wait for it.
 */
function grant({ request: { nodeIds, leaseMs }, observation, env, now }: Situation, view: View): Decision {
  const running = sortedKeys(nodeIds)
    .filter((node) => !memberNames(view).includes(node))
    .map((node) => ({ node, endsAt: claimEnd(observation, node, env) }))
    .filter(({ endsAt }) => endsAt > observation.sentAt)
    .map(({ node, endsAt }) => ({ node, leftMs: Math.max(MIN_RETRY_MS, endsAt - now) }));
  const otherClaims = running.map(({ node, leftMs }): RemainingClaim => ({ node, leftMs: leftMs + leaseMs }));
  const retryMs = Math.max(0, ...running.map(({ leftMs }) => leftMs));
  return { verdict: { verdict: "granted", leaseMs, retryMs, reason: "", otherClaims } };
}

/**
 * Returns the arbiter's picture of the cluster. The holder is part of it only while its DC still asks for the votes.
 */
function buildCompetition({ request, viewSince, observation, env, now }: Situation, view: View): ClusterRecord {
  const { records, holderSeenAt } = observation;
  const views = new Map(Object.entries(records.nodes).map(([node, { value }]) => [node, value.view]));
  const holder = records.holder?.value.view;
  // The DC's key under nodes/ is written separately, and may lag behind.
  const isNewHolder = holderSeenAt > observation.gapAt && now - holderSeenAt < request.tokenMs;
  if (holder && isNewHolder && (views.get(holder.id.node)?.id.epoch ?? 0) < holder.id.epoch)
    views.set(holder.id.node, holder);
  views.set(env.self, view);
  const nodes = [...views].map(([node, candidate]) => {
    const fitness = node === env.self ? request.fitness : records.nodes[node]?.value.fitness;
    const alive = { lastRequestAt: now, tokenMs: request.tokenMs, fitness };
    return [node, { ...alive, ...(candidate && { candidate: { view: candidate, since: viewSince } }) }] as const;
  });
  const isHolderAlive = holder && sameViewId(views.get(holder.id.node)?.id, holder.id);
  const leases = isHolderAlive ? [{ view: holder, until: Number.POSITIVE_INFINITY }] : [];
  return { nodes: Object.fromEntries(nodes), leases, claims: {} };
}
