/**
 * The result of the observe stage: the current state of every node and resource instance, and the recovery that their
 * failures require. From here on, nodes and instances are referred to by their index in these arrays.
 */

import type { AgentName } from "../../../cib/configuration.js";
import type { Millis } from "../../../model/duration.js";
import type { Name, NodeName, ResourceId } from "../../../model/names.js";
import type { Role } from "../../../model/role.js";
import type { Score } from "../../../model/score.js";
import type { OperationHistory } from "../node-reports.js";
import type { PrimitiveSettings } from "../resolve/settings.js";

export type NodeIndex = number;
type InstanceIndex = number;

export interface Observation {
  /** Same order as `Settings.nodes`. */
  readonly nodes: readonly ObservedNode[];
  /** Configuration order of the primitives (the instances of each are adjacent), then orphans. */
  readonly instances: readonly ObservedInstance[];
  /**
   * The instances of each configured primitive, without orphans: exactly one outside a clone, indexed by instance
   * number in a unique clone, and indexed by node in an anonymous clone.
   */
  readonly instancesOf: ReadonlyMap<ResourceId, readonly ObservedInstance[]>;
  /** Status entries to delete. The observation already disregards them. */
  readonly cleanups: readonly Cleanup[];
  /** The earliest wall-clock time (ms) at which a failure, a shutdown lock or a pending node times out. */
  readonly recheckAt: number | undefined;
}

/**
 * - `online`: a full member that can execute actions (it may still be unclean)
 * - `pending`: in the membership, but not ready to execute actions
 * - `awaited`: its daemon exited and may return, so its resources are neither touched nor recovered
 * - `offline`: not reachable; unless it is unclean, nothing is active on it
 */
export type Presence = "online" | "pending" | "awaited" | "offline";

export type UncleanCause =
  | { readonly kind: "lost" | "unseen" | "daemon-lost" | "pending-timeout" | "rejected" | "requested" | "no-quorum" }
  | { readonly kind: "failure"; readonly resource: ResourceId; readonly operation: Name }
  | { readonly kind: "ticket"; readonly ticket: Name }
  | { readonly kind: "active-while-offline"; readonly resource: ResourceId };

export interface ObservedNode {
  readonly index: NodeIndex;
  readonly name: NodeName;
  readonly presence: Presence;
  /** Why the node must be fenced before its resources count as stopped. */
  readonly unclean: UncleanCause | undefined;
  /** The node is unclean and this partition is able and allowed to fence it now. */
  readonly fence: boolean;
  /** By node attribute or because of `standbyOnFail`. */
  readonly standby: boolean;
  /** The resource whose failure with `on-fail=standby` put the node in standby. */
  readonly standbyOnFail: ResourceId | undefined;
  readonly maintenance: boolean;
  /** The node has asked to shut down. */
  readonly shutdown: boolean;
  /** Online, clean, and not in standby, in maintenance or shutting down: resources may be started on it. */
  readonly available: boolean;
  /** Set if the cluster uses unfencing and this online node needs it. The digests go into the fencing action. */
  readonly unfence: Unfencing | undefined;
}

export interface Unfencing {
  readonly cause: "never-unfenced" | "device-changed";
  readonly digests: { readonly all: string; readonly secure: string };
}

export interface InstanceIdentity {
  readonly index: InstanceIndex;
  /** `orphan`: found in the history but not configured. This includes unique instances beyond `clone-max`. */
  readonly kind: "primitive" | "unique" | "anonymous" | "orphan";
  readonly resource: PrimitiveSettings;
  /**
   * The id that nodes use in records and fail counts: `ip:1` in a unique clone, otherwise usually the primitive's id.
   */
  readonly historyId: ResourceId;
  /** The instance number in a unique clone. */
  readonly number: number | undefined;
  /** The only node on which an instance of an anonymous clone can run. */
  readonly node: NodeIndex | undefined;
}

export interface ObservedInstance extends InstanceIdentity {
  /** Where the instance is or may be active, including unclean and awaited nodes. A migration's source comes first. */
  readonly active: readonly Activity[];
  /** Online nodes with no result for this instance and no probe in flight. Ignores `resource-discovery`. */
  readonly unprobed: readonly NodeIndex[];
  /** Nodes on which a probe is in flight. */
  readonly probing: readonly NodeIndex[];
  /** Recurring operations that are armed, including those on nodes where the instance is stopped. */
  readonly monitors: readonly Monitor[];
  /** Fail counts above zero that have not expired. */
  readonly failCounts: readonly FailCount[];
  /** Where failures forbid the instance to run. */
  readonly bans: readonly FailureBan[];
  /** The nodes whose bans a retry may lift. */
  readonly retryable: readonly RetryableFailure[];
  /** A failure with recovery `block`: no action may be scheduled for this instance on any node. */
  readonly blocked: boolean;
  /** An unfinished migration. Both of its nodes are in `active`, which `multiple-active` does not apply to. */
  readonly migration: Migration | undefined;
  /** Sources of completed migrations that still need their `stop`. They are not in `active`. */
  readonly danglingSources: readonly NodeIndex[];
  /** The node to which an unexpired shutdown lock ties the instance. */
  readonly lockedTo: NodeIndex | undefined;
}

type ActiveRole = Exclude<Role, "Stopped">;

/** An instance on one node where it is or may be active. */
export interface Activity {
  readonly node: NodeIndex;
  /** `Started` only outside promotable clones. A pending start or promote counts as done; a stop or demote does not. */
  readonly role: ActiveRole;
  /** The non-recurring operation in flight, such as `start`. */
  readonly pending: string | undefined;
  /** The most severe failure that has not been recovered from. */
  readonly failure: Failure | undefined;
  /** An operation failed, but `on-fail=ignore` applies. */
  readonly failureIgnored: boolean;
  /** The instance does not serve as a promoted one, but may still be promoted until it stops. */
  readonly demoteFailed?: true;
  /** How to apply a definition that has changed since the start, if the instance stays on this node. */
  readonly drift: "restart" | "reload" | undefined;
  /** The instance has migrated away, and the cleanup on this node has failed or cannot run. */
  readonly departed?: true;
  /** The agent it was started with, which must also stop it. */
  readonly agent: AgentName;
}

/**
 * `demote` needs only a demotion, `block` forbids all actions, and the rest need a stop. Their other effects are
 * already in `ObservedInstance.bans` (`stop`) and in the node's state (`standby`, `fence`).
 */
export type Recovery = "demote" | "restart" | "stop" | "standby" | "block" | "fence";

export interface Failure {
  readonly record: OperationHistory;
  readonly recovery: Recovery;
}

export interface Monitor {
  readonly node: NodeIndex;
  readonly operation: string;
  readonly interval: Millis;
  /** The monitor must be armed again, because its definition changed or its failure expired. */
  readonly stale: boolean;
}

export interface FailCount {
  readonly node: NodeIndex;
  readonly count: Score;
  /** Seconds since the epoch; 0 if unknown. */
  readonly lastFailure: number;
  /** Wall-clock time (ms) at which `failure-timeout` resets the count. */
  readonly expiresAt: number | undefined;
}

/** `node` is where the failure happened. The ban applies there, or to all nodes if `everywhere` is set. */
export type FailureBan = { readonly node: NodeIndex; readonly everywhere: boolean } & (
  | { readonly kind: "threshold"; readonly count: Score; readonly threshold: Score }
  | { readonly kind: "hard-error" | "fatal-error" | "on-fail-stop"; readonly record: OperationHistory }
);

/** The failures of an instance on one node, if none of them asks for an administrator or for fencing. */
export interface RetryableFailure {
  readonly node: NodeIndex;
  /** The time of the latest in seconds since the epoch; 0 if unknown. */
  readonly failedAt: number;
}

interface Migration {
  readonly source: NodeIndex;
  readonly target: NodeIndex;
  /**
   * `running`: `migrate_to` is in flight on a healthy source, and the instance must be left alone until it ends.
   * `partial`: `migrate_to` succeeded and both nodes are healthy, so `migrate_from` completes the migration if the
   * instance is placed on the target. Otherwise, and if it has `failed`, the instance must be stopped on both nodes.
   */
  readonly state: "running" | "partial" | "failed";
}

export interface Cleanup {
  readonly node: NodeIndex;
  /** A history id. */
  readonly resource: ResourceId;
  /** As in `ClearAction`. */
  readonly scope: "failures" | "history";
  readonly cause: "expired" | "definition-changed" | "orphan" | "lock-expired";
}
