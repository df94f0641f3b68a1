/** State of the quorum evaluation, the witness client and the membership lease. */

import type { Revision } from "../../cib/revision.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import { INITIAL_WITNESS_CLIENT, type WitnessClientState } from "../../witness/client.js";
import { type EtcdChannel, type EtcdDeviceState, INITIAL_ETCD_DEVICE } from "../../witness/etcd/device.js";
import type { WitnessRequest } from "../../witness/messages.js";

export interface QuorumSlice {
  readonly witness: WitnessClientState;
  readonly etcdDevice: {
    readonly state: EtcdDeviceState;
    /** The correlation id of the latest request on each channel. */
    readonly awaited: Readonly<Partial<Record<EtcdChannel, number>>>;
    /** The latest request, while it waits for the registration of the cluster's name. */
    readonly withheld?: WitnessRequest | undefined;
  };
  readonly heartbeatAcks: HeartbeatAckState;
}

export interface QuorumDcSlice {
  /** The inputs of the last quorum evaluation. */
  readonly quorumInputs: QuorumInputs | undefined;
  /** Monotonic time since which the view has been continuously quorate; undefined without quorum. */
  readonly quorateSince: number | undefined;
  /** Members that the last scheduler run treated as in standby (uncommitted-members.ts). */
  readonly uncommittedMembers: readonly NodeName[];
}

export interface QuorumInputs {
  readonly revision: Revision;
  readonly allSeen: boolean;
  readonly witnessVotes: number;
  /** Space-separated names of the members whose votes do not count. */
  readonly nonVoting: string;
}

export interface HeartbeatAckState {
  /** This node's recent heartbeats with their monotonic send times, oldest first. */
  readonly sent: readonly { readonly number: number; readonly at: number }[];
  readonly peers: Readonly<Record<NodeName, PeerAck>>;
}

/** The content of a peer's latest heartbeat that matters for the membership lease. */
export interface PeerAck {
  readonly incarnation: number;
  /** The highest heartbeat number received from the peer. */
  readonly number: number;
  readonly watchdogArmed: boolean;
  /** The peer's active view, if it has one. */
  readonly view: ViewId | undefined;
  readonly quorate: boolean;
  /** The minimum time for which the peer remains quorate after sending the heartbeat; undefined if unlimited. */
  readonly quorateMs: Millis | undefined;
  /** Monotonic time at which the peer's claim to leased addresses ends, and the length of that claim. */
  readonly claimEndsAt: number;
  readonly claimMs: Millis;
  /** Monotonic time at which this node sent the last claim that the peer acknowledged outside a view without it. */
  readonly claimSentAt: number;
  /** Monotonic time at which this node sent the heartbeat that the peer acknowledged. */
  readonly acknowledgedSentAt: number;
}

export const INITIAL_QUORUM_STATE: QuorumSlice = {
  witness: INITIAL_WITNESS_CLIENT,
  etcdDevice: { state: INITIAL_ETCD_DEVICE, awaited: {} },
  heartbeatAcks: { sent: [], peers: {} },
};

export const INITIAL_QUORUM_DC_STATE: QuorumDcSlice = {
  quorumInputs: undefined,
  quorateSince: undefined,
  uncommittedMembers: [],
};
