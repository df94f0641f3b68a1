/**
 * The part of a node's state that all subsystems read. subsystems.ts adds one slice for each subsystem.
 *
 * The state is plain data. Unset fields hold `undefined` instead of being absent, so that all states have one shape and
 * are fast to copy.
 */

import { type MembershipConfig, nodeIdsByName } from "../../cib/membership/membership-config.js";
import { buildHistory } from "../../cib/revisions/history.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { ClusterStatus } from "../../cib/status.js";
import { createMembership } from "../../cluster/membership/membership.js";
import type { MembershipState } from "../../cluster/membership/state.js";
import type { View } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import { steadyTiming, type Timing } from "../../model/timing.js";
import type { ViewId } from "../../model/view-id.js";
import type { DiskState, NodeSettings } from "../../protocol/host-io.js";
import type { MemberReport } from "../../protocol/peer-messages.js";

/** A state with the slice of the subsystem `Name`. */
export type Slice<Name extends string, Fields> = { readonly [Key in Name]: Fields };

/** A state with a slice that exists only on the DC, for the duration of one view. */
export type DcSlice<Name extends string, Fields> = { readonly dc: Slice<Name, Fields> | undefined };

/** The fields that every subsystem reads. Each has one writer. All times are monotonic. */
export interface SharedState {
  // Written by the methods of Context.
  /** Constant, except for `tokenMs` (config/timing.ts) and `membership` (config/adoption.ts). */
  readonly settings: NodeSettings;
  readonly nextCorrelationId: number;
  /** The purpose of each disk write in flight, by correlation ID. */
  readonly writes: Readonly<Record<number, WritePurpose>>;

  // Written by the step loop.
  /** True if the last reconciliation pass changed nothing. */
  readonly settled: boolean;
  /** Present while the subsystems have nothing to react to. */
  readonly rest: Rest | undefined;
  /** When the next step is due. A step that comes much later means that the daemon has stalled. */
  readonly wakeAt: number;
  readonly steppedAt: number;
  readonly startedAt: number;

  // Written by view-changes.ts.
  /** Present while this node is the DC of a view. */
  readonly dc: SharedDcState | undefined;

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

  // Written by shutdown/.
  /** True once a clean shutdown has begun. */
  readonly stopping: boolean;
}

/** The set of skipped subsystems and the cached deadlines of a node at rest. See rest.ts. */
interface Rest {
  /** The subsystems whose hooks are skipped. Bit N stands for the subsystem at index N of subsystems.ts. */
  readonly skipped: number;
  /** The earliest deadline of the skipped subsystems. */
  readonly skippedDueAt: number;
  /** The earliest deadline of all subsystems. */
  readonly dueAt: number;
  /** From this time on, the next step runs every hook. */
  readonly endsAt: number;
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
  /** The record that this node may acknowledge extended claims, and its removal. */
  | { readonly kind: "lease-extension" }
  | { readonly kind: "lease-extension-cleared" }
  /** An epoch reservation. Membership is waiting for the epochs in `awaited`. */
  | { readonly kind: "epoch"; readonly epoch: number; readonly awaited: readonly number[] }
  /** The mark that the state directory is intact again. `number` is the sequence number of the DC's broadcast. */
  | { readonly kind: "recovered"; readonly view: ViewId; readonly number: number }
  | { readonly kind: "unsynchronised" }
  | { readonly kind: "retired-key" }
  | { readonly kind: "removal-notice" }
  | { readonly kind: "forced-boot" }
  /** A revision broadcast by the DC, which expects an acknowledgement. */
  | { readonly kind: "revision"; readonly view: ViewId; readonly number: number; readonly revision: Revision }
  /** A revision that this node, as DC, fetched from a member. */
  | { readonly kind: "fetched"; readonly view: ViewId; readonly revision: Revision }
  /** A revision received from a view that this node is not a member of. */
  | { readonly kind: "notice"; readonly revision: Revision };

export const EMPTY_STATUS: ClusterStatus = { nodes: {}, fencing: [], oneShotRequests: [] };

export function initialSharedState(settings: NodeSettings, disk: DiskState, now: Now): SharedState {
  const { self, incarnation, membership: membershipConfig } = settings;
  const revisions = buildHistory(disk.revisions);
  const tokenMs = revisions.at(-1)?.timing?.tokenMs ?? settings.tokenMs;
  const nodeIds = nodeIdsByName(membershipConfig);
  return {
    settings: { ...settings, tokenMs },
    nextCorrelationId: 1,
    writes: {},
    settled: false,
    rest: undefined,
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
  };
}
