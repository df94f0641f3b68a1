/** State of configuration commits, membership changes and cluster keys. */

import type { Configuration } from "../../cib/configuration.js";
import type { ClusterKey, Credentials, Keyring } from "../../cib/membership/credentials.js";
import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import type { Revision, RevisionVersion } from "../../cib/revisions/revision.js";
import type { NodeName } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import type { Timing } from "../../model/timing.js";
import type { ViewId } from "../../model/view-id.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import type { NodeSettings, WitnessKeyUpdate } from "../../protocol/host-io.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Tickets } from "../tickets/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Tickets & Slice<"config", ConfigSlice> & DcSlice<"config", ConfigDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];

export interface ConfigSlice {
  /** The last revision whose membership configuration was examined. */
  readonly examinedRevision: Revision | undefined;
  /** The revision that changed the membership configuration last, as far as this node knows. */
  readonly membershipConfigSince: RevisionVersion | undefined;
  /** Monotonic time at which each non-member was last sent the newest revision. */
  readonly revisionSentAt: Readonly<Record<NodeName, number>>;
  /** The newest revision that a heartbeat announced before this node had it. */
  readonly peerTiming: { readonly version: RevisionVersion; readonly timing: Timing | undefined } | undefined;
  readonly keys: KeyState;
  /** The added node whose join this node, as DC, undoes at the monotonic time `until`. It outlasts view changes. */
  readonly awaitedJoin: { readonly node: NodeName; readonly until: number } | undefined;
  /** The test that the host is running for the DC. */
  readonly runningPreflight: { readonly correlationId: number; readonly view: ViewId; readonly id: string } | undefined;
}

export interface ConfigDcSlice {
  /** A revision is being written. Requests that would write another one are queued. */
  readonly writing: boolean;
  /** Members with a write that timed out or was interrupted since the last proposal. It may be on their disks. */
  readonly membersWithUncertainWrites: readonly NodeName[];
  /** The last revision number proposed in this view. A number is never reused, even if its write failed. */
  readonly lastProposed: number;
  /** A revision that is on every disk but not acknowledged by the witness, whose votes the quorum depends on. */
  readonly awaitingWitnessAck:
    | { readonly to: RequestOrigin | undefined; readonly revision: Revision; readonly message: string }
    | undefined;
  /** The reply to send for a membership change whose joint configuration is written and still lacks quorum. */
  readonly pendingReconfiguration: { readonly to?: RequestOrigin; readonly message: string } | undefined;
  /** The change that the members are testing. `writing` is set meanwhile. */
  readonly preflight: PendingPreflight | undefined;
  /** Monotonic time before which the DC proposes no membership or credential change on its own. */
  readonly proposalRetryAt: number;
  /** The next step in a change of the token, and the monotonic time from which it may be written. */
  readonly timingStep: { readonly timing: Timing; readonly dueAt: number } | undefined;
}

export interface MembershipChange {
  readonly requestId?: string | undefined;
  readonly author: string;
  readonly comment: string;
  readonly configuration: Configuration;
  readonly target: MembershipConfig;
  readonly credentials?: Credentials | undefined;
  /** The reply for the client `to`. An automatic change has no client. */
  readonly message: string;
  readonly to?: RequestOrigin;
  /** Skips the joint revision, because even all nodes have no quorum under the old configuration. */
  readonly skipJoint: boolean;
}

interface PendingPreflight {
  readonly id: string;
  readonly change: MembershipChange;
  readonly waitingFor: readonly NodeName[];
  /** Monotonic time. */
  readonly until: number;
  /** The first problem that a member has reported, or "". */
  readonly problem: string;
}

export function initialConfigState({ clusterKey }: NodeSettings): ConfigSlice {
  return {
    examinedRevision: undefined,
    membershipConfigSince: undefined,
    revisionSentAt: {},
    peerTiming: undefined,
    awaitedJoin: undefined,
    runningPreflight: undefined,
    keys: { ring: { current: clusterKey ?? "0".repeat(64) } },
  };
}

export function initialConfigDcState(now: Now): ConfigDcSlice {
  return {
    writing: false,
    membersWithUncertainWrites: [],
    lastProposed: 0,
    awaitingWitnessAck: undefined,
    pendingReconfiguration: undefined,
    preflight: undefined,
    proposalRetryAt: now.mono,
    timingStep: undefined,
  };
}

interface KeyState {
  readonly ring: Keyring;
  /** Present once the host has been asked for a random key; `key` is its answer. */
  readonly generated?: { readonly key?: ClusterKey };
  /** The last update sent to the witness. */
  readonly witness?: {
    readonly update: WitnessKeyUpdate;
    readonly correlationId: number;
    readonly stored: boolean;
    /** Monotonic time. Present after a failure. */
    readonly retryAt?: number;
  };
}
