/** State of the administrator requests that are in progress. */

import type { QueuedRequest } from "../../protocol/client-api.js";
import type { OneShotMove } from "../../resources/scheduler/move-request.js";
import type { DiskTrial } from "../../storage/disk-trials.js";
import type { DiskAnswers } from "../../storage/judge.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Files } from "../files/state.js";
import type { NodeState as Standbys } from "../standbys/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Files & Standbys & Slice<"requests", RequestsSlice> & DcSlice<"requests", RequestsDcSlice>;
export type StepContext = Context<NodeState>;

export interface RequestsSlice {
  /** The IDs of local clients' requests that the DC has not answered yet. */
  readonly forwardedRequests: readonly number[];
  readonly driverTrial?: FirstDriverTrial;
}

/** The trial of the drivers in quorate.yaml (first-drivers.ts). Times are monotonic. */
export interface FirstDriverTrial {
  /** The digest of the quorate.yaml whose drivers are tried. */
  readonly digest: string;
  readonly startedAt: number;
  /** The number of calls that need no repetition. */
  readonly passed: number;
  /** The time of the next call. Infinity while one is `running`, which is its correlation ID. */
  readonly dueAt: number;
  readonly running?: number;
}

export interface RequestsDcSlice {
  /** Requests that wait for the join or for a revision write to finish. */
  readonly queue: readonly QueuedRequest[];
  /** Move requests that the scheduler is checking, by correlation ID. */
  readonly pendingMoves: Readonly<Record<number, { readonly queued: QueuedRequest; readonly move: OneShotMove }>>;
  /** The earliest monotonic time of the next attempt to write the first configuration. */
  readonly nextLoadAt: number;
  readonly diskRound?: DiskRound | undefined;
}

/** One test of the mounts in quorate.yaml (first-disks.ts). Times are monotonic. */
export interface DiskRound {
  readonly digest: string;
  /** One for each set-up. `id` is that of its requests. */
  readonly tests: readonly { readonly id: number; readonly trial: DiskTrial; readonly answers: DiskAnswers }[];
  readonly answersDueAt: number;
  readonly isJudged: boolean;
  /** The time of the next round. */
  readonly nextAt: number;
}

export const INITIAL_REQUESTS_STATE: RequestsSlice = { forwardedRequests: [] };

export const INITIAL_REQUESTS_DC_STATE: RequestsDcSlice = {
  queue: [],
  pendingMoves: {},
  nextLoadAt: Number.NEGATIVE_INFINITY,
};
