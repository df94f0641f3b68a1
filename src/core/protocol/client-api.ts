/**
 * What commands ask of a cluster. A request is handed to any node; those that change something are carried to the DC
 * and answered when every member has the change, those that look are answered by the node itself from its copy.
 */

import type { Configuration, Values } from "../cib/configuration.js";
import type { JoinTokenInfo } from "../cib/credentials.js";
import type { Edit } from "../cib/editing/edits.js";
import type { MembershipConfig } from "../cib/membership-config.js";
import type { Revision, RevisionVersion } from "../cib/revision.js";
import type { SecretChange } from "../cib/secret-values.js";
import type { ClusterStatus, FencingAction } from "../cib/status.js";
import type { JournalEntry } from "../journal/entry.js";
import type { LinkStatus } from "../links/links.js";
import type { FaultReport } from "../membership/faults.js";
import type { Stall } from "../membership/heartbeat.js";
import type { View } from "../membership/view.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";
import type { RefusalCode } from "../model/refusal.js";
import type { MembershipEdit } from "../quorum/membership-edits.js";

export type Request = RequestBody & { readonly attempt?: RequestAttempt };

/** Identifies a write across retries, so that the DC applies it at most once (requests/deduplication.ts). */
export interface RequestAttempt {
  /** Random, and the same in every attempt of one write. */
  readonly id: string;
  /** Present if an earlier attempt may have been applied: a version that the client saw before its first attempt. */
  readonly retrySince?: RevisionVersion;
}

/**
 * What a request changes, which decides whether it may be repeated after an attempt whose outcome is unknown.
 *
 * - `read`: changes nothing.
 * - `revision`, `status`: the request id is stored with the change, so the DC recognises a repetition.
 * - `idempotent`: a repetition is harmless.
 * - `once`: never repeated.
 */
export const REQUEST_CLASSES: Readonly<
  Record<Request["kind"], "read" | "revision" | "status" | "idempotent" | "once">
> = {
  "get-state": "read",
  "get-history": "read",
  "get-journal": "read",
  "get-join-tokens": "read",
  "query-device": "read",
  "confirm-configuration": "read",
  "replace-configuration": "revision",
  edit: "revision",
  "change-secret": "revision",
  "change-membership": "revision",
  "change-credentials": "revision",
  move: "status",
  "set-status-attributes": "status",
  cleanup: "idempotent",
  refresh: "idempotent",
  "clear-fencing-history": "idempotent",
  "cancel-wait-for-all": "idempotent",
  restart: "once",
  fence: "once",
  fail: "once",
  "confirm-fenced": "once",
  "force-operation": "once",
};

/** The request to send instead of a write when `state` shows that there is nothing to change. */
export function confirmationRequest({ revision, view, quorate }: ClusterState): Request {
  return { kind: "confirm-configuration", version: revision.version, epoch: quorate && view ? view.id.epoch : 0 };
}

export type RequestBody =
  /** Everything a status display shows. */
  | { readonly kind: "get-state" }
  | { readonly kind: "get-history" }
  /** The newest entries of this node's journal: since that time (wall clock), and no more than `limit`. */
  | { readonly kind: "get-journal"; readonly since?: number; readonly limit?: number }
  /** A whole configuration in place of the one in force; `base` guards against a change in between. */
  | {
      readonly kind: "replace-configuration";
      readonly configuration: Configuration;
      readonly base?: RevisionVersion;
      readonly comment: string;
    }
  /**
   * Succeeds if a quorum confirms that `version` is committed, and was not stale when the client read it. `epoch` is
   * that of the quorate view in which it was read, or 0.
   */
  | { readonly kind: "confirm-configuration"; readonly version: RevisionVersion; readonly epoch: number }
  /** One change to the configuration in force, worked out by the DC. */
  | { readonly kind: "edit"; readonly edit: Edit; readonly comment: string }
  /** Of a parameter whose value is kept out of the configuration, or shall be. */
  | ({ readonly kind: "change-secret"; readonly comment: string } & SecretChange)
  /** Pin-free: goes there (or away from `from`), and nothing of it is left. */
  | { readonly kind: "move"; readonly resource: ResourceId; readonly to?: NodeName; readonly from?: NodeName }
  | { readonly kind: "restart"; readonly resource: ResourceId }
  /** Forget failures (all resources, all nodes, when absent), and look again at what failed. */
  | {
      readonly kind: "cleanup";
      readonly resource?: ResourceId;
      readonly node?: NodeName;
      /** As in `monitor_10000`: only its failures are no longer counted. */
      readonly operation?: string;
    }
  /** Forget all history and look again. */
  | { readonly kind: "refresh"; readonly resource?: ResourceId; readonly node?: NodeName }
  /** By default what `stonith-action` says; `on` gives a node back what fencing took away. */
  | {
      readonly kind: "fence";
      readonly node: NodeName;
      readonly action?: FencingAction;
      /** For the journal: which of those who ask by the same program this is. */
      readonly tag?: string;
    }
  /** What a fence device answers to the node that is asked; `status` is about a node, the others about none. */
  | {
      readonly kind: "query-device";
      readonly device: ResourceId;
      readonly query: "monitor" | "list" | "status";
      readonly node?: NodeName;
    }
  /** An operation of the asked node's agent, past the cluster (core/node/executor/forced-operations.ts). `level`: OCF_CHECK_LEVEL. */
  | {
      readonly kind: "force-operation";
      readonly resource: ResourceId;
      readonly operation: string;
      readonly timeoutMs?: Millis;
      readonly level?: string;
    }
  /** The resource counts as failed where it is active: it is recovered as if its monitor had said so. */
  | { readonly kind: "fail"; readonly resource: ResourceId; readonly node: NodeName }
  /** What has ended of the fencing of a node, or of all, is shown no longer. */
  | { readonly kind: "clear-fencing-history"; readonly node?: NodeName }
  /** An administrator says that the node is off. */
  | { readonly kind: "confirm-fenced"; readonly node: NodeName }
  /** Attributes that last until the node restarts. */
  | {
      readonly kind: "set-status-attributes";
      readonly node: NodeName;
      readonly set: Values;
      readonly remove: readonly string[];
      /** Held back for so long, together with what other nodes say of the same attributes meanwhile. Absent: it counts at once. */
      readonly delayMs?: Millis;
    }
  /** All of them at once. `force`: also what is refused as unsafe, where an administrator knows better. */
  | {
      readonly kind: "change-membership";
      readonly edits: readonly MembershipEdit[];
      readonly force: boolean;
      readonly comment: string;
    }
  | { readonly kind: "get-join-tokens" }
  | { readonly kind: "change-credentials"; readonly change: CredentialChange; readonly comment: string }
  /** An administrator knows that the nodes that were not seen yet are off. */
  | { readonly kind: "cancel-wait-for-all" };

export type CredentialChange =
  | {
      readonly kind: "create-token";
      readonly id: string;
      readonly secret: string;
      readonly ttlMs: Millis;
      readonly maxUses: number;
    }
  /** Without an id, revokes all tokens. */
  | { readonly kind: "revoke-token"; readonly id?: string }
  /** Sent by a daemon on behalf of a machine that has proved the token's secret. */
  | {
      readonly kind: "redeem-token";
      readonly id: string;
      readonly node: NodeName;
      readonly addresses: readonly string[];
    }
  /** Answered when the request is stored. `ClusterState.keyRotation` shows the progress. */
  | { readonly kind: "rotate-key"; readonly excludeOffline: boolean };

export type Response =
  | { readonly kind: "done"; readonly message: string }
  | { readonly kind: "state"; readonly state: ClusterState }
  | { readonly kind: "history"; readonly revisions: readonly Revision[] }
  | { readonly kind: "journal"; readonly entries: readonly JournalEntry[] }
  | { readonly kind: "join-tokens"; readonly tokens: readonly JoinTokenInfo[] }
  | { readonly kind: "operation"; readonly timedOut: boolean; readonly rc: ExitCode; readonly reason: string }
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly message: string }; // 1

/** One node's picture of its cluster. */
export interface ClusterState {
  readonly cluster: string;
  readonly self: NodeName;
  /** Of the program. */
  readonly version: string;
  readonly layout: MembershipConfig;
  readonly view?: View;
  readonly dc?: NodeName;
  readonly quorate: boolean;
  /** `2 of 3 votes`, for people. */
  readonly quorumNote: string;
  readonly revision: Revision;
  readonly status: ClusterStatus;
  /** What the DC is doing, as in `transition 7: start vip on lb2`; empty when idle. Known on the DC only. */
  readonly activity: string;
  /** This node's links to its peers, by peer and number. */
  readonly links: readonly LinkStatus[];
  /** Absent: the cluster has none. */
  readonly witness?: WitnessStatus;
  /** Present until the old cluster key is retired. `waitingFor` lists the offline nodes, or "the witness". */
  readonly keyRotation?: { readonly waitingFor: readonly string[] };
  /** Nodes that were not run in time in the last minutes, each with the worst of it, by name. */
  readonly stalls: readonly StallReport[];
  /** Partial failures that this node knows of. Absent if there are none. */
  readonly faults?: readonly FaultReport[];
  /** Of the peers that this node has heard, by name. */
  readonly machines: readonly PeerReport[];
}

export interface PeerReport {
  readonly node: NodeName;
  /** Of the program. */
  readonly version: string;
  /** Of this node's clock; negative: behind. 0 while they are less than a second apart. */
  readonly clockAheadMs: Millis;
}

export interface StallReport extends Stall {
  readonly node: NodeName;
  readonly tokenMs: Millis;
  /** Would bear it. */
  readonly suggestedTokenMs: Millis;
}

/** The arbitrator of the cluster, as this node knows it. */
export interface WitnessStatus {
  readonly address: string;
  readonly port: number;
  readonly algorithm: "ffsplit" | "lms";
  /** Whether this node's last question was answered; `none`: nothing was asked yet. */
  readonly contact: "none" | "answers" | "silent";
  /** Votes that count for the view now, and the most that it can lend. */
  readonly lent: number;
  readonly most: number;
  /** Why it is silent, or lends nothing; empty when all is well, and where only the DC knows. */
  readonly why: string;
  /** What was left of the lease when this node was run last. Known on the DC only. */
  readonly leaseLeftMs: Millis;
}

export interface Client {
  readonly node: NodeName;
  readonly id: number;
}

export interface QueuedRequest {
  readonly from: NodeName;
  readonly id: number;
  readonly author: string;
  readonly request: Request;
}
