/**
 * A node's knowledge of the leases and claims that may be running, derived from its successive reads of etcd. All times
 * are on this node's monotonic clock. docs/internals/etcd-quorum.md has the safety argument.
 *
 * Never: a view's lease is running, and is neither the holder, nor in `formerHolders`, nor covered by `unknownUntil`.
 * This holds even if etcd has been rolled back unnoticed.
 */
import { compareVersions, generationOf, type RevisionVersion } from "../../../cib/revisions/revision.js";
import { deepEqual } from "../../../model/deep-equal.js";
import { type Millis, withDrift } from "../../../model/duration.js";
import { type NodeName, sortedKeys } from "../../../model/names.js";
import type { EtcdHeader } from "../../etcd/messages.js";
import { claimExpiredAt, forgottenClaimsExpiredAt } from "../../lease/timing.js";
import { memberNames } from "../../membership/view.js";
import type { Lease } from "../arbiter.js";
import { witnessLeaseMs } from "../client.js";
import type { Records, Stored } from "./records.js";

export interface EtcdDeviceEnvironment {
  readonly self: NodeName;
  /** The common prefix of the device's keys, ending in a slash. */
  readonly directory: string;
  /** The range of the tokens that the nodes may be using. */
  readonly minTokenMs: Millis;
  readonly maxTokenMs: Millis;
  /** For each peer's latest heartbeat: a time at which it had not been sent yet, and the end of its claim. */
  readonly peers: Readonly<Record<NodeName, { readonly acknowledgedSentAt: Millis; readonly claimEndsAt: Millis }>>;
}

export interface Reading {
  readonly sentAt: Millis;
  readonly header: EtcdHeader;
  readonly records: Records;
}

export interface Observation extends Reading {
  /** When the current value of `holder`, and of each claim, was first received. */
  readonly holderSeenAt: Millis;
  readonly claimSeenAt: Readonly<Record<NodeName, Millis>>;
  /** The views that were replaced as the holder, while their leases may be running. */
  readonly formerHolders: readonly Lease[];
  /** The end of the last gap, in which this node may have missed a holder or a claim. */
  readonly gapAt: Millis;
  /** When the lease of a missed holder ends. */
  readonly unknownUntil: Millis;
  /** The same, but ignoring the gaps that were too short for the current holder to lose the votes. */
  readonly holderWaitsUntil: Millis;
  /** When a missed claim ends, for the nodes for which there is a better bound than the longest possible claim. */
  readonly missedClaimEnds: Readonly<Record<NodeName, Millis>>;
  /** The highest value of `revision` that was read since a removal last cleared it. */
  readonly minRevision: RevisionVersion | undefined;
}

/** Two reads further apart than this leave a gap. Requests are sent every 0.2 tokens. */
const MAX_READ_DISTANCE_TOKENS = 0.5;

/**
 * Returns the time by which a record that was first received at `seenAt` has been read by every node that has no gap.
 */
export function publishedAt(seenAt: Millis, { maxTokenMs }: EtcdDeviceEnvironment): Millis {
  return seenAt + withDrift(MAX_READ_DISTANCE_TOKENS * maxTokenMs);
}

/** Adds a reading, which must have been requested after the previous one was received. */
export function observe(
  before: Observation | undefined,
  reading: Reading,
  env: EtcdDeviceEnvironment,
  now: Millis,
): Observation {
  const { holder, claims, revision } = reading.records;
  const oldHolder = before?.records.holder;
  const distanceMs = before && !isRolledBack(before, reading) ? now - before.sentAt : Number.POSITIVE_INFINITY;
  const continuous = distanceMs <= MAX_READ_DISTANCE_TOKENS * env.minTokenMs ? before : undefined;
  const sameHolder = holder && deepEqual(holder, oldHolder) && distanceMs < holder.value.leaseMs ? before : undefined;

  const longestLeaseMs = Math.max(
    witnessLeaseMs(env.maxTokenMs),
    holder?.value.leaseMs ?? 0,
    oldHolder?.value.leaseMs ?? 0,
  );
  const unknownUntil =
    continuous?.unknownUntil ?? Math.max(before?.unknownUntil ?? now, now + withDrift(longestLeaseMs));
  const replaced = oldHolder && !sameHolder ? [oldHolder.value] : [];
  const gapAt = continuous?.gapAt ?? now;
  const claimSeenAt = (node: NodeName) =>
    (deepEqual(claims[node], before?.records.claims[node]) ? before?.claimSeenAt[node] : undefined) ?? now;
  return {
    ...reading,
    holderSeenAt: sameHolder?.holderSeenAt ?? now,
    claimSeenAt: Object.fromEntries(sortedKeys(claims).map((node) => [node, claimSeenAt(node)])),
    formerHolders: [
      ...(before?.formerHolders ?? []).filter(({ until }) => until > reading.sentAt),
      ...replaced.map(({ view, leaseMs }) => ({ view, until: now + withDrift(leaseMs) })),
    ],
    gapAt,
    unknownUntil,
    holderWaitsUntil: sameHolder?.holderWaitsUntil ?? unknownUntil,
    missedClaimEnds: {
      ...claimsFromHeartbeats(env, gapAt),
      ...(continuous?.missedClaimEnds ?? (sameHolder && claimsOutsideHolder(sameHolder, env))),
    },
    minRevision:
      before && wasCleared(before, reading) ? revision?.value : newerRevision(before?.minRevision, revision?.value),
  };
}

/**
 * Returns the time at which the claims that etcd has acknowledged to `node` end, provided that the holder excludes the
 * node.
 */
export function claimEnd(observation: Observation, node: NodeName, env: EtcdDeviceEnvironment): Millis {
  const { records, holderSeenAt, claimSeenAt } = observation;
  const claimMs = records.claims[node]?.value.claimMs ?? 0;
  const recordedEnd = claimExpiredAt(Math.max(holderSeenAt, claimSeenAt[node] ?? holderSeenAt), claimMs);
  return Math.max(recordedEnd, missedClaimEnd(observation, node, env));
}

function missedClaimEnd({ missedClaimEnds, gapAt }: Observation, node: NodeName, env: EtcdDeviceEnvironment): Millis {
  return missedClaimEnds[node] ?? forgottenClaimsExpiredAt(gapAt, env.maxTokenMs);
}

/**
 * Returns the time at which each peer's claim ends, for the peers that have sent a heartbeat since the gap. The claim
 * of a heartbeat that was sent after the gap covers all earlier leases of its sender.
 */
function claimsFromHeartbeats({ peers }: EtcdDeviceEnvironment, gapAt: Millis): Readonly<Record<NodeName, Millis>> {
  const recent = Object.entries(peers).filter(([, peer]) => peer.acknowledgedSentAt >= gapAt);
  return Object.fromEntries(recent.map(([node, peer]) => [node, peer.claimEndsAt]));
}

/**
 * Returns the time at which the missed claims end, for each node outside the holder's view. A gap adds no claims of the
 * nodes that the holder has excluded throughout.
 */
function claimsOutsideHolder(before: Observation, env: EtcdDeviceEnvironment): Readonly<Record<NodeName, Millis>> {
  const members = memberNames(before.records.holder?.value.view);
  const known = sortedKeys({ ...before.records.claims, ...before.missedClaimEnds });
  const outside = known.filter((node) => !members.includes(node));
  return Object.fromEntries(outside.map((node) => [node, missedClaimEnd(before, node, env)]));
}

/** Returns whether a node has lowered the generation in `revision` on purpose, after a removal (decision.ts). */
function wasCleared(before: Observation, reading: Reading): boolean {
  const old = before.records.revision?.value;
  const current = reading.records.revision?.value;
  if (!old || !current || isRolledBack(before, reading)) return false;
  return generationOf(current) < generationOf(old);
}

/** Returns true if the store, or a key that is never deleted, has gone back. */
function isRolledBack(before: Reading, { header, records }: Reading): boolean {
  const wentBack = (old: Stored<unknown> | undefined, current: Stored<unknown> | undefined) =>
    old !== undefined && (current?.modRevision ?? 0) <= old.modRevision && !deepEqual(old, current);
  return (
    header.clusterId !== before.header.clusterId ||
    header.revision < before.header.revision ||
    wentBack(before.records.holder, records.holder) ||
    wentBack(before.records.revision, records.revision) ||
    Object.entries(before.records.claims).some(([node, claim]) => wentBack(claim, records.claims[node]))
  );
}

export function newerRevision(
  a: RevisionVersion | undefined,
  b: RevisionVersion | undefined,
): RevisionVersion | undefined {
  return a && b && compareVersions(b, a) > 0 ? b : (a ?? b);
}
