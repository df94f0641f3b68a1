/**
 * The messages between daemons. Heartbeats are defined in cluster/membership/heartbeat.ts.
 *
 * Messages between two running daemons arrive in order and at most once. Messages in flight are lost when either daemon
 * exits. A message that belongs to a view carries the view's id, and members of other views drop it.
 */

import type { AddressHolder } from "../cib/addresses/address-holders.js";
import type { ContentRef } from "../cib/files/managed-files.js";
import type { FileReport, MachineFacts, NodeConditions } from "../cib/health/conditions.js";
import type { IncomingMigration } from "../cib/operations/migrations.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import type { Revision, RevisionOrigin, RevisionVersion } from "../cib/revisions/revision.js";
import type { ClusterStatus, NodeStatus, OperationRecord } from "../cib/status.js";
import type { StatusChange } from "../cib/status-changes.js";
import type { LastSeen } from "../cluster/lease/takeover.js";
import type { MembershipMessage } from "../cluster/membership/messages.js";
import type { Member } from "../cluster/membership/view.js";
import type { PortAttempt, ServicePort } from "../health/probe/tasks.js";
import type { FirewallResult, FirewallTest, NodeSurvey, NodeSurveyRequest } from "../health/survey/node-survey.js";
import type { JournalEntry, JournalNote } from "../journal/entry.js";
import type { JournalSpan } from "../journal/span.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ViewId } from "../model/view-id.js";
import type { FenceAgentResult, FenceAgentSpec, PowerCommandOrigin } from "../resources/fencing/agent-call.js";
import type { Request, Response } from "./client-api.js";
import type { Chunk, ChunkRef } from "./content-chunks.js";
import type { HostTask } from "./host-tasks.js";
import type { Preflight } from "./preflight.js";

/** A message that belongs to a view. */
type InView<Kind, Fields = unknown> = Readonly<{ kind: Kind; view: ViewId } & Fields>;

export type PeerMessage =
  | MembershipMessage

  /** Sent to a non-member with an older membership configuration, which may know too few nodes to join. */
  | { readonly kind: "notify-revision"; readonly revision: Revision }
  /** Sent to a daemon that is recorded as fenced but still sends heartbeats. */
  | { readonly kind: "notify-fenced"; readonly incarnation: number }
  /**
   * To the DC: the sender's records of a resource are outdated, because an address has changed during maintenance
   * (node/executor/lost-addresses.ts) or a shortage has ended (node/executor/shortage.ts).
   */
  | {
      readonly kind: "request-probe";
      readonly view: ViewId;
      readonly resource: ResourceId;
      readonly isTakenDown: boolean;
      /** An administrator wants the address started on the sender, which becomes its last holder. */
      readonly wantsStart?: boolean;
    }
  /** Data that a resource agent passes to the resource's next holder (node/executor/handover-data.ts). */
  | {
      readonly kind: "handover-data";
      readonly resource: ResourceId;
      readonly text: string;
      /** Present if the data is sent in parts: the length of the earlier ones. */
      readonly offset?: number;
      readonly hasMore?: boolean;
    }
  /** Tells the DC that the sender's watchdog is armed with this timeout until the sender leaves the cluster. */
  | InView<"watchdog-armed", { watchdogMs: Millis }>
  /** For the DC, which answers once every member has stored the facts. */
  | InView<"machine-facts", { facts: MachineFacts }>
  | InView<"machine-facts-stored", { facts: MachineFacts }>

  // Conditions and readiness.
  /** The conditions that the sender finds itself, for the DC. `round` answers a `check-readiness`, or is 0. */
  | InView<
      "conditions",
      {
        problems: NodeConditions["readiness"];
        addresses: NodeConditions["addresses"];
        checks: NodeConditions["checks"];
        alerts?: NonNullable<NodeConditions["alerts"]>;
        probes?: NonNullable<NodeConditions["probes"]>;
        providers?: NonNullable<NodeConditions["providers"]>;
        restarts?: NonNullable<NodeConditions["restarts"]>;
        slowness?: NodeConditions["slowness"];
        lateVoters?: NodeConditions["lateVoters"];
        round: number;
      }
    >
  /** The holder of some services asks another member to try their ports. */
  | InView<"try-ports", { round: number; ports: readonly ServicePort[] }>
  | InView<"ports-tried", { round: number; attempts: readonly PortAttempt[] }>
  /** The two steps of a round in which the DC compares the standbys. */
  | InView<"survey-node", { round: number; request: NodeSurveyRequest }>
  | InView<"node-surveyed", { round: number; survey?: NodeSurvey }>
  | InView<"test-firewalls", { round: number; tests: readonly FirewallTest[] }>
  | InView<"firewalls-tested", { round: number; results: readonly FirewallResult[] }>
  | InView<"check-readiness", { round: number }>
  /** The DC relays a `check-resource` request, which `node` received as `id`, to the member that it names. */
  | InView<"check-resource", { node: NodeName; id: number; operation: OperationSpec }>
  /** The same for a `read-node-file` request. */
  | InView<"read-file", { node: NodeName; id: number; path: string }>
  /** The DC relays a `get-traffic` request in the same way. */
  | TrafficQuery
  | HostTask
  /** A member's answer to a relayed request. */
  | InView<"relayed-response", { node: NodeName; id: number; response: Response }>

  // Managed files and reloads.
  /** The state of the sender's managed files, for the DC. Without `report`, it withdraws the last one. */
  | InView<"file-report", { report?: FileReport }>
  /** Asks another member for one batch of chunks. It answers with those that it has. */
  | InView<"fetch-chunks", { id: number; chunks: readonly ChunkRef[] }>
  | InView<"chunks", { id: number; chunks: readonly Chunk[] }>
  /** Answered when the receiver has the contents on disk. `error` is empty on success. */
  | InView<"obtain-contents", { id: number; contents: readonly ContentRef[] }>
  | InView<"contents-obtained", { id: number; error: string }>
  /** Every member has this revision on disk, and it is in effect. Contents that only older ones name may be erased. */
  | InView<"files-committed", { version: RevisionVersion }>
  /**
   * Reloads and monitors the receiver's instances of a primitive. With `isTested`, they must also serve what they did before.
   * Answered by `reloaded`; `error` is empty on success.
   */
  | InView<"reload", { id: number; resource: ResourceId; isTested?: boolean }>
  | InView<"reloaded", { id: number; error: string }>

  // Join: a new view synchronises the configuration and status of all members.
  /** Sent to the coordinator by each member after it has installed the view. */
  | InView<"report", { report: MemberReport }>
  | InView<"fetch-revision", { version: RevisionVersion }>
  | InView<"revision", { revision: Revision }>
  | InView<"fetch-status">
  | InView<"status", { status: ClusterStatus }>
  | InView<"snapshot", { number: number; status: ClusterStatus }>

  // Replication: the DC numbers the changes within a view, and members acknowledge each one.
  | InView<"change-status", { number: number; changes: readonly StatusChange[] }>
  | InView<"write-revision", { number: number; revision: Revision }>
  /** Sent in a quorate view once the member has stored everything that it could ever have acknowledged. */
  | InView<"recovered", { number: number }>
  /**
   * The change was applied, and synced to disk if it is a revision. A non-empty `error` reports a failure, and
   * `isInDoubt` that the revision may be on disk nevertheless.
   */
  | InView<"acknowledge", { number: number; error: string; isInDoubt?: boolean }>

  // The test of a membership change, before it is written. An empty `problem` means that it passed.
  | InView<"run-preflight", { preflight: Preflight }>
  | InView<"preflight-result", { id: string; problem: string }>

  // Execution of resource operations and fencing actions.
  | InView<"execute", { callId: number; operation: OperationSpec; expectedRc: number; digest: string }>
  | InView<"cancel", { resource: ResourceId; operation: string; interval: number }>
  /** The result of an operation on the sender, including repeats of a recurring monitor. */
  | InView<"executed", { record: OperationRecord }>
  | InView<"execute-fence", { correlationId: number; run: FenceAgentSpec; origin?: PowerCommandOrigin }>
  | InView<"executed-fence", { correlationId: number; result: FenceAgentResult }>

  // Never sent: the codec substitutes these for a message whose revision or request it cannot decode completely.
  | {
      readonly kind: "unreadable-revision";
      readonly view?: ViewId;
      /** Present if the original message was `write-revision`. */
      readonly number?: number;
      readonly version: RevisionVersion;
      readonly reason: string;
    }
  | InView<"unreadable-request", { id: number; reason: string }>

  // Journal replication.
  /** New entries, from the DC to all members. */
  | InView<"journal", { entries: readonly JournalEntry[] }>
  /** The entries that the sender has. Members send it to a new DC, which fetches theirs and then sends its own. */
  | InView<"journal-spans", { spans: readonly JournalSpan[] }>
  /** Answered by one `fetched-journal` with those of the requested entries that the receiver has. */
  | InView<"fetch-journal", { spans: readonly JournalSpan[] }>
  | InView<"fetched-journal", { entries: readonly JournalEntry[] }>
  /** Local events of the sender, which the DC turns into journal entries. */
  | InView<"journal-notes", { notes: readonly JournalNote[] }>

  // Client requests forwarded to the DC, their responses, and shutdown.
  | InView<"request", { id: number; author: string; request: Request }>
  | InView<"response", { id: number; response: Response }>
  /** A member asks the DC for the leases of automatic tickets. The answer repeats `sentAt`, the member's monotonic time. */
  | InView<"fetch-ticket-leases", { sentAt: number }>
  | InView<"ticket-leases", { sentAt: number; leases: RemainingTicketLeases }>
  | InView<"request-shutdown">
  | InView<"grant-shutdown">
  /** Announces a restart of the sender's daemon, for which the peers should wait up to `timeoutMs` (node/shutdown/restart.ts). */
  | InView<"request-restart", { timeoutMs: Millis }>
  | { readonly kind: "grant-restart"; readonly view: ViewId };

/** The state that a member reports to the DC of a new view. */
export interface MemberReport {
  /** The member's current revision. */
  readonly revision: RevisionVersion;
  readonly origin: RevisionOrigin;
  /** The versions that the current revision includes, newest first (`ancestryOf`). */
  readonly ancestry: readonly RevisionVersion[];
  /** The revisions on the member's disk, oldest first. At most HISTORY_LIMIT. */
  readonly versions: readonly RevisionVersion[];
  readonly storageHealth: StorageHealth;
  /** Messages that describe the damage found in the state directory at start-up. */
  readonly damage: readonly string[];
  /** The member's own operations and attributes. These are authoritative. */
  readonly nodeStatus: NodeStatus;
  /** The highest call id of the operations in flight, which `nodeStatus` may lack. 0 if there are none. */
  readonly highestCallId: number;
  /** The addresses that the node's previous daemon held, and those that were taken down on it. */
  readonly addressHolders?: readonly AddressHolder[];
  /** The peer daemons that the member knows to have exited. */
  readonly peerExits: readonly PeerExitReport[];
  /** The last claim that the member received from each peer. Empty unless leases are in use. */
  readonly lastSeen: readonly LastSeen[];
  /** The fencing attempts whose power command has succeeded on the member. */
  readonly confirmedFencings: readonly string[];
  readonly incomingMigrations: readonly IncomingMigration[];
  /** The last quorate view whose status the member replicated, if any, and the number of the last applied change. */
  readonly statusView?: ViewId;
  readonly statusNumber: number;
  /** The ticket grants that this node knows to be revoked (cib/tickets.ts). */
  readonly revokedGrants?: readonly string[];
  readonly ticketLeases?: RemainingTicketLeases;
}

/** By ticket name (node/tickets/leases.ts). `remainingMs` is negative if the lease has ended. */
export type RemainingTicketLeases = Readonly<Record<string, { readonly nonce: string; readonly remainingMs: number }>>;

export interface PeerExitReport extends Member {
  /** Whole milliseconds before the report was sent. */
  readonly agoMs: Millis;
}

/**
 * Whether a node's state directory can be trusted (see node/replication/state-recovery.ts):
 *   - `intact`: it holds everything that the node ever promised or acknowledged.
 *   - `empty`: it is new or was wiped completely. The two cases cannot be told apart.
 *   - `damaged`: some of its content was lost.
 *
 * The health returns to `intact` only when a `recovered` record has been persisted.
 */
export type StorageHealth = "intact" | "empty" | "damaged";

export interface TrafficQuery {
  readonly kind: "read-traffic";
  readonly view: ViewId;
  readonly node: NodeName;
  readonly id: number;
  readonly resource: ResourceId;
  readonly since: number;
}

export type MessageOf<Kind extends PeerMessage["kind"]> = Extract<PeerMessage, { kind: Kind }>;
