/**
 * The agent's side of the drains on this node, which all its resources share. It keeps the drain process running while
 * connections drain. A move without connections needs no process: this one removes its rules, unless it exits first.
 */
import { existsSync } from "node:fs";
import { POLL_INTERVAL_MS } from "../../../../core/addresses/handover/drain.js";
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
/** Half of the time that the other side waits for a report (core/addresses/handover/drain.ts). */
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
  return instances.getOrInsertComputed(
    stateDirectory,
    () => new NodeDrains(new DrainFiles(stateDirectory), { PATH, QUORATE_SOCKET }),
  );
}

/** Records which process polls the handovers. `timer` runs the next check. */
type Supervision =
  | { readonly kind: "idle" }
  /** Nobody polls, and the next check decides who will. */
  | { readonly kind: "unassigned"; readonly timer: NodeJS.Timeout }
  | { readonly kind: "polling-here"; readonly timer: NodeJS.Timeout; readonly supervisor: DrainSupervisor }
  /** The drain process polls. Its last poll has had the same `stamp` for `staleChecks` checks. */
  | {
      readonly kind: "delegated";
      readonly timer: NodeJS.Timeout;
      readonly stamp: number;
      readonly staleChecks: number;
    };

type ActiveSupervision = Exclude<Supervision, { kind: "idle" }>;

export class NodeDrains {
  private state: Supervision = { kind: "idle" };
  private readonly pacer = new StartPacer();
  /** Ends the `nft` of a poll in this process, which may outlast the state `polling-here`. */
  private polls = new AbortController();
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
    this.pacer.beginAction(this.state.kind === "idle");
    const lock = await this.acquireLock(call).catch(() => undefined);
    const isUnlocked = lock === undefined;
    if (isUnlocked) this.unlockedActions++;
    try {
      call.signal.throwIfAborted();
      if (isUnlocked) {
        this.unassign();
        await killDrainProcess(this.files.directory);
      }
      lock?.beginChange();
      await action();
    } finally {
      // A poll must not apply the timeout of an earlier drain to this one.
      this.resume(call);
      lock?.[Symbol.dispose]();
      if (isUnlocked) this.unlockedActions--;
      this.pacer.endAction();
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
    this.beginChecks();
  }

  /**
   * Resumes the supervision of all handovers that an earlier daemon has left, even for resources that no longer exist.
   * Never throws.
   */
  resumeAll(): void {
    if (unlessThrown(() => this.hasWork())) this.beginChecks();
  }

  /** Leaves the remaining handovers to the drain process. Never throws. */
  close(): void {
    if (this.state.kind === "idle") return;
    clearTimeout(this.state.timer);
    this.state = { kind: "idle" };
    unlessThrown(() => {
      if (this.files.list("handover").length > 0) startDrainProcess(this.files.directory, this.environment);
    });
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
    this.unassign();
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

  private beginChecks(): void {
    if (this.state.kind === "idle") this.state = { kind: "unassigned", timer: this.scheduleCheck(FIRST_CHECK_MS) };
  }

  private unassign(): void {
    if (this.state.kind !== "idle") this.state = { kind: "unassigned", timer: this.state.timer };
  }

  private scheduleCheck(delayMs: Millis): NodeJS.Timeout {
    // If a check fails, the next one tries again.
    return setTimeout(() => this.check().catch(() => undefined), delayMs);
  }

  private async check(): Promise<void> {
    if (unlessThrown(() => this.hasWork()) === false) this.state = { kind: "idle" };
    if (this.state.kind === "idle") return;
    this.state = { ...this.state, timer: this.scheduleCheck(POLL_INTERVAL_MS) };
    if (this.unlockedActions > 0) return;
    return findDrainProcess(this.files.directory) ? this.watchProcess(this.state) : this.pollOrDelegate(this.state);
  }

  /**
   * Kills a drain process that has stopped polling. Counts checks instead of time, so that a pause of the whole machine
   * is not blamed on the process.
   */
  private async watchProcess(last: ActiveSupervision): Promise<void> {
    // An agent that runs as a program need not stay for the drain.
    const timer = last.timer.unref();
    const stamp = readPollStamp(this.files.directory);
    const staleChecks = last.kind === "delegated" && last.stamp === stamp ? last.staleChecks + 1 : 0;
    this.state = { kind: "delegated", timer, stamp, staleChecks };
    if (staleChecks < FROZEN_CHECKS) return;
    this.unassign();
    await killDrainProcess(this.files.directory);
  }

  private async pollOrDelegate(last: ActiveSupervision): Promise<void> {
    const supervisor =
      last.kind === "polling-here"
        ? last.supervisor
        : new DrainSupervisor(this.files, this.environment, this.polls.signal);
    this.state = { kind: "polling-here", timer: last.timer, supervisor };
    supervisor.refresh();
    if (!supervisor.isDraining && !this.hasReports()) return supervisor.poll(() => ({ reports: [] }));
    this.unassign();
    if (this.pacer.claimStart(this.files.list("handover").length))
      startDrainProcess(this.files.directory, this.environment);
  }
}

/** Delays the start of the drain process. Many addresses move in waves, and it would take the processor from the later ones. */
class StartPacer {
  private firstActionAt: Millis = Number.NEGATIVE_INFINITY;
  private lastActionAt: Millis = Number.NEGATIVE_INFINITY;
  private runningActions = 0;
  private nextStartAt: Millis = 0;

  beginAction(isFirst: boolean): void {
    if (isFirst) this.firstActionAt = performance.now();
    this.runningActions++;
  }

  endAction(): void {
    this.runningActions--;
    this.lastActionAt = performance.now();
  }

  /** Returns whether the process may start now, given the number of handovers. If so, the next start has to wait. */
  claimStart(handovers: number): boolean {
    const now = performance.now();
    const pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_PER_HANDOVER_MS * handovers);
    const expectsMoreMoves = this.runningActions > 0 || now < this.lastActionAt + pauseMs;
    if (now < this.nextStartAt || (expectsMoreMoves && now < this.firstActionAt + MAX_POSTPONEMENT_MS)) return false;
    this.nextStartAt = now + MIN_RESTART_MS;
    return true;
  }
}
