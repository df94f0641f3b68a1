/** State of the quorum evaluation, the witness client and the membership lease. */

import type { Revision } from "../../cib/revision.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import { INITIAL_WITNESS_CLIENT, type WitnessClientState } from "../../witness/client.js";

export interface QuorumSlice {
  readonly witness: WitnessClientState;
  readonly heartbeatAcks: VouchingState;
}

export interface QuorumDcSlice {
  /** The inputs of the last quorum evaluation. */
  readonly quorumInputs: JudgedOn | undefined;
  /** Monotonic time since which the view has been continuously quorate; undefined without quorum. */
  readonly quorateSince: number | undefined;
  /** Members that the last scheduler run treated as in standby (uncommitted-members.ts). */
  readonly uncommittedMembers: readonly NodeName[];
}

export interface JudgedOn {
  readonly revision: Revision;
  readonly allSeen: boolean;
  readonly witnessVotes: number;
  /** Members whose votes do not count. */
  readonly uncounted: string;
}

export interface VouchingState {
  /** This node's heartbeats of late, oldest first. Monotonic times. */
  readonly sent: readonly { readonly number: number; readonly at: number }[];
  readonly peers: Readonly<Record<NodeName, Voucher>>;
}

export interface Voucher {
  readonly incarnation: number;
  /** The highest of its heartbeats that came. */
  readonly number: number;
  /** It is guarded by a watchdog. */
  readonly fed: boolean;
  /** What it said in its last heartbeat, if it acts in a view. */
  readonly view: ViewId | undefined;
  readonly quorate: boolean;
  /** From then on it will be quorate for so long at least; undefined: nothing limits it. */
  readonly quorateMs: Millis | undefined;
  /** When this node sent the heartbeat that it had heard then. */
  readonly provesAt: number;
}

export const INITIAL_QUORUM_STATE: QuorumSlice = {
  witness: INITIAL_WITNESS_CLIENT,
  heartbeatAcks: { sent: [], peers: {} },
};

export const INITIAL_QUORUM_DC_STATE: QuorumDcSlice = {
  quorumInputs: undefined,
  quorateSince: undefined,
  uncommittedMembers: [],
};
