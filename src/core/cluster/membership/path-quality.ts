/**
 * Grades the path from each peer, and combines the grades that both ends of a path report.
 *
 * In: heartbeats, timeouts and failed view changes. Out: the impaired paths, which every heartbeat lists.
 *
 * Reachability alone cannot tell which end of a broken path is at fault. A node with a bad cable still reaches some
 * peers at any moment, and so looks no worse than the peer that it has just lost. The history tells them apart: all
 * paths of the faulty node are impaired, whereas a sound node has only one such path (candidate-view.ts).
 *
 * A path is *impaired* if the peer was recently late, which takes a single lapse and only breaks ties. It is
 * *unreliable* if it is lossy or has recently had a fault, which keeps the peer from joining.
 */
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedNames } from "../../model/names.js";
import type { PacketLoss } from "./faults.js";
import type { Heartbeat, ImpairedPath } from "./heartbeat.js";
import { type MembershipState, NEVER, overdueAfterMs, type PathRecord, silenceMs, updateState } from "./state.js";

/** How long a path stays impaired after the peer was last late. */
const LATE_MEMORY_TOKENS = 10;
/** Loss is measured over this many received heartbeats, so that the heavier it is, the longer it is remembered. */
const LOSS_WINDOW = 40;
/** From this loss on, the retransmissions of TCP often take longer than a token. */
const LOSSY_PERCENT = 20;
/** Loss is reported in steps, because every change of a heartbeat costs its receivers a review. */
const LOSS_STEP_PERCENT = 5;

const EMPTY: readonly never[] = [];
const NEW_PATH: PathRecord = { lateAt: NEVER, faultAt: NEVER, received: 0, gaps: EMPTY };

/** Counts the heartbeats that are missing before this one. Call it before the heartbeat is recorded. */
export function measureLoss(state: MembershipState, from: NodeName, heartbeat: Heartbeat): MembershipState["paths"] {
  const { incarnation, broadcastNumber } = heartbeat;
  if (broadcastNumber === undefined) return state.paths;
  const path = state.paths[from] ?? NEW_PATH;
  // Loss and faults outlast a restart, since fencing repairs no cable.
  const isRestarted = state.peers[from]?.incarnation !== incarnation;
  const missed = isRestarted || path.lastNumber === undefined ? 0 : broadcastNumber - path.lastNumber - 1;
  if (missed < 0) return state.paths;
  const received = path.received + 1;
  const recent = path.gaps.length === 0 ? EMPTY : path.gaps.filter(({ before }) => before > received - LOSS_WINDOW);
  const gaps = missed === 0 ? recent : [...recent, { before: received, missed }];
  const lateAt = isRestarted ? NEVER : path.lateAt;
  return { ...state.paths, [from]: { lateAt, faultAt: path.faultAt, lastNumber: broadcastNumber, received, gaps } };
}

/** Returns the path's packet loss in percent. It ignores the longest gap: a single outage is not packet loss. */
function lossPercent({ received, gaps }: PathRecord): number {
  if (gaps.length < 2) return 0;
  const lengths = gaps.map(({ missed }) => missed);
  const lost = lengths.reduce((sum, length) => sum + length) - Math.max(...lengths);
  const percent = (100 * lost) / (lost + Math.min(received, LOSS_WINDOW));
  return LOSS_STEP_PERCENT * Math.floor(percent / LOSS_STEP_PERCENT);
}

/** Records that the peer is late now. */
export function markLate(state: MembershipState, node: NodeName, now: number): MembershipState {
  return updateState(state, { paths: { ...state.paths, [node]: { ...(state.paths[node] ?? NEW_PATH), lateAt: now } } });
}

/** Updates `impaired` from the silence of the peers, their connections and their loss. */
export function gradePaths(state: MembershipState, now: number): MembershipState {
  const { lagging, slow, unreachable } = state.exclusions;
  const forgottenBefore = now - LATE_MEMORY_TOKENS * state.settings.tokenMs;
  const impaired: ImpairedPath[] = [];
  let { paths } = state;
  for (const node of state.roster.others) {
    let path = paths[node];
    if (!path || !isRecentlySeen(state, node, now)) continue;
    const isLagging = lagging.includes(node);
    // A path that has had a fault recovers only once it has stopped lagging too.
    const hasFault = slow.includes(node) || unreachable.includes(node) || (isLagging && path.faultAt > forgottenBefore);
    if (hasFault || isLagging || silenceMs(state, node, now) >= overdueAfterMs(state)) {
      path = { ...path, lateAt: now, faultAt: hasFault ? now : path.faultAt };
      paths = { ...paths, [node]: path };
    }
    const report = { node, lossPercent: lossPercent(path), hadFault: path.faultAt > forgottenBefore };
    const wasLate = path.lateAt > forgottenBefore && state.reachable.some((member) => member.node === node);
    if (wasLate || report.hadFault || report.lossPercent >= LOSSY_PERCENT) impaired.push(report);
  }
  if (!deepEqual(impaired, state.impaired)) return updateState(state, { paths, impaired, candidateStale: true });
  return paths === state.paths ? state : updateState(state, { paths });
}

/**
 * Returns whether the peer has been heard recently, and has not left. Under heavy loss a peer is unreachable most of
 * the time, although it runs.
 */
function isRecentlySeen(state: MembershipState, node: NodeName, now: number): boolean {
  return !state.peers[node]?.gone && silenceMs(state, node, now) < LATE_MEMORY_TOKENS * state.settings.tokenMs;
}

/**
 * Returns whether the last heartbeats of some peer showed a loss in either direction. Its silence since then proves
 * little.
 */
export function hasLossyPeer(state: MembershipState): boolean {
  const { self } = state.settings;
  return state.roster.others.some(
    (node) =>
      !state.peers[node]?.gone && measuredLossPercent(state, node, self) + measuredLossPercent(state, self, node) > 0,
  );
}

/** Returns the impaired paths towards `node`, by its own report. */
export function impairedPathsTo(state: MembershipState, node: NodeName): readonly ImpairedPath[] {
  return node === state.settings.self ? state.impaired : (state.peers[node]?.impaired ?? EMPTY);
}

/** Returns the percentage of the sender's heartbeats that the receiver misses. */
function measuredLossPercent(state: MembershipState, sender: NodeName, receiver: NodeName): number {
  if (receiver === state.settings.self) return lossPercent(state.paths[sender] ?? NEW_PATH);
  return impairedPathsTo(state, receiver).find(({ node }) => node === sender)?.lossPercent ?? 0;
}

/** Returns the lossy paths, attributed to as few nodes as possible, starting with the node that has the most. */
export function findPacketLoss(state: MembershipState, now: number): readonly PacketLoss[] {
  let nodes = [...state.roster.others.filter((node) => isRecentlySeen(state, node, now)), state.settings.self];
  const hasLoss = (node: NodeName) => impairedPathsTo(state, node).some((path) => path.lossPercent >= LOSSY_PERCENT);
  if (!nodes.some(hasLoss)) return EMPTY;
  const losses: PacketLoss[] = [];
  for (;;) {
    const paths = nodes.map((node) => ({
      node,
      peers: nodes.filter((peer) => peer !== node && isLossy(state, node, peer)),
    }));
    const { node, peers } = paths.reduce((worst, each) => (each.peers.length > worst.peers.length ? each : worst));
    if (peers.length === 0) return losses;
    const outboundPercent = Math.max(...peers.map((peer) => measuredLossPercent(state, node, peer)));
    const inboundPercent = Math.max(...peers.map((peer) => measuredLossPercent(state, peer, node)));
    losses.push({ node, peers: sortedNames(peers), outboundPercent, inboundPercent });
    nodes = nodes.filter((other) => other !== node);
  }
}

/** Returns whether the path between two nodes is lossy in either direction. */
function isLossy(state: MembershipState, a: NodeName, b: NodeName): boolean {
  return Math.max(measuredLossPercent(state, a, b), measuredLossPercent(state, b, a)) >= LOSSY_PERCENT;
}

/** Returns whether the path between two nodes is lossy, or either end has recently found a fault in it. */
export function isUnreliable(state: MembershipState, a: NodeName, b: NodeName): boolean {
  const hadFault = (from: NodeName, to: NodeName) =>
    impairedPathsTo(state, to).some((path) => path.node === from && path.hadFault);
  return isLossy(state, a, b) || hadFault(a, b) || hadFault(b, a);
}
