/**
 * The client API: administrator requests and their responses. A request can be sent to any node. The node answers reads
 * from its own replica. It forwards writes to the DC, which responds once every member has applied the change.
 */

import type { Configuration, Values } from "../cib/configuration.js";
import type { Edit } from "../cib/editing/edits.js";
import type { FileUpdate, ManagedFiles, Renewal } from "../cib/files/managed-files.js";
import type { JoinTokenInfo } from "../cib/membership/credentials.js";
import type { MembershipConfig } from "../cib/membership/membership-config.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import type { Deletion } from "../cib/revisions/deletion.js";
import type { AppliedFile, Revision, RevisionVersion, SecretValues } from "../cib/revisions/revision.js";
import type { SecretChange } from "../cib/secrets/secret-values.js";
import type { ClusterStatus, FencingAction } from "../cib/status.js";
import type { TicketChange } from "../cib/tickets.js";
import type { LinkStatus } from "../cluster/links/links.js";
import type { FaultReport } from "../cluster/membership/faults.js";
import type { Stall } from "../cluster/membership/heartbeat.js";
import type { View } from "../cluster/membership/view.js";
import type { MembershipEdit } from "../cluster/quorum/membership-edits.js";
import type { JournalEntry } from "../journal/entry.js";
import type { Millis } from "../model/duration.js";
import type { Name, NodeName, ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";
import type { PublicText } from "../model/public-text.js";
import type { RefusalCode } from "../model/refusal.js";
import type { Activity } from "./activity.js";
import type { Chunk, ChunkRef } from "./content-chunks.js";
import type { NodeFile } from "./file-tasks.js";
import type { HOST_CHANGES, HOST_QUERIES } from "./host-tasks.js";
import type { Traffic } from "./traffic.js";

export type Request = RequestBody & {
  readonly attempt?: RequestAttempt;
  /** The DC answers whether it would accept the request, and changes nothing. Not for `force-operation`. */
  readonly validateOnly?: true;
};

/** Identifies a write across retries, so that the DC applies it at most once (requests/deduplication.ts). */
export interface RequestAttempt {
  /** Random, and the same in every attempt of one write. */
  readonly id: string;
  /** Present if an earlier attempt may have been applied: a version that the client saw before its first attempt. */
  readonly retrySince?: RevisionVersion;
}

/**
 * Classifies requests by what they change, which decides whether they may be retried after an unknown outcome.
 *
 *   - `read`: changes nothing.
 *   - `revision`, `status`: the request id is stored with the change, so the DC recognises a duplicate.
 *   - `idempotent`: a duplicate is harmless.
 *   - `once`: never retried.
 */
export const REQUEST_CLASSES: Readonly<
  Record<Request["kind"], "read" | "revision" | "status" | "idempotent" | "once">
> = {
  "get-state": "read",
  "get-activity": "read",
  "get-history": "read",
  "get-journal": "read",
  "get-join-tokens": "read",
  "read-contents": "read",
  // A content has no effect until a revision names it.
  "store-contents": "read",
  "read-node-file": "read",
  "get-traffic": "read",
  "inspect-host": "read",
  "change-host": "idempotent",
  "query-device": "read",
  "check-readiness": "read",
  "compare-standbys": "read",
  "check-resource": "read",
  "confirm-configuration": "read",
  "replace-configuration": "revision",
  "restore-backup": "revision",
  edit: "revision",
  "change-secret": "revision",
  "force-quorum": "revision",
  "change-membership": "revision",
  "change-credentials": "revision",
  "roll-out-files": "revision",
  "unregister-files": "revision",
  "record-refused-renewal": "revision",
  move: "status",
  "set-status-attributes": "status",
  "change-ticket": "status",
  "switch-ticket": "idempotent",
  cleanup: "idempotent",
  refresh: "idempotent",
  "clear-fencing-history": "idempotent",
  "cancel-wait-for-all": "idempotent",
  "stop-nodes": "idempotent",
  "withdraw-stop": "idempotent",
  restart: "once",
  reload: "idempotent",
  fence: "once",
  fail: "once",
  "confirm-fenced": "once",
  "force-operation": "once",
};

/** Returns the request to send instead of a write when `state` shows that there is nothing to change. */
export function confirmationRequest({ revision, view, quorate }: ClusterState): Request {
  return { kind: "confirm-configuration", version: revision.version, epoch: quorate && view ? view.id.epoch : 0 };
}

export type RequestBody =
  /** Returns the `ClusterState` that the status tools display. */
  | { readonly kind: "get-state" }
  /** Asks the DC what the cluster is working on. Answered with `activity`. */
  | { readonly kind: "get-activity" }
  | { readonly kind: "get-history" }
  /** Returns the newest `limit` entries of this node's journal at or after `since` (milliseconds since 1970). */
  | { readonly kind: "get-journal"; readonly since?: number; readonly limit?: number }
  /**
   * Replaces the whole configuration. If `base` is given, fails when the configuration has changed since that version.
   */
  | {
      readonly kind: "replace-configuration";
      readonly configuration: Configuration;
      readonly base?: RevisionVersion;
      /** Replaces the current record. Only a user who may write the whole configuration can set it. */
      readonly applied?: AppliedFile;
      /** Are added to the stored ones, or replace their values. They need the same permission. */
      readonly secrets?: SecretValues;
      /** See `Revision.restores`. It needs the same permission. */
      readonly restores?: RevisionVersion;
      readonly comment: string;
    }
  /**
   * Replaces the configuration, the secrets and the managed files in one revision. There is no rollout: each node
   * installs the files as if it had been away. Only root may send it.
   */
  | {
      readonly kind: "restore-backup";
      readonly configuration: Configuration;
      readonly secrets: SecretValues;
      readonly files?: ManagedFiles;
      readonly applied?: AppliedFile;
      readonly comment: string;
    }
  /**
   * Succeeds if a quorum confirms that `version` is committed, and was not stale when the client read it. `epoch` is
   * that of the quorate view in which it was read, or 0.
   */
  | { readonly kind: "confirm-configuration"; readonly version: RevisionVersion; readonly epoch: number }
  /** Applies one edit to the DC's current configuration. */
  | { readonly kind: "edit"; readonly edit: Edit; readonly comment: string }
  /** Changes a secret parameter, whose value is stored outside the configuration. */
  | ({ readonly kind: "change-secret"; readonly comment: string } & SecretChange)
  /** Moves a resource once, to `to` or away from `from`, without leaving a location constraint. */
  | { readonly kind: "move"; readonly resource: ResourceId; readonly to?: NodeName; readonly from?: NodeName }
  /** With `skipsCanary`, the restart of a clone goes on although a node has come back worse. */
  | { readonly kind: "restart"; readonly resource: ResourceId; readonly skipsCanary?: boolean }
  /**
   * Runs the agent's `reload` action and then a monitor on each active instance, or only on `node`: one node at a time,
   * standbys first. Answered when all have finished, or refused with the reason of the first that fails. Without
   * `skipsCanary`, a node also fails if a proxy or unit no longer serves what it did.
   */
  | { readonly kind: "reload"; readonly resource: ResourceId; readonly node?: NodeName; readonly skipsCanary?: boolean }
  /**
   * Starts a rollout, and is answered when that is stored. `rolloutProgress` (cib/files/file-status.ts) then gives the steps
   * and the outcome. `id` is random: up to 32 letters, digits and hyphens.
   */
  | {
      readonly kind: "roll-out-files";
      readonly id: string;
      readonly files: readonly FileUpdate[];
      readonly skipsCanary?: boolean;
      readonly acceptedLosses?: readonly string[];
      readonly comment: string;
      readonly renewal?: Renewal;
    }
  /** Adds the warning about a push of certificates that has failed before its rollout. */
  | { readonly kind: "record-refused-renewal"; readonly renewal: Renewal; readonly comment: string }
  /** Stops managing the paths. The files stay on the nodes. */
  | { readonly kind: "unregister-files"; readonly paths: readonly string[]; readonly comment: string }
  /** Stores one batch (content-chunks.ts) on the receiving node, for a request that follows. Only root may send it. */
  | { readonly kind: "store-contents"; readonly chunks: readonly Chunk[] }
  /** Answered with `contents`, which has the chunks of one batch that this node stores. Only root may send it. */
  | { readonly kind: "read-contents"; readonly chunks: readonly ChunkRef[] }
  /** Reads a file that could be managed from the disk of a member. Answered with `node-file`. Only root may send it. */
  | { readonly kind: "read-node-file"; readonly node: NodeName; readonly path: string }
  /** Returns the traffic through a proxy on one member, with its history after `since` (milliseconds since 1970). */
  | { readonly kind: "get-traffic"; readonly resource: ResourceId; readonly node: NodeName; readonly since: number }
  /** Runs a task (host-tasks.ts) on a member. The message of the response is its result. Only root may send these. */
  | {
      readonly kind: "inspect-host";
      readonly node: NodeName;
      readonly task: (typeof HOST_QUERIES)[number];
      readonly subject: string;
    }
  | {
      readonly kind: "change-host";
      readonly node: NodeName;
      readonly task: (typeof HOST_CHANGES)[number];
      readonly subject: string;
    }
  /** Clears failures and reprobes the failed resources. An absent `resource` or `node` means all of them. */
  | {
      readonly kind: "cleanup";
      readonly resource?: ResourceId;
      readonly node?: NodeName;
      /** Clears only the fail count of this operation, for example `monitor_10000`. */
      readonly operation?: string;
      /** Set if the administrator has not asked for the cleanup, as in an undo. Such a cleanup waives no owed stop. */
      readonly isAutomatic?: boolean;
    }
  /** Clears the operation history and reprobes. */
  | { readonly kind: "refresh"; readonly resource?: ResourceId; readonly node?: NodeName }
  /** Fences a node. `action` defaults to the `stonith-action` property. The action `on` unfences. */
  | {
      readonly kind: "fence";
      readonly node: NodeName;
      readonly action?: FencingAction;
      /** Recorded in the journal to distinguish callers of the same program (`stonith_admin --tag`). */
      readonly tag?: string;
    }
  /** Queries a fence device from the node that receives the request. Only the `status` query uses `node`. */
  | {
      readonly kind: "query-device";
      readonly device: ResourceId;
      readonly query: "monitor" | "list" | "status";
      readonly node?: NodeName;
    }
  /** Repeats the readiness tests of all members. Answered when the status has the results. */
  | { readonly kind: "check-readiness" }
  /** Compares the standbys with the holders again. Answered when the status has the results. */
  | { readonly kind: "compare-standbys" }
  /** Runs the readiness test of a resource that need not be configured, on one member. Answered with `operation`. */
  | { readonly kind: "check-resource"; readonly node: NodeName; readonly operation: OperationSpec }
  /** Runs a resource agent action on the receiving node, bypassing the scheduler. `level` is OCF_CHECK_LEVEL. */
  | {
      readonly kind: "force-operation";
      readonly resource: ResourceId;
      readonly operation: string;
      readonly timeoutMs?: Millis;
      readonly level?: string;
    }
  /** Marks the resource as failed, so that it is recovered as after a failed monitor. */
  | { readonly kind: "fail"; readonly resource: ResourceId; readonly node: NodeName }
  /** Hides the finished fencing actions of one node, or of all nodes, from the status. */
  | { readonly kind: "clear-fencing-history"; readonly node?: NodeName }
  /** The administrator confirms that the node is down, so that it counts as fenced. */
  | { readonly kind: "confirm-fenced"; readonly node: NodeName }
  /** Sets transient node attributes, which last until the node restarts. */
  | {
      readonly kind: "set-status-attributes";
      readonly node: NodeName;
      readonly set: Values;
      readonly remove: readonly string[];
      /** Dampening: delays the change and batches it with other nodes' changes of the same attributes. */
      readonly delayMs?: Millis;
      /** Get the same change in the same step. It cannot be delayed. */
      readonly otherNodes?: readonly NodeName[];
    }
  /**
   * Starts to move an automatic ticket to `site`. With `force`, which must be sent to that site, the administrator
   * confirms that a lost holder is down.
   */
  | { readonly kind: "switch-ticket"; readonly ticket: string; readonly site: string; readonly force: boolean }
  /** Changes a ticket by hand. The response has a warning, or an empty message. */
  | ({ readonly kind: "change-ticket" } & TicketChange)
  /** Applies all edits atomically. `force` also permits edits that would be refused as unsafe. */
  | {
      readonly kind: "change-membership";
      readonly edits: readonly MembershipEdit[];
      readonly force: boolean;
      readonly comment: string;
    }
  | { readonly kind: "get-join-tokens" }
  | { readonly kind: "change-credentials"; readonly change: CredentialChange; readonly comment: string }
  /** Gives quorum to a partition without it. The administrator confirms that `nodes`, which are all the others, are off. */
  | { readonly kind: "force-quorum"; readonly nodes: readonly NodeName[]; readonly comment: string }
  /**
   * Stops the daemons of these members together (cib/node-stops.ts). Answered once they are marked. The node that
   * receives the request stays until its daemon gets a signal. Only root may send it.
   */
  | { readonly kind: "stop-nodes"; readonly nodes: readonly NodeName[] }
  /** Withdraws that request for those of the nodes that have not left yet. Only root may send it. */
  | { readonly kind: "withdraw-stop"; readonly nodes: readonly NodeName[] }
  /** Stops `wait_for_all` from waiting. The administrator confirms that the nodes not yet seen are down. */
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
  /** Sent by a daemon on behalf of a joining node that has proved the token's secret. */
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
  | ({ readonly kind: "activity" } & Activity)
  | { readonly kind: "history"; readonly revisions: readonly Revision[] }
  | { readonly kind: "journal"; readonly entries: readonly JournalEntry[] }
  | { readonly kind: "contents"; readonly chunks: readonly Chunk[] }
  /** `file` is absent if there is no such file. */
  | { readonly kind: "node-file"; readonly file?: NodeFile }
  | { readonly kind: "traffic"; readonly traffic: Traffic }
  | { readonly kind: "join-tokens"; readonly tokens: readonly JoinTokenInfo[] }
  | {
      readonly kind: "operation";
      readonly timedOut: boolean;
      readonly rc: ExitCode;
      readonly reason: string;
      /** See `FailureDetails.leftover`. */
      readonly leftover?: string;
    }
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly message: string };

/** The state of the cluster as one node sees it. */
export interface ClusterState {
  readonly cluster: Name;
  readonly self: NodeName;
  /** The Quorate version of this node. */
  readonly version: Name;
  /** The membership configuration: nodes, addresses, votes and quorum options. */
  readonly membership: MembershipConfig;
  /** The token in this node's quorate.yaml, which `revision.timing` overrides. */
  readonly fileTokenMs?: Millis;
  readonly view?: View;
  readonly dc?: NodeName;
  readonly quorate: boolean;
  /** For display, for example `2 of 3 votes`. */
  readonly quorumNote: PublicText;
  readonly revision: Revision;
  /** The deletions of the revisions up to this one, newest first. Absent if no stop can need them. */
  readonly deletions?: readonly Deletion[];
  readonly status: ClusterStatus;
  /** The DC's current activity, such as `transition 7: start vip on lb2`. Empty when idle, and on other nodes. */
  readonly activity: string;
  /** This node's links to its peers, sorted by peer and link number. */
  readonly links: readonly LinkStatus[];
  /** Absent if no witness is configured. */
  readonly witness?: WitnessStatus;
  /** Absent if the cluster does not use etcd. */
  readonly etcd?: EtcdStatus;
  /** Present until the old cluster key is retired. `waitingFor` lists the offline nodes, or "the witness". */
  readonly keyRotation?: { readonly waitingFor: readonly Name[] };
  /** The longest recent stall of each node that had one, sorted by node name. */
  readonly stalls: readonly StallReport[];
  /** The partial failures that this node knows of. Absent if there are none. */
  readonly faults?: readonly FaultReport[];
  /** The settings in which a node differs from this one. Absent if there are none. */
  readonly mismatches?: readonly Mismatch[];
  /** This node has redeemed a join token, and the DC has not completed its join. */
  readonly isJoining?: boolean;
  /** The peers from which this node has received heartbeats, sorted by name. */
  readonly peers: readonly PeerReport[];
}

export const MISMATCH_SETTINGS = [
  "token",
  "key",
  "key-file",
  "cluster",
  "protocol",
  "address",
  "file",
  "node-list",
  "firewall",
] as const;

export interface Mismatch {
  readonly node: NodeName;
  readonly setting: (typeof MISMATCH_SETTINGS)[number];
  /** A full sentence with the cause and the remedy. Nodes with the same problem can share one. */
  readonly message: PublicText;
}

export interface PeerReport {
  readonly node: NodeName;
  /** The peer's Quorate version. */
  readonly version: Name;
  /** How far the peer's clock is ahead of ours; negative if behind. Offsets below one second are reported as 0. */
  readonly clockAheadMs: Millis;
}

export interface StallReport extends Stall {
  readonly node: NodeName;
  readonly tokenMs: Millis;
  /** A token timeout that would have tolerated the stall. */
  readonly suggestedTokenMs: Millis;
}

/** The witness as this node sees it. status/json/json.ts publishes these fields in the JSON status format. */
export interface WitnessStatus {
  readonly address: Name;
  readonly port: number;
  readonly algorithm: "ffsplit" | "lms";
  /** Whether the witness answered this node's last query. `none` before the first query. */
  readonly contact: "none" | "answers" | "silent";
  /** The witness votes that count for the current view, and the maximum that the witness can grant. */
  readonly grantedVotes: number;
  readonly maxVotes: number;
  /** The reason why the witness is unreachable or grants no votes. Empty if there is none, or only the DC knows it. */
  readonly reason: string;
  /** The remaining time of the witness lease at this node's last step. Known only on the DC. */
  readonly leaseLeftMs: Millis;
}

export interface EtcdStatus {
  /** Whether etcd has responded to this node since the daemon started. */
  readonly checked: boolean;
  /** At most one for each member. */
  readonly problems: readonly FaultReport[];
  /** Identifies another cluster's registration of this cluster's name. */
  readonly otherOwner?: Name;
}

/** Identifies a request by the node that received it and its id on that node. */
export interface RequestOrigin {
  readonly node: NodeName;
  readonly id: number;
}

export interface QueuedRequest {
  readonly from: NodeName;
  readonly id: number;
  readonly author: string;
  readonly request: Request;
  /** The hashes of the contents that every member has stored for this request (node/files/distribution.ts). */
  readonly distributed?: readonly string[];
}

export type RequestOf<Kind extends Request["kind"]> = Extract<Request, { kind: Kind }>;
