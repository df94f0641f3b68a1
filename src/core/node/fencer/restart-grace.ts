/**
 * Gives a crashed daemon a grace period to restart before its node is fenced.
 *
 * When a daemon crashes or is killed, the kernel closes its connections at once. A power failure, a frozen machine or
 * an unplugged cable closes nothing. So if a peer closes its last connection, its daemon has exited and its resources
 * are still running. On a busy machine the restart can take longer than the token timeout, and fencing the node would
 * then cause an outage that the crash itself did not.
 *
 * - The grace period does not change when a node drops out of the view.
 * - It starts when the first connection closes. A daemon that exits again before it has rejoined gets no second one.
 * - During the grace period the node is marked `awaited`. It is unclean like any lost node, so no resource that it
 *   might run is started elsewhere. But it is not fenced, and its resources count as running, so nothing is stopped or
 *   moved because of it. Other resources are managed as usual.
 * - If another member of its last view, or of a later one, is lost without closing its connections, there is no grace
 *   period: that member's resources cannot be recovered while any node is unclean. An administrator's request to fence
 *   the node also overrides the grace period.
 *
 * Never: safety depends on a detected exit. It only delays fencing and recovery, so forging one gains only a delay, and
 * not even that while heartbeats continue.
 * Scenarios: test/scenario/restart/
 */

import type { NodeStatus, RestartGrace } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { silenceMs } from "../../membership/state.js";
import type { Member, View } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import type { PeerExitReport } from "../../protocol/peer-messages.js";
import type { DcState, NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { appendEntry } from "../journal/replication.js";
import { changeStatus } from "../replication/broadcast.js";
import type { PeerExit } from "./state.js";
import { setFencerDcState, setFencerState } from "./writer.js";

/** Measured time from a kill to a view with the new daemon: 0.6 s on an idle machine, 2.4 s on a loaded one. */
const GRACE_MS: Millis = 3000;
/** Minimum grace period in token timeouts. One passes before the node even drops out of the view. */
const GRACE_TOKENS = 2;
/** Extension in token timeouts for a restarted daemon that sends heartbeats but has not joined yet. */
const JOIN_TOKENS = 1;
/**
 * How long a heartbeat may arrive after its sender's exit, in token timeouts. A later one shows that there was no exit.
 */
const OVERTAKEN = 0.4;
type NodeTable = Readonly<Record<NodeName, NodeStatus>>;

// --- On every node ---

/** Records that a peer has closed its last connection. */
export function connectionClosed(context: StepContext, { node, incarnation }: Member): void {
  if (!Object.hasOwn(context.state.nodeIds, node) || node === context.self) return;
  const known = context.state.peerExits[node];
  if (known && known.incarnation >= incarnation) return;
  const at = context.now.mono;
  context.trace("debug", "node.peer-exited", { node }, `${node} has closed its connections: its daemon has ended`);
  remember(context, node, { incarnation, at, since: known?.since ?? at });
}

/** Handles a heartbeat from a peer that was thought to have exited: either it has restarted, or it never exited. */
export function hearAfterEnding(context: StepContext, from: NodeName, incarnation: number): void {
  const ending = context.state.peerExits[from];
  if (!ending) return;
  if (incarnation > ending.incarnation) {
    if (ending.back !== incarnation) remember(context, from, { ...ending, back: incarnation });
  } else if (incarnation === ending.incarnation) {
    const late = context.now.mono - ending.at > OVERTAKEN * context.state.settings.tokenMs;
    if (late) keepEndings(context, (node) => node !== from);
  }
}

/** Clears the exits of nodes that have rejoined with a new incarnation or were removed from the cluster. */
export function forgetEndings(context: StepContext, view: View): void {
  const isOver = (node: NodeName, { incarnation }: PeerExit) =>
    view.members.some((member) => member.node === node && member.incarnation > incarnation);
  keepEndings(context, (node, ending) => Object.hasOwn(context.state.nodeIds, node) && !isOver(node, ending));
}

/** Returns the known exits for the join report. The new DC may have started too recently to have seen them. */
export function endingReports({ peerExits }: NodeState, now: number): readonly PeerExitReport[] {
  return sortedKeys(peerExits).flatMap((node) => {
    const ending = peerExits[node];
    return ending ? { node, incarnation: ending.incarnation, agoMs: Math.round(now - ending.since) } : [];
  });
}

export function takeEndingReports(context: StepContext, reports: readonly PeerExitReport[]): void {
  for (const { node, incarnation, agoMs } of reports) {
    const known = context.state.peerExits[node];
    const stranger = node === context.self || !Object.hasOwn(context.state.nodeIds, node);
    if (stranger || (known && known.incarnation >= incarnation)) continue;
    const since = context.now.mono - Math.max(0, agoMs);
    remember(context, node, { incarnation, at: context.now.mono, since });
  }
}

function remember(context: StepContext, node: NodeName, ending: PeerExit): void {
  setFencerState(context, { peerExits: { ...context.state.peerExits, [node]: ending } });
}

function keepEndings(context: StepContext, isKept: (node: NodeName, ending: PeerExit) => boolean): void {
  const entries = Object.entries(context.state.peerExits);
  const kept = entries.filter(([node, ending]) => isKept(node, ending));
  if (kept.length < entries.length) setFencerState(context, { peerExits: Object.fromEntries(kept) });
}

// --- On the DC ---

/** Starts the grace periods of a new view. Returns `nodes` with `awaited` set on the nodes concerned. */
export function withGrace(context: StepContext, nodes: NodeTable): NodeTable {
  const graces = gracesOf(context, nodes);
  for (const { node } of graces) {
    const again = nodes[node]?.awaited !== undefined;
    announce(context, node, graces, again);
  }
  setFencerDcState(context, { graceEndsAt: earliestEnd(graces) });
  const rows = Object.entries(nodes).map(([node, status]) => [
    node,
    withAwaited(status, awaitedOf(context, node, graces)),
  ]);
  return Object.fromEntries(rows);
}

/** Updates `awaited` in the status when a grace period starts or ends. */
export function tendGrace(context: StepContext): void {
  const { status } = context.state;
  if (context.dc.graceEndsAt === Number.POSITIVE_INFINITY && !hasEndings(context.state)) return;
  const graces = gracesOf(context, status.nodes);
  const graceEnds = earliestEnd(graces);
  if (graceEnds !== context.dc.graceEndsAt) setFencerDcState(context, { graceEndsAt: graceEnds });
  const changes = sortedKeys(status.nodes).flatMap((node) => changeOf(context, node, graces));
  if (changes.length === 0) return;
  changeStatus(context, changes, { kind: "nothing" });
  for (const { node } of changes) tell(context, node, graces);
}

export function graceDeadline(dc: DcState): number {
  return dc.phase === "ready" ? dc.graceEndsAt : Number.POSITIVE_INFINITY;
}

interface Grace {
  readonly node: NodeName;
  /** Monotonic times. */
  readonly since: number;
  readonly until: number;
}

function gracesOf(context: StepContext, nodes: NodeTable): readonly Grace[] {
  if (!hasEndings(context.state)) return [];
  const lost = sortedKeys(nodes).filter((node) => nodes[node]?.state === "lost");
  const epochOf = (node: NodeName) => nodes[node]?.epoch ?? 0;
  const silent = lost.filter((node) => !hasEnded(context, node, nodes[node]));
  const lastSilent = Math.max(...silent.map(epochOf));
  return lost.flatMap((node) => {
    const ending = context.state.peerExits[node];
    if (!ending || silent.includes(node) || epochOf(node) <= lastSilent) return [];
    const until = endOf(context, ending);
    return until > context.now.mono ? { node, since: ending.since, until } : [];
  });
}

/** True if the incarnation in `status`, or a later one, has exited, and any daemon started since is still alive. */
function hasEnded({ state, now }: StepContext, node: NodeName, status: NodeStatus | undefined): boolean {
  const ending = state.peerExits[node];
  if (!ending || ending.incarnation < (status?.incarnation ?? 0)) return false;
  return ending.back === undefined || silenceMs(state.membership, node, now.mono) < state.settings.tokenMs;
}

function endOf({ state }: StepContext, { since, back }: PeerExit): number {
  const { tokenMs } = state.settings;
  const grace = Math.max(GRACE_MS, GRACE_TOKENS * tokenMs);
  return since + grace + (back === undefined ? 0 : JOIN_TOKENS * tokenMs);
}

function earliestEnd(graces: readonly Grace[]): number {
  return Math.min(...graces.map(({ until }) => until));
}

function awaitedOf({ now }: StepContext, node: NodeName, graces: readonly Grace[]): RestartGrace | undefined {
  const grace = graces.find((each) => each.node === node);
  const wall = (mono: number) => Math.round(now.wall + mono - now.mono);
  return grace && { since: wall(grace.since), until: wall(grace.until) };
}

function withAwaited({ awaited: _awaited, ...status }: NodeStatus, awaited: RestartGrace | undefined): NodeStatus {
  return awaited ? { ...status, awaited } : status;
}

type NodeChange = Extract<StatusChange, { kind: "node" }>;

function changeOf(context: StepContext, node: NodeName, graces: readonly Grace[]): readonly NodeChange[] {
  const status = context.state.status.nodes[node];
  const awaited = awaitedOf(context, node, graces);
  if (!status || (status.awaited === undefined) === (awaited === undefined)) return [];
  return [{ kind: "node", node, status: withAwaited(status, awaited) }];
}

function tell(context: StepContext, node: NodeName, graces: readonly Grace[]): void {
  if (graces.some((grace) => grace.node === node)) {
    announce(context, node, graces, false);
    context.abortTransition(cause("awaiting-restart", [node], `${node} may come back`));
  } else if (context.state.status.nodes[node]?.state === "lost") {
    const ending = context.state.peerExits[node];
    const late = ending !== undefined && endOf(context, ending) <= context.now.mono;
    const text = late ? `${node} has not come back in time` : `${node} is not waited for any longer`;
    context.abortTransition(cause(late ? "restart-timeout" : "restart-wait-ended", [node], text));
  }
}

function announce(context: StepContext, node: NodeName, graces: readonly Grace[], again: boolean): void {
  const { mono } = context.now;
  const { since, until } = graces.find((grace) => grace.node === node) ?? { since: mono, until: mono };
  if (!again) appendEntry(context, { kind: "awaited", peer: node, forMs: Math.round(until - mono) });
  const seconds = (ms: Millis) => `${(ms / 1000).toFixed(1)} s`;
  const fields = { node, downMs: Math.round(mono - since), remainingMs: Math.round(until - mono) };
  const text = `the daemon of ${node} ended ${seconds(mono - since)} ago, and its machine lives`;
  context.trace("warn", "dc.awaiting-restart", fields, `${text}: it has ${seconds(until - mono)} to come back`);
}

export function hasEndings({ peerExits }: Pick<NodeState, "peerExits">): boolean {
  for (const _node in peerExits) return true;
  return false;
}
