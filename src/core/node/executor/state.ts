/** State of the resource operations that run on this node. */

import type { OperationSpec } from "../../cib/operation-spec.js";
import type { Revision } from "../../cib/revision.js";
import type { ResourceId } from "../../model/names.js";

export interface ExecutorSlice {
  readonly execution: ExecutionState;
  /** The client request ID of each running forced operation, by correlation ID. */
  readonly forcedOperations: Readonly<Record<number, number>>;
  readonly leases: LeaseState;
  readonly handoverData: HandoverData;
}

export interface ExecutionState {
  readonly calls: Readonly<Record<number, Call>>;
  /** What runs here, each with an operation of which its parameters are known. */
  readonly active: Readonly<Record<ResourceId, OperationSpec>>;
  /** By operation key. */
  readonly recurring: Readonly<Record<string, Recurring>>;
  /** When each was repaired of late, by the monotonic clock, oldest first. */
  readonly repairs: Readonly<Record<ResourceId, readonly number[]>>;
}

/** An operation that is under way here, by the ticket it was started with. */
export interface Call {
  readonly callId: number;
  readonly spec: OperationSpec;
  readonly expectedRc: number;
  readonly digest: string;
  /** A repetition of a recurring one: reported only when its result differs from the last. */
  readonly repeats: boolean;
  /** It puts back what was taken away, since when; nobody has ordered it. */
  readonly repair?: { readonly what: string; readonly since: number };
}

export interface Recurring {
  readonly call: Call;
  readonly due: number;
  readonly running: boolean;
  /** Something happened while it ran: look again as soon as it has ended. */
  readonly again: boolean;
  readonly misses: Misses;
}

/** In a row, up to now. */
export interface Misses {
  readonly fails: number;
  readonly timeouts: number;
}

export interface LeaseState {
  /** The resources that say `requires=lease` in that revision, by the ids that nodes know. */
  readonly leased: readonly ResourceId[];
  readonly of: Revision | undefined;
  /** Of those that were renewed here and not given up: when, and when the kernel takes them away. Monotonic times. */
  readonly held: Readonly<Record<ResourceId, { readonly renewedAt: number; readonly endsAt: number }>>;
  /** Given up although they are to be here: put back as soon as this node is wanted again. */
  readonly lapsed: readonly ResourceId[];
}

/** What agents of this node have left, and nobody elsewhere since. */
type HandoverData = Readonly<Record<ResourceId, string>>;

export const INITIAL_EXECUTOR_STATE: ExecutorSlice = {
  execution: { calls: {}, active: {}, recurring: {}, repairs: {} },
  forcedOperations: {},
  leases: { leased: [], of: undefined, held: {}, lapsed: [] },
  handoverData: {},
};
