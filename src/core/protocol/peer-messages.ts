/**
 * What the nodes of a cluster say to each other.
 *
 * Heartbeats may be lost, doubled or late; each one says all that there is to say. Messages between two running daemons
 * arrive in order and at most once; those still under way when one of the two ends are lost. Whatever is sent within a
 * view names it, and a member of another view refuses it by dropping it.
 */

import type { IncomingMigration } from "../cib/migrations.js";
import type { OperationSpec } from "../cib/operation-spec.js";
import type { Revision, RevisionVersion } from "../cib/revision.js";
import type { ClusterStatus, NodeStatus, OperationRecord } from "../cib/status.js";
import type { StatusChange } from "../cib/status-changes.js";
import type { FenceAgentResult, FenceAgentSpec } from "../fencing/agent-call.js";
import type { JournalEntry, JournalNote } from "../journal/entry.js";
import type { JournalSpan } from "../journal/span.js";
import type { MembershipMessage } from "../membership/messages.js";
import type { Member } from "../membership/view.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ViewId } from "../model/view-id.js";
import type { Request, Response } from "./client-api.js";

export type PeerMessage =
  | MembershipMessage

  /** To a node outside of the sender's view that follows an older layout: it may know too few nodes to come in. */
  | { readonly kind: "notify-revision"; readonly revision: Revision }
  /** To a daemon that counts as fenced, and is heard all the same. */
  | { readonly kind: "notify-fenced"; readonly incarnation: number }
  /** What the agent of a resource that runs at the sender leaves to whoever runs it next (executor/handover-data.ts). */
  | { readonly kind: "handover-data"; readonly resource: ResourceId; readonly text: string }
  /** To the DC: from now on the sender is guarded by a watchdog with that timeout, until its daemon has taken leave. */
  | { readonly kind: "watchdog-armed"; readonly view: ViewId; readonly watchdogMs: Millis }

  // state: a new view brings everybody to the same configuration and status
  /** Unasked, to the coordinator, from each member that installed its view. */
  | { readonly kind: "report"; readonly view: ViewId; readonly report: MemberReport }
  | { readonly kind: "fetch-revision"; readonly view: ViewId; readonly version: RevisionVersion }
  | { readonly kind: "revision"; readonly view: ViewId; readonly revision: Revision }
  | { readonly kind: "fetch-status"; readonly view: ViewId }
  | { readonly kind: "status"; readonly view: ViewId; readonly status: ClusterStatus }
  | { readonly kind: "snapshot"; readonly view: ViewId; readonly number: number; readonly status: ClusterStatus }

  // state: changes within a view, numbered by the DC; each is acknowledged
  | {
      readonly kind: "change-status";
      readonly view: ViewId;
      readonly number: number;
      readonly changes: readonly StatusChange[];
    }
  | { readonly kind: "write-revision"; readonly view: ViewId; readonly number: number; readonly revision: Revision }
  /** In a quorate view: the member has on its disk all that it could ever have acknowledged, and may say so. */
  | { readonly kind: "recovered"; readonly view: ViewId; readonly number: number }
  /** That change is done here (on disk, if it is a revision); a text in `error` says why it could not be. */
  | { readonly kind: "acknowledge"; readonly view: ViewId; readonly number: number; readonly error: string }

  // execution
  | {
      readonly kind: "execute";
      readonly view: ViewId;
      readonly callId: number;
      readonly operation: OperationSpec;
      readonly expectedRc: number;
      readonly digest: string;
    }
  | {
      readonly kind: "cancel";
      readonly view: ViewId;
      readonly resource: ResourceId;
      readonly operation: string;
      readonly interval: number;
    }
  /** A finished operation of the sender, also of one that it repeats by itself. */
  | { readonly kind: "executed"; readonly view: ViewId; readonly record: OperationRecord }
  | {
      readonly kind: "execute-fence";
      readonly view: ViewId;
      readonly correlationId: number;
      readonly run: FenceAgentSpec;
    }
  | {
      readonly kind: "executed-fence";
      readonly view: ViewId;
      readonly correlationId: number;
      readonly result: FenceAgentResult;
    }

  // Never sent: the codec substitutes these for a message whose revision or request it cannot decode completely.
  | {
      readonly kind: "unreadable-revision";
      readonly view?: ViewId;
      /** Present if the original message was `write-revision`. */
      readonly number?: number;
      readonly version: RevisionVersion;
      readonly reason: string;
    }
  | { readonly kind: "unreadable-request"; readonly view: ViewId; readonly id: number; readonly reason: string }

  // the journal
  /** New entries, from the DC to all members. */
  | { readonly kind: "journal"; readonly view: ViewId; readonly entries: readonly JournalEntry[] }
  /** Which entries the sender has: a member to its DC in a new view, the DC to all when it has theirs, too. */
  | { readonly kind: "journal-spans"; readonly view: ViewId; readonly spans: readonly JournalSpan[] }
  /** Answered by one `fetched-journal`, with what the other has of it. */
  | { readonly kind: "fetch-journal"; readonly view: ViewId; readonly spans: readonly JournalSpan[] }
  | { readonly kind: "fetched-journal"; readonly view: ViewId; readonly entries: readonly JournalEntry[] }
  /** What happened on the sender, for the DC to make entries of. */
  | { readonly kind: "journal-notes"; readonly view: ViewId; readonly notes: readonly JournalNote[] }

  // commands, carried to the DC and back; and a node that wishes to stop
  | {
      readonly kind: "request";
      readonly view: ViewId;
      readonly id: number;
      readonly author: string;
      readonly request: Request;
    }
  | { readonly kind: "response"; readonly view: ViewId; readonly id: number; readonly response: Response }
  | { readonly kind: "request-shutdown"; readonly view: ViewId }
  | { readonly kind: "grant-shutdown"; readonly view: ViewId };

/** What a member brings into a new view. */
export interface MemberReport {
  /** The one in force there. */
  readonly revision: RevisionVersion;
  /** What its disk has, oldest first; at most a whole history (core/cib/history.ts). */
  readonly versions: readonly RevisionVersion[];
  readonly storageHealth: StorageHealth;
  /** What it found damaged at its start: a few texts for people. */
  readonly damage: readonly string[];
  /** Its own operations and attributes, at first hand. */
  readonly nodeStatus: NodeStatus;
  /** The highest number of what is under way there and may not be in `own`; 0 if nothing is. */
  readonly highestCallId: number;
  /** Daemons of other nodes that it knows to have ended. */
  readonly peerExits: readonly PeerExitReport[];
  /** When it last heard each other node. Empty where there are no leases. */
  readonly lastSeen: readonly LastSeen[];
  readonly incomingMigrations: readonly IncomingMigration[];
  /** The last quorate view whose table it followed, and up to which change. Absent if it never followed one. */
  readonly statusView?: ViewId;
  readonly statusNumber: number;
}

export interface LastSeen {
  readonly node: NodeName;
  /** Whole milliseconds, when this was said. */
  readonly agoMs: Millis;
}

export interface PeerExitReport extends Member {
  /** Whole milliseconds, when this was said. */
  readonly agoMs: Millis;
}

/**
 * What a disk is worth (replication/state-recovery.ts says what follows):
 * - `whole`: all that this node ever promised or acknowledged is there
 * - `blank`: it has never had anything, or all of it is gone; nobody can tell
 * - `damaged`: something that was there is gone
 * Anything but `whole` stays until a `recovered` is on disk.
 */
export type StorageHealth = "intact" | "empty" | "damaged";
