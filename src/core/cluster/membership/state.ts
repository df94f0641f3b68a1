/**
 * The state, inputs and effects of the membership state machine, and shared helpers.
 *
 * Points in time are monotonic and in milliseconds. A "token" is the token timeout (`tokenMs`), as in corosync. A node
 * is "acting" while it may work in its installed view. A "review" re-evaluates timeouts and proposals.
 */

import { compareNames, type NodeName, sortedKeys } from "../../model/names.js";
import type { Step } from "../../model/step.js";
import type { Timing } from "../../model/timing.js";
import { type TraceEvent, trace } from "../../model/trace.js";
import type { ViewId } from "../../model/view-id.js";
import type { PacketLoss } from "./faults.js";
import type { Heartbeat, ImpairedPath, OverduePeer } from "./heartbeat.js";
import type { MembershipMessage } from "./messages.js";
import type { NodeSet } from "./node-set.js";
import type { Member, View } from "./view.js";

export interface MembershipSettings {
  readonly self: NodeName;
  readonly incarnation: number;
  readonly tokenMs: number;
  /** The shortest token that a peer may be using, which sets the heartbeat rate. Defaults to `tokenMs`. */
  readonly minTokenMs?: number;
  readonly nodeIds: Readonly<Record<NodeName, number>>;
}

/** The nodes of the cluster, sorted by id. A node's index in this list is its rank. */
export interface Roster {
  readonly nodes: readonly NodeName[];
  readonly ranks: Readonly<Record<NodeName, number>>;
  /** All nodes except this one, sorted by name. */
  readonly others: readonly NodeName[];
}

/** A peer as its last heartbeat described it. */
export interface Peer {
  readonly incarnation: number;
  readonly reachable: readonly Member[];
  /** `reachable` as a bit set, limited to the incarnations that this node knows. */
  readonly reachableRanks: NodeSet;
  readonly overdue: readonly OverduePeer[];
  readonly impaired: readonly ImpairedPath[];
  readonly unreachable: readonly Member[];
  readonly view?: ViewId;
  readonly acting: boolean;
  readonly eligible: boolean;
  /** The highest epoch that the peer has promised or proposed. */
  readonly epoch: number;
  /** Since when the peer has not been acting in our view; Infinity while it is. Triggers a new proposal. */
  readonly outOfViewSince: number;
  /** This incarnation left cleanly or was fenced, so its heartbeats are ignored. */
  readonly gone: boolean;
}

/** The history of the path from one peer (path-quality.ts). */
export interface PathRecord {
  /** When the peer was last late, and when it was last slow or excluded (`Exclusions`). */
  readonly lateAt: number;
  readonly faultAt: number;
  /** The `broadcastNumber` of its newest heartbeat, and how many heartbeats with one have arrived. */
  readonly lastNumber?: number;
  readonly received: number;
  /** The recent runs of missing heartbeats. `before` is the value of `received` when the run ended. */
  readonly gaps: readonly { readonly before: number; readonly missed: number }[];
}

/**
 * The view change in progress. A node takes part in at most one, as coordinator (`preparing`, `collecting`) or as
 * member (`promising`, `promised`). `deadline` is extended up to `maxDeadline` while a peer is still persisting the
 * epoch.
 */
export type ViewChangeAttempt =
  | { readonly kind: "none" }
  | { readonly kind: "preparing"; readonly view: View }
  | {
      readonly kind: "collecting";
      readonly view: View;
      readonly promised: readonly NodeName[];
      readonly allSeen: boolean;
      readonly deadline: number;
      readonly maxDeadline: number;
    }
  | { readonly kind: "promising"; readonly view: View; readonly deadline: number; readonly maxDeadline: number }
  | { readonly kind: "promised"; readonly view: View; readonly deadline: number; readonly maxDeadline: number };

interface DeclinedProposal {
  /** The view that the peer chose to stay in. */
  readonly view: ViewId | undefined;
  /** The size of the view that it declined. */
  readonly size: number;
}

/** Nodes that are kept out of views although their heartbeats arrive (node/peers/progress.ts). */
export interface Exclusions {
  /** Peers to treat as unreachable. */
  readonly unreachable: readonly NodeName[];
  /** Peers whose daemon has never connected. A working view is not interrupted to admit them. */
  readonly unconnected: readonly NodeName[];
  /** Peers whose connection has missed a keepalive, or whose last acknowledgement was late. Their paths are impaired. */
  readonly lagging: readonly NodeName[];
  /** Peers whose acknowledgements have been late for a token. As members, they would starve everyone's watchdog. */
  readonly slow: readonly NodeName[];
  /** This node has the witness's votes, or expects them for its next view. */
  readonly countsOnWitness: boolean;
  /** Whether this node is stuck and keeps away from its peers: `alone` in a view of its own, or `passive` in none. */
  readonly withdrawal: "none" | "alone" | "passive";
}

/** Every field is always present, if only as `undefined`, because V8 reads and copies objects of one shape fastest. */
export interface MembershipState {
  readonly settings: MembershipSettings;
  readonly roster: Roster;
  readonly peers: Readonly<Record<NodeName, Peer>>;
  /** When each node's last heartbeat arrived, by rank. */
  readonly lastHeartbeatAt: readonly number[];
  readonly paths: Readonly<Record<NodeName, PathRecord>>;
  /** The impaired paths from peers, sorted by name. */
  readonly impaired: readonly ImpairedPath[];
  readonly packetLoss: readonly PacketLoss[];
  /** The highest epoch that this node has promised or proposed. It is on disk or being written. */
  readonly promised: number;
  /** The highest epoch seen from any node. The next proposal uses a higher one. */
  readonly highestEpoch: number;
  /** The last installed view. */
  readonly view: View | undefined;
  /** This node may work in `view`. False from the start of a view change until the next view is installed. */
  readonly acting: boolean;
  /** False if the last attempt to persist an epoch failed. */
  readonly eligible: boolean;
  readonly exclusions: Exclusions;
  readonly installedAt: number;
  /** For wait_for_all: this node, or a node it has shared a view with, has seen all nodes in one view. */
  readonly allSeen: boolean;
  /** By node: its incarnation in the last view with it that this node has promised or installed. */
  readonly admitted: Readonly<Record<NodeName, number>>;
  readonly attempt: ViewChangeAttempt;
  readonly reachable: readonly Member[];
  /** Peers that were seen before but are not reachable now. */
  readonly unreachable: readonly Member[];
  /** No peer can become overdue or unreachable before this time. */
  readonly nextTimeoutAt: number;
  /** Peers with packet loss in either direction. They get extra heartbeats. */
  readonly urgent: readonly NodeName[];
  readonly heartbeatSentAt: number;
  readonly nextHeartbeatAt: number;
  readonly nextUrgentHeartbeatAt: number;
  /** The candidate view (candidate-view.ts), when it last changed, and the node that should propose it. */
  readonly candidate: readonly Member[];
  readonly candidateSince: number;
  readonly coordinator: NodeName;
  /** The majority whose paths to each other are unimpaired. Empty if there is none, or if no path is impaired. */
  readonly sound: readonly NodeName[];
  /** The candidate view must be recomputed. */
  readonly candidateStale: boolean;
  /** No view is proposed before this time, because other nodes may be starting too. */
  readonly graceUntil: number;
  /** Since when this node has had neither an active view nor a view change in progress. */
  readonly idleSince: number;
  /** Consecutive rejected proposals, which determine the backoff. */
  readonly failures: number;
  /** The end of the backoff: no view is proposed before this time. */
  readonly notBefore: number;
  /** Peers that did not answer a proposal in time, and until when proposals omit them. */
  readonly skippedUntil: Readonly<Record<NodeName, number>>;
  /** Peers that declined to leave their view for ours. They would decline again unless the proposal is larger. */
  readonly declined: Readonly<Record<NodeName, DeclinedProposal>>;
  /** The flap history of nodes that dropped out of our views (flap-damping.ts). */
  readonly flaps: Readonly<Record<NodeName, FlapRecord>>;
  readonly startedAt: number;
  /** A higher incarnation is being written for the next start (own-incarnation.ts). */
  readonly persistingIncarnation: boolean;
  /** The incarnation of a second daemon with this node's name, kept so that the error is logged once. */
  readonly duplicateIncarnation: number | undefined;
  /** When the last review ran, and when the next one is due. */
  readonly reviewedAt: number;
  readonly reviewAt: number;
  /** This node has left the cluster or is restarting, and ignores all further input. */
  readonly left: boolean;
}

/**
 * Copies the state with changes. This runs for every heartbeat, and the explicit field list is ten times faster than an
 * object spread, which V8 stops optimizing once states are created in many places.
 */
export function updateState(state: MembershipState, changes: Partial<MembershipState>): MembershipState {
  const copy: MembershipState = {
    settings: state.settings,
    roster: state.roster,
    peers: state.peers,
    lastHeartbeatAt: state.lastHeartbeatAt,
    paths: state.paths,
    impaired: state.impaired,
    packetLoss: state.packetLoss,
    promised: state.promised,
    highestEpoch: state.highestEpoch,
    view: state.view,
    acting: state.acting,
    eligible: state.eligible,
    exclusions: state.exclusions,
    installedAt: state.installedAt,
    allSeen: state.allSeen,
    admitted: state.admitted,
    attempt: state.attempt,
    reachable: state.reachable,
    unreachable: state.unreachable,
    nextTimeoutAt: state.nextTimeoutAt,
    urgent: state.urgent,
    heartbeatSentAt: state.heartbeatSentAt,
    nextHeartbeatAt: state.nextHeartbeatAt,
    nextUrgentHeartbeatAt: state.nextUrgentHeartbeatAt,
    candidate: state.candidate,
    candidateSince: state.candidateSince,
    coordinator: state.coordinator,
    sound: state.sound,
    candidateStale: state.candidateStale,
    graceUntil: state.graceUntil,
    idleSince: state.idleSince,
    failures: state.failures,
    notBefore: state.notBefore,
    skippedUntil: state.skippedUntil,
    declined: state.declined,
    flaps: state.flaps,
    startedAt: state.startedAt,
    persistingIncarnation: state.persistingIncarnation,
    duplicateIncarnation: state.duplicateIncarnation,
    reviewedAt: state.reviewedAt,
    reviewAt: state.reviewAt,
    left: state.left,
  };
  return Object.assign(copy, changes);
}

export type MembershipInput =
  | { readonly kind: "time" }
  | { readonly kind: "heartbeat"; readonly from: NodeName; readonly heartbeat: Heartbeat }
  | {
      readonly kind: "message";
      readonly from: NodeName;
      readonly incarnation: number;
      readonly message: MembershipMessage;
    }
  | { readonly kind: "epoch-persisted"; readonly epoch: number; readonly error?: string }
  /** The cluster's node list has changed. */
  | { readonly kind: "nodes"; readonly nodeIds: Readonly<Record<NodeName, number>> }
  /** The node list so far was not the cluster's, or a removal notice has come or gone. Forgets the earlier views. */
  | { readonly kind: "start-over" }
  | { readonly kind: "timing"; readonly timing: Timing }
  | { readonly kind: "incarnation-persisted"; readonly error?: string }
  | { readonly kind: "exclusions"; readonly exclusions: Exclusions }
  /** This node's daemon did not run for `forMs`. */
  | { readonly kind: "stalled"; readonly forMs: number }
  /** The member is known to be gone (it was fenced). Drop it without waiting for a timeout. */
  | { readonly kind: "evict"; readonly member: Member }
  /** Fencing has hit the node after it had rejoined, so dropping out is not its fault. */
  | { readonly kind: "forget-flaps"; readonly node: NodeName }
  /** The DC's view needs a higher epoch than this one, as when the quorum device has voted for a view that has it. */
  | { readonly kind: "outranked"; readonly epoch: number }
  /** wait_for_all no longer applies: the node has been in a quorate view, or an administrator cancelled the wait. */
  | { readonly kind: "all-seen" }
  | { readonly kind: "leave" };

export type MembershipEffect =
  | { readonly kind: "send-heartbeat"; readonly to: readonly NodeName[] }
  | { readonly kind: "send"; readonly to: readonly NodeName[]; readonly message: MembershipMessage }
  | { readonly kind: "persist-epoch"; readonly epoch: number }
  /** Persist this incarnation, so that the next start uses a higher one. */
  | { readonly kind: "persist-incarnation"; readonly incarnation: number }
  /** The daemon cannot join any view and must restart. */
  | { readonly kind: "restart"; readonly reason: string }
  | { readonly kind: "installed"; readonly view: View }
  /** This node must not act in any view until the next one is installed. */
  | { readonly kind: "stopped-acting" }
  | { readonly kind: "trace"; readonly event: TraceEvent };

export type MembershipStep = Step<MembershipState, MembershipEffect>;

export function buildRoster({ self, nodeIds }: MembershipSettings): Roster {
  const names = sortedKeys(nodeIds);
  const nodes = [...names].sort((a, b) => (nodeIds[a] ?? 0) - (nodeIds[b] ?? 0) || compareNames(a, b));
  const ranks = Object.fromEntries(nodes.map((node, rank) => [node, rank]));
  return { nodes, ranks, others: names.filter((node) => node !== self) };
}

/** A timestamp earlier than any other. */
export const NEVER = Number.NEGATIVE_INFINITY;

export const HEARTBEATS_PER_TOKEN = 5;

/** Returns the time between two heartbeats. */
export function heartbeatIntervalMs(state: MembershipState): number {
  return minTokenMs(state) / HEARTBEATS_PER_TOKEN;
}

export function minTokenMs({ settings }: MembershipState): number {
  return settings.minTokenMs ?? settings.tokenMs;
}

/** Returns the length of the silence after which a peer is overdue: two heartbeat intervals. */
export function overdueAfterMs(state: MembershipState): number {
  return (2 / HEARTBEATS_PER_TOKEN) * state.settings.tokenMs;
}

/** Returns the time since the node's last heartbeat arrived. */
export function silenceMs(state: MembershipState, node: NodeName, now: number): number {
  return now - (state.lastHeartbeatAt[state.roster.ranks[node] ?? -1] ?? NEVER);
}

export function sameMember(a: Member, b: Member): boolean {
  return a.node === b.node && a.incarnation === b.incarnation;
}

export function sameMembers(a: readonly Member[], b: readonly Member[]): boolean {
  return a === b || (a.length === b.length && a.every((member, index) => sameMember(member, b[index] as Member)));
}

export function formatMembers(members: readonly Member[]): string {
  return members.map((member) => member.node).join(" ");
}

export function isExcluded({ exclusions }: MembershipState, node: NodeName): boolean {
  return exclusions.withdrawal !== "none" || exclusions.unreachable.includes(node);
}

export function otherNodes(state: MembershipState): readonly NodeName[] {
  return state.roster.others;
}

/** Ensures that the next review happens no later than `at`. */
export function scheduleReview(state: MembershipState, at: number): MembershipState {
  return at < state.reviewAt ? updateState(state, { reviewAt: at }) : state;
}

/** Stops acting in the current view, and logs the given event as the reason. */
export function stopActing(
  state: MembershipState,
  { name, fields, text: reason }: Omit<TraceEvent, "level">,
  now: number,
): MembershipStep {
  const next = updateState(state, { acting: false, idleSince: now, candidateStale: true });
  if (!state.acting) return { state: next, effects: [trace("debug", name, fields, reason)] };
  return { state: next, effects: [trace("info", name, fields, reason), { kind: "stopped-acting" }] };
}

/** A node's flap count and probation state. */
export interface FlapRecord {
  readonly count: number;
  /** When the node last flapped or rejoined the view. */
  readonly rejoinedAt: number;
  /** Since when the node has been continuously in the candidate view; Infinity while it is not. */
  readonly stableSince: number;
}
