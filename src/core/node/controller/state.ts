/** State of scheduler runs and transitions. It exists only on the DC. */

import type { OperationRecord } from "../../cib/status.js";
import type { EntryId } from "../../journal/entry.js";
import type { NodeName } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import type { Cause } from "../../model/trace.js";
import type { ResourceAction } from "../../resources/scheduler/graph.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import type { RepairableFailure } from "../../resources/scheduler/suspended-failures.js";
import type { Transition } from "../../resources/transition/transition.js";
import type { DcSlice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Fencer } from "../fencer/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Fencer & DcSlice<"controller", ControllerDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];

export interface ControllerDcSlice {
  /** The transition in progress. */
  readonly transition: Transition | undefined;
  readonly nextTransitionId: number;
  readonly backoff: Backoff;
  /** Monotonic time at which the `start-delay` of an action ends, by `describeAction`. */
  readonly startDelays: Readonly<Record<string, number>>;
  /** Consecutive scheduler runs that have failed. */
  readonly schedulerFailures: number;
  /** Consecutive scheduler runs whose input had changed when they ended. */
  readonly discardedRuns: number;
  /** The warnings of the last scheduler run, so that each is logged once. */
  readonly warnings: readonly string[];
  /** Why the scheduler must run again; undefined if it need not. */
  readonly rescheduleReason: string | undefined;
  /** The scheduler run whose result is outstanding. */
  readonly schedulerRun: SchedulerRequest | undefined;
  /** False from the request of a scheduler run until a result is used. A wait for absent nodes postpones that. */
  readonly isPlanned: boolean;
  /** The input of the last scheduler run. */
  readonly lastSchedulerInput: ScheduleInput | undefined;
  readonly revalidation: Revalidation | undefined;
  /** The repairable failures found by the last scheduler run whose result was used. */
  readonly repairableFailures: readonly RepairableFailure[];
  /** The IDs of the transition's running actions, by `callKey`. */
  readonly calls: Readonly<Record<string, number>>;
  /** Actions of aborted transitions that are still running, by `callKey`. */
  readonly inFlightActions: InFlightActions;
  /** Monotonic time until which an aborted transition waits for its running actions. */
  readonly abortDeadline: number;
  /** Describes the last action of an aborted transition that finished during the current one. */
  readonly lastInFlightResult: string | undefined;
  /** Undefined until the first operation of this view is dispatched. */
  readonly nextCallId: number | undefined;
  /** Monotonic time at which the scheduler must run again even if nothing has changed. */
  readonly recheckAt: number;
  /** Wall clock minus monotonic clock at the last scheduler run, to detect that the clock was set. */
  readonly clockOffset: number;
  /** Operation results received before the view was ready. */
  readonly earlyResults: readonly { readonly node: NodeName; readonly record: OperationRecord }[];
  /** Delayed attribute changes, by attribute name. */
  readonly dampenedAttributes: Readonly<Record<string, DampenedAttribute>>;
}

export function initialControllerDcState(now: Now): ControllerDcSlice {
  return {
    transition: undefined,
    nextTransitionId: 1,
    backoff: NO_BACKOFF,
    startDelays: {},
    schedulerFailures: 0,
    discardedRuns: 0,
    warnings: [],
    rescheduleReason: undefined,
    schedulerRun: undefined,
    isPlanned: false,
    lastSchedulerInput: undefined,
    revalidation: undefined,
    repairableFailures: [],
    calls: {},
    inFlightActions: {},
    abortDeadline: now.mono,
    lastInFlightResult: undefined,
    nextCallId: undefined,
    recheckAt: Number.POSITIVE_INFINITY,
    clockOffset: now.wall - now.mono,
    earlyResults: [],
    dampenedAttributes: {},
  };
}

export interface Backoff {
  /** By `backoffKey`. `retryAt` is monotonic time. */
  readonly operations: Readonly<Record<string, { readonly failures: number; readonly retryAt: number }>>;
  /** The actions of the last transition that `abortIfOnlyDelayed` aborted. */
  readonly lastAborted: string;
}

export const NO_BACKOFF: Backoff = { operations: {}, lastAborted: "" };

interface Revalidation {
  readonly reason: Cause;
  /** The journal entry of the attribute change. */
  readonly trigger: EntryId | undefined;
  /** Identifies the scheduler job; undefined until the job is started. */
  readonly correlationId: number | undefined;
  /** True if attributes have changed again since the job started. */
  readonly stale: boolean;
}

type InFlightActions = Readonly<Record<string, ResourceAction>>;

/** Undefined means that the attribute is deleted. */
export type DampenedValue = string | undefined;

export interface DampenedAttribute {
  /** Monotonic time at which the values are applied. */
  readonly until: number;
  readonly values: Readonly<Record<NodeName, DampenedValue>>;
}

/** A scheduler run that can start a transition. */
export interface SchedulerRequest {
  readonly correlationId: number;
  readonly reason: string;
  /** The name under which the host saves the input. */
  readonly saveAs: string;
}
