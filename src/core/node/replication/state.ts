/** State of this node's replicas (status and revisions) and of the DC's broadcasts. */

import type { Revision, RevisionVersion } from "../../cib/revisions/revision.js";
import type { OperationRecord } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import type { DiskState } from "../../protocol/host-io.js";
import type { StorageHealth } from "../../protocol/peer-messages.js";
import type { Continuation } from "../context/continuation.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Peers } from "../peers/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Peers & Slice<"replication", ReplicationSlice> & DcSlice<"replication", ReplicationDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];

export interface ReplicationSlice {
  /** The last quorate view whose DC the status replica followed, and the sequence number of the last broadcast applied. */
  readonly statusView: ViewId | undefined;
  readonly statusSequence: number;
  /** By operation key, this node's results that a newer pending record hides in the status. */
  readonly supersededResults: Readonly<Record<string, OperationRecord>>;
  /** The versions in `revisions` that are not on this node's disk. */
  readonly unwrittenVersions: readonly RevisionVersion[];
  /** The revisions whose write has failed. A write that is still running does not count. */
  readonly refusedVersions: readonly RevisionVersion[];
  readonly storageHealth: StorageHealth;
  /** Descriptions of the damage found in the state directory at startup. */
  readonly storageDamage: readonly string[];
}

export interface ReplicationDcSlice {
  /** The committed revision, which the scheduler uses. */
  readonly revision: Revision;
  /** The sequence number of the next broadcast. */
  readonly nextSequence: number;
  /** Broadcasts that some member has not acknowledged, by sequence number. */
  readonly pendingBroadcasts: Readonly<Record<number, PendingBroadcast>>;
  /** Initialised from each member's join report and updated from its acknowledgements. */
  readonly memberStores: Readonly<Record<NodeName, MemberStore>>;
  /** The revision that history sync has requested from a member. The request times out at `until` (monotonic). */
  readonly pendingFetch:
    | { readonly version: RevisionVersion; readonly from: NodeName; readonly until: number }
    | undefined;
  /** For members that failed a write, the monotonic time until which history sync skips them. */
  readonly backoffUntil: Readonly<Record<NodeName, number>>;
}

/** The DC's knowledge of one member's state directory. */
export interface MemberStore {
  readonly versions: readonly RevisionVersion[];
  readonly health: StorageHealth;
}

export function initialReplicationState(disk: DiskState): ReplicationSlice {
  return {
    statusView: undefined,
    statusSequence: 0,
    supersededResults: {},
    unwrittenVersions: [],
    refusedVersions: [],
    storageHealth: disk.storageHealth ?? "intact",
    storageDamage: disk.damage ?? [],
  };
}

export function initialReplicationDcState(revision: Revision): ReplicationDcSlice {
  return {
    revision,
    nextSequence: 1,
    pendingBroadcasts: {},
    memberStores: {},
    pendingFetch: undefined,
    backoffUntil: {},
  };
}

/** A broadcast in flight. `members` have yet to acknowledge it; `error` is the first error reported, or "". */
export interface PendingBroadcast {
  readonly members: readonly NodeName[];
  readonly error: string;
  /** Monotonic time. */
  readonly sentAt: number;
  readonly then: Continuation;
  /** For a revision write: the version being written, and the timeout with the monotonic time at which it expires. */
  readonly revision?: RevisionVersion;
  readonly timeout?: { readonly forMs: number; readonly until: number };
}
