/** State of the resource operations that run on this node. */

import { implementsLease } from "../../cib/agent-traits.js";
import type { Listener } from "../../cib/health/check-listeners.js";
import type { CheckResults } from "../../cib/health/check-results.js";
import type { CheckRun } from "../../cib/health/check-settings.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { Shortage } from "../../model/shortage.js";
import type { ActiveRecord, OperationResult, OperationRun, OwedStopCause, StartGuard } from "../../protocol/host-io.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Quorum } from "../quorum/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Quorum & Slice<"executor", ExecutorSlice>;
export type StepContext = Context<NodeState>;

export interface ExecutorSlice {
  readonly execution: ExecutionState;
  /**
   * The resources that may be active here without the status showing it: those of the previous daemon, and those whose
   * history was cleared. `checkedRevision` is the last one that was searched for their deletion.
   */
  readonly unreported: { readonly specs: ExecutionState["active"]; readonly checkedRevision?: Revision };
  readonly definitions: Readonly<Record<ResourceId, Definition>>;
  /** The last revision of each deleted resource that has records, as of `checkedRevision` (deleted-definitions.ts). */
  readonly lastDefinitions: { readonly revisions: readonly Revision[]; readonly checkedRevision?: Revision };
  readonly owedStops: Readonly<Record<ResourceId, OwedStop>>;
  /** The deleted proxies that this daemon has told the host to release (deleted-proxies.ts). */
  readonly releasedProxies: readonly ResourceId[];
  /** The addresses that the previous daemon held when it ended. */
  readonly inheritedAddresses: readonly ResourceId[];
  readonly lostAddresses: Readonly<Record<ResourceId, LostAddress>>;
  /** The active addresses that this node has removed by itself, with the earliest monotonic time of their restoration. */
  readonly withdrawnAddresses: Readonly<Record<ResourceId, number>>;
  /** The running forced operations, by correlation ID. */
  readonly forcedOperations: Readonly<Record<number, { readonly requestId: number; readonly spec: OperationSpec }>>;
  readonly requestedStarts: readonly RequestedStart[];
  readonly handoverData: HandoverData;
  readonly checks: HealthChecks;
  /** Every operation that has no result yet, including reloads and forced ones, by correlation ID (waiting-runs.ts). */
  readonly runs: Readonly<Record<number, PendingRun>>;
  readonly shortage?: NodeShortage | undefined;
  /** The resources whose operations have waited in vain, and the monotonic time of the next request to probe them. */
  readonly givenUp: { readonly resources: readonly ResourceId[]; readonly probeAt: number };
  /** The guards that the host has, and the objects from which they were computed. Absent until the first are sent. */
  readonly startGuards?: { readonly inputs: readonly unknown[]; readonly guards: readonly StartGuard[] };
}

/** An operation that the host has, or that waits for a shortage to end. Times are monotonic. */
export interface PendingRun {
  readonly id: number;
  readonly run: OperationRun;
  /** False for a forced operation and for a reload. */
  readonly isCall: boolean;
  /** Undefined while the host has it. */
  readonly retryAt?: number | undefined;
  /** The result of the latest attempt, and the time of the first. */
  readonly notRun?: { readonly result: OperationResult; readonly since: number };
  /** This stop has waited in vain, so its address leaves by the end of its lease. That is over at this time. */
  readonly leaseEndsAt?: number;
}

/** A shortage that lasts (shortage.ts). */
export interface NodeShortage {
  readonly kind: Shortage;
  /** Seconds since 1970. */
  readonly since: number;
  /** The monotonic times of its latest sign, and of the host's next test. The latter is Infinity during a test. */
  readonly seenAt: number;
  readonly testAt: number;
  /** The resources that were stopped, and whose start has never begun. */
  readonly neverStarted: readonly ResourceId[];
}

/** The agent and the parameters of a resource on this node (definitions.ts). */
export interface Definition {
  /**
   * - `started`: a start or an incoming migration has begun, or a monitor has found the resource active
   * - `start-rejected`: the resource was stopped, and the agent has rejected the parameters of its start
   * - `start-failed`: the resource was stopped, and its start has exited with another error
   * - `stop-failed`: the last stop has failed
   * - `not-started`: neither started nor found active since the last stop
   * - `probe-failed`: likewise, but the probe has failed. A stop that fails because of the definition leaves it so
   */
  readonly kind: "started" | "start-rejected" | "start-failed" | "stop-failed" | "not-started" | "probe-failed";
  readonly spec: OperationSpec;
}

/** A resource may be active until a stop has succeeded, whatever a probe says (owed-stops.ts). */
export interface OwedStop {
  readonly cause: OwedStopCause;
  /** The stop that has failed, or else the operation that holds the definition. */
  readonly spec: OperationSpec;
}

/** An address that has left this node at some time during maintenance (lost-addresses.ts). Times are monotonic. */
export interface LostAddress {
  /** See `AddressHolder.isTakenDown`. */
  readonly isTakenDown: boolean;
  /** The latest loss or failed restoration, and the delay of the request that followed it. */
  readonly lostAt: number;
  readonly delayMs: number;
  /** When to ask the DC for a probe, or Infinity. */
  readonly requestAt: number;
}

/** A client waits for the start of an address (requested-starts.ts). `giveUpAt` is monotonic time. */
export interface RequestedStart {
  readonly requestId: number;
  readonly resource: ResourceId;
  readonly giveUpAt: number;
}

export interface HealthChecks {
  /** The last known listeners of the other nodes, by check. */
  readonly listeners?: Readonly<Record<ResourceId, readonly Listener[]>>;
  /** The objects from which `runs` was computed. Empty before the first step. */
  readonly inputs: readonly unknown[];
  /** The checks that the host runs, by the id of the primitive. */
  readonly runs: Readonly<Record<ResourceId, CheckRun>>;
  readonly results: CheckResults;
  /** The length of the last start period that ended without a pass. It outlasts the run, until the check passes. */
  readonly expiredStartPeriods: Readonly<Record<ResourceId, Millis>>;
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
  /** Set if this probe uses an earlier definition: the DC's probe, which runs next if this one finds nothing. */
  readonly configuredProbe?: Call;
  /** Set while a probe checks whether this stop was needed: the result with which the stop has failed. */
  readonly failedStop?: OperationResult;
  /** Set once that probe has excused the failure (excused-stops.ts). */
  readonly isExcused?: true;
  /** Set if the exit of a watched process has triggered this run of a monitor. */
  readonly followsExit?: true;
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
  /** An event since the last result suggests that the resource has failed. */
  readonly isSuspect?: boolean;
  /** The monotonic time since which a shortage has prevented every run. */
  readonly notRunSince?: number | undefined;
}

/** Consecutive errors and timeouts of a recurring monitor. */
export interface MonitorFailures {
  readonly fails: number;
  readonly timeouts: number;
}

export interface HandoverData {
  /** The data written by this node's agents, unless another node has published newer data for the resource. */
  readonly own: Readonly<Record<ResourceId, string>>;
  /** The data that remains to be sent in parts, in this order. */
  readonly outgoing: readonly HandoverTransfer[];
  /** Monotonic time. */
  readonly nextPartAt: number;
  /** The parts that have arrived of each peer's current transfer. */
  readonly incoming: Readonly<Record<NodeName, { readonly resource: ResourceId; readonly text: string }>>;
}

export interface HandoverTransfer {
  readonly resource: ResourceId;
  readonly text: string;
  /** The length of the parts that have been sent. */
  readonly offset: number;
}

export function initialExecutorState(records: readonly ActiveRecord[] = []): ExecutorSlice {
  const inherited = records.map(({ owedStop: _, ...spec }) => spec);
  return {
    execution: { calls: {}, active: {}, recurring: {}, repairs: {} },
    unreported: { specs: Object.fromEntries(inherited.map((spec) => [spec.resource, spec])) },
    definitions: Object.fromEntries(
      records.map(({ owedStop, ...spec }) => [spec.resource, { kind: inheritedKind(spec, owedStop), spec }]),
    ),
    owedStops: Object.fromEntries(
      records.flatMap(({ owedStop: cause, ...spec }) => (cause ? [[spec.resource, { cause, spec }]] : [])),
    ),
    inheritedAddresses: inherited.filter(({ agent }) => implementsLease(agent)).map(({ resource }) => resource),
    lastDefinitions: { revisions: [] },
    releasedProxies: [],
    lostAddresses: {},
    withdrawnAddresses: {},
    forcedOperations: {},
    requestedStarts: [],
    runs: {},
    givenUp: { resources: [], probeAt: Number.NEGATIVE_INFINITY },
    handoverData: { own: {}, outgoing: [], nextPartAt: 0, incoming: {} },
    checks: { inputs: [], runs: {}, results: {}, expiredStartPeriods: {} },
  };
}

function inheritedKind({ operation }: OperationSpec, owedStop: OwedStopCause | undefined): Definition["kind"] {
  if (operation === "stop") return "stop-failed";
  // The journal tells whether that start has succeeded after all (excused-stops.ts).
  return owedStop && operation === "start" ? "start-failed" : "started";
}
