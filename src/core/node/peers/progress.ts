/**
 * Detects nodes that send heartbeats but make no progress, and removes them from the view.
 *
 * A node never evicts a peer on its own judgement. It only reports the peer as unreachable, and membership picks the
 * largest fully connected set of nodes. A node that blames all its peers, even the DC, thus isolates only itself.
 *
 * connection-faults.ts and overdue-tasks.ts find the faults, and fault-reports.ts reports them. A node with a fault of
 * its disk or executor withdraws by itself, provided that the others can continue without it.
 */

import { type AnnouncedFault, isLocalFault, isPeerFault } from "../../cluster/membership/faults.js";
import { type Exclusions, HEARTBEATS_PER_TOKEN, NEVER } from "../../cluster/membership/state.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { clusterOptions } from "../../resources/scheduler/resolve/cluster-options.js";
import { isInMaintenance, newestRevision } from "../context/queries.js";
import {
  delayedPeers,
  hasMissedKeepalive,
  inheritConnectionFault,
  sampleConnection,
  scaledTimeout,
} from "./connection-faults.js";
import { logFaultChanges, logPeerFaults, setFaults, updateSilentPeers } from "./fault-reports.js";
import { advancePendingTasks, DISK_TIMEOUT_MS, type ProgressInputs, REPLY_TIMEOUT_MS } from "./overdue-tasks.js";
import type { StepContext } from "./state.js";
import { updateProgress } from "./writer.js";

/** How long the status names a worker process that was replaced. */
const WORKER_FAULT_MS: Millis = 60_000;

/** Handles a heartbeat before membership does. Returns true if `checkProgress` must run first. */
export function observePeer(context: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): boolean {
  const { from, heartbeat, connection } = input;
  const peer = context.state.membership.peers[from];
  if (context.state.membership.left || (peer && heartbeat.incarnation < peer.incarnation)) return false;
  if (heartbeat.faults) logPeerFaults(context, from, heartbeat);
  if (peer?.incarnation !== heartbeat.incarnation) inheritConnectionFault(context, from);
  setFaults(context, from, heartbeat.faults);
  const { [from]: excluded, ...excludedUntil } = context.state.peers.progress.excludedUntil;
  // A restarted daemon gets a new chance.
  if (excluded !== undefined && peer?.incarnation !== heartbeat.incarnation) updateProgress(context, { excludedUntil });
  return connection !== undefined && sampleConnection(context, from, heartbeat, connection);
}

/** Returns true about once per heartbeat interval. */
export function isCheckDue({ state, now }: StepContext): boolean {
  return now.mono - state.peers.progress.checkedAt >= state.settings.tokenMs / (2 * HEARTBEATS_PER_TOKEN);
}

/** Updates this node's faults. Returns the exclusions for membership if they have changed. */
export function checkProgress(context: StepContext, inputs: ProgressInputs): Exclusions | undefined {
  const { warned, expired } = advancePendingTasks(context, inputs);
  const { progress } = context.state.peers;
  const { membership } = context.state;
  const worker = progress.replacedWorker;
  const { others } = membership.roster;
  const unresponsive = excludeUnresponsive(context, expired);
  const slow = expired.filter(({ kind }) => kind === "slow");
  const faults: AnnouncedFault[] = [
    ...makeFaults(
      "connection",
      others.filter((node) => progress.connections[node]?.broken),
    ),
    ...makeFaults("unresponsive", unresponsive),
    ...warned.filter(
      (fault, index) => isLocalFault(fault) && index === warned.findIndex(({ kind }) => kind === fault.kind),
    ),
    ...slow,
    ...makeFaults("delayed", delayedPeers(context.state)),
    ...makeFaults("worker", worker && context.now.mono < worker.at + WORKER_FAULT_MS ? [worker.name] : []),
    ...makeFaults("lease", inputs.expiredLeases),
    ...makeFaults("storage", inputs.isUnwritten ? [""] : []),
  ];
  logFaultChanges(context, progress.faults[context.self] ?? [], faults);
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

function makeFaults(kind: AnnouncedFault["kind"], subjects: readonly string[]): readonly AnnouncedFault[] {
  return subjects.map((subject) => ({ kind, subject }));
}

/**
 * Excludes the peers that have not replied in time, and returns all peers that are excluded now. Nothing signals the
 * recovery of an unresponsive peer, so its exclusion expires after a while.
 */
function excludeUnresponsive(context: StepContext, expired: readonly AnnouncedFault[]): readonly NodeName[] {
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
 * Returns whether and how this node withdraws from the view when it is stuck. A stuck node stays if the healthy nodes
 * would have no quorum: when shared storage hangs for all of them, leaving would only stop the services. Otherwise it
 * forms a view of its own, to apply `no-quorum-policy`, unless that view could fence the healthy nodes. In that case it
 * forms none and relies on being fenced.
 *
 * A node in maintenance stays too. No other node would take its services over, and its watchdog would reset it.
 */
function chooseWithdrawal({ state, self, now }: StepContext): Exclusions["withdrawal"] {
  const { membershipConfig, membership } = state;
  const { progress } = state.peers;
  if (membership.exclusions.withdrawal !== "none") return membership.exclusions.withdrawal;
  if (isInMaintenance(state, self)) return "none";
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
