/** State of fencing, the watchdog and the restart grace period. */

import type { Revision } from "../../cib/revision.js";
import type { FenceAgentResult } from "../../fencing/agent-call.js";
import { type FencerState, newFencer } from "../../fencing/fencer-state.js";
import type { Member } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { seedFromText } from "../../model/prng.js";
import type { NodeSettings } from "../../protocol/host-io.js";

export interface FencerSlice {
  /** Used only while this node is the DC. Not part of the DC's state, because an attempt outlives a view change. */
  readonly fencer: FencerState;
  /** Fence agents that are running here or have run for the current DC, by this node's correlation ID. */
  readonly fenceRuns: Readonly<Record<number, FenceRun>>;
  /** Fence agents that are running for a local client, by correlation ID. */
  readonly deviceQueries: Readonly<Record<number, DeviceQuestion>>;
  readonly watchdog: WatchdogState;
  /** Fenced nodes that still send heartbeats, and when to notify each next (fence-reaction.ts). */
  readonly fencedButAlive: Readonly<Record<NodeName, { readonly incarnation: number; readonly tellAt: number }>>;
  /** True once this node has learnt that it was fenced. It then stops its resources and exits. */
  readonly fenced: boolean;
  /** Peer daemons that are known to have exited. */
  readonly peerExits: Endings;
}

export interface FencerDcSlice {
  /** Monotonic time at which any member last received a heartbeat from each node (lease-expiry.ts). */
  readonly lastHeartbeatAt: Readonly<Record<NodeName, number>>;
  /** Monotonic time at which the earliest restart grace period ends. */
  readonly graceEndsAt: number;
}

export function initialFencerState({ self, incarnation }: NodeSettings): FencerSlice {
  return {
    fencer: newFencer(seedFromText(`${self} ${incarnation}`)),
    fenceRuns: {},
    deviceQueries: {},
    watchdog: NO_WATCHDOG,
    fencedButAlive: {},
    fenced: false,
    peerExits: {},
  };
}

export const INITIAL_FENCER_DC_STATE: FencerDcSlice = { lastHeartbeatAt: {}, graceEndsAt: Number.POSITIVE_INFINITY };

/** A DC that orders it again, because a view changed meanwhile, gets the result and no second run. */
export interface FenceRun {
  readonly dc: Member;
  /** The DC's. */
  readonly ticket: number;
  readonly result?: FenceAgentResult;
}

interface DeviceQuestion {
  /** The client's. */
  readonly id: number;
  readonly question: "monitor" | "list" | "status";
}

export interface WatchdogState {
  /** `stonith-watchdog-timeout` of that revision. */
  readonly timeoutMs: Millis;
  readonly of: Revision | undefined;
  readonly device: "closed" | "opening" | "fed" | "broken";
  readonly fedAt: number;
  /** When it was last known to be wanted. */
  readonly wantedAt: number;
  /** When the DC was last told, and why the device is left alone, as last said. */
  readonly toldAt: number;
  readonly complaint: string;
  /** This node has read that nobody counts on its device. */
  readonly releasing: boolean;
}

const NO_WATCHDOG: WatchdogState = {
  timeoutMs: 0,
  of: undefined,
  device: "closed",
  fedAt: Number.NEGATIVE_INFINITY,
  wantedAt: Number.NEGATIVE_INFINITY,
  toldAt: Number.NEGATIVE_INFINITY,
  complaint: "",
  releasing: false,
};

/** A daemon whose connections were closed by its own side. Monotonic times. */
export interface PeerExit {
  readonly incarnation: number;
  readonly at: number;
  /** Of this one, or of an earlier one of that node that was not in a view since. */
  readonly since: number;
  /** A newer daemon of that node has been heard. */
  readonly back?: number;
}

type Endings = Readonly<Record<NodeName, PeerExit>>;
