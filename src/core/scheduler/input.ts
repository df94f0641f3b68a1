/**
 * The scheduler's input: the configuration, the status and the time. It is plain data, so it can be sent to a worker,
 * saved and replayed. Both a snapshot of a live cluster (snapshot.ts) and a Pacemaker CIB are converted to this form.
 */

import type { AgentName, Configuration, Values } from "../cib/configuration.js";
import type { OneShotRequest } from "../cib/status.js";
import type { TicketState } from "../cib/tickets.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";

/** The state of the address leases that unreachable nodes may hold. `none`: there is no such node. */
export type LeaseExpiry = "none" | "running" | "over";

export interface ScheduleInput {
  readonly configuration: Configuration;
  /** In configuration order. */
  readonly nodes: readonly { readonly name: NodeName; readonly id: string }[];
  /** A node without an entry has never been seen. */
  readonly states: readonly NodeStateInput[];
  readonly tickets: Readonly<Record<string, TicketState>>;
  /** Unfinished moves, restarts and fencing that an operator requested. */
  readonly oneShotRequests: readonly OneShotRequest[];
  readonly quorate: boolean;
  /** The default for `NodeStateInput.hadQuorum`. */
  readonly hadQuorum?: boolean;
  readonly dc?: NodeName;
  /** Whether watchdog fencing is available. */
  readonly haveWatchdog: boolean;
  /** Call ids come from one cluster-wide sequence. Otherwise only clocks can order the records of different nodes. */
  readonly globalCallIds?: boolean;
  /** Absent if leases cannot be relied on (core/lease/lease.ts). Then `requires=lease` means `fencing`. */
  readonly leases?: LeaseExpiry;
  /** Whether the quorum option `two_node` is on, without which `two-node-mode` has no effect. */
  readonly twoNode?: boolean;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** The status section of a CIB file. It has details that a `ClusterStatus` cannot hold, so the scheduler prefers it. */
export type RecordedStatus = Pick<ScheduleInput, "nodes" | "states" | "tickets" | "haveWatchdog" | "hadQuorum">;

/** Pacemaker Explained, "Node State". An absent field was never reported. */
export interface NodeStateInput {
  readonly name: NodeName;
  readonly id: string;
  /** The state of a remote or guest node, which the scheduler refuses. */
  readonly remote?: true;
  /** Whether the node is in the membership, or since when (seconds since the epoch; 0 means false). */
  readonly inCluster?: boolean | number;
  /** Whether its daemon responds, in the same form. */
  readonly peerOnline?: boolean | number;
  readonly join?: "down" | "pending" | "member" | "banned";
  readonly expected?: "down" | "member";
  /** The node's daemon exited and may return. Meanwhile the node is not fenced and its resources are not recovered. */
  readonly awaited?: boolean;
  /**
   * Whether the node has had quorum since it joined. If not, `suicide` does not fence it and `freeze` moves nothing to
   * it.
   */
  readonly hadQuorum?: boolean;
  /** Transient attributes. */
  readonly attributes: Values;
  /** Transient capacities, which override the configured ones. */
  readonly utilization?: Values;
  readonly histories: readonly ResourceHistory[];
}

/** A member on which nothing has run yet. */
export function onlineNodeState({ name, id }: ScheduleInput["nodes"][number]): NodeStateInput {
  return {
    name,
    id,
    inCluster: true,
    peerOnline: true,
    join: "member",
    expected: "member",
    attributes: {},
    histories: [],
  };
}

/** The recorded operations of one resource on one node, in any order. */
export interface ResourceHistory {
  /** The instances of an anonymous clone share the id of the primitive. */
  readonly resource: ResourceId;
  readonly agent: AgentName;
  /** When (seconds since the epoch) a clean shutdown locked the resource to this node. */
  readonly shutdownLock?: number;
  readonly operations: readonly OperationHistory[];
}

/** The execution status of an operation, independent of its exit code. The numbers are those of a CIB's `op-status`. */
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

/** Pacemaker Explained, "Action History". */
export interface OperationHistory {
  /** `vip_monitor_10000`, or `vip_last_failure_0` for the saved copy of the last failure. */
  readonly id: string;
  /** `vip_monitor_10000` in both cases. */
  readonly key: string;
  readonly operation: string;
  readonly interval: Millis;
  /** Increases with each operation on a node. -1 if the node has not executed the operation. */
  readonly callId: number;
  readonly rc: ExitCode;
  /** See `ExecutionStatus`. */
  readonly status: number;
  readonly expectedRc?: ExitCode;
  /** The transition that requested the operation, the action within it, and the DC that ran it. */
  readonly transitionId?: number;
  readonly actionId?: number;
  readonly transitionOwner?: string;
  readonly exitReason: string;
  /** Seconds since the epoch, by the clock of the node. */
  readonly lastRcChange?: number;
  readonly lastRun?: number;
  readonly execMs?: Millis;
  readonly queueMs?: Millis;
  readonly migrateSource?: NodeName;
  readonly migrateTarget?: NodeName;
  /** See `OperationRecord.notReady`. */
  readonly notReady?: boolean;
  /** The digest of all parameters. */
  readonly digest?: string;
  /** The digest of the parameters in `restartNames`, which cannot be reloaded. */
  readonly restartDigest?: string;
  readonly restartNames?: readonly string[];
  /** The digest of the parameters other than the sensitive ones in `secureNames`. */
  readonly secureDigest?: string;
  readonly secureNames?: readonly string[];
  /** Such as `3.19.0`. Only records from a CIB have it. */
  readonly featureSet?: string;
  readonly onNode?: NodeName;
}
