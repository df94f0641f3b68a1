/** State of the quorum evaluation and the witness client. */

import type { Revision } from "../../cib/revisions/revision.js";
import type { AckState } from "../../cluster/lease/acks.js";
import type { HolderState } from "../../cluster/lease/state.js";
import { INITIAL_WITNESS_CLIENT, type WitnessClientState } from "../../cluster/witness/client.js";
import { type EtcdChannel, type EtcdDeviceState, INITIAL_ETCD_DEVICE } from "../../cluster/witness/etcd/device.js";
import type { WitnessRequest } from "../../cluster/witness/messages.js";
import type { NodeName } from "../../model/names.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Etcd } from "../etcd/state.js";
import type { NodeState as Fitness } from "../fitness/state.js";
import type { NodeState as Replication } from "../replication/state.js";

/** The one read of a later subsystem. Leases need quorum, and the witness must learn of this node's claim. */
type Leases = Slice<"leases", { readonly holder: HolderState; readonly acks: AckState }>;

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Leases &
  Etcd &
  Fitness &
  Replication &
  Slice<"quorum", QuorumSlice> &
  DcSlice<"quorum", QuorumDcSlice>;
export type StepContext = Context<NodeState>;

export interface QuorumSlice {
  readonly witness: WitnessClientState;
  readonly etcdDevice: {
    readonly state: EtcdDeviceState;
    /** The correlation id of the latest request on each channel. */
    readonly awaited: Readonly<Partial<Record<EtcdChannel, number>>>;
    /** The latest request, while it waits for the registration of the cluster's name. */
    readonly withheld?: WitnessRequest | undefined;
  };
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
  readonly isOverruled: boolean;
  readonly witnessVotes: number;
  /** Space-separated names of the members whose votes do not count. */
  readonly nonVoting: string;
  /** Space-separated; see `QuorumStatus`. */
  readonly laterBoots: string;
}

export const INITIAL_QUORUM_STATE: QuorumSlice = {
  witness: INITIAL_WITNESS_CLIENT,
  etcdDevice: { state: INITIAL_ETCD_DEVICE, awaited: {} },
};

export const INITIAL_QUORUM_DC_STATE: QuorumDcSlice = {
  quorumInputs: undefined,
  quorateSince: undefined,
  uncommittedMembers: [],
};
