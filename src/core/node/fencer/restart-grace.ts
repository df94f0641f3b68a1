/**
 * Restart without harm: a daemon that died, and whose machine lives, gets a moment to come back before its node is fenced.
 *
 * When a daemon is killed or crashes, its machine's kernel closes its connections at once; a power cut, a frozen machine
 * or a cable that is out closes nothing. So whoever sees the other side close its last connection knows of an ended
 * daemon, whose resources run on as before. A supervisor starts it again, on a busy machine only after the token: then
 * the node is out of the view, and to fence it would be the only harm in the whole affair.
 *
 * In: closed connections, heartbeats, the endings that members of a new view know of.   Out: lost nodes that are `awaited`.
 * - How soon a node falls out of the view is not changed by any of this.
 * - The grace begins when the first connection was closed; a daemon that ends again before it was taken in gets no second one.
 * - An awaited node is unclean like any that is lost: nothing that it could run is started elsewhere. But it is not shot, and
 *   what it runs counts as being in its place, so nothing is stopped or moved because of it. The rest goes on.
 * - When another member of its last view, or of a later one, is lost without such a sign, nobody is waited for: what that
 *   one ran cannot be recovered while something else is unclean. So it is when an administrator asks for the shot.
 * Never: anything is safe because of an ending. It delays a shot and a recovery and does nothing else, so whoever could
 * forge one gains a delay, and not even that while heartbeats go on.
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

/** From a kill to the view with the next daemon: 0.6 s where there is nothing else to do, 2.4 s measured on a loaded machine. */
const GRACE_MS: Millis = 3000;
/** Where tokens are long: one passes before the node is out of the view at all. */
const GRACE_TOKENS = 2;
/** Tokens more for who is heard again, and is on the way into the view. */
const JOIN_TOKENS = 1;
/** Tokens by which a heartbeat may be overtaken by the end of its sender. One that is later shows that the sender lives. */
const OVERTAKEN = 0.4;
type NodeTable = Readonly<Record<NodeName, NodeStatus>>;

// --- at every node --------------------------------------------------------------------------------------------------

export function connectionClosed(context: StepContext, { node, incarnation }: Member): void {
  if (!Object.hasOwn(context.state.nodeIds, node) || node === context.self) return;
  const known = context.state.peerExits[node];
  if (known && known.incarnation >= incarnation) return;
  const at = context.now.mono;
  context.trace("debug", "node.peer-exited", { node }, `${node} has closed its connections: its daemon has ended`);
  remember(context, node, { incarnation, at, since: known?.since ?? at });
}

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

/** Who is a member again, as another daemon, has come back. */
export function forgetEndings(context: StepContext, view: View): void {
  const isOver = (node: NodeName, { incarnation }: PeerExit) =>
    view.members.some((member) => member.node === node && member.incarnation > incarnation);
  keepEndings(context, (node, ending) => Object.hasOwn(context.state.nodeIds, node) && !isOver(node, ending));
}

/** For the DC of a new view: it may have started a moment ago, and have seen nothing. */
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

// --- at the DC ------------------------------------------------------------------------------------------------------

/** The table of a new view, with who is awaited in it. */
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

/** Whether somebody is to be awaited, or no longer, since the last step. */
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
  /** Monotonic. */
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

/** The daemon of that row has, or one after it; and if there is yet another one, that is alive. */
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
