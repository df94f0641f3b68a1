/** State of fencing, the watchdog and the restart grace period. */

import type { MachineFacts } from "../../cib/health/conditions.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { Member } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { seedFromText } from "../../model/prng.js";
import type { NodeSettings } from "../../protocol/host-io.js";
import type { FenceAgentResult, PowerCommandOrigin } from "../../resources/fencing/agent-call.js";
import { type FencerState, newFencer } from "../../resources/fencing/fencer-state.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Leases } from "../leases/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Leases & Slice<"fencer", FencerSlice> & DcSlice<"fencer", FencerDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];

export interface FencerSlice {
  /** Used only while this node is the DC. Not part of the DC's state, because an attempt outlives a view change. */
  readonly coordinator: FencerState;
  /** Fence agents that are running here or have run recently, by this node's correlation ID. */
  readonly fenceRuns: Readonly<Record<number, FenceRun>>;
  /** Fence agents that are running for a local client, by correlation ID. */
  readonly deviceQueries: Readonly<Record<number, PendingDeviceQuery>>;
  readonly watchdog: WatchdogState;
  readonly machine: MachineReport;
  /** The fence agents whose metadata the host reads, and the monotonic time until which a first answer is awaited. */
  readonly agents: { readonly watched: readonly string[]; readonly awaitedUntil: number };
  /** Fenced nodes that still send heartbeats, with the monotonic time of the first one (fence-reaction.ts). */
  readonly fencedButAlive: Readonly<
    Record<NodeName, { readonly incarnation: number; readonly since: number; readonly isReported: boolean }>
  >;
  /** The boot and the daemon with which each peer was last a member (fence-reaction.ts). */
  readonly peerBoots: Readonly<Record<NodeName, PeerBoot>>;
  /** Peer daemons that are known to have exited. */
  readonly peerExits: PeerExits;
}

export interface FencerDcSlice {
  /** Monotonic time at which the earliest restart grace period ends. */
  readonly graceEndsAt: number;
}

export function initialFencerState({ self, incarnation }: NodeSettings): FencerSlice {
  return {
    coordinator: newFencer(seedFromText(`${self} ${incarnation}`)),
    fenceRuns: {},
    deviceQueries: {},
    watchdog: NO_WATCHDOG,
    machine: { facts: {}, sentAt: Number.NEGATIVE_INFINITY, withdrawBy: Number.POSITIVE_INFINITY },
    agents: { watched: [], awaitedUntil: Number.NEGATIVE_INFINITY },
    fencedButAlive: {},
    peerBoots: {},
    peerExits: {},
  };
}

export const INITIAL_FENCER_DC_STATE: FencerDcSlice = { graceEndsAt: Number.POSITIVE_INFINITY };

/** A fence agent run. If the DC repeats its request after a view change, it gets this result and not a second run. */
export interface FenceRun {
  readonly dc: Member;
  /** The correlation ID of the DC's request. */
  readonly correlationId: number;
  /** Present for `off` and `reboot`. */
  readonly powerCommand?: PowerCommandOrigin & { readonly device: string; readonly action: string };
  readonly result?: FenceAgentResult;
  /** Monotonic time of the result. */
  readonly finishedAt?: number;
}

/** The host's latest facts, and their way to the DC (machine-facts.ts). Times are monotonic. */
export interface MachineReport {
  readonly facts: MachineFacts;
  readonly sentAt: number;
  /** Finite while other nodes may rely on an sbd that has ended. */
  readonly withdrawBy: number;
}

export interface PeerBoot {
  readonly id: number;
  readonly incarnation: number;
  /** True if this incarnation was counted as fenced, but the machine has not rebooted. */
  readonly wasFenced: boolean;
}

interface PendingDeviceQuery {
  /** The ID of the client's request. */
  readonly id: number;
  readonly device: ResourceId;
  readonly query: "monitor" | "list" | "status";
}

/** The state of this node's watchdog device. `fedAt` is the monotonic time of the last keepalive. */
export interface WatchdogState {
  /** `stonith-watchdog-timeout` in `revision`. */
  readonly timeoutMs: Millis;
  readonly revision: Revision | undefined;
  readonly device: "closed" | "opening" | "armed" | "failed";
  readonly fedAt: number;
  /** `fedAt` is the time of the decision to feed. The next step replaces it with a time after the write. */
  readonly isFeeding: boolean;
  /** Monotonic time at which this node last held its membership lease. */
  readonly leaseHeldAt: number;
  /** Monotonic time at which this node last told the DC that its watchdog is armed. */
  readonly reportedAt: number;
  /** The problem that was last logged, so that it is logged once. */
  readonly lastError: string;
  /** True once the DC has set this node's `watchdogMs` to 0, the first of two steps towards disarming (watchdog.ts). */
  readonly releasing: boolean;
}

const NO_WATCHDOG: WatchdogState = {
  timeoutMs: 0,
  revision: undefined,
  device: "closed",
  fedAt: Number.NEGATIVE_INFINITY,
  isFeeding: false,
  leaseHeldAt: Number.NEGATIVE_INFINITY,
  reportedAt: Number.NEGATIVE_INFINITY,
  lastError: "",
  releasing: false,
};

/** A peer daemon that closed its connections. Times are monotonic. */
export interface PeerExit {
  readonly incarnation: number;
  readonly at: number;
  /** Start of the grace period: the time of this exit, or of an earlier one if the node has not rejoined since. */
  readonly since: number;
  /** The incarnation of a newer daemon on that node from which a heartbeat has arrived. */
  readonly newIncarnation?: number;
  /** When the DC last probed the machine, and how often since its last response (machine-facts.ts). */
  readonly probedAt?: number;
  readonly unansweredProbes?: number;
}

type PeerExits = Readonly<Record<NodeName, PeerExit>>;
