/**
 * A simulated machine: power, a disk, clocks, resources, and at most one daemon.
 *
 * A power cut loses everything but the disk. Killing the daemon leaves the resources running. A frozen daemon receives
 * its inputs late and in order, up to the size of a socket buffer. A daemon with a slow event loop processes one input
 * every `lagMs`. A paused machine is a suspended VM: its daemon is frozen, and its clocks and timers stand still.
 */

import type { MachineFacts } from "../../src/core/cib/health/conditions.js";
import type { AttemptResult } from "../../src/core/client/retry.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { Shortage } from "../../src/core/model/shortage.js";
import type { Now } from "../../src/core/model/step.js";
import { takeInput } from "../../src/core/node/node.js";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import { type EventQueue, roundToTick } from "../event-queue.js";
import type { Clock } from "./clock.js";
import type { Disk } from "./disk.js";
import { Hangable, type HangingComponent } from "./hanging-component.js";
import type { Endpoint } from "./network.js";
import type { Resources } from "./resources.js";
import type { Watchdog } from "./watchdog.js";

/** Some 270 small datagrams fill the 208 KiB that Linux gives a UDP socket; the later ones are dropped. */
const BUFFERED_HEARTBEATS = 270;
/** 2025-01-01T00:00:00Z, the wall time at which every simulation starts. */
export const START_WALL_MS = 1_735_689_600_000;

export class Daemon<State> implements Endpoint {
  lifecycle: Endpoint["lifecycle"] = "running";
  /** The process was stopped by a signal. Its clocks keep running. */
  isStopped = false;
  /** The state that clients see has changed since the verdict worker has read it. */
  hasChanged = true;
  /** The time that a slow event loop takes per input. */
  lagMs: Millis = 0;
  /** Whether the slow event loop is processing an input. */
  isProcessing = false;
  /** The timer has fired, but the slow event loop has not handled it yet. */
  timerDue = false;
  /** A shutdown was requested, so the service manager does not restart the daemon. */
  shutdownRequested = false;
  /** How long after an exit the service manager starts the next daemon. Infinity if that fails to start. */
  restartDelayMs = 1000;
  /** When the timer fires, in world time. */
  timerAt: Millis = Number.POSITIVE_INFINITY;
  /** The operations that an administrator has forced, and that have not begun. Each entry is `OPERATION RESOURCE`. */
  readonly forcedOperations = new Set<string>();
  /** The correlation IDs of the operations that a shortage has prevented. */
  readonly refusedRuns = new Set<number>();
  /** The resources of those operations, until one of their operations has run. */
  readonly delayedResources = new Set<string>();
  /** The resources for which a call of the driver's `assign` is under way. */
  readonly assigning = new Set<string>();
  /** Pending client requests by id. */
  readonly requests = new Map<number, (result: AttemptResult) => void>();
  /** Pending requests of resource agents by id. */
  readonly agentRequests = new Map<number, () => void>();
  readonly components: Readonly<Record<HangingComponent, Hangable>> = {
    disk: new Hangable(),
    executor: new Hangable(),
    messages: new Hangable(),
  };
  /** The links to each peer, as last chosen by the core. */
  readonly routes = new Map<NodeName, readonly number[]>();
  #waiting: NodeInput[] = [];
  #bufferedHeartbeats = 0;
  readonly #everyLink: readonly number[];

  constructor(
    readonly node: NodeName,
    readonly incarnation: number,
    public state: State,
    linkCount: number,
    private readonly clock: Clock,
    /** In world time. */
    readonly startedAt: Millis,
  ) {
    this.#everyLink = Array.from({ length: linkCount }, (_, number) => number);
  }

  /** Returns whether the daemon processes no input, because it is stopped or its machine is paused. */
  get frozen(): boolean {
    return this.isStopped || this.clock.isPaused;
  }

  route(peer: NodeName): readonly number[] {
    return this.routes.get(peer) ?? this.#everyLink;
  }

  /** Queues an input that the daemon cannot process now. */
  buffer(input: NodeInput): void {
    if (input.kind === "time") {
      this.timerDue = true;
      return;
    }
    if (input.kind === "heartbeat") {
      if (this.#bufferedHeartbeats >= BUFFERED_HEARTBEATS) return;
      this.#bufferedHeartbeats++;
    }
    this.#waiting.push(input);
  }

  get hasBacklog(): boolean {
    return this.timerDue || this.#waiting.length > 0;
  }

  /** Removes and returns the next input, if there is one. A due timer comes before other inputs. */
  takeNext(formsBatches: boolean): NodeInput | undefined {
    if (this.timerDue) {
      this.timerDue = false;
      return { kind: "time" };
    }
    const input = formsBatches ? takeInput(this.#waiting) : this.#waiting.shift();
    if (input?.kind === "heartbeat") this.#bufferedHeartbeats--;
    return input;
  }

  drain(): readonly NodeInput[] {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#bufferedHeartbeats = 0;
    this.timerDue = false;
    return waiting;
  }
}

export class Machine<State> {
  daemon: Daemon<State> | undefined;
  /** Incremented on every power change, to invalidate the events scheduled before it. */
  powerCycle = 0;
  powered = false;
  poweredSince: Millis = 0;
  bootCount = 0;
  /** Its disk has been wiped, restored or damaged. */
  hasLostData = false;
  /** Addresses that were added to those in quorate.yaml. */
  readonly extraAddresses: string[] = [];
  /** The numbers of the links whose interface is down. */
  noCarrier: readonly number[] = [];
  facts: MachineFacts | undefined;
  /** Keeps every operation and readiness test from beginning. It ends with the power. */
  shortage: Shortage | undefined;
  /** The machine's wall clock minus the world's. */
  wallOffsetMs: Millis = 0;
  watchdog: Watchdog | undefined;
  /** True if no daemon has run since boot, or the last one exited with no resource running. */
  isKnownEmpty = true;
  /** The last daemon of this boot was killed. */
  hasCrashed = false;
  /** The monotonic clock minus `clock`. */
  #monoOffset: Millis = 0;
  #pausedAt: Millis = 0;

  constructor(
    readonly name: NodeName,
    private readonly queue: EventQueue,
    readonly clock: Clock,
    readonly disk: Disk,
    readonly resources: Resources,
    /** The monotonic clock at power-on. It differs per machine, to expose code that compares two such clocks. */
    private readonly monoAtBoot: Millis,
  ) {}

  switchOn(): void {
    this.powered = true;
    this.poweredSince = this.queue.now;
    this.bootCount++;
    this.isKnownEmpty = true;
    this.watchdog?.disarm();
    this.powerCycle++;
    this.#monoOffset = this.monoAtBoot - this.clock.now;
  }

  switchOff(): void {
    this.powered = false;
    this.hasCrashed = false;
    this.shortage = undefined;
    this.clock.isPaused = false;
    this.powerCycle++;
    this.resources.powerCut();
    this.disk.crash();
  }

  /** Returns whether the kernel answers on the network. */
  get responds(): boolean {
    return this.powered && !this.clock.isPaused;
  }

  pause(): void {
    this.clock.isPaused = true;
    this.#pausedAt = this.queue.now;
  }

  /** Resumes a paused machine. The wall clock stays behind by the length of the pause. */
  resume(): void {
    this.clock.isPaused = false;
    this.wallOffsetMs -= this.queue.now - this.#pausedAt;
  }

  clocks(): Now {
    return { mono: this.clock.now + this.#monoOffset, wall: this.wall };
  }

  get wall(): Millis {
    return Math.floor(START_WALL_MS + this.queue.now + this.wallOffsetMs);
  }

  /** Resets the wall clock to 1970, as with a dead RTC battery. */
  resetWallClock(): void {
    this.wallOffsetMs = -(START_WALL_MS + this.queue.now);
  }

  /** Converts a reading of the monotonic clock, which begins at each boot, to one of `clock`. */
  clockTime(mono: Millis): Millis {
    return roundToTick(mono - this.#monoOffset);
  }

  /** Converts a reading of the monotonic clock to world time. */
  worldTime(mono: Millis): Millis {
    return this.clock.worldTime(mono - this.#monoOffset);
  }
}
