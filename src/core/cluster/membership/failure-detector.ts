/**
 * The failure detector: records heartbeats and decides which peers are overdue or unreachable.
 *
 * In: heartbeats, the time. Out: the reachable peers, the candidate view, and the peers that get extra heartbeats.
 *
 * A peer is unreachable after one token without a heartbeat. Two mechanisms keep packet loss from looking like a node
 * failure. First, a node that misses a peer's heartbeats marks the peer as overdue, and both send extra heartbeats
 * until that clears. Second, a peer gets another half token while other nodes report a recent heartbeat from it,
 * since the fault is then in the path. No node reports a dead peer, so a real failure is still detected within a token.
 *
 * A heartbeat with unchanged content only updates a timestamp and the loss count.
 */
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import { trace } from "../../model/trace.js";
import { sameViewId } from "../../model/view-id.js";
import { chooseCoordinator, findCandidateView, findSoundMajority } from "./candidate-view.js";
import type { Heartbeat, OverduePeer } from "./heartbeat.js";
import { hasRank, type NodeSet, setFromRanks, withRank } from "./node-set.js";
import { findPacketLoss, gradePaths, measureLoss } from "./path-quality.js";
import {
  buildRoster,
  HEARTBEATS_PER_TOKEN,
  isExcluded,
  type MembershipEffect,
  type MembershipState,
  type MembershipStep,
  NEVER,
  overdueAfterMs,
  type Peer,
  sameMembers,
  silenceMs,
  updateState,
} from "./state.js";
import { type Member, memberNames } from "./view.js";

/** The timeout for a peer whose heartbeats still reach other nodes. */
const EXTENDED_TIMEOUT_TOKENS = 1.5;

/** Limits extra heartbeats, so that they do not add to the load of a machine that is already overloaded. */
const MAX_URGENT_PEERS = 8;

const EMPTY: readonly never[] = [];

// --- heartbeats -----------------------------------------------------------------------------------------------------

export interface HeartbeatOutcome {
  readonly state: MembershipState;
  /** How urgently the membership must be reviewed because of this heartbeat. */
  readonly review: "none" | "soon" | "now";
}

export function recordHeartbeat(
  state: MembershipState,
  from: NodeName,
  heartbeat: Heartbeat,
  now: number,
): HeartbeatOutcome {
  const rank = state.roster.ranks[from];
  const previous = state.peers[from];
  if (rank === undefined || (previous && heartbeat.incarnation < previous.incarnation))
    return { state, review: "none" };
  const wasOverdue = now - (state.lastHeartbeatAt[rank] ?? NEVER) >= overdueAfterMs(state);
  const lastHeartbeatAt = [...state.lastHeartbeatAt];
  lastHeartbeatAt[rank] = now;
  const paths = measureLoss(state, from, heartbeat);
  if (previous && isUnchanged(state, previous, heartbeat))
    return { state: updateState(state, { lastHeartbeatAt, paths }), review: wasOverdue ? "soon" : "none" };
  const peer = buildPeer(state, previous, heartbeat, now);
  const restarted = previous?.incarnation !== peer.incarnation;
  const peers = restarted ? applyPeerRestart(state, from, peer.incarnation) : state.peers;
  const next: MembershipState = updateState(state, {
    lastHeartbeatAt,
    paths,
    peers: { ...peers, [from]: peer },
    highestEpoch: Math.max(state.highestEpoch, heartbeat.epoch, heartbeat.view?.epoch ?? 0),
    candidateStale: state.candidateStale || restarted || affectsCandidateView(peer, previous),
  });
  return {
    state: next,
    review: reviewUrgency(state.settings.self, peer, restarted ? undefined : previous, wasOverdue),
  };
}

function affectsCandidateView(peer: Peer, previous: Peer): boolean {
  return (
    peer.reachable !== previous.reachable ||
    !deepEqual(peer.impaired, previous.impaired) ||
    peer.acting !== previous.acting ||
    !sameViewId(peer.view, previous.view)
  );
}

function reviewUrgency(
  self: NodeName,
  peer: Peer,
  previous: Peer | undefined,
  wasOverdue: boolean,
): HeartbeatOutcome["review"] {
  if (!previous) return "soon";
  if (peer.acting !== previous.acting || peer.eligible !== previous.eligible || !sameViewId(peer.view, previous.view))
    return "now";
  const overdueChanged = includesNode(peer.overdue, self) !== includesNode(previous.overdue, self);
  return wasOverdue || overdueChanged || peer.reachable !== previous.reachable || includesNode(peer.unreachable, self)
    ? "soon"
    : "none";
}

function isUnchanged(state: MembershipState, previous: Peer, heartbeat: Heartbeat): boolean {
  return (
    previous.incarnation === heartbeat.incarnation &&
    previous.acting === heartbeat.inView &&
    previous.eligible === heartbeat.eligible &&
    previous.epoch === heartbeat.epoch &&
    heartbeat.epoch <= state.highestEpoch &&
    (previous.outOfViewSince === Number.POSITIVE_INFINITY) === isActiveInOwnView(state, heartbeat) &&
    sameViewId(previous.view, heartbeat.view) &&
    sameMembers(previous.reachable, heartbeat.reachable) &&
    sameMembers(previous.unreachable, heartbeat.unreachable) &&
    deepEqual(previous.impaired, heartbeat.impaired ?? EMPTY) &&
    previous.overdue.length === 0 &&
    heartbeat.overdue.length === 0
  );
}

function buildPeer(state: MembershipState, previous: Peer | undefined, heartbeat: Heartbeat, now: number): Peer {
  const { incarnation, view, inView: acting, eligible, overdue, impaired = EMPTY } = heartbeat;
  const sameIncarnation = previous?.incarnation === incarnation ? previous : undefined;
  const reachable =
    sameIncarnation && sameMembers(sameIncarnation.reachable, heartbeat.reachable)
      ? sameIncarnation.reachable
      : heartbeat.reachable;
  return {
    incarnation,
    reachable,
    reachableRanks:
      sameIncarnation?.reachable === reachable
        ? sameIncarnation.reachableRanks
        : knownIncarnationRanks(state, reachable),
    overdue,
    impaired,
    unreachable:
      sameIncarnation && sameMembers(sameIncarnation.unreachable, heartbeat.unreachable)
        ? sameIncarnation.unreachable
        : heartbeat.unreachable,
    ...(view ? { view } : {}),
    acting,
    eligible,
    epoch: heartbeat.epoch,
    outOfViewSince: isActiveInOwnView(state, heartbeat)
      ? Number.POSITIVE_INFINITY
      : Math.min(sameIncarnation?.outOfViewSince ?? now, now),
    gone: sameIncarnation?.gone ?? false,
  };
}

function isActiveInOwnView(
  state: MembershipState,
  { inView: acting, view }: Pick<Heartbeat, "inView" | "view">,
): boolean {
  return acting && sameViewId(view, state.view?.id);
}

function knownIncarnationRanks(state: MembershipState, reachable: readonly Member[]): NodeSet {
  const { roster, settings, peers } = state;
  const knownIncarnation = (node: NodeName) =>
    node === settings.self ? settings.incarnation : peers[node]?.incarnation;
  const ranks = reachable.flatMap(({ node, incarnation }) =>
    knownIncarnation(node) === incarnation ? (roster.ranks[node] ?? EMPTY) : EMPTY,
  );
  return setFromRanks(ranks, roster.nodes.length);
}

/** Updates each peer's `reachableRanks` after `node` restarted: only reports of its new incarnation count. */
function applyPeerRestart(state: MembershipState, node: NodeName, incarnation: number): MembershipState["peers"] {
  const rank = state.roster.ranks[node] ?? 0;
  return Object.fromEntries(
    Object.entries(state.peers).map(([name, peer]) => {
      const reachesNode = peer.reachable.some((member) => member.node === node && member.incarnation === incarnation);
      return [name, { ...peer, reachableRanks: withRank(peer.reachableRanks, rank, reachesNode) }];
    }),
  );
}

function includesNode(list: readonly { readonly node: NodeName }[], node: NodeName): boolean {
  return list.some((entry) => entry.node === node);
}

/** Applies a new node list, and drops all state about the nodes that were removed. */
export function updateRoster(state: MembershipState, nodeIds: Readonly<Record<NodeName, number>>): MembershipState {
  const settings = { ...state.settings, nodeIds };
  const roster = buildRoster(settings);
  const lastHeartbeatAt = roster.nodes.map((node) => state.lastHeartbeatAt[state.roster.ranks[node] ?? -1] ?? NEVER);
  const remainingPeers = Object.entries(state.peers).filter(([node]) => Object.hasOwn(nodeIds, node));
  const members = state.acting && state.view ? memberNames(state.view) : [];
  const allSeen = state.allSeen || roster.nodes.every((node) => members.includes(node));
  const next = updateState(state, {
    settings,
    roster,
    lastHeartbeatAt,
    paths: Object.fromEntries(Object.entries(state.paths).filter(([node]) => Object.hasOwn(nodeIds, node))),
    allSeen,
    peers: Object.fromEntries(remainingPeers),
  });
  const peers = remainingPeers.map(([node, peer]) => [
    node,
    { ...peer, reachableRanks: knownIncarnationRanks(next, peer.reachable) },
  ]);
  return updateState(next, { peers: Object.fromEntries(peers), candidateStale: true });
}

// --- timeouts -------------------------------------------------------------------------------------------------------

/** Applies the timeouts to all peers, and recomputes the candidate view if necessary. */
export function detectFailures(before: MembershipState, now: number): MembershipStep {
  const reachable = reachablePeers(before, now);
  const timedOut: MembershipState = updateState(before, {
    reachable,
    unreachable: reachable === before.reachable ? before.unreachable : unreachablePeers(before, reachable),
    urgent: urgentPeers(before, reachable, now),
    nextTimeoutAt: nextTimeout(before, reachable, now),
    candidateStale: before.candidateStale || reachable !== before.reachable,
  });
  const state = gradePaths(timedOut, now);
  const effects = reachable === before.reachable ? EMPTY : traceReachability(before, reachable);
  return { state: state.candidateStale ? updateCandidateView(state, now) : state, effects };
}

function updateCandidateView(state: MembershipState, now: number): MembershipState {
  const indirect = indirectlyReachable(state, now);
  const candidate = candidateWithoutDecliners(state, state.reachable, indirect);
  const sound = findSoundMajority(state, state.reachable, { indirect });
  const packetLoss = findPacketLoss(state, now);
  const isSame = sameMembers(candidate, state.candidate);
  return updateState(state, {
    candidate: isSame ? state.candidate : candidate,
    candidateSince: isSame ? state.candidateSince : now,
    coordinator: chooseCoordinator(state, candidate, sound),
    sound,
    packetLoss: deepEqual(packetLoss, state.packetLoss) ? state.packetLoss : packetLoss,
    candidateStale: false,
  });
}

/** Returns the candidate view without the peers that are known to decline it. */
function candidateWithoutDecliners(
  state: MembershipState,
  reachable: readonly Member[],
  indirect: readonly Member[],
): readonly Member[] {
  const candidate = findCandidateView(state, reachable, { indirect });
  const decliners = candidate.filter(({ node }) => wouldDecline(state, node, candidate.length));
  if (decliners.length === 0) return candidate;
  const others = reachable.filter(({ node }) => !includesNode(decliners, node));
  return candidateWithoutDecliners(state, others, indirect);
}

function wouldDecline(state: MembershipState, node: NodeName, size: number): boolean {
  const declined = state.declined[node];
  const peer = state.peers[node];
  if (!declined || !peer?.acting || sameViewId(peer.view, state.view?.id)) return false;
  return size <= declined.size && sameViewId(peer.view, declined.view);
}

/**
 * Returns the peers that are unreachable from here but reachable from other nodes. The reports must be recent, to
 * exclude a peer that has just failed.
 */
function indirectlyReachable(state: MembershipState, now: number): readonly Member[] {
  return unreachablePeers(state, state.reachable).filter(({ node }) => {
    const peer = state.peers[node];
    if (!peer?.eligible || peer.gone) return false;
    return now - lastSeenByOthers(state, node) < state.settings.tokenMs / 2;
  });
}

/** Returns the previous array if the result is unchanged, so that callers can compare by identity. */
function reachablePeers(state: MembershipState, now: number): readonly Member[] {
  const reachable: Member[] = [];
  let index = 0;
  for (const node of state.roster.others) {
    // Both lists are sorted by name.
    while (index < state.reachable.length && (state.reachable[index] as Member).node < node) index += 1;
    const peer = state.peers[node];
    if (!peer || !isAlive(state, node, peer, now)) continue;
    const previous = state.reachable[index];
    const isSame = previous?.node === node && previous.incarnation === peer.incarnation;
    reachable.push(isSame ? previous : { node, incarnation: peer.incarnation });
  }
  return sameMembers(reachable, state.reachable) ? state.reachable : reachable;
}

/** Returns the reachable peers whose last heartbeat is less than `maxSilenceMs` old. */
export function reachableWithin(state: MembershipState, now: number, maxSilenceMs: number): readonly Member[] {
  return state.reachable.filter(({ node }) => silenceMs(state, node, now) < maxSilenceMs);
}

function isAlive(state: MembershipState, node: NodeName, peer: Peer, now: number): boolean {
  if (!peer.eligible || peer.gone || isExcluded(state, node)) return false;
  const silentMs = silenceMs(state, node, now);
  const { tokenMs } = state.settings;
  if (silentMs < tokenMs) return true;
  // The extended timeout only keeps a peer reachable. An unreachable peer must send a heartbeat to return.
  const wasReachable = state.reachable.some(
    (member) => member.node === node && member.incarnation === peer.incarnation,
  );
  return wasReachable && silentMs < EXTENDED_TIMEOUT_TOKENS * tokenMs && now - lastSeenByOthers(state, node) < tokenMs;
}

/** Returns the latest time at which another peer, by its own report, received a heartbeat from `node`. */
function lastSeenByOthers(state: MembershipState, node: NodeName): number {
  const rank = state.roster.ranks[node] ?? 0;
  let lastSeenAt = NEVER;
  for (const observer of state.reachable) {
    const { reachableRanks: reachesNode = EMPTY, overdue = EMPTY } = state.peers[observer.node] ?? {};
    if (observer.node === node || !hasRank(reachesNode, rank)) continue;
    const reportedAt = state.lastHeartbeatAt[state.roster.ranks[observer.node] ?? -1] ?? NEVER;
    const silentMs =
      overdue.find((entry) => entry.node === node)?.silentMs ?? state.settings.tokenMs / HEARTBEATS_PER_TOKEN;
    lastSeenAt = Math.max(lastSeenAt, reportedAt - silentMs);
  }
  return lastSeenAt;
}

function unreachablePeers(state: MembershipState, reachable: readonly Member[]): readonly Member[] {
  const alive = new Set(reachable.map((member) => member.node));
  return state.roster.others.flatMap((node) => {
    const peer = state.peers[node];
    return peer && !alive.has(node) ? { node, incarnation: peer.incarnation } : EMPTY;
  });
}

/** Returns the peers that get extra heartbeats, because their heartbeats are overdue here or ours are overdue there. */
function urgentPeers(state: MembershipState, reachable: readonly Member[], now: number): readonly NodeName[] {
  const overdueMs = overdueAfterMs(state);
  const { self } = state.settings;
  const urgent = reachable.filter(
    ({ node }) => silenceMs(state, node, now) >= overdueMs || includesNode(state.peers[node]?.overdue ?? EMPTY, self),
  );
  return urgent.length === 0 ? EMPTY : urgent.slice(0, MAX_URGENT_PEERS).map((member) => member.node);
}

/** Returns the earliest time at which a peer becomes overdue or unreachable if no further heartbeat arrives. */
function nextTimeout(state: MembershipState, reachable: readonly Member[], now: number): number {
  let next = Number.POSITIVE_INFINITY;
  for (const { node } of reachable) next = Math.min(next, peerTimeout(state, node, now));
  return next;
}

function peerTimeout(state: MembershipState, node: NodeName, now: number): number {
  const { tokenMs } = state.settings;
  const silentMs = silenceMs(state, node, now);
  const lastHeartbeatAt = now - silentMs;
  if (silentMs < overdueAfterMs(state)) return lastHeartbeatAt + overdueAfterMs(state);
  if (silentMs < tokenMs) return lastHeartbeatAt + tokenMs;
  return Math.min(lastHeartbeatAt + EXTENDED_TIMEOUT_TOKENS * tokenMs, lastSeenByOthers(state, node) + tokenMs);
}

/** Returns the `overdue` list for this node's heartbeats. */
export function overduePeers(state: MembershipState, now: number): readonly OverduePeer[] {
  const overdueMs = overdueAfterMs(state);
  const overdue = state.reachable.filter(({ node }) => silenceMs(state, node, now) >= overdueMs);
  if (overdue.length === 0) return EMPTY;
  return overdue.map(({ node }) => ({ node, silentMs: Math.floor(silenceMs(state, node, now)) }));
}

function traceReachability(state: MembershipState, reachable: readonly Member[]): MembershipEffect[] {
  const namesNotIn = (members: readonly Member[], others: readonly Member[]) =>
    members.filter((member) => !others.includes(member)).map((member) => member.node);
  const lostEvents = namesNotIn(state.reachable, reachable).map((node) => {
    const condition = state.peers[node]?.gone ? "gone" : "silent";
    return trace("debug", `membership.peer-${condition}`, { node }, `${node} is ${condition}`);
  });
  const reachableEvents = namesNotIn(reachable, state.reachable).map((node) =>
    trace("debug", "membership.peer-up", { node }, `${node} is reachable`),
  );
  return [...lostEvents, ...reachableEvents];
}
