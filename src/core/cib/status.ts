/**
 * The status section: the state of the nodes and of their resources. It is kept in memory only, and is rebuilt by
 * probes after a full cluster restart.
 *
 * The DC holds the status and replicates it to every member. An action is recorded as `pending` before it is
 * dispatched, so the next DC knows about every resource that could be active.
 */

import type { Millis } from "../model/duration.js";
import type { Name, NodeName, ResourceId } from "../model/names.js";
import { OcfRc } from "../model/ocf.js";
import type { PublicText } from "../model/public-text.js";
import { mapValues, memoize } from "../model/records.js";
import type { ViewId } from "../model/view-id.js";
import type { AddressHolder } from "./addresses/address-holders.js";
import type { Values } from "./configuration.js";
import type { NodeConditions } from "./health/conditions.js";
import type { ImportedCluster, ImportedNode } from "./imported-status.js";
import type { OperationOutcome, OperationRecord } from "./operations/operation-record.js";
import type { Tickets } from "./tickets.js";

export type { OperationOutcome, OperationRecord };

export interface ClusterStatus {
  /** Has an entry for every configured node. */
  readonly nodes: Readonly<Record<NodeName, NodeStatus>>;
  /** Newest last, bounded. */
  readonly fencing: readonly FencingRecord[];
  /** Unfinished move, restart and fence requests. */
  readonly oneShotRequests: readonly OneShotRequest[];
  /** The ids of the latest move requests, oldest first. */
  readonly requestIds?: readonly string[];
  /** Absent until a DC has evaluated quorum. */
  readonly quorum?: QuorumStatus;
  /** Address leases that nodes outside the view may hold. Absent if there can be none. */
  readonly leases?: LeaseStatus;
  /** Absent until an address has run. */
  readonly addressHolders?: readonly AddressHolder[];
  /** Absent if no ticket has a record. */
  readonly tickets?: Tickets;
  /** Why the last scheduler run failed. A failed verification affects some resources; an exception affects all. */
  readonly schedulerError?: string;
  /** The wall-clock time, in ms, until which the DC waits for the nodes that it has never seen (`dc-deadtime`). */
  readonly startupWaitUntil?: number;
  /** Present if the status was read from a CIB file. */
  readonly imported?: ImportedCluster;
}

/** Whether leased addresses may be reassigned to another node (core/cluster/lease/takeover.ts). */
export interface LeaseStatus {
  /** True once the address leases of all absent nodes have expired. */
  readonly expired: boolean;
  /** The time by which all leases have certainly expired, in milliseconds since 1970 by the DC's clock. */
  readonly until: number;
}

/**
 * The DC's quorum result, valid only in `view`. Members do not compute quorum themselves, because only the DC has all
 * the inputs: the newest membership configuration and the witness's votes.
 */
export interface QuorumStatus {
  readonly view: ViewId;
  readonly quorate: boolean;
  readonly votes: number;
  readonly expected: number;
  /** The number of votes required for quorum. */
  readonly requiredVotes: number;
  /** After forced quorum: the members that do not have a boot for which it was given. Absent if there are none. */
  readonly laterBoots?: readonly NodeName[];
  /** For display, such as `2 of 3 votes`. */
  readonly note: PublicText;
}

/**
 * - `unseen`: not in any view that the cluster remembers; it could be running anything
 * - `member`: in the current view
 * - `lost`: dropped out of the view unexpectedly; unclean until fenced
 * - `fenced`: confirmed off or rebooted by a fence device or an administrator
 * - `left`: shut down cleanly. It keeps the records of the unmanaged resources that it left running
 */
export type NodeState = "unseen" | "member" | "lost" | "fenced" | "left";

export interface NodeStatus {
  readonly state: NodeState;
  /** The incarnation of the daemon that ran these operations. 0 if the node has never been seen. */
  readonly incarnation: number;
  /** The epoch of the last view known to include the node. When two records are merged, the higher epoch wins. */
  readonly epoch: number;
  /** Whether the node has been in a quorate view since it started. `no-quorum-policy=suicide` applies only then. */
  readonly wasQuorate?: boolean;
  /** The ids of the latest requests that changed this node's attributes, oldest first. */
  readonly requestIds?: readonly string[];
  /** Set while a lost node's daemon is given time to restart before the node is fenced (restart-grace.ts). */
  readonly awaited?: RestartGrace;
  /** How long peers wait for the daemon. Set from its announcement of a restart until it rejoins or the wait ends. */
  readonly restartTimeoutMs?: Millis;
  /** The timeout of the node's watchdog (core/resources/fencing/watchdog.ts). 0 if watchdog fencing cannot rely on it. */
  readonly watchdogMs?: Millis;
  /** Attributes that last until the node restarts: `fail-count-RSC#OP_INTERVAL`, `shutdown`... */
  readonly attributes: Values;
  /** Absent if nothing has been reported since the node started. */
  readonly conditions?: NodeConditions;
  /**
   * The last operation of each kind, by `operationKey`. A failed one is also kept under `lastFailureKey` until it is
   * cleaned up, so that it can be shown after the recovery replaced it.
   */
  readonly operations: Readonly<Record<string, OperationRecord>>;
  readonly imported?: ImportedNode;
}

/** The grace period for an exited daemon to restart, in milliseconds since 1970 by the DC's clock. */
export interface RestartGrace {
  readonly since: number;
  readonly until: number;
}

/** The numbers of a CIB's `op-status`, which alert agents receive too. */
export const ExecutionStatus = {
  pending: -1,
  done: 0,
  cancelled: 1,
  timedOut: 2,
  notSupported: 3,
  error: 4,
  hardError: 5,
  fatalError: 6,
  notInstalled: 7,
} as const;

const STATUS_BY_OUTCOME: Readonly<Record<OperationOutcome, number>> = {
  pending: ExecutionStatus.pending,
  complete: ExecutionStatus.done,
  "timed-out": ExecutionStatus.timedOut,
  "not-run": ExecutionStatus.error,
};

export function executionStatus({ outcome, rc, imported }: OperationRecord): number {
  if (imported) return imported.status;
  return outcome === "not-run" && rc === OcfRc.notInstalled ? ExecutionStatus.notInstalled : STATUS_BY_OUTCOME[outcome];
}

export type FencingAction = "reboot" | "off" | "on";

export interface FencingRecord {
  readonly id: Name;
  readonly target: NodeName;
  readonly action: FencingAction;
  /** The requester as `CLIENT@NODE`, such as `quorated@lb1`. */
  readonly origin: Name;
  /** The node that ran the fence agent. Empty until one has. */
  readonly delegate: NodeName;
  readonly device: ResourceId;
  readonly state: "pending" | "succeeded" | "failed";
  /** Why the node is fenced, such as `stop of db failed there`. Absent if an administrator has confirmed that it is off. */
  readonly cause?: PublicText;
  /** Why the attempt failed. */
  readonly reason: string;
  /** For display: the attempts so far, any errors, and what happens next. */
  readonly progress: string;
  /** The time of completion, or of the request while it is pending, in milliseconds since 1970. */
  readonly time: number;
  /** During watchdog fencing: the time by which the target has certainly reset, in milliseconds since 1970. */
  readonly until?: number;
  /** While an agent runs: the time at which it is given up, in milliseconds since 1970. */
  readonly timesOutAt?: number;
  /** How long the device took, if fencing succeeded. */
  readonly tookMs?: Millis;
  /**
   * The devices that have failed to fence a node that was still a member, as in `crm fence test`. The loss of a node can
   * take its device along, so such a failure says nothing about the next time, and has no entry.
   */
  readonly failedDevices?: readonly ResourceId[];
  /** The devices have only cut the node off from its storage or network, so it may still be running. */
  readonly leavesRunning?: boolean;
  /** The calls have followed the agents' metadata, which can select another machine than a call without it. */
  readonly followsMetadata?: boolean;
  /** It is recorded as failed only because the view changed before its result arrived. */
  readonly interrupted?: boolean;
  /** An administrator has cleared the record. It is hidden from status output but otherwise still applies. */
  readonly seen?: boolean;
}

/** An administrator's request that is dropped once it is fulfilled and does not change the configuration. */
export type OneShotRequest =
  | {
      readonly kind: "move";
      readonly resource: ResourceId;
      /** The node to move to, or the node to move away from. */
      readonly to?: NodeName;
      readonly from?: NodeName;
    }
  | RestartRequest
  | { readonly kind: "fence"; readonly node: NodeName; readonly action?: Exclude<FencingAction, "on"> };

export interface RestartRequest {
  readonly kind: "restart";
  readonly resource: ResourceId;
  /** Each node's call id at the time of the request. An instance with a later start has been restarted. */
  readonly after: Readonly<Record<NodeName, number>>;
  /** Present if each node must pass a test before the next one restarts (health/restart-results.ts). */
  readonly test?: {
    /** The time of the request, in milliseconds since 1970. */
    readonly id: number;
    readonly clone: ResourceId;
    /** The primitives that restart. */
    readonly resources: readonly ResourceId[];
    /** The daemon of each node that is tested. Only that daemon has the node's baseline. */
    readonly incarnations: Readonly<Record<NodeName, number>>;
  };
  /** Present for the clone of a proxy. `digest` identifies the parameters that the restart applies. */
  readonly parameters?: { readonly clone: ResourceId; readonly digest: Name };
  /**
   * Present if only the instances with earlier parameters restart. A `halted` request restarts none. It keeps them as they
   * are until the parameters change again, or an administrator asks for a restart.
   */
  readonly change?: "running" | "halted";
}

/** Returns the `after` of a new restart request. */
export function lastCallIds({ nodes }: ClusterStatus): RestartRequest["after"] {
  return mapValues(nodes, ({ operations }) => Math.max(0, ...Object.values(operations).map(({ callId }) => callId)));
}

/** Returns the requests with `added` in the place of one for the same resource, or for the same clone of a proxy. */
export function withRestartRequest(
  requests: readonly OneShotRequest[],
  added: RestartRequest,
): readonly OneShotRequest[] {
  const isReplaced = ({ resource, parameters }: RestartRequest) =>
    resource === added.resource || (parameters !== undefined && parameters.clone === added.parameters?.clone);
  return [...requests.filter((each) => each.kind !== "restart" || !isReplaced(each)), added];
}

export function isHaltedChange(request: OneShotRequest): boolean {
  return request.kind === "restart" && request.change === "halted";
}

/** Returns the requests that the cluster has yet to carry out. */
export function pendingRequests({ oneShotRequests }: ClusterStatus): OneShotRequest[] {
  return oneShotRequests.filter((each) => !isHaltedChange(each));
}

/** Returns Pacemaker's key for an operation in a node's history, such as `vip_monitor_10000`. */
export function operationKey(resource: ResourceId, operation: string, interval: Millis): string {
  return `${resource}_${operation}_${interval}`;
}

export function lastFailureKey(resource: ResourceId): string {
  return operationKey(resource, "last_failure", 0);
}

export function isLastFailureKey(key: string): boolean {
  return key.endsWith("_last_failure_0");
}

/** Returns whether the node is known to run nothing. */
export function isDown(node: NodeStatus | undefined): boolean {
  return node?.state === "fenced" || (node?.state === "left" && Object.keys(node.operations).length === 0);
}

/** Returns a node that could be running anything, because it is offline and has neither left nor been fenced. */
export function findUnknownNode({ nodes }: ClusterStatus): NodeName | undefined {
  return Object.entries(nodes).find(([, { state }]) => state === "lost" || state === "unseen")?.[0];
}

/** Returns the status of a cluster in which these nodes are members and nothing has run yet. */
export function idleStatus(members: readonly NodeName[]): ClusterStatus {
  const member: NodeStatus = { ...NEW_NODE_STATUS, state: "member", wasQuorate: true };
  return { nodes: Object.fromEntries(members.map((name) => [name, member])), fencing: [], oneShotRequests: [] };
}

export const NEW_NODE_STATUS: NodeStatus = {
  state: "unseen",
  incarnation: 0,
  epoch: 0,
  attributes: {},
  operations: {},
};

const recordsByResource = memoize((operations: NodeStatus["operations"]) =>
  Map.groupBy(Object.values(operations), ({ resource }) => resource),
);

/** Returns a node's records of one resource. They are indexed, because each step of a daemon asks for every address. */
export function recordsOf(node: NodeStatus | undefined, resource: ResourceId): readonly OperationRecord[] {
  return (node && recordsByResource(node.operations).get(resource)) ?? [];
}

/** Describes `ClusterStatus.schedulerError` for status, journal and log. */
export function describeSchedulerError(error: string | undefined): string {
  if (error === undefined) return "the scheduler has recovered";
  const remedy = "if a configuration change caused this, undo it with `crm configure rollback`";
  return `the scheduler failed (${error}): the affected resources are left as they are; ${remedy}`;
}
