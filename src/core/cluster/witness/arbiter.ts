/**
 * The witness's state machine: leases its votes to at most one partition of a cluster at a time.
 *
 * In: requests from nodes, disconnections, the time. Out: one answer per request.
 * Never: the DCs of two disjoint views both consider their lease valid.
 *
 * Leases. A node counts its lease from when it sent the request. The witness counts from receipt and adds a margin for
 * clock drift, so a lease always expires on the node first. A view gets the votes only if it supersedes every unexpired
 * lease: it shares a member with that view and has a higher epoch. The shared member promised the newer view before it
 * was installed, and every action needs an acknowledgement from all members, so the older view can no longer act. The
 * older DC may not know this yet, so its lease is kept until it expires, and a third view must share a member with it
 * too. Any two concurrent leases therefore share a member.
 *
 * Competing partitions. The preferred partition wins (partition-choice.ts). Both sides notice a split within a fraction
 * of a token, so the first request is deferred for that long, but only if the witness sees nodes that could form a
 * preferred partition. After a power failure there is no wait. A smaller partition that holds the votes loses them to a
 * larger one, because its lease is not renewed. So does one that cannot serve, to one of the same size that can.
 *
 * Durability. Like any voter, the witness must remember the writes it took part in: a view that needs its votes may
 * share no member with the view that wrote with them. Such writes, and all membership changes
 * (node/config/reconfiguration.ts), are confirmed only after the witness has persisted the revision as the minimum that
 * later requests must have. Only the removal of a survivor of forced quorum lowers that minimum (`isLeftByRemovedNode`).
 *
 * Epochs. Two views without a common member choose their epochs independently, but revisions are ordered by epoch. The
 * witness therefore persists the last view that got the votes, and another view gets them only with a higher epoch. An
 * unconfirmed revision of the former can then never outrank a confirmed one of the latter.
 *
 * Claims. The witness acknowledges a node's claim to leased addresses unless the votes are with a view that excludes
 * the node, and reports the running claims to the views that it votes for (claims.ts).
 *
 * Restarts. A restarted witness does not know who holds a lease. Until the longest possible lease has expired, it
 * grants the votes only to a view whose lease was still valid when it sent the request. That request came over a
 * connection to the new process, so the previous process never saw the lease expire and granted the votes to no other
 * view.
 */

import { compareVersions, formatVersion, generationOf, type RevisionVersion } from "../../cib/revisions/revision.js";
import { type Millis, withDrift } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { Step } from "../../model/step.js";
import { type Cause, cause, type TraceEvent } from "../../model/trace.js";
import { formatViewId, sameViewId, type ViewId } from "../../model/view-id.js";
import { memberNames, type View } from "../membership/view.js";
import { type Claims, claimsOutsideView, pruneClaims, recordClaim } from "./claims.js";
import type { Fitness, WitnessRequest, WitnessResponse } from "./messages.js";
import { countLate, displacesHolder, isBetter, isEligible, type PartitionCriteria } from "./partition-choice.js";

export interface ArbiterState {
  readonly startedAt: Millis;
  readonly longestLeaseMs: Millis;
  readonly clusters: Readonly<Record<string, ClusterRecord>>;
  /** The minimum revision that a node needs to get votes, by cluster. Persisted across restarts. */
  readonly oldest: MinRevisions;
  /** Persisted across restarts. */
  readonly holders: LastHolders;
}

export type MinRevisions = Readonly<Record<string, RevisionVersion>>;

/** The last view that got the votes, by cluster. */
export type LastHolders = Readonly<Record<string, ViewId>>;

/** The witness's state for one cluster. */
export interface ClusterRecord {
  /** The nodes that have sent requests. Long-silent nodes are removed. */
  readonly nodes: Readonly<Record<NodeName, NodeRecord>>;
  /** The unexpired leases, in the order they were granted. The last one is current. */
  readonly leases: readonly Lease[];
  readonly claims: Claims;
}

interface NodeRecord {
  readonly lastRequestAt: Millis;
  readonly tokenMs: Millis;
  readonly incarnation?: number;
  readonly isDisconnected?: boolean;
  readonly fitness?: Fitness;
  /** When a request last arrived after a time in which the same daemon did not count as alive. */
  readonly lateAt?: Millis;
  /** The view that the node is requesting votes for, and since when. */
  readonly candidate?: { readonly view: View; readonly since: Millis };
}

export interface Lease {
  readonly view: View;
  readonly until: Millis;
}

export type ArbiterInput =
  | { readonly kind: "request"; readonly cluster: string; readonly node: NodeName; readonly request: WitnessRequest }
  /** The node's last connection has closed. */
  | { readonly kind: "disconnected"; readonly cluster: string; readonly node: NodeName };

export type ArbiterEffect =
  /** Must reach the disk before any later effect is carried out. */
  | { readonly kind: "persist"; readonly oldest: MinRevisions; readonly holders: LastHolders }
  | { readonly kind: "answer"; readonly cluster: string; readonly node: NodeName; readonly response: WitnessResponse }
  | { readonly kind: "trace"; readonly cluster: string; readonly event: TraceEvent };

/** A node counts as alive if its last request is less than this many token timeouts old. */
const LIVENESS_TOKENS = 0.6;
/** How long a request is deferred, in token timeouts, in case a preferred partition also asks. */
const RIVAL_WAIT_TOKENS = 0.5;
/** The same for a partition with late nodes. Its rival may lose fewer heartbeats, and so notice the split later. */
const LATE_RIVAL_WAIT_TOKENS = 4;
/** How long a node counts as late. */
const LATE_MEMORY_TOKENS = 10;
/** An upper bound on stored leases, far above the number of views that can follow each other within one lease. */
const MAX_LEASES = 64;
/** Silent nodes are removed after this long, which bounds the state that a client with the key can leave behind. */
const NODE_EXPIRY_TOKENS = 10;
/** An upper bound on stored nodes, far above the size of any real cluster. */
const MAX_NODES = 256;

export function createArbiter(
  longestLeaseMs: Millis,
  oldest: MinRevisions,
  now: Millis,
  holders: LastHolders = {},
): ArbiterState {
  return { startedAt: now, longestLeaseMs, clusters: {}, oldest, holders };
}

export function stepArbiter(state: ArbiterState, input: ArbiterInput, now: Millis): Step<ArbiterState, ArbiterEffect> {
  const record = removeExpired(state.clusters[input.cluster] ?? { nodes: {}, leases: [], claims: {} }, now);
  switch (input.kind) {
    case "request":
      return handleRequest(record, { ...input, state, now });
    case "disconnected": {
      const { [input.node]: gone, ...others } = record.nodes;
      // A node reconnects after a timeout, and must then still count as late.
      const nodes = gone
        ? { ...others, [input.node]: { ...gone, isDisconnected: true, candidate: undefined } }
        : others;
      return { state: withRecord(state, input.cluster, { ...record, nodes }), effects: [] };
    }
  }
}

/** Returns the view that currently holds a cluster's votes, for display. */
export function leaseHolder(state: ArbiterState, cluster: string, now: Millis): View | undefined {
  const lease = state.clusters[cluster]?.leases.at(-1);
  return lease && lease.until > now ? lease.view : undefined;
}

function withRecord(state: ArbiterState, cluster: string, record: ClusterRecord): ArbiterState {
  return { ...state, clusters: { ...state.clusters, [cluster]: record } };
}

/** Removes expired leases and long-silent nodes. */
function removeExpired(record: ClusterRecord, now: Millis): ClusterRecord {
  const nodes = Object.entries(record.nodes).filter(
    ([, { lastRequestAt, tokenMs }]) => now - lastRequestAt < NODE_EXPIRY_TOKENS * tokenMs,
  );
  return { ...record, nodes: Object.fromEntries(nodes), leases: record.leases.filter((lease) => lease.until > now) };
}

/** A request, with the state of the witness and the time at its arrival. */
type RequestContext = Extract<ArbiterInput, { kind: "request" }> & {
  readonly state: ArbiterState;
  readonly now: Millis;
};

function handleRequest(record: ClusterRecord, context: RequestContext): Step<ArbiterState, ArbiterEffect> {
  const { state, cluster, node, request } = context;
  const invalid = validateRequest(record, context);
  const vote = invalid
    ? refuse(record, invalid)
    : handleClaim(decideVote(recordRequest(record, context), context), context);
  const { record: after, verdict, denial } = vote;
  const { longestLeaseMs } = state;
  const others = reportOtherNodes(request, (other) => isAlive(record, other, context.now));
  const response = {
    longestLeaseMs,
    leaseMs: 0,
    retryMs: 0,
    reason: "",
    ...verdict,
    ...others,
    number: request.number,
  };
  const traces = traceNewHolder(record, after, cluster);
  const oldest = response.verdict === "granted" ? updateMinRevisions(context) : state.oldest;
  const holders = response.verdict === "granted" ? updateHolders(context) : state.holders;
  return {
    state: { ...withRecord(state, cluster, after), oldest, holders },
    effects: [
      ...(oldest === state.oldest && holders === state.holders ? [] : [{ kind: "persist", oldest, holders } as const]),
      ...traces,
      ...(denial ? [traceDenial(context, denial)] : []),
      { kind: "answer", cluster, node, response },
    ],
  };
}

/** Tells a DC which of its missing nodes are running, so that it can refuse to force quorum. */
export function reportOtherNodes(
  { view, nodeIds }: WitnessRequest,
  isInContact: (node: NodeName) => boolean,
): Pick<WitnessResponse, "otherNodes"> {
  if (!view) return {};
  const otherNodes = sortedKeys(nodeIds).filter((node) => !memberNames(view).includes(node) && isInContact(node));
  return otherNodes.length > 0 ? { otherNodes } : {};
}

/** Records the request's claim, and adds the acknowledgement and the other nodes' claims to the verdict. */
function handleClaim(vote: VoteDecision, { state, node, request, now }: RequestContext): VoteDecision {
  const { record, verdict } = vote;
  const claimAcknowledged = request.claimMs > 0 && mayAcknowledge(state, record, node, now);
  const claims = recordClaim(pruneClaims(record.claims, request, now), node, request.claimMs, claimAcknowledged, now);
  const otherClaims = verdict.verdict === "granted" ? claimsOutsideView(claims, request, state.startedAt, now) : [];
  return {
    ...vote,
    record: { ...record, claims },
    verdict: {
      ...verdict,
      ...(claimAcknowledged && { claimAcknowledged }),
      ...(otherClaims.length > 0 && { otherClaims }),
    },
  };
}

function mayAcknowledge(state: ArbiterState, record: ClusterRecord, node: NodeName, now: Millis): boolean {
  const current = record.leases.at(-1);
  return current ? memberNames(current.view).includes(node) : now >= startupWaitEnd(state);
}

/** Returns the time until which a lease from the previous process may be valid. */
function startupWaitEnd({ startedAt, longestLeaseMs }: ArbiterState): Millis {
  return startedAt + withDrift(longestLeaseMs);
}

/** Replaces the cluster's minimum revision if the request has a newer one to persist, or the minimum no longer binds. */
function updateMinRevisions({ state: { oldest, holders }, cluster, request }: RequestContext): MinRevisions {
  const minRevision = oldest[cluster];
  const newer = request.reconfiguring && (!minRevision || compareVersions(request.revision, minRevision) > 0);
  return newer || isLeftByRemovedNode(minRevision, holders[cluster], request)
    ? { ...oldest, [cluster]: request.revision }
    : oldest;
}

function updateHolders({ state: { holders }, cluster, request: { view } }: RequestContext): LastHolders {
  return view && !sameViewId(view.id, holders[cluster]) ? { ...holders, [cluster]: view.id } : holders;
}

/**
 * Returns the verdict for a view that must be formed again with a higher epoch than the last holder's, or undefined.
 */
export function findLowEpoch(
  { id }: View,
  holder: ViewId | undefined,
): Pick<WitnessResponse, "verdict" | "reason" | "holderEpoch"> | undefined {
  if (!holder || id.epoch > holder.epoch || sameViewId(id, holder)) return undefined;
  const reason = `the view needs a higher epoch than ${formatViewId(holder)}, which last had the votes`;
  return { verdict: "wait", reason, holderEpoch: holder.epoch };
}

/** Returns the reason why a request is malformed or stale. Such a request is refused and not recorded. */
function validateRequest(record: ClusterRecord, { state, cluster, node, request }: RequestContext): Cause | undefined {
  const { nodeIds, view, leaseMs, tokenMs } = request;
  if (!Object.hasOwn(nodeIds, node)) return cause("not-listed", [node], `${node} is not in its own node list`);
  if (!record.nodes[node] && Object.keys(record.nodes).length >= MAX_NODES)
    return cause("too-many-nodes", [], `the witness supports at most ${MAX_NODES} nodes per cluster`);
  if (!(leaseMs > 0 && tokenMs > 0))
    return cause("invalid-timeouts", [], "the lease duration and the token timeout must be positive");
  if (!(request.claimMs >= 0)) return cause("invalid-timeouts", [], "the claim must not be negative");
  if (leaseMs > state.longestLeaseMs) {
    return cause(
      "lease-too-long",
      [leaseMs],
      `a lease of ${leaseMs} ms is longer than longest_lease on the witness (${state.longestLeaseMs} ms)`,
    );
  }
  const stale = staleRevisionCause(node, request, state.oldest[cluster], state.holders[cluster]);
  if (stale) return stale;
  if (!view) return undefined;
  const members = memberNames(view);
  if (view.id.node !== node || !members.includes(node))
    return cause("not-dc", [node], `${node} is not the DC of view ${formatViewId(view.id)}`);
  if (members.some((member) => !Object.hasOwn(nodeIds, member)))
    return cause("unknown-member", [], "a view member is not in the node list");
  const sameIdView = [...record.leases, ...requestingViews(record)].find((other) => sameViewId(other.view.id, view.id));
  const hasSameMembers = !sameIdView || memberNames(sameIdView.view).join() === members.join();
  return hasSameMembers
    ? undefined
    : cause("conflicting-members", [], `view ${formatViewId(view.id)} was reported with different members`);
}

/**
 * Returns whether the minimum revision comes from forced quorum on a node that the sender's side has removed since.
 * That node will never bring the revision back. `holder` is the last view that got the votes, so its DC has the revision.
 *
 * A generation is the time of the force. An earlier removal proves nothing, because the node may have joined again.
 */
export function isLeftByRemovedNode(
  oldest: RevisionVersion | undefined,
  holder: ViewId | undefined,
  { revision, removals = [] }: WitnessRequest,
): boolean {
  if (!oldest || generationOf(oldest) <= generationOf(revision)) return false;
  return removals.some(({ node, time }) => node === holder?.node && time > generationOf(oldest));
}

export function staleRevisionCause(
  node: NodeName,
  request: WitnessRequest,
  oldest: RevisionVersion | undefined,
  holder: ViewId | undefined,
): Cause | undefined {
  if (!oldest || compareVersions(request.revision, oldest) >= 0) return undefined;
  if (isLeftByRemovedNode(oldest, holder, request)) return undefined;
  const version = formatVersion(oldest);
  return cause(
    "stale-revision",
    [node, version],
    `${node} lacks revision ${version}, which other nodes have committed`,
  );
}

function recordRequest(record: ClusterRecord, { node, request, now }: RequestContext): ClusterRecord {
  const { view, tokenMs, incarnation, fitness } = request;
  const previous = record.nodes[node]?.candidate;
  const since = previous && view && sameViewId(previous.view.id, view.id) ? previous.since : now;
  const sameDaemon = record.nodes[node]?.incarnation === incarnation ? record.nodes[node] : undefined;
  const lateAt = sameDaemon && !isAlive(record, node, now) ? now : sameDaemon?.lateAt;
  const nodeRecord: NodeRecord = {
    incarnation,
    fitness,
    lateAt,
    lastRequestAt: now,
    tokenMs,
    ...(view ? { candidate: { view, since } } : {}),
  };
  return { ...record, nodes: { ...record.nodes, [node]: nodeRecord } };
}

interface VoteDecision {
  readonly denial?: Cause;
  readonly record: ClusterRecord;
  readonly verdict: Partial<WitnessResponse> & Pick<WitnessResponse, "verdict">;
}

function refuse(record: ClusterRecord, denial: Cause): VoteDecision {
  return { record, denial, verdict: { verdict: "refused", reason: denial.text } };
}

function decideVote(record: ClusterRecord, { state, cluster, request, now }: RequestContext): VoteDecision {
  const defer = (denial: Cause, retryMs: Millis): VoteDecision => {
    const verdict = retryMs <= RIVAL_WAIT_TOKENS * request.tokenMs ? "wait" : "refused";
    return { record, denial, verdict: { verdict, reason: denial.text, retryMs } };
  };
  const { view } = request;
  if (!view) return { record, verdict: { verdict: "noted" } };

  const refusal = findRefusal(record, request, view, now);
  if (refusal) return refuse(record, refusal);

  const lease = record.leases.find((existing) => sameViewId(existing.view.id, view.id));
  if (lease && lease === record.leases.at(-1)) return grant(record, request, view, now);
  const blocking = record.leases.filter((existing) => !isSuperseded(existing.view, view));
  if (blocking[0])
    return defer(leaseHeldCause(blocking[0]), Math.max(...blocking.map((existing) => existing.until)) - now);
  if (now < startupWaitEnd(state) && !request.holdsLease) {
    return defer(
      cause("just-started", [], "the witness has just started, and an earlier lease may still be valid"),
      startupWaitEnd(state) - now,
    );
  }
  const rivalWait = findRivalWait(record, request, view, now);
  if (rivalWait) return defer(rivalWait.cause, rivalWait.until - now);
  if (record.leases.length >= MAX_LEASES)
    return refuse(record, cause("too-many-views", [], "too many views in a short time"));
  const lowEpoch = findLowEpoch(view, state.holders[cluster]);
  return lowEpoch ? { record, verdict: lowEpoch } : grant(record, request, view, now);
}

function grant(record: ClusterRecord, { leaseMs }: WitnessRequest, view: View, now: Millis): VoteDecision {
  const others = record.leases.filter((lease) => !sameViewId(lease.view.id, view.id));
  const leases = [...others, { view, until: now + withDrift(leaseMs) }];
  return { record: { ...record, leases }, verdict: { verdict: "granted", leaseMs } };
}

export function leaseHeldCause({ view }: Lease): Cause {
  const id = formatViewId(view.id);
  const members = memberNames(view);
  return cause("lease-held", [id, members], `view ${id} (${members.join(" ")}) has the votes`);
}

function traceDenial({ cluster, node }: RequestContext, denial: Cause): ArbiterEffect {
  const text = `refused votes to ${node}: ${denial.text}`;
  return {
    kind: "trace",
    cluster,
    event: { name: "witness.denied", level: "debug", fields: { node, cause: denial }, text },
  };
}

// --- competing views ------------------------------------------------------------------------------------------------

/** Returns why `view` must not get the votes even if they are free. */
export function findRefusal(
  record: ClusterRecord,
  request: WitnessRequest,
  view: View,
  now: Millis,
): Cause | undefined {
  const criteria = buildCriteria(record, request, now);
  if (!isEligible(memberNames(view), criteria))
    return cause("minority", [], "the partition has fewer than half of the nodes");
  const newer = otherViews(record, view, now).find((other) => isSuperseded(view, other));
  if (newer) {
    const id = formatViewId(newer.id);
    return cause("newer-view", [id], `${commonMember(view, newer)} has moved to the newer view ${id}`);
  }
  const preferred = rivalViews(record, view, now).find((rival) => isPreferred(record, rival, view, criteria));
  if (!preferred) return undefined;
  const id = formatViewId(preferred.id);
  const members = memberNames(preferred);
  return cause("other-preferred", [id, members], `view ${id} (${members.join(" ")}) is preferred`);
}

/** Returns until when `view` must wait for a request from a preferred partition, if one may exist. */
export function findRivalWait(
  record: ClusterRecord,
  request: WitnessRequest,
  view: View,
  now: Millis,
): { readonly cause: Cause; readonly until: Millis } | undefined {
  const criteria = buildCriteria(record, request, now);
  const waitTokens = countLate(memberNames(view), criteria) > 0 ? LATE_RIVAL_WAIT_TOKENS : RIVAL_WAIT_TOKENS;
  const until = (record.nodes[view.id.node]?.candidate?.since ?? now) + waitTokens * request.tokenMs;
  if (until <= now || !hasPossibleRival(record, view, criteria, now)) return undefined;
  const text = "waiting for a request from another partition that may be preferred";
  return { cause: cause("awaiting-rival", [], text), until };
}

/** Returns true if `older` can no longer act because one of its members has promised `newer`. */
export function isSuperseded(older: View, newer: View): boolean {
  return newer.id.epoch > older.id.epoch && commonMember(older, newer) !== undefined;
}

function commonMember(a: View, b: View): NodeName | undefined {
  const members = memberNames(b);
  return memberNames(a).find((node) => members.includes(node));
}

function requestingViews(record: ClusterRecord): readonly { readonly node: NodeName; readonly view: View }[] {
  return sortedKeys(record.nodes).flatMap((node) => {
    const view = record.nodes[node]?.candidate?.view;
    return view ? [{ node, view }] : [];
  });
}

function isAlive(record: ClusterRecord, node: NodeName, now: Millis): boolean {
  const entry = record.nodes[node];
  return entry !== undefined && !entry.isDisconnected && now - entry.lastRequestAt < LIVENESS_TOKENS * entry.tokenMs;
}

function buildCriteria(
  record: ClusterRecord,
  { algorithm, tieBreaker, nodeIds, nonVoters = [] }: WitnessRequest,
  now: Millis,
): PartitionCriteria {
  const seen = sortedKeys(record.nodes).filter((node) => isAlive(record, node, now));
  const late = Object.entries(record.nodes).flatMap(([node, { lateAt, tokenMs }]) =>
    lateAt !== undefined && now - lateAt < LATE_MEMORY_TOKENS * tokenMs ? node : [],
  );
  const fitness = new Map(seen.map((node) => [node, record.nodes[node]?.fitness]));
  return { algorithm, tieBreaker, nodeIds, nonVoters, seen: new Set(seen), late: new Set(late), fitness };
}

/** Returns the other views that hold a lease or are requesting one. */
function otherViews(record: ClusterRecord, view: View, now: Millis): readonly View[] {
  const live = requestingViews(record).filter(({ node }) => isAlive(record, node, now));
  return [...record.leases, ...live].map((each) => each.view).filter((other) => !sameViewId(other.id, view.id));
}

/** Returns the requesting views that are disjoint from `view` and have not been superseded. */
function rivalViews(record: ClusterRecord, view: View, now: Millis): readonly View[] {
  const allViews = otherViews(record, view, now);
  const live = requestingViews(record).filter(({ node }) => isAlive(record, node, now));
  return live
    .map((each) => each.view)
    .filter((other) => commonMember(view, other) === undefined)
    .filter((other) => !allViews.some((newer) => isSuperseded(other, newer)));
}

/**
 * Returns true if `rival` is preferred to `view`. Between partitions of equal size, the holder wins unless it is
 * displaced.
 */
function isPreferred(record: ClusterRecord, rival: View, view: View, criteria: PartitionCriteria): boolean {
  const rivalMembers = memberNames(rival);
  const viewMembers = memberNames(view);
  if (!isEligible(rivalMembers, criteria)) return false;
  const holder = record.leases.at(-1)?.view.id;
  if (rivalMembers.length === viewMembers.length && sameViewId(holder, view.id))
    return displacesHolder(rivalMembers, viewMembers, criteria);
  if (rivalMembers.length === viewMembers.length && sameViewId(holder, rival.id))
    return !displacesHolder(viewMembers, rivalMembers, criteria);
  return isBetter(rivalMembers, viewMembers, criteria);
}

/** Returns true if live nodes outside `view`, some not yet in any requesting view, could form a preferred partition. */
function hasPossibleRival(record: ClusterRecord, view: View, criteria: PartitionCriteria, now: Millis): boolean {
  const rivalMembers = new Set(rivalViews(record, view, now).flatMap(memberNames));
  const outside = [...criteria.seen].filter((node) => !memberNames(view).includes(node));
  const hasUnaccountedNode = outside.some((node) => !rivalMembers.has(node));
  return hasUnaccountedNode && isEligible(outside, criteria) && isBetter(outside, memberNames(view), criteria);
}

function traceNewHolder(before: ClusterRecord, after: ClusterRecord, cluster: string): readonly ArbiterEffect[] {
  const previous = before.leases.at(-1);
  const current = after.leases.at(-1);
  if (!current || sameViewId(previous?.view.id, current.view.id)) return [];
  const text = `granted the votes to view ${formatViewId(current.view.id)}: ${memberNames(current.view).join(" ")}`;
  const fields = { view: formatViewId(current.view.id), members: memberNames(current.view) };
  return [{ kind: "trace", cluster, event: { name: "witness.granted", level: "info", fields, text } }];
}
