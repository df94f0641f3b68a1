/**
 * Detects nodes that send heartbeats but make no progress, and removes them from the view.
 *
 * A node never evicts a peer on its own judgement. It only reports the peer as unreachable, and membership picks the
 * largest fully connected set of nodes. A node that blames all its peers, even the DC, thus isolates only itself.
 *
 * - Connection: no byte arrives over TCP. Bytes count rather than messages, so a large transfer is progress. The peer
 *   stays excluded, across its restarts, until data arrives again.
 * - Unresponsive: a member does not answer its DC, whatever the reason.
 * - Slow: a round trip takes longer than a token. It is measured only where heartbeats are acknowledged.
 * - Disk and executor: the node detects these itself and withdraws, provided that the others can continue without it.
 *
 * Time during which this process was stalled does not count towards any timeout.
 */

import { buildMonitorSpec } from "../../fencing/device.js";
import type { FaultReport, NodeFault } from "../../membership/faults.js";
import { describeFault, faultsExcept, isLocalFault, isPeerFault } from "../../membership/faults.js";
import type { Heartbeat } from "../../membership/heartbeat.js";
import { type Exclusions, HEARTBEATS_PER_TOKEN, NEVER, overdueAfterMs, silenceMs } from "../../membership/state.js";
import { memberNames } from "../../membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { type Cause, cause, traceCause } from "../../model/trace.js";
import type { ConnectionSample, NodeInput } from "../../protocol/host-io.js";
import { clusterOptions } from "../../scheduler/resolve/cluster-options.js";
import { newestRevision } from "../context/queries.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { Connection, NodeState, ProgressState, StepContext } from "./state.js";
import { setPeersState, setPeersStateUntracked } from "./writer.js";

/**
 * Minimum for all timeouts, in token timeouts: the host replaces a silent connection within four, and the new
 * connection gets a fifth.
 */
const MIN_TIMEOUT_TOKENS = 5;
/** Lower bounds of the timeouts: TCP retransmissions and disks are no faster with a short token. */
const CONNECTION_TIMEOUT_MS: Millis = 2000;
const DISK_TIMEOUT_MS: Millis = 12_000;
/** Longer than the other timeouts, which name the cause more precisely. */
const REPLY_TIMEOUT_MS: Millis = 30_000;
/** For starting an agent and killing it, in addition to its own timeout. */
const AGENT_GRACE_MS: Millis = 15_000;
/** Replaces the two above while another site may be counting down to a takeover, which does not allow for them. */
const EVACUATION_TIMEOUT_MS: Millis = 5000;
/** How long each concurrent agent run can keep another one waiting for a slot. */
const AGENT_QUEUE_MS: Millis = 200;
/** Connections that break together time out up to a keepalive interval and two heartbeats apart. In token timeouts. */
const TIMEOUT_SPREAD_TOKENS = 1.4;

/** A keepalive is due every token. A connection that is idle for this many tokens has missed one. */
const LAGGING_TOKENS = 1.3;

/** A pending task with a timeout. A local fault is announced after `warnMs`, and acted on after `timeoutMs`. */
interface PendingTask {
  readonly key: string;
  readonly fault: NodeFault;
  readonly warnMs: Millis;
  readonly timeoutMs: Millis;
}

/** The facts about the node's progress that later subsystems provide. */
export interface ProgressInputs {
  /** Leased addresses that expired while assigned to this node. */
  readonly expiredLeases: readonly string[];
  /** Whether this node has failed to write the newest revision. */
  readonly isUnwritten: boolean;
  /** Whether another site may be counting down to a takeover. */
  readonly isUrgent: boolean;
  /** The reachable peers whose newest heartbeat acknowledged one that was more than a token old. */
  readonly lateAcks: readonly NodeName[];
  /** See `Exclusions`. */
  readonly countsOnWitness: boolean;
  /** On the DC, by sequence number: the members that have yet to acknowledge each broadcast. */
  readonly broadcasts: Readonly<Record<number, { readonly members: readonly NodeName[] }>>;
}

const NONE: readonly never[] = [];

/** Handles a heartbeat before membership does. Returns true if `checkProgress` must run first. */
export function observePeer(context: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): boolean {
  const { from, heartbeat, connection } = input;
  const peer = context.state.membership.peers[from];
  if (context.state.membership.left || (peer && heartbeat.incarnation < peer.incarnation)) return false;
  if (heartbeat.faults) logPeerFaults(context, from, heartbeat);
  if (peer?.incarnation !== heartbeat.incarnation) inheritConnectionFault(context, from);
  setFaults(context, from, heartbeat.faults ?? NONE);
  const { [from]: excluded, ...excludedUntil } = context.state.peers.progress.excludedUntil;
  // A restarted daemon gets a new chance.
  if (excluded !== undefined && peer?.incarnation !== heartbeat.incarnation) updateProgress(context, { excludedUntil });
  return connection !== undefined && sampleConnection(context, from, heartbeat, connection);
}

/**
 * Takes over a connection fault that only the peer had detected, since the peer loses it on restart. Otherwise the peer
 * would be admitted and fenced again.
 */
function inheritConnectionFault(context: StepContext, peer: NodeName): void {
  const { connections } = context.state.peers.progress;
  const previous = connections[peer];
  if (!previous || !isMutual(context.state, context.self, { kind: "connection", subject: peer })) return;
  updateProgress(context, { connections: { ...connections, [peer]: { ...previous, broken: true } } });
}

/** Logs a peer's faults here, because it may be fenced before its own journal entries are replicated. */
function logPeerFaults(context: StepContext, from: NodeName, { eligible, faults = NONE }: Heartbeat): void {
  const { membership } = context.state;
  const { progress } = context.state.peers;
  const hasWithdrawn = !eligible && membership.peers[from]?.eligible !== false;
  const aboutThisNode = faultsExcept(faults, progress.faults[from] ?? NONE).filter(
    (fault) => isPeerFault(fault) && fault.subject === context.self && !isMutual(context.state, from, fault),
  );
  for (const fault of [...aboutThisNode, ...(hasWithdrawn ? faults.filter(isLocalFault) : NONE)])
    logFault(context, from, fault);
}

function sampleConnection(
  context: StepContext,
  from: NodeName,
  heartbeat: Heartbeat,
  sample: ConnectionSample,
): boolean {
  const { progress } = context.state.peers;
  const { membership } = context.state;
  const { incarnation } = heartbeat;
  const { receivedBytes, diagnosis } = sample;
  const previous = progress.connections[from];
  const sameIncarnation = previous?.incarnation === incarnation ? previous : undefined;
  const hasNewData = receivedBytes > 0 && receivedBytes !== sameIncarnation?.receivedBytes;
  const elapsedMs = Math.min(silenceMs(membership, from, context.now.mono), overdueAfterMs(membership));
  const idleMs =
    sameIncarnation && !hasNewData && receivesHeartbeatsOf(context.self, heartbeat)
      ? sameIncarnation.idleMs + elapsedMs
      : 0;
  const broken = !hasNewData && (previous?.broken === true || idleMs >= connectionTimeout(context));
  const connection: Connection = { incarnation, receivedBytes, diagnosis, idleMs, broken };
  updateProgress(context, { connections: { ...progress.connections, [from]: connection } });
  return broken !== (previous?.broken ?? false) || (receivedBytes === 0) !== (previous?.receivedBytes === 0);
}

/** Whether the peer receives this node's heartbeats. If not, the whole path is down and TCP is not the cause. */
function receivesHeartbeatsOf(self: NodeName, { reachable, faults = NONE }: Heartbeat): boolean {
  return (
    reachable.some(({ node }) => node === self) || faults.some((each) => isPeerFault(each) && each.subject === self)
  );
}

/** Shorter just after another connection has timed out, so that membership sees the whole fault at once. */
function connectionTimeout({ state, now }: StepContext): Millis {
  const { tokenMs } = state.settings;
  const timeoutMs = baseConnectionTimeout(state);
  return now.mono - state.peers.progress.alertedAt < tokenMs ? timeoutMs - TIMEOUT_SPREAD_TOKENS * tokenMs : timeoutMs;
}

/** Each additional link adds one token timeout, to allow for link failover. */
function baseConnectionTimeout(state: NodeState): Millis {
  return scaledTimeout(CONNECTION_TIMEOUT_MS, state) + (state.peers.links.count - 1) * state.settings.tokenMs;
}

function scaledTimeout(floorMs: Millis, { settings }: NodeState): Millis {
  return Math.max(floorMs, MIN_TIMEOUT_TOKENS * settings.tokenMs);
}

/** Records the agent runs that this step has started or finished. */
export function trackAgentRuns(context: StepContext, input: NodeInput): void {
  const finished = input.kind === "operation-finished" || input.kind === "fence-agent-finished";
  if (!finished && !context.effects.some(({ kind }) => kind === "run-operation" || kind === "run-fence-agent")) return;
  const runs = { ...context.state.peers.progress.runs };
  if (finished) delete runs[input.correlationId];
  const queueMs = AGENT_QUEUE_MS * (Object.keys(runs).length + context.effects.length);
  for (const effect of context.effects) {
    if (effect.kind === "run-fence-agent") {
      runs[effect.correlationId] = { queue: `fence ${effect.correlationId}`, timeoutMs: effect.run.timeoutMs };
    } else if (effect.kind === "run-operation") {
      const { operation } = effect;
      const deviceMs = operation.agent.class === "stonith" ? buildMonitorSpec(operation).run.timeoutMs : 0;
      runs[effect.correlationId] = {
        queue: operation.resource,
        timeoutMs: Math.max(operation.timeoutMs, deviceMs) + queueMs,
      };
    }
  }
  updateProgress(context, { runs });
}

/** True about once per heartbeat interval. */
export function isCheckDue({ state, now }: StepContext): boolean {
  return now.mono - state.peers.progress.checkedAt >= state.settings.tokenMs / (2 * HEARTBEATS_PER_TOKEN);
}

/** Updates this node's faults. Returns the exclusions for membership if they have changed. */
export function checkProgress(context: StepContext, inputs: ProgressInputs): Exclusions | undefined {
  const { warned, expired } = advancePendingTasks(context, inputs);
  const { progress } = context.state.peers;
  const { membership } = context.state;
  const { others } = membership.roster;
  const unresponsive = excludeUnresponsive(context, expired);
  const slow = expired.filter(({ kind }) => kind === "slow");
  const faults: NodeFault[] = [
    ...makeFaults(
      "connection",
      others.filter((node) => progress.connections[node]?.broken),
    ),
    ...makeFaults("unresponsive", unresponsive),
    ...warned.filter(
      (fault, index) => isLocalFault(fault) && index === warned.findIndex(({ kind }) => kind === fault.kind),
    ),
    ...slow,
    ...makeFaults("lease", inputs.expiredLeases),
    ...makeFaults("storage", inputs.isUnwritten ? [""] : NONE),
  ];
  logFaultChanges(context, progress.faults[context.self] ?? NONE, faults);
  setFaults(context, context.self, faults);
  updateSilentPeers(context);
  const exclusions: Exclusions = {
    unreachable: faults.filter(isPeerFault).map(({ subject }) => subject),
    unconnected: others.filter((node) => progress.connections[node]?.receivedBytes === 0),
    lagging: others.filter(
      (node) => inputs.lateAcks.includes(node) || hasMissedKeepalive(context.state, progress.connections[node]),
    ),
    slow: slow.map(({ subject }) => subject),
    countsOnWitness: inputs.countsOnWitness,
    withdrawal: expired.some(isLocalFault) ? chooseWithdrawal(context) : "none",
  };
  return deepEqual(exclusions, membership.exclusions) ? undefined : exclusions;
}

function hasMissedKeepalive({ timing }: NodeState, connection: Connection | undefined): boolean {
  return connection !== undefined && connection.idleMs >= LAGGING_TOKENS * timing.maxMs;
}

function makeFaults(kind: NodeFault["kind"], subjects: readonly string[]): readonly NodeFault[] {
  return subjects.map((subject) => ({ kind, subject }));
}

/** Adds the time since the last check to each pending task. Returns the faults of those that are overdue. */
function advancePendingTasks(
  context: StepContext,
  inputs: ProgressInputs,
): Record<"warned" | "expired", readonly NodeFault[]> {
  const { state, now } = context;
  const elapsedMs = Math.min(now.mono - state.peers.progress.checkedAt, overdueAfterMs(state.membership));
  const waitedMs: Record<string, Millis> = {};
  const warned: NodeFault[] = [];
  const expired: NodeFault[] = [];
  for (const { key, fault, warnMs, timeoutMs } of [
    ...pendingDiskWrites(state),
    ...pendingAgentRuns(state, inputs.isUrgent),
    ...pendingMemberReplies(state, inputs),
    ...pendingAcks(state, inputs),
  ]) {
    const previous = state.peers.progress.waitedMs[key];
    const totalMs = previous === undefined ? 0 : previous + elapsedMs;
    waitedMs[key] = totalMs;
    if (totalMs >= warnMs) warned.push(fault);
    if (totalMs >= timeoutMs) expired.push(fault);
  }
  updateProgress(context, { waitedMs, checkedAt: now.mono });
  return { warned, expired };
}

/** Only the oldest write is timed, so a backlog is not a fault. A slow journal write only causes a warning. */
function pendingDiskWrites(state: NodeState): readonly PendingTask[] {
  const limitMs = scaledTimeout(DISK_TIMEOUT_MS, state);
  return [false, true].flatMap((isJournal): PendingTask[] => {
    const [key] = Object.entries(state.writes).find(([, { kind }]) => (kind === "journal") === isJournal) ?? [];
    const timeoutMs = isJournal ? Number.POSITIVE_INFINITY : limitMs;
    return key === undefined ? [] : [{ key, fault: { kind: "disk", subject: "" }, warnMs: limitMs / 2, timeoutMs }];
  });
}

/** The operations of a resource run one after another, so only the first is timed. */
function pendingAgentRuns(state: NodeState, isUrgent: boolean): readonly PendingTask[] {
  const graceMs = scaledTimeout(isUrgent ? EVACUATION_TIMEOUT_MS : AGENT_GRACE_MS, state);
  const firstByQueue = new Map<string, PendingTask>();
  for (const [key, { queue, timeoutMs }] of Object.entries(state.peers.progress.runs)) {
    if (firstByQueue.has(queue)) continue;
    const fault: NodeFault = { kind: "executor", subject: "" };
    firstByQueue.set(queue, { key, fault, warnMs: timeoutMs + graceMs / 2, timeoutMs: timeoutMs + graceMs });
  }
  return [...firstByQueue.values()];
}

/** A single late acknowledgement is no fault: it follows every stall of the peer. */
function pendingAcks({ settings: { tokenMs } }: NodeState, { lateAcks }: ProgressInputs): readonly PendingTask[] {
  return makeFaults("slow", lateAcks).map((fault) => ({
    key: `slow ${fault.subject}`,
    fault,
    warnMs: tokenMs,
    timeoutMs: tokenMs,
  }));
}

/** The oldest reply that the DC is still waiting for from each member. */
function pendingMemberReplies(state: NodeState, { isUrgent, broadcasts }: ProgressInputs): readonly PendingTask[] {
  const { dc, settings } = state;
  const { progress } = state.peers;
  if (!dc) return NONE;
  const timeoutMs = isUrgent
    ? scaledTimeout(EVACUATION_TIMEOUT_MS, state)
    : Math.max(REPLY_TIMEOUT_MS, 2 * baseConnectionTimeout(state));
  const pending = Object.entries(broadcasts);
  return memberNames(dc.view).flatMap((node): PendingTask[] => {
    // A member that knows of its own fault decides by itself whether to withdraw.
    if (node === settings.self || progress.faults[node]?.some(isLocalFault)) return [];
    const awaited = dc.reports[node] ? pending.find(([, { members }]) => members.includes(node))?.[0] : "report";
    if (awaited === undefined) return [];
    const key = `${dc.view.id.epoch} ${node} ${awaited}`;
    return [{ key, fault: { kind: "unresponsive", subject: node }, warnMs: timeoutMs, timeoutMs }];
  });
}

/** Nothing signals the recovery of an unresponsive peer, so its exclusion expires after a while. */
function excludeUnresponsive(context: StepContext, expired: readonly NodeFault[]): readonly NodeName[] {
  const { state, now } = context;
  for (const { subject } of expired.filter(isPeerFault)) {
    const until = now.mono + 4 * scaledTimeout(REPLY_TIMEOUT_MS, state);
    updateProgress(context, { excludedUntil: { ...state.peers.progress.excludedUntil, [subject]: until } });
  }
  return state.membership.roster.others.filter(
    (node) => (state.peers.progress.excludedUntil[node] ?? NEVER) > now.mono,
  );
}

/**
 * A stuck node stays if the healthy nodes would have no quorum: when shared storage hangs for all of them, leaving
 * would only stop the services. Otherwise it forms a view of its own, to apply `no-quorum-policy`, unless that view
 * could fence the healthy nodes. In that case it forms none and relies on being fenced.
 */
function chooseWithdrawal({ state, now }: StepContext): Exclusions["withdrawal"] {
  const { membershipConfig, membership } = state;
  const { progress } = state.peers;
  if (membership.exclusions.withdrawal !== "none") return membership.exclusions.withdrawal;
  if (now.mono - progress.recoveredAt < DISK_TIMEOUT_MS / 2) return "none";
  const votes = (nodes: readonly NodeName[]) =>
    nodes.reduce((sum, node) => sum + (membershipConfig.nodes[node]?.votes ?? 0), 0);
  const healthy = membership.reachable
    .map(({ node }) => node)
    .filter((node) => !progress.faults[node]?.some(isLocalFault));
  const voteMargin = 2 * votes(healthy) - votes(membership.roster.nodes);
  const halfSuffices = membershipConfig.quorum.twoNode || membershipConfig.quorum.witness !== undefined;
  if (voteMargin < 0 || (voteMargin === 0 && !halfSuffices)) return "none";
  const options = clusterOptions(newestRevision(state).configuration, now.wall);
  if (!halfSuffices && options["no-quorum-policy"] !== "ignore") return "alone";
  return options["stonith-enabled"] ? "passive" : "none";
}

function setFaults(context: StepContext, node: NodeName, faults: readonly NodeFault[]): void {
  const { progress } = context.state.peers;
  const previous = progress.faults[node] ?? NONE;
  if (deepEqual(previous, faults)) return;
  const hasNewConnectionFault = faultsExcept(faults, previous).some(({ kind }) => kind === "connection");
  const alertedAt = hasNewConnectionFault ? context.now.mono : progress.alertedAt;
  const recoveredAt = faultsExcept(previous, faults).some(isLocalFault) ? context.now.mono : progress.recoveredAt;
  setPeersState(context, {
    progress: { ...progress, alertedAt, recoveredAt, faults: { ...progress.faults, [node]: faults } },
  });
}

function updateSilentPeers(context: StepContext): void {
  const { progress } = context.state.peers;
  const { membership, settings } = context.state;
  const involved = Object.entries(progress.faults).flatMap(([node, faults]) =>
    faults.flatMap(({ subject }) => [node, subject]),
  );
  const silent = membership.roster.others.filter(
    (node) => involved.includes(node) && silenceMs(membership, node, context.now.mono) > settings.tokenMs,
  );
  if (!deepEqual(silent, progress.silent)) updateProgress(context, { silent });
}

function logFaultChanges(context: StepContext, previous: readonly NodeFault[], current: readonly NodeFault[]): void {
  // Lease and storage faults are logged by leases/addresses.ts and replication/revision-store.ts.
  for (const fault of faultsExcept(current, previous)) {
    // Other nodes report the fault without this node's diagnosis.
    traceCause(context, faultCause(context.self, fault, describeFault(context.self, fault)));
    if (isPeerFault(fault) || isLocalFault(fault)) logFault(context, context.self, fault);
  }
  for (const { kind, subject } of faultsExcept(previous, current)) {
    if (kind === "connection" && Object.hasOwn(context.state.nodeIds, subject))
      context.trace("info", "node.connection-restored", { peer: subject }, `connection to ${subject} restored`);
  }
}

function logFault(context: StepContext, node: NodeName, fault: NodeFault): void {
  const message = formatFault(context.state, node, fault);
  context.trace("error", "node.fault", { fault: faultCause(node, fault, message) }, message);
  recordLocalEvent(context, {
    kind: "fault",
    peer: node === context.self && isPeerFault(fault) ? fault.subject : node,
    message,
    publicMessage: message,
  });
}

function formatFault({ settings, peers: { progress } }: NodeState, node: NodeName, fault: NodeFault): PublicText {
  const peer = node === settings.self ? fault.subject : node;
  const isOwnConnection = node === settings.self || fault.subject === settings.self;
  return describeFault(node, fault, isOwnConnection ? progress.connections[peer]?.diagnosis : undefined);
}

/** Whether the other end of the connection reports the fault too. */
function isMutual({ peers: { progress } }: NodeState, node: NodeName, fault: NodeFault): boolean {
  return progress.faults[fault.subject]?.some(({ kind, subject }) => kind === fault.kind && subject === node) ?? false;
}

/** The faults to show in the status. Faults of a node that has since gone down stay: they explain why it was fenced. */
export function faultReports(state: NodeState): readonly FaultReport[] {
  const { faults, silent } = state.peers.progress;
  const nodes = sortedKeys(faults).filter((node) => Object.hasOwn(state.nodeIds, node));
  return nodes.flatMap((node) => {
    const shown = (faults[node] ?? NONE).filter(
      (fault) =>
        !silent.includes(node) || (!["lease", "storage", "slow"].includes(fault.kind) && !isMutual(state, node, fault)),
    );
    const messages = shown.map((fault) => {
      const downNode = silent.find((each) => each === node || (isPeerFault(fault) && each === fault.subject));
      return publicText`${downNode === undefined ? "" : publicText`before ${downNode} went down: `}${formatFault(state, node, fault)}`;
    });
    return [...new Set(messages)].map((message) => ({ node, message, publicMessage: message }));
  });
}

/** Does not set `hasChanged`, so that most heartbeats stay on the fast path. */
function updateProgress(context: StepContext, changes: Partial<ProgressState>): void {
  setPeersStateUntracked(context, { progress: { ...context.state.peers.progress, ...changes } });
}

function faultCause(node: NodeName, fault: NodeFault, text: string): Cause {
  const peer = isPeerFault(fault) ? fault.subject : undefined;
  return cause(fault.kind, [node, peer], text);
}
