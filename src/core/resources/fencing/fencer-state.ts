/** The fencer's state, inputs and effects. Points in time are monotonic and in milliseconds. */

import type { Configuration } from "../../cib/configuration.js";
import type { ClusterStatus, FencingAction, FencingRecord } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { PublicText } from "../../model/public-text.js";
import type { Now } from "../../model/step.js";
import { type Cause, type TraceEvent, trace } from "../../model/trace.js";
import type { FenceAgentResult, FenceAgentSpec } from "./agent-call.js";
import type { FencingDelay } from "./race.js";
import type { DeviceAnswers } from "./targets.js";
import type { LevelStep, PlannedLevel } from "./topology.js";

export interface FenceRequest {
  readonly target: NodeName;
  /** The incarnation of the daemon to fence, or 0 if none was ever seen. A later incarnation is not the target. */
  readonly incarnation: number;
  /** `on` means unfencing. */
  readonly action: FencingAction;
  readonly reason: PublicText;
  readonly origin: string;
  /** Delays before the first action, added to the device's own (`priority-fencing-delay`, race.ts). */
  readonly delays?: readonly FencingDelay[];
}

/** A command for a fence device: a fencing action, a query for its targets, or a power check. */
export type DeviceCommand =
  | ({ readonly kind: "action" } & LevelStep)
  | { readonly kind: "query"; readonly device: ResourceId; readonly action: "list" | "status" }
  /** Checks whether the target is already off, in which case the delay that ends at `until` is skipped. */
  | { readonly kind: "power-check"; readonly device: ResourceId; readonly action: "status"; readonly until: number };

export interface FencingAttempt {
  readonly id: string;
  readonly request: FenceRequest;
  /** The levels still to try, starting with the current one. Undefined until the attempt is planned. */
  readonly levels: readonly PlannedLevel[] | undefined;
  /** No topology applies, so devices with dynamic target lists are queried once `levels` is exhausted. */
  readonly mayQueryDevices: boolean;
  /** Failed tries of the current command. */
  readonly tries: number;
  /** The nodes that have already run the current command. */
  readonly triedOn: readonly NodeName[];
  /** Devices whose delay has already been applied. */
  readonly delayedDevices: readonly ResourceId[];
  /** The failures so far, for status and logs. */
  readonly failures: readonly Cause[];
  /** The devices that were asked to fence the target, and have not done it. */
  readonly failedDevices: readonly ResourceId[];
  /** False if the latest transition no longer requires this fencing. */
  readonly needed: boolean;
  /** The target is off and success has been reported. Only powering it on again remains. */
  readonly successReported: boolean;
  /**
   * A new request that arrived while the target was being powered on. The request waits for the running command:
   * otherwise its `off` could take effect first and be undone by the `on`.
   */
  readonly nextRequest?: FenceRequest;
  readonly phase: AttemptPhase;
}

type AttemptPhase =
  | { readonly kind: "deciding" }
  | { readonly kind: "delayed"; readonly until: number }
  /** The device has reached its `pcmk_action_limit` with other targets. */
  | { readonly kind: "queued"; readonly command: DeviceCommand }
  /** Waiting for the target's watchdog to reset it. `until` is the latest time for the next check. */
  | { readonly kind: "watchdog"; readonly until: number }
  | {
      readonly kind: "running";
      readonly correlationId: number;
      readonly node: NodeName;
      readonly command: DeviceCommand;
      readonly run: FenceAgentSpec;
      readonly since: number;
      /** The command counts as timed out if no result has arrived by this time. */
      readonly until: number;
    };

export interface Backoff {
  /** The number of consecutive failures. */
  readonly count: number;
  /** The earliest next attempt, as a monotonic time. */
  readonly notBefore: number;
  /** The configuration with which the last attempt has failed. */
  readonly configuration: Configuration;
}

export interface FencerState {
  readonly attempts: Readonly<Record<NodeName, FencingAttempt>>;
  readonly answers: Readonly<Record<ResourceId, DeviceAnswers>>;
  /** By `retryKey`. */
  readonly retryState: Readonly<Record<string, Backoff>>;
  /**
   * How many times each node was fenced in quick succession, when it was last fenced (monotonic time), and whether it
   * had already rejoined by then.
   */
  readonly recentFencings: Readonly<
    Record<NodeName, { readonly count: number; readonly at: number; readonly hadRejoined: boolean }>
  >;
  readonly nextId: number;
  /** PRNG state for `pcmk_delay_max` (core/model/prng.ts). */
  readonly randomSeed: number;
}

/**
 * Returns the state of an idle fencer. Each node needs a different seed, or two nodes would pick the same random delay.
 */
export function newFencer(seed: number): FencerState {
  return { attempts: {}, answers: {}, retryState: {}, recentFencings: {}, nextId: 1, randomSeed: seed };
}

export type FencerInput =
  | { readonly kind: "request"; readonly request: FenceRequest }
  | { readonly kind: "agent-finished"; readonly correlationId: number; readonly result: FenceAgentResult }
  /** The members or the configuration changed. Commands and results may have been lost with the old view. */
  | { readonly kind: "changed" }
  /** The scheduler has run. `targets` are the nodes that the new transition fences. */
  | { readonly kind: "scheduled"; readonly targets: readonly NodeName[] }
  | { readonly kind: "time" };

/** `run` may be repeated with the same `correlationId`. The executor must then resend the result, not run it again. */
export type FencerEffect =
  | { readonly kind: "run"; readonly node: NodeName; readonly correlationId: number; readonly run: FenceAgentSpec }
  /** An attempt started or ended. */
  | { readonly kind: "record"; readonly record: FencingRecord }
  /** An update on a pending attempt. */
  | { readonly kind: "progress"; readonly record: FencingRecord }
  | { readonly kind: "ended"; readonly request: FenceRequest; readonly succeeded: boolean; readonly reason: string }
  /** Tells the target's daemon to stop its resources, and to stop feeding its watchdog. */
  | { readonly kind: "self-fence"; readonly target: NodeName; readonly incarnation: number }
  | { readonly kind: "trace"; readonly event: TraceEvent };

/** The read-only view of the cluster that the fencer receives with each input. */
export interface FencerEnvironment {
  readonly configuration: Configuration;
  readonly status: ClusterStatus;
  /** The members of the view, DC first. */
  readonly members: readonly NodeName[];
  readonly tokenMs: Millis;
  /** `two_node` is set, so both sides of a split can be quorate. */
  readonly twoNode: boolean;
  /** Monotonic time since which this view has been continuously quorate; undefined without quorum. */
  readonly quorateSince: number | undefined;
}

/** One step of the fencer. Its functions replace `state` and append to `effects`. */
export class FencerContext {
  readonly effects: FencerEffect[] = [];

  constructor(
    public state: FencerState,
    readonly env: FencerEnvironment,
    readonly now: Now,
  ) {}

  update(changes: Partial<FencerState>): void {
    this.state = { ...this.state, ...changes };
  }

  setAttempt(attempt: FencingAttempt): void {
    this.update({ attempts: { ...this.state.attempts, [attempt.request.target]: attempt } });
  }

  trace(...event: Parameters<typeof trace>): void {
    this.effects.push(trace(...event));
  }
}
