/**
 * The agent's side of the drains on this node, which all its resources share. It keeps the drain process running while
 * connections drain. A move without connections needs no process: this one removes its rules, unless it exits first.
 */
import { existsSync } from "node:fs";
import { POLL_INTERVAL_MS } from "../../../../core/handover/drain.js";
import type { Millis } from "../../../../core/model/duration.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import { type AgentCall, type Environment, waitUntil } from "../../agent.js";
import { readSettings } from "../settings.js";
import { findDrainProcess, killDrainProcess, readPollStamp, startDrainProcess } from "./drain-process.js";
import { DrainFiles, type HandoverLock } from "./files.js";
import { DrainSupervisor } from "./supervisor.js";

/** Leaves the processor to the rest of the move, for which clients are waiting. */
const FIRST_CHECK_MS: Millis = 500;
/** The pause between two waves of a large move grows with their size. */
const PAUSE_PER_HANDOVER_MS: Millis = 200;
const MAX_PAUSE_MS: Millis = 2000;
/** Half of the time that the other side waits for a report (core/handover/drain.ts). */
const MAX_POSTPONEMENT_MS: Millis = 15_000;
/** Limits the cost of a process that keeps crashing. */
const MIN_RESTART_MS: Millis = 3000;
/** A drain process that keeps a resource locked for longer is frozen, or waits for an `nft` that hangs. */
const LOCK_WAIT_MS: Millis = 500;
/** More than the two requests of a poll may take, and less than the other side waits for a report. */
const FROZEN_CHECKS = 22;

const instances = new Map<string, NodeDrains>();

/** Returns the instance for the agents' directory. */
export function nodeDrains({
  stateDirectory,
  environment,
}: Pick<AgentCall, "stateDirectory" | "environment">): NodeDrains {
  const { PATH, QUORATE_SOCKET } = environment;
  const drains =
    instances.get(stateDirectory) ?? new NodeDrains(new DrainFiles(stateDirectory), { PATH, QUORATE_SOCKET });
  instances.set(stateDirectory, drains);
  return drains;
}

export class NodeDrains {
  private timer: NodeJS.Timeout | undefined;
  /** Exists while no drain process is needed. */
  private supervisor: DrainSupervisor | undefined;
  private firstMoveAt: Millis = Number.NEGATIVE_INFINITY;
  private lastActionAt: Millis = Number.NEGATIVE_INFINITY;
  private runningActions = 0;
  private lastPoll = { stamp: 0, checks: 0 };
  /** Ends the `nft` of a poll in this process. */
  private polls = new AbortController();
  private nextStartAt: Millis = 0;
  /** The number of running actions that could not get their lock. Nothing may poll meanwhile. */
  private unlockedActions = 0;

  constructor(
    private readonly files: DrainFiles,
    private readonly environment: Environment,
  ) {}

  /** Keeps polls from changing the resource during `action`. The action runs even if the lock is not available. */
  async whileLocked(call: AgentCall, action: () => Promise<void>): Promise<void> {
    // Only a migration begins a handover.
    if (!call.action.startsWith("migrate_") && !this.hasHandover(call)) return action();
    if (!this.timer) this.firstMoveAt = performance.now();
    this.runningActions++;
    const lock = await this.acquireLock(call).catch(() => undefined);
    const isUnlocked = lock === undefined;
    if (isUnlocked) this.unlockedActions++;
    try {
      call.signal.throwIfAborted();
      if (isUnlocked) {
        this.supervisor = undefined;
        await killDrainProcess(this.files.directory);
      }
      lock?.beginChange();
      await action();
    } finally {
      // A poll must not apply the timeout of an earlier drain to this one.
      this.resume(call);
      lock?.release();
      if (isUnlocked) this.unlockedActions--;
      this.runningActions--;
      this.lastActionAt = performance.now();
    }
  }

  /**
   * Resumes the supervision of the resource's handover, if there is one, with the current `drain_timeout`. On the old
   * holder, the readiness test that follows a change of the parameter passes it on in this way. Never throws.
   */
  resume(call: AgentCall): void {
    if (!this.hasHandover(call)) return;
    // If this fails, the drain keeps its deadline.
    unlessThrown(() => this.files.writeTimeout(call.instance, readSettings(call).drainTimeoutMs));
    this.scheduleCheck(FIRST_CHECK_MS);
  }

  /**
   * Resumes the supervision of all handovers that an earlier daemon has left, even for resources that no longer exist.
   * Never throws.
   */
  resumeAll(): void {
    if (unlessThrown(() => this.hasWork())) this.scheduleCheck(FIRST_CHECK_MS);
  }

  /** Leaves the remaining handovers to the drain process. Never throws. */
  close(): void {
    if (!this.timer) return;
    clearTimeout(this.timer);
    this.timer = undefined;
    this.supervisor = undefined;
    unlessThrown(() => {
      if (this.files.list("handover").length > 0) startDrainProcess(this.files.directory, this.environment);
    });
  }

  /**
   * Returns whether the start of the drain process should wait for further moves. Many addresses move in waves, and
   * starting the process would take the processor from the later ones.
   */
  private expectsMoreMoves(): boolean {
    const now = performance.now();
    if (now >= this.firstMoveAt + MAX_POSTPONEMENT_MS) return false;
    const pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_PER_HANDOVER_MS * this.files.list("handover").length);
    return this.runningActions > 0 || now < this.lastActionAt + pauseMs;
  }

  private hasHandover({ instance }: AgentCall): boolean {
    return existsSync(this.files.path(instance, "handover"));
  }

  private hasWork(): boolean {
    return this.files.list("handover").length > 0 || this.hasReports();
  }

  private hasReports(): boolean {
    return this.files.list("handover-reported").length > 0;
  }

  private async acquireLock(call: AgentCall): Promise<HandoverLock | undefined> {
    const lock = await this.waitForLock(call);
    if (lock || findDrainProcess(this.files.directory)) return lock;
    this.polls.abort();
    this.polls = new AbortController();
    this.supervisor = undefined;
    return this.waitForLock(call);
  }

  private async waitForLock(call: AgentCall): Promise<HandoverLock | undefined> {
    let lock: HandoverLock | undefined;
    await waitUntil(call, LOCK_WAIT_MS, () => {
      lock = this.files.tryLock(call.instance);
      return lock !== undefined;
    });
    return lock;
  }

  /**
   * Kills a drain process that has stopped polling. Counts checks instead of time, so that a pause of the whole machine
   * is not blamed on the process.
   */
  private async killIfFrozen(): Promise<void> {
    const stamp = readPollStamp(this.files.directory);
    this.lastPoll = { stamp, checks: stamp === this.lastPoll.stamp ? this.lastPoll.checks + 1 : 0 };
    if (this.lastPoll.checks < FROZEN_CHECKS) return;
    this.lastPoll = { stamp, checks: 0 };
    await killDrainProcess(this.files.directory);
  }

  private scheduleCheck(delayMs: Millis): NodeJS.Timeout {
    // If a check fails, the next one tries again.
    this.timer ??= setTimeout(() => this.check().catch(() => undefined), delayMs);
    return this.timer;
  }

  private async check(): Promise<void> {
    this.timer = undefined;
    if (unlessThrown(() => this.hasWork()) === false) return;
    const nextCheck = this.scheduleCheck(POLL_INTERVAL_MS);
    if (this.unlockedActions > 0) return;
    if (findDrainProcess(this.files.directory)) {
      // An agent that runs as a program need not stay for the drain.
      nextCheck.unref();
      return this.killIfFrozen();
    }
    this.supervisor ??= new DrainSupervisor(this.files, this.environment, this.polls.signal);
    this.supervisor.refresh();
    if (!this.supervisor.isDraining && !this.hasReports()) return this.supervisor.poll(() => ({ reports: [] }));
    this.supervisor = undefined;
    if (performance.now() < this.nextStartAt || this.expectsMoreMoves()) return;
    this.nextStartAt = performance.now() + MIN_RESTART_MS;
    startDrainProcess(this.files.directory, this.environment);
  }
}
