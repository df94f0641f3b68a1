/**
 * Gives a daemon that has crashed, or has announced a restart, a grace period to restart before its node is fenced.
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
 * - After an announced restart (node/shutdown/restart.ts), the grace period starts when the node drops out of the view and lasts
 *   for its `restartTimeoutMs`. The loss of another member does not end it, but the loss of the machine does
 *   (machine-facts.ts).
 *
 * Never: safety depends on a detected exit. It only delays fencing and recovery, so forging one gains only a delay, and
 * not even that while heartbeats continue.
 * Scenarios: test/scenario/restart/
 */

import type { NodeStatus, RestartGrace } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { type Member, memberNames, type View } from "../../cluster/membership/view.js";
import { evaluateQuorum } from "../../cluster/quorum/quorum.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import type { PeerExitReport } from "../../protocol/peer-messages.js";
import { currentMembershipConfig } from "../context/queries.js";
import { appendEntry } from "../journal/replication.js";
import { laterBootsAmong } from "../peers/forced-boots.js";
import { changeStatus } from "../replication/broadcast.js";
import { isMachineDown, probeMachine } from "./machine-facts.js";
import type { DcState, NodeState, PeerExit, StepContext } from "./state.js";
import { setFencerDcState, setFencerState } from "./writer.js";

/** Measured time from a kill to a view with the new daemon: 0.6 s on an idle machine, 2.4 s on a loaded one. */
const GRACE_MS: Millis = 3000;
/** Minimum grace period in token timeouts. One passes before the node even drops out of the view. */
const GRACE_TOKENS = 2;
/** Extension in token timeouts for a restarted daemon that sends heartbeats but has not joined yet. */
const JOIN_EXTENSION_TOKENS = 1;
/**
 * How long a heartbeat may arrive after its sender's exit, in token timeouts. A later one shows that there was no exit.
 */
const LATE_HEARTBEAT_TOKENS = 0.4;
type NodeStatuses = Readonly<Record<NodeName, NodeStatus>>;

// --- On every node ---

/** Records that a peer has closed its last connection. */
export function handleConnectionClosed(context: StepContext, { node, incarnation }: Member): void {
  if (!Object.hasOwn(context.state.nodeIds, node) || node === context.self) return;
  const knownExit = context.state.fencer.peerExits[node];
  if (knownExit && knownExit.incarnation >= incarnation) return;
  const at = context.now.mono;
  context.trace(
    "debug",
    "node.peer-exited",
    { node },
    `quorated on ${node} closed its connections and is assumed to have exited`,
  );
  recordPeerExit(context, node, { incarnation, at, since: knownExit?.since ?? at });
}

/** Handles a heartbeat from a peer that was thought to have exited: either it has restarted, or it never exited. */
export function checkHeartbeatAfterExit(context: StepContext, from: NodeName, incarnation: number): void {
  const exit = context.state.fencer.peerExits[from];
  if (!exit) return;
  if (incarnation > exit.incarnation) {
    if (exit.newIncarnation !== incarnation) recordPeerExit(context, from, { ...exit, newIncarnation: incarnation });
  } else if (incarnation === exit.incarnation) {
    const isLate = context.now.mono - exit.at > LATE_HEARTBEAT_TOKENS * context.state.settings.tokenMs;
    if (isLate) filterPeerExits(context, (node) => node !== from);
  }
}

/** Clears the exits of nodes that have rejoined with a new incarnation or were removed from the cluster. */
export function clearPeerExits(context: StepContext, view: View): void {
  const hasRejoined = (node: NodeName, { incarnation }: PeerExit) =>
    view.members.some((member) => member.node === node && member.incarnation > incarnation);
  filterPeerExits(context, (node, exit) => Object.hasOwn(context.state.nodeIds, node) && !hasRejoined(node, exit));
}

/** Records the exit of each node that has announced a restart and is missing from the new view. */
export function recordAnnouncedExits(context: StepContext, view: View): void {
  const { mono } = context.now;
  for (const [node, { state, incarnation, restartTimeoutMs }] of Object.entries(context.state.status.nodes)) {
    const isMissing = state === "member" && !memberNames(view).includes(node);
    const isKnown = (context.state.fencer.peerExits[node]?.incarnation ?? -1) >= incarnation;
    if (restartTimeoutMs && isMissing && !isKnown)
      recordPeerExit(context, node, { incarnation, at: mono, since: mono });
  }
}

/**
 * Returns the known exits for the join report. The new DC may have started too recently to have seen them.
 * `now` is monotonic time.
 */
export function peerExitReports({ fencer: { peerExits } }: NodeState, now: number): readonly PeerExitReport[] {
  return sortedKeys(peerExits).flatMap((node) => {
    const exit = peerExits[node];
    return exit ? { node, incarnation: exit.incarnation, agoMs: Math.round(now - exit.since) } : [];
  });
}

export function mergePeerExitReports(context: StepContext, reports: readonly PeerExitReport[]): void {
  for (const { node, incarnation, agoMs } of reports) {
    const knownExit = context.state.fencer.peerExits[node];
    const notAPeer = node === context.self || !Object.hasOwn(context.state.nodeIds, node);
    if (notAPeer || (knownExit && knownExit.incarnation >= incarnation)) continue;
    const since = context.now.mono - Math.max(0, agoMs);
    recordPeerExit(context, node, { incarnation, at: context.now.mono, since });
  }
}

function recordPeerExit(context: StepContext, node: NodeName, exit: PeerExit): void {
  setFencerState(context, { peerExits: { ...context.state.fencer.peerExits, [node]: exit } });
}

function filterPeerExits(context: StepContext, isKept: (node: NodeName, exit: PeerExit) => boolean): void {
  const entries = Object.entries(context.state.fencer.peerExits);
  const kept = entries.filter(([node, exit]) => isKept(node, exit));
  if (kept.length < entries.length) setFencerState(context, { peerExits: Object.fromEntries(kept) });
}

// --- On the DC ---

/** Starts the grace periods of a new view. Returns `nodes` with `awaited` set on the nodes concerned. */
export function startGracePeriods(context: StepContext, nodes: NodeStatuses): NodeStatuses {
  const gracePeriods = findGracePeriods(context, nodes);
  for (const { node } of gracePeriods) {
    const alreadyJournaled = nodes[node]?.awaited !== undefined;
    logGracePeriod(context, node, gracePeriods, alreadyJournaled);
  }
  setFencerDcState(context, { graceEndsAt: earliestEnd(gracePeriods) });
  const entries = Object.entries(nodes).map(([node, status]) => [
    node,
    withAwaited(status, toRestartGrace(context, node, gracePeriods)),
  ]);
  return Object.fromEntries(entries);
}

/** Updates `awaited` in the status when a grace period starts or ends. */
export function updateGracePeriods(context: StepContext): void {
  const { status } = context.state;
  if (context.dc.fencer.graceEndsAt === Number.POSITIVE_INFINITY && !hasPeerExits(context.state)) return;
  const gracePeriods = findGracePeriods(context, status.nodes);
  for (const { node, announced } of gracePeriods) if (announced) probeMachine(context, node);
  const graceEnds = earliestEnd(gracePeriods);
  if (graceEnds !== context.dc.fencer.graceEndsAt) setFencerDcState(context, { graceEndsAt: graceEnds });
  const changes = sortedKeys(status.nodes).flatMap((node) => awaitedChanges(context, node, gracePeriods));
  if (changes.length === 0) return;
  changeStatus(context, changes, { kind: "nothing" });
  for (const { node } of changes) abortForGraceChange(context, node, gracePeriods);
}

/** Returns the monotonic time at which the next restart grace period ends, or Infinity. */
export function graceDeadline(dc: DcState): number {
  return dc.phase === "ready" ? dc.fencer.graceEndsAt : Number.POSITIVE_INFINITY;
}

/** Returns true if the view would be quorate with the nodes whose announced restart it is waiting for. */
export function awaitsRestartForQuorum({ state, dc }: StepContext): boolean {
  const restarting = Object.entries(state.status.nodes).flatMap(([node, { awaited, restartTimeoutMs }]) =>
    awaited && restartTimeoutMs ? [node] : [],
  );
  if (restarting.length === 0) return false;
  const members = [...memberNames(dc.view), ...restarting];
  const { allSeen } = state.membership;
  const laterBoots = laterBootsAmong(state, members);
  return evaluateQuorum({ members, laterBoots, config: currentMembershipConfig(state), allSeen, witnessVotes: 0 })
    .quorate;
}

interface GracePeriod {
  readonly node: NodeName;
  readonly announced: boolean;
  /** Monotonic times. */
  readonly since: number;
  readonly until: number;
}

function findGracePeriods(context: StepContext, nodes: NodeStatuses): readonly GracePeriod[] {
  if (!hasPeerExits(context.state)) return [];
  const lost = sortedKeys(nodes).filter((node) => nodes[node]?.state === "lost");
  const epochOf = (node: NodeName) => nodes[node]?.epoch ?? 0;
  const lostWithoutExit = lost.filter((node) => !hasExited(context, node, nodes[node]));
  const lastSilentLossEpoch = Math.max(...lostWithoutExit.map(epochOf));
  return lost.flatMap((node) => {
    const exit = context.state.fencer.peerExits[node];
    if (!exit) return [];
    const timeoutMs = nodes[node]?.restartTimeoutMs ?? 0;
    const announced = timeoutMs > 0;
    const isSilentLoss = lostWithoutExit.includes(node) || epochOf(node) <= lastSilentLossEpoch;
    if (isMachineDown(exit) || (isSilentLoss && !announced)) return [];
    const until = Math.max(gracePeriodEnd(context, exit), exit.since + timeoutMs);
    return until > context.now.mono ? { node, announced, since: exit.since, until } : [];
  });
}

/**
 * Returns true if the incarnation in `status`, or a later one, has exited, and any daemon started since is still alive.
 */
function hasExited({ state, now }: StepContext, node: NodeName, status: NodeStatus | undefined): boolean {
  const exit = state.fencer.peerExits[node];
  if (!exit || exit.incarnation < (status?.incarnation ?? 0)) return false;
  return exit.newIncarnation === undefined || silenceMs(state.membership, node, now.mono) < state.settings.tokenMs;
}

function gracePeriodEnd({ state }: StepContext, { since, newIncarnation }: PeerExit): number {
  const { tokenMs } = state.settings;
  return since + (newIncarnation === undefined ? restartGraceMs(tokenMs) : longestRestartGraceMs(tokenMs));
}

function restartGraceMs(tokenMs: Millis): Millis {
  return Math.max(GRACE_MS, GRACE_TOKENS * tokenMs);
}

/** Returns the longest that the peers wait for a daemon that has exited without an announcement. */
export function longestRestartGraceMs(tokenMs: Millis): Millis {
  return restartGraceMs(tokenMs) + JOIN_EXTENSION_TOKENS * tokenMs;
}

function earliestEnd(gracePeriods: readonly GracePeriod[]): number {
  return Math.min(...gracePeriods.map(({ until }) => until));
}

function toRestartGrace(
  { now }: StepContext,
  node: NodeName,
  gracePeriods: readonly GracePeriod[],
): RestartGrace | undefined {
  const grace = gracePeriods.find((each) => each.node === node);
  const toWallTime = (mono: number) => Math.round(now.wall + mono - now.mono);
  return grace && { since: toWallTime(grace.since), until: toWallTime(grace.until) };
}

function withAwaited({ awaited: _awaited, ...status }: NodeStatus, awaited: RestartGrace | undefined): NodeStatus {
  if (awaited) return { ...status, awaited };
  // An announcement ends with its grace period, so that a later DC does not start to wait again.
  const { restartTimeoutMs: _timeout, ...unannounced } = status;
  return unannounced;
}

type NodeChange = Extract<StatusChange, { kind: "node" }>;

function awaitedChanges(
  context: StepContext,
  node: NodeName,
  gracePeriods: readonly GracePeriod[],
): readonly NodeChange[] {
  const status = context.state.status.nodes[node];
  const awaited = toRestartGrace(context, node, gracePeriods);
  if (!status || (status.awaited === undefined) === (awaited === undefined)) return [];
  return [{ kind: "node", node, status: withAwaited(status, awaited) }];
}

function abortForGraceChange(context: StepContext, node: NodeName, gracePeriods: readonly GracePeriod[]): void {
  if (gracePeriods.some((grace) => grace.node === node)) {
    logGracePeriod(context, node, gracePeriods, false);
    context.abortTransition(cause("awaiting-restart", [node], `waiting for quorated on ${node} to restart`));
  } else if (context.state.status.nodes[node]?.state === "lost") {
    const exit = context.state.fencer.peerExits[node];
    if (exit && isMachineDown(exit)) {
      const text = `${node} stopped responding while quorated was restarting`;
      context.abortTransition(cause("restart-machine-down", [node], text));
      return;
    }
    const isLate = exit !== undefined && gracePeriodEnd(context, exit) <= context.now.mono;
    const text = isLate ? `quorated on ${node} did not restart in time` : `no longer waiting for ${node} to restart`;
    context.abortTransition(cause(isLate ? "restart-timeout" : "restart-wait-ended", [node], text));
  }
}

function logGracePeriod(
  context: StepContext,
  node: NodeName,
  gracePeriods: readonly GracePeriod[],
  alreadyJournaled: boolean,
): void {
  const { mono } = context.now;
  const { since = mono, until = mono, announced } = gracePeriods.find((grace) => grace.node === node) ?? {};
  const forMs = Math.round(until - mono);
  if (!alreadyJournaled) appendEntry(context, { kind: "awaited", peer: node, forMs, ...(announced && { announced }) });
  const formatSeconds = (ms: Millis) => `${(ms / 1000).toFixed(1)} s`;
  const fields = { node, downMs: Math.round(mono - since), remainingMs: forMs };
  const elapsed = formatSeconds(mono - since);
  const text = announced
    ? `quorated on ${node} exited ${elapsed} ago, as announced`
    : `${node} closed its connections ${elapsed} ago, as after a daemon crash or a reboot`;
  context.trace(
    announced ? "info" : "warn",
    "dc.awaiting-restart",
    fields,
    `${text}: waiting ${formatSeconds(until - mono)} for it to ${announced ? "restart" : "rejoin"}`,
  );
}

export function hasPeerExits({ fencer: { peerExits } }: Pick<NodeState, "fencer">): boolean {
  for (const _node in peerExits) return true;
  return false;
}
