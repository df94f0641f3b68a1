/** Faults of a node that still sends heartbeats. node/peers/progress.ts detects them; this module reports them. */

import type { ClusterStatus } from "../../cib/status.js";
import type { Name, NodeName } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";

/** In the order of their numbers on the wire. */
export const FAULT_KINDS = [
  "connection",
  "unresponsive",
  "disk",
  "executor",
  "lease",
  "storage",
  "slow",
  "delayed",
  "worker",
] as const;

/**
 * A fault that a node announces in its heartbeats.
 * - `connection`: no data arrives over TCP from the peer `subject`
 * - `unresponsive`: the peer `subject` did not answer this node, its DC
 * - `delayed`: a message to the peer `subject` has been on its way for over a second
 * - `worker`: the worker process `subject` was recently replaced
 * - `slow`: the peer `subject` keeps acknowledging heartbeats more than a token late
 * - `disk`, `executor`: a write or an agent run does not complete; `subject` is empty, except in `HUNG_EXECUTOR`
 * - `storage`: the newest revision is not on the node's disk, which may be full; `subject` is empty
 * - `lease`: the lease of the resource `subject` has expired, and its address is down
 */
export interface AnnouncedFault {
  readonly kind: (typeof FAULT_KINDS)[number];
  readonly subject: Name;
}

/** The executor's process does not respond at all, so the node runs no operation, check or alert. */
export const HUNG_EXECUTOR: AnnouncedFault = { kind: "executor", subject: "executor-worker" };

/** Packet loss between a node and its peers, for the status. */
export interface PacketLoss {
  readonly node: NodeName;
  readonly peers: readonly NodeName[];
  /** The highest loss of the packets that `node` sends to these peers, and of those that they send to it. */
  readonly outboundPercent: number;
  readonly inboundPercent: number;
}

/** A fault as status shows it. */
export interface FaultReport {
  /** The node that detected it. */
  readonly node: NodeName;
  /** The kind and the subject of an announced fault, which stay the same while the message changes. Not public. */
  readonly code?: string;
  /** A full sentence. */
  readonly message: string;
  /** The text for the public view. It names no resource, because ACLs may hide those. */
  readonly publicMessage?: PublicText;
}

export function isLocalFault({ kind }: AnnouncedFault): boolean {
  return kind === "disk" || kind === "executor";
}

export function isHungExecutor({ kind, subject }: AnnouncedFault): boolean {
  return kind === HUNG_EXECUTOR.kind && subject === HUNG_EXECUTOR.subject;
}

export function isPeerFault({ kind }: AnnouncedFault): boolean {
  return kind === "connection" || kind === "unresponsive";
}

/** Returns the faults in `faults` that are not in `others`. */
export function faultsExcept(
  faults: readonly AnnouncedFault[],
  others: readonly AnnouncedFault[],
): readonly AnnouncedFault[] {
  return faults.filter(
    (fault) => !others.some(({ kind, subject }) => kind === fault.kind && subject === fault.subject),
  );
}

/**
 * Returns the message for a fault that `node` reports. `diagnosis` is the host's explanation of a connection fault,
 * which only `node` itself has.
 */
export function describeFault(
  node: NodeName,
  { kind, subject }: AnnouncedFault,
  diagnosis = publicText`the TCP connection carries no data; check the firewall, the MTU and packet loss`,
): PublicText {
  switch (kind) {
    case "connection":
      return publicText`${node} cannot reach ${subject}: heartbeats arrive but ${diagnosis}`;
    case "unresponsive":
      return publicText`${subject} is connected but does not answer its DC ${node}; check the logs of both daemons`;
    case "delayed":
      return publicText`messages from ${node} to ${subject} are delayed; check the MTU, packet loss and the firewall`;
    case "worker":
      return publicText`${subject} on ${node} froze or died, and was replaced; check the log of the daemon`;
    case "slow":
      return publicText`a round trip from ${node} to ${subject} takes longer than the token timeout; check the latency of the network and the load of both`;
    case "disk":
      return publicText`writes to the state directory of ${node} do not complete; check its disk and its load`;
    case "executor":
      return isHungExecutor({ kind, subject })
        ? publicText`the executor on ${node} does not respond, so nothing is started, monitored or checked there; check its disks and network file systems`
        : publicText`an agent on ${node} has not returned long after its timeout; check for processes that cannot be killed`;
    case "storage":
      return publicText`${node} has not stored the current configuration, so changes may be refused; check whether its disk is full`;
    case "lease":
      return publicText`a leased address on ${node} is down because its lease was not renewed; check quorum, latency and the token timeout`;
  }
}

/**
 * Returns the report of a node's packet loss, with advice on what to check. A single lossy path does not show which end
 * is at fault.
 */
export function packetLossReport({ node, peers, outboundPercent, inboundPercent }: PacketLoss): FaultReport {
  const others = joinPublic(peers, ", ");
  const directions = [
    ...(outboundPercent > 0 ? [publicText`${outboundPercent} % to ${others}`] : []),
    ...(inboundPercent > 0 ? [publicText`${inboundPercent} % from ${others}`] : []),
  ];
  const suspect = peers.length > 1 ? publicText`its` : publicText`each node's`;
  const message = publicText`${node} has packet loss of about ${joinPublic(directions, " and ")}; check ${suspect} cable, network card and switch port`;
  return { node, message, publicMessage: message };
}

/**
 * Returns the status without the successful operations of resources whose lease has expired, so that they show as
 * stopped.
 */
export function withoutExpiredLeases(
  status: ClusterStatus,
  faults: Readonly<Record<NodeName, readonly AnnouncedFault[]>>,
): ClusterStatus {
  let { nodes } = status;
  for (const [node, announced] of Object.entries(faults)) {
    const expired = announced.filter(({ kind }) => kind === "lease").map(({ subject }) => subject);
    const nodeStatus = nodes[node];
    if (!nodeStatus || expired.length === 0) continue;
    const keptOperations = Object.entries(nodeStatus.operations).filter(
      ([, { resource, outcome, rc }]) => !expired.includes(resource) || outcome !== "complete" || rc !== OcfRc.ok,
    );
    nodes = { ...nodes, [node]: { ...nodeStatus, operations: Object.fromEntries(keptOperations) } };
  }
  return nodes === status.nodes ? status : { ...status, nodes };
}
