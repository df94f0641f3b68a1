/** Keeps the faults that each node has announced, and reports them in the log, the journal and the status. */

import {
  type AnnouncedFault,
  describeFault,
  type FaultReport,
  faultsExcept,
  isHungExecutor,
  isLocalFault,
  isPeerFault,
} from "../../cluster/membership/faults.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { type Cause, cause, traceCause } from "../../model/trace.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState, updateProgress } from "./writer.js";

const NONE: readonly never[] = [];

export function setFaults(context: StepContext, node: NodeName, faults: readonly AnnouncedFault[] = NONE): void {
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

/** Returns whether the node, which may be this one, has last announced that its executor does not respond. */
export function hasHungExecutor({ peers }: NodeState, node: NodeName): boolean {
  return peers.progress.faults[node]?.some(isHungExecutor) ?? false;
}

export function updateSilentPeers(context: StepContext): void {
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

/** Logs a peer's faults here, because it may be fenced before its own journal entries are replicated. */
export function logPeerFaults(context: StepContext, from: NodeName, { eligible, faults = NONE }: Heartbeat): void {
  const { membership } = context.state;
  const { progress } = context.state.peers;
  const hasWithdrawn = !eligible && membership.peers[from]?.eligible !== false;
  const aboutThisNode = faultsExcept(faults, progress.faults[from] ?? NONE).filter(
    (fault) => isPeerFault(fault) && fault.subject === context.self && !isMutual(context.state, from, fault),
  );
  for (const fault of [...aboutThisNode, ...(hasWithdrawn ? faults.filter(isLocalFault) : NONE)])
    logFault(context, from, fault);
}

export function logFaultChanges(
  context: StepContext,
  previous: readonly AnnouncedFault[],
  current: readonly AnnouncedFault[],
): void {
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

function logFault(context: StepContext, node: NodeName, fault: AnnouncedFault): void {
  const message = formatFault(context.state, node, fault);
  context.trace("error", "node.fault", { fault: faultCause(node, fault, message) }, message);
  recordLocalEvent(context, {
    kind: "fault",
    peer: node === context.self && isPeerFault(fault) ? fault.subject : node,
    message,
    publicMessage: message,
  });
}

function formatFault({ settings, peers: { progress } }: NodeState, node: NodeName, fault: AnnouncedFault): PublicText {
  const peer = node === settings.self ? fault.subject : node;
  const isOwnConnection = node === settings.self || fault.subject === settings.self;
  return describeFault(node, fault, isOwnConnection ? progress.connections[peer]?.diagnosis : undefined);
}

/** Returns whether the other end of the connection reports the fault too. */
export function isMutual({ peers: { progress } }: NodeState, node: NodeName, fault: AnnouncedFault): boolean {
  return progress.faults[fault.subject]?.some(({ kind, subject }) => kind === fault.kind && subject === node) ?? false;
}

/**
 * Returns the faults to show in the status. Faults of a node that has since gone down stay: they explain why it was
 * fenced.
 */
export function faultReports(state: NodeState): readonly FaultReport[] {
  const { faults, silent } = state.peers.progress;
  const nodes = sortedKeys(faults).filter((node) => Object.hasOwn(state.nodeIds, node));
  return nodes.flatMap((node) => {
    const shown = (faults[node] ?? NONE).filter(
      (fault) =>
        !silent.includes(node) || ((isPeerFault(fault) || isLocalFault(fault)) && !isMutual(state, node, fault)),
    );
    const reports = shown.map((fault) => {
      const downNode = silent.find((each) => each === node || (isPeerFault(fault) && each === fault.subject));
      const message = publicText`${downNode === undefined ? "" : publicText`before ${downNode} went down: `}${formatFault(state, node, fault)}`;
      // The leases of many addresses expire together, and have one message.
      const code = fault.kind === "lease" ? fault.kind : `${fault.kind} ${fault.subject}`;
      return { node, code, message, publicMessage: message };
    });
    return reports.filter((each) => reports.find(({ message }) => message === each.message) === each);
  });
}

function faultCause(node: NodeName, fault: AnnouncedFault, text: string): Cause {
  const peer = isPeerFault(fault) || fault.kind === "delayed" ? fault.subject : undefined;
  return cause(fault.kind, [node, peer], text);
}
