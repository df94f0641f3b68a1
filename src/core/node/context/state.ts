/**
 * The state of a node between two inputs, composed of the slices of its subsystems.
 *
 * Every subsystem may read the whole state, but can write only its own slice (writer.ts). The state is plain data.
 * Unset fields hold `undefined` instead of being absent, so that all states have one shape and are fast to copy.
 */

import { buildHistory } from "../../cib/history.js";
import { type MembershipConfig, nodeIdsByName } from "../../cib/membership-config.js";
import type { Revision } from "../../cib/revision.js";
import type { ClusterStatus } from "../../cib/status.js";
import { createMembership } from "../../membership/membership.js";
import type { MembershipState } from "../../membership/state.js";
import type { View } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import { steadyTiming, type Timing } from "../../model/timing.js";
import type { ViewId } from "../../model/view-id.js";
import type { DiskState, NodeSettings } from "../../protocol/host-io.js";
import type { MemberReport } from "../../protocol/peer-messages.js";
import { type ConfigDcSlice, type ConfigSlice, initialConfigDcState, initialConfigState } from "../config/state.js";
import { type ControllerDcSlice, initialControllerDcState } from "../controller/state.js";
import { type EtcdSlice, INITIAL_ETCD_STATE } from "../etcd/state.js";
import { type ExecutorSlice, INITIAL_EXECUTOR_STATE } from "../executor/state.js";
import { type FencerDcSlice, type FencerSlice, INITIAL_FENCER_DC_STATE, initialFencerState } from "../fencer/state.js";
import { type FilesDcSlice, type FilesSlice, INITIAL_FILES_DC_STATE, INITIAL_FILES_STATE } from "../files/state.js";
import { INITIAL_JOIN_DC_STATE, type JoinDcSlice } from "../join/state.js";
import {
  INITIAL_JOURNAL_DC_STATE,
  initialJournalState,
  type JournalDcSlice,
  type JournalSlice,
} from "../journal/state.js";
import {
  INITIAL_LEASES_DC_STATE,
  INITIAL_LEASES_STATE,
  type LeasesDcSlice,
  type LeasesSlice,
} from "../leases/state.js";
import { initialPeersState, type PeersSlice } from "../peers/state.js";
import {
  INITIAL_QUORUM_DC_STATE,
  INITIAL_QUORUM_STATE,
  type QuorumDcSlice,
  type QuorumSlice,
} from "../quorum/state.js";
import {
  INITIAL_READINESS_DC_STATE,
  INITIAL_READINESS_STATE,
  type ReadinessDcSlice,
  type ReadinessSlice,
} from "../readiness/state.js";
import {
  initialReplicationDcState,
  initialReplicationState,
  type ReplicationDcSlice,
  type ReplicationSlice,
} from "../replication/state.js";
import {
  INITIAL_REQUESTS_DC_STATE,
  INITIAL_REQUESTS_STATE,
  type RequestsDcSlice,
  type RequestsSlice,
} from "../requests/state.js";
import {
  INITIAL_SHUTDOWN_DC_STATE,
  INITIAL_SHUTDOWN_STATE,
  type ShutdownDcSlice,
  type ShutdownSlice,
} from "../shutdown-state.js";
import { INITIAL_TICKETS_STATE, type TicketsSlice } from "../tickets/state.js";

export interface NodeState extends SharedState, NodeSlices {
  /** Present while this node is the DC of a view. join/ creates and drops it. */
  readonly dc: DcState | undefined;
}

export interface DcState extends SharedDcState, DcSlices {}

export interface NodeSlices {
  readonly journal: JournalSlice;
  readonly peers: PeersSlice;
  readonly replication: ReplicationSlice;
  readonly etcd: EtcdSlice;
  readonly quorum: QuorumSlice;
  readonly executor: ExecutorSlice;
  readonly leases: LeasesSlice;
  readonly fencer: FencerSlice;
  readonly tickets: TicketsSlice;
  readonly readiness: ReadinessSlice;
  readonly config: ConfigSlice;
  readonly files: FilesSlice;
  readonly requests: RequestsSlice;
  readonly shutdown: ShutdownSlice;
}

export interface DcSlices {
  readonly journal: JournalDcSlice;
  readonly replication: ReplicationDcSlice;
  readonly quorum: QuorumDcSlice;
  readonly leases: LeasesDcSlice;
  readonly fencer: FencerDcSlice;
  readonly controller: ControllerDcSlice;
  readonly readiness: ReadinessDcSlice;
  readonly config: ConfigDcSlice;
  readonly files: FilesDcSlice;
  readonly join: JoinDcSlice;
  readonly requests: RequestsDcSlice;
  readonly shutdown: ShutdownDcSlice;
}

/** The fields that every subsystem reads. Each has one writer. All times are monotonic. */
export interface SharedState {
  // Written by the methods of StepContext.
  /** Constant, except that `tokenMs` is the token in effect (config/timing.ts). */
  readonly settings: NodeSettings;
  readonly nextCorrelationId: number;
  /** The purpose of each disk write in flight, by correlation ID. */
  readonly writes: Readonly<Record<number, WritePurpose>>;

  // Written by the step loop.
  /** True if the last reconciliation pass changed nothing. */
  readonly settled: boolean;
  /** When the next step is due. A step that comes much later means that the daemon has stalled. */
  readonly wakeAt: number;
  readonly steppedAt: number;
  readonly startedAt: number;

  // Written by peers/.
  readonly membership: MembershipState;

  // Written by replication/.
  /** This node's replica of the status section. */
  readonly status: ClusterStatus;
  /** Oldest first, never empty, bounded. The last revision is in force. */
  readonly revisions: readonly Revision[];

  // Written by config/.
  /** From the newest revision that lists this node, or from the settings if no revision has one. */
  readonly membershipConfig: MembershipConfig;
  readonly nodeIds: Readonly<Record<NodeName, number>>;
  /** The timing in effect on this node. `settings.tokenMs` follows its token. */
  readonly timing: Timing;
  /** The token in quorate.yaml, which applies until a revision has a timing. */
  readonly fileTokenMs: Millis;

  // Written by fencer/.
  /** True once this node has learnt that it was fenced. It then stops its resources and exits. */
  readonly fenced: boolean;

  // Written by shutdown.ts.
  /** True once a clean shutdown has begun. */
  readonly stopping: boolean;
}

/** The fields of the DC's state that every subsystem reads. join/ writes them. */
export interface SharedDcState {
  readonly view: View;
  readonly phase: "gathering" | "syncing" | "ready";
  /** Monotonic time at which the view was installed. */
  readonly installedAt: number;
  /** The join reports as received. They are never updated. */
  readonly reports: Readonly<Record<NodeName, MemberReport>>;
}

/** Determines what happens when a disk write completes. */
export type WritePurpose =
  | { readonly kind: "journal" }
  /** The incarnation number for the daemon's next start. */
  | { readonly kind: "incarnation" }
  /** An epoch reservation. Membership is waiting for the epochs in `awaited`. */
  | { readonly kind: "epoch"; readonly epoch: number; readonly awaited: readonly number[] }
  /** The mark that the state directory is intact again. `number` is the sequence number of the DC's broadcast. */
  | { readonly kind: "recovered"; readonly view: ViewId; readonly number: number }
  /** A revision broadcast by the DC, which expects an acknowledgement. */
  | { readonly kind: "revision"; readonly view: ViewId; readonly number: number; readonly revision: Revision }
  /** A revision that this node, as DC, fetched from a member. */
  | { readonly kind: "fetched"; readonly view: ViewId; readonly revision: Revision }
  /** A revision received from a view that this node is not a member of. */
  | { readonly kind: "notice"; readonly revision: Revision };

export const EMPTY_STATUS: ClusterStatus = { nodes: {}, fencing: [], oneShotRequests: [] };

export function initialNodeState(settings: NodeSettings, disk: DiskState, now: Now): NodeState {
  const { self, incarnation, membership: membershipConfig } = settings;
  const revisions = buildHistory(disk.revisions);
  const tokenMs = revisions.at(-1)?.timing?.tokenMs ?? settings.tokenMs;
  const nodeIds = nodeIdsByName(membershipConfig);
  return {
    settings: { ...settings, tokenMs },
    nextCorrelationId: 1,
    writes: {},
    settled: false,
    wakeAt: now.mono,
    steppedAt: now.mono,
    startedAt: now.mono,
    membership: createMembership({ self, incarnation, tokenMs, nodeIds }, disk.epoch, now.mono),
    status: EMPTY_STATUS,
    revisions,
    membershipConfig,
    nodeIds,
    timing: steadyTiming(settings.tokenMs),
    fileTokenMs: settings.tokenMs,
    fenced: false,
    stopping: false,
    dc: undefined,
    journal: initialJournalState(self, disk, now),
    peers: initialPeersState(settings, disk, now),
    replication: initialReplicationState(disk),
    etcd: INITIAL_ETCD_STATE,
    quorum: INITIAL_QUORUM_STATE,
    executor: INITIAL_EXECUTOR_STATE,
    leases: INITIAL_LEASES_STATE,
    fencer: initialFencerState(settings),
    tickets: INITIAL_TICKETS_STATE,
    readiness: INITIAL_READINESS_STATE,
    config: initialConfigState(settings),
    files: INITIAL_FILES_STATE,
    requests: INITIAL_REQUESTS_STATE,
    shutdown: INITIAL_SHUTDOWN_STATE,
  };
}

export function initialDcState(view: View, revision: Revision, now: Now): DcState {
  return {
    view,
    phase: "gathering",
    installedAt: now.mono,
    reports: {},
    journal: INITIAL_JOURNAL_DC_STATE,
    replication: initialReplicationDcState(revision),
    quorum: INITIAL_QUORUM_DC_STATE,
    leases: INITIAL_LEASES_DC_STATE,
    fencer: INITIAL_FENCER_DC_STATE,
    controller: initialControllerDcState(now),
    readiness: INITIAL_READINESS_DC_STATE,
    config: initialConfigDcState(now),
    files: INITIAL_FILES_DC_STATE,
    join: INITIAL_JOIN_DC_STATE,
    requests: INITIAL_REQUESTS_DC_STATE,
    shutdown: INITIAL_SHUTDOWN_DC_STATE,
  };
}
