/** State of the resource operations that run on this node. */

import type { OperationSpec } from "../../cib/operation-spec.js";
import type { Revision } from "../../cib/revision.js";
import type { ResourceId } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";

export interface ExecutorSlice {
  readonly execution: ExecutionState;
  /** The client request ID of each running forced operation, by correlation ID. */
  readonly forcedOperations: Readonly<Record<number, number>>;
  readonly leases: LeaseState;
  readonly handoverData: HandoverData;
}

export interface ExecutionState {
  /** The running operations, by correlation ID. */
  readonly calls: Readonly<Record<number, Call>>;
  /** The resources that may be active here, each with the operation that holds its parameters. */
  readonly active: Readonly<Record<ResourceId, OperationSpec>>;
  /** By operation key. */
  readonly recurring: Readonly<Record<string, RecurringOperation>>;
  /** Monotonic times of each resource's recent address repairs, oldest first. */
  readonly repairs: Readonly<Record<ResourceId, readonly number[]>>;
}

/** An operation that is running on this node. */
export interface Call {
  readonly callId: number;
  readonly spec: OperationSpec;
  readonly expectedRc: number;
  readonly digest: string;
  /** True for the second and later runs of a recurring operation, which report only a changed result. */
  readonly isRepeat: boolean;
  /** Set if this is an address repair and not an operation of the DC. `startedAt` is monotonic time. */
  readonly repair?: { readonly description: string; readonly startedAt: number };
}

/** The schedule of a recurring monitor. `due` is the monotonic time at which its current or next run is due. */
export interface RecurringOperation {
  readonly call: Call;
  readonly due: number;
  readonly running: boolean;
  /** True if the monitor was triggered while it was running, and must run again as soon as it ends. */
  readonly rerun: boolean;
  readonly failures: MonitorFailures;
}

/** Consecutive errors and timeouts of a recurring monitor. */
export interface MonitorFailures {
  readonly fails: number;
  readonly timeouts: number;
}

export interface LeaseState {
  /** The resources with `requires=lease` in `revision`. */
  readonly leased: readonly ResourceId[];
  /** The leased resources that several nodes may hold at once: the clones of routed addresses. */
  readonly shared: readonly ResourceId[];
  readonly revision: Revision | undefined;
  readonly held: Readonly<Record<ResourceId, HeldLease>>;
  /** Addresses that expired while assigned to this node. They are restored when it regains its membership lease. */
  readonly expired: readonly ResourceId[];
  /** The resources whose addresses are behind the gate, each with the monotonic time until which they must stay so. */
  readonly gated: Readonly<Record<ResourceId, number>>;
  /** Undefined while no gate is in use. With `problem`, the gate is not confirmed; it is empty until the host reports. */
  readonly gate: { readonly problem?: string } | undefined;
  /** The claims that this node has asked for recently, oldest first, each with the monotonic time when it began to. */
  readonly claims: readonly { readonly since: number; readonly lengthMs: number }[];
  /** Monotonic time by which the leases taken so far have ended. */
  readonly silentAt: number;
  /** An address may still have an extended lease from the previous daemon. */
  readonly mayHaveInherited: boolean;
}

/** All times are monotonic. */
export interface HeldLease {
  /** The last quorate view in which the lease was running. */
  readonly view: ViewId | undefined;
  readonly renewedAt: number;
  /** When the address stops answering: the gate closes or, without a confirmed gate, the lifetime ends. */
  readonly endsAt: number;
  /** Undefined while the address has the lifetime that its agent gave it. */
  readonly lifetimeEndsAt: number | undefined;
}

/** The data written by this node's agents, unless another node has published newer data for the resource. */
type HandoverData = Readonly<Record<ResourceId, string>>;

export const INITIAL_EXECUTOR_STATE: ExecutorSlice = {
  execution: { calls: {}, active: {}, recurring: {}, repairs: {} },
  forcedOperations: {},
  leases: {
    leased: [],
    shared: [],
    revision: undefined,
    held: {},
    expired: [],
    gated: {},
    gate: undefined,
    claims: [],
    silentAt: Number.NEGATIVE_INFINITY,
    mayHaveInherited: true,
  },
  handoverData: {},
};
