/**
 * Polls the handovers of all resources on this node.
 *
 * Actions run at the same time, and clients wait for them. A poll therefore observes without a lock. It locks a resource
 * only to change it, and drops the decision if an action has run since it read the state.
 */
import { rmSync } from "node:fs";
import { NO_MEMORY, type Observation, type Poll, poll } from "../../../../core/addresses/handover/drain.js";
import { IDLE, isDraining, isIdle } from "../../../../core/addresses/handover/state.js";
import type { Millis } from "../../../../core/model/duration.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import type { ResourceId } from "../../../../core/model/names.js";
import type { Environment } from "../../agent.js";
import type { DrainReport, ReceivedFlags } from "./attributes.js";
import { type DrainFiles, readState } from "./files.js";
import { HandoverHost, now } from "./host.js";
import { observeKernel } from "./observer.js";

/** A poll waits this long for its changes. A slower resource stays locked, and later polls skip it until it is done. */
const CHANGE_WAIT_MS: Millis = 200;

export class DrainSupervisor {
  private readonly handovers = new Map<ResourceId, SupervisedHandover>();

  constructor(
    private readonly files: DrainFiles,
    private readonly environment: Environment,
    private readonly signal?: AbortSignal,
  ) {}

  /** Reads the states that have changed. Call it before each poll, and before the flags for that poll are read. */
  refresh(): void {
    const saved = new Set(this.files.list("handover"));
    for (const resource of saved)
      if (!this.handovers.has(resource))
        this.handovers.set(resource, new SupervisedHandover(resource, this.files, this.environment, this.signal));
    for (const [resource, handover] of this.handovers) {
      if (!saved.has(resource) || unlessThrown(() => handover.refresh()) === "finished")
        this.handovers.delete(resource);
    }
  }

  get isFinished(): boolean {
    return this.handovers.size === 0;
  }

  get isDraining(): boolean {
    return [...this.handovers.values()].some(({ isCurrent, host }) => isCurrent && isDraining(host.state));
  }

  /** Rejects if the kernel cannot be observed. A resource that fails is polled again the next time. */
  async poll(flagsOf: (resource: ResourceId) => ReceivedFlags): Promise<void> {
    const current = [...this.handovers.values()].filter(({ isCurrent }) => isCurrent);
    const observationOf = observeKernel(current.map(({ host }) => host.state));
    const polls = current.map(async (each) =>
      each.poll({ ...observationOf(each.host.state), ...flagsOf(each.resource) }),
    );
    const timeout = Promise.withResolvers<void>();
    using _timer = setTimeout(timeout.resolve, CHANGE_WAIT_MS);
    await Promise.race([Promise.allSettled(polls), timeout.promise]);
  }

  /** Returns the latest report of each resource, or undefined before its first poll. A fallback is returned only once. */
  takeReports(): Map<ResourceId, DrainReport | undefined> {
    return new Map([...this.handovers].map(([resource, handover]) => [resource, handover.takeReport()]));
  }
}

class SupervisedHandover {
  readonly host: HandoverHost;
  /** Whether the last `refresh` has found the resource unlocked, and knows its state. */
  isCurrent = false;
  private readonly stateFile: string;
  private generation: number | undefined;
  private memory = NO_MEMORY;
  private report: Omit<DrainReport, "fallbacks"> | undefined;
  private readonly fallbacks: string[] = [];

  constructor(
    readonly resource: ResourceId,
    private readonly files: DrainFiles,
    environment: Environment,
    signal: AbortSignal | undefined,
  ) {
    this.stateFile = files.path(resource, "handover");
    this.host = new HandoverHost(this.stateFile, IDLE, environment, undefined, signal);
  }

  /** Removes the state file once the other side has had time to read the last report. */
  refresh(): "locked" | "current" | "finished" {
    this.isCurrent = false;
    using lock = this.files.tryLock(this.resource);
    if (!lock) return "locked";
    // If the file is corrupt, the last known state still tells what to clean up.
    if (lock.generation !== this.generation) {
      this.host.state = readState(this.stateFile) ?? this.host.state;
      // An action may have loaded a forward again, with a new counter.
      this.memory = { ...this.memory, progress: {} };
    }
    this.generation = lock.generation;
    this.isCurrent = true;
    if (!isIdle(this.host.state) || this.memory.done.length > 0) return "current";
    rmSync(this.stateFile, { force: true });
    return "finished";
  }

  async poll(seen: Observation): Promise<void> {
    const drainTimeoutMs = this.files.readTimeout(this.resource);
    const result = poll(this.host.state, this.memory, { ...seen, drainTimeoutMs }, now());
    const deadline = Date.now() + result.remainingMs;
    if (!(await this.executeIfCurrent(result))) return;
    this.memory = result.memory;
    this.report = { flags: result.report, heldConnections: result.heldConnections, deadline };
  }

  takeReport(): DrainReport | undefined {
    return this.report && { ...this.report, fallbacks: this.fallbacks.splice(0) };
  }

  private async executeIfCurrent(result: Poll): Promise<boolean> {
    using lock = this.files.tryLock(this.resource);
    if (!lock || lock.generation !== this.generation) return false;
    if (result.effects.length === 0) return true;
    lock.beginChange();
    this.generation = lock.generation;
    this.fallbacks.push(...(await this.host.execute(result)));
    return true;
  }
}
