/**
 * The state of a node between two inputs, composed of the slices of its subsystems.
 *
 * Every subsystem may read the whole state, but can write only its own slice (writer.ts). The state is plain data.
 * Unset fields hold `undefined` instead of being absent, so that all states have one shape and are fast to copy.
 */

import type { Revision } from "../../cib/revision.js";
import type { View } from "../../membership/view.js";
import type { Now } from "../../model/step.js";
import type { ViewId } from "../../model/view-id.js";
import type { DiskState, NodeSettings } from "../../protocol/host-io.js";
import { type ConfigDcSlice, type ConfigSlice, initialConfigDcState, initialConfigState } from "../config/state.js";
import { type ControllerDcSlice, initialControllerDcState } from "../controller/state.js";
import { type EtcdSlice, INITIAL_ETCD_STATE } from "../etcd/state.js";
import { type ExecutorSlice, INITIAL_EXECUTOR_STATE } from "../executor/state.js";
import { type FencerDcSlice, type FencerSlice, INITIAL_FENCER_DC_STATE, initialFencerState } from "../fencer/state.js";
import { type FilesDcSlice, type FilesSlice, INITIAL_FILES_DC_STATE, INITIAL_FILES_STATE } from "../files/state.js";
import { initialJoinDcState, type JoinDcSlice } from "../join/state.js";
import {
  INITIAL_JOURNAL_DC_STATE,
  initialJournalState,
  type JournalDcSlice,
  type JournalSlice,
} from "../journal/state.js";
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

export interface NodeState
  extends ContextSlice,
    LoopSlice,
    JournalSlice,
    PeersSlice,
    ReplicationSlice,
    EtcdSlice,
    QuorumSlice,
    ExecutorSlice,
    FencerSlice,
    TicketsSlice,
    ReadinessSlice,
    ConfigSlice,
    FilesSlice,
    RequestsSlice,
    ShutdownSlice {
  /** Present while this node is the DC of a view. join/ creates and drops it. */
  readonly dc: DcState | undefined;
}

export interface DcState
  extends JournalDcSlice,
    ReplicationDcSlice,
    QuorumDcSlice,
    FencerDcSlice,
    ControllerDcSlice,
    ReadinessDcSlice,
    ConfigDcSlice,
    FilesDcSlice,
    JoinDcSlice,
    RequestsDcSlice,
    ShutdownDcSlice {}

/** Written by the methods of StepContext. */
interface ContextSlice {
  /** Constant, except that `tokenMs` is the token in effect (config/timing.ts). */
  readonly settings: NodeSettings;
  readonly nextCorrelationId: number;
  /** The purpose of each disk write in flight, by correlation ID. */
  readonly writes: Readonly<Record<number, WritePurpose>>;
}

/** Written by the step loop. All times are monotonic. */
export interface LoopSlice {
  /** True if the last reconciliation pass changed nothing. */
  readonly settled: boolean;
  /** When the next step is due. A step that comes much later means that the daemon has stalled. */
  readonly wakeAt: number;
  readonly steppedAt: number;
  readonly startedAt: number;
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

export function initialNodeState(settings: NodeSettings, disk: DiskState, now: Now): NodeState {
  const replication = initialReplicationState(disk);
  const tokenMs = replication.revisions.at(-1)?.timing?.tokenMs ?? settings.tokenMs;
  return {
    settings: { ...settings, tokenMs },
    nextCorrelationId: 1,
    writes: {},
    settled: false,
    wakeAt: now.mono,
    steppedAt: now.mono,
    startedAt: now.mono,
    dc: undefined,
    ...initialJournalState(settings.self, disk, now),
    ...initialPeersState({ ...settings, tokenMs }, disk, now),
    ...replication,
    ...INITIAL_ETCD_STATE,
    ...INITIAL_QUORUM_STATE,
    ...INITIAL_EXECUTOR_STATE,
    ...initialFencerState(settings),
    ...INITIAL_TICKETS_STATE,
    ...INITIAL_READINESS_STATE,
    ...initialConfigState(settings),
    ...INITIAL_FILES_STATE,
    ...INITIAL_REQUESTS_STATE,
    ...INITIAL_SHUTDOWN_STATE,
  };
}

export function initialDcState(view: View, revision: Revision, now: Now): DcState {
  return {
    ...INITIAL_JOURNAL_DC_STATE,
    ...initialReplicationDcState(revision),
    ...INITIAL_QUORUM_DC_STATE,
    ...INITIAL_FENCER_DC_STATE,
    ...initialControllerDcState(now),
    ...INITIAL_READINESS_DC_STATE,
    ...initialConfigDcState(now),
    ...INITIAL_FILES_DC_STATE,
    ...initialJoinDcState(view, now),
    ...INITIAL_REQUESTS_DC_STATE,
    ...INITIAL_SHUTDOWN_DC_STATE,
  };
}
