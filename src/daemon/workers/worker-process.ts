/**
 * The daemon's worker processes. They run at normal priority, log through the main process and die with it.
 *
 * Worker threads would share locks with the real-time thread: message ports, V8's task queue, the kernel's lock on the
 * address space. On a busy machine, a thread that was preempted while holding one delayed heartbeats by over 100 ms.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { PACKAGE_ROOT } from "../../agents/agent-files.js";
import { trySpawn } from "../../agents/try-spawn.js";
import { releaseFreeMemoryRegularly } from "../../linux/process.js";
import { processState } from "../../linux/process-start-time.js";
import type { WorkerLogger } from "../log.js";
import { Channel } from "./channel.js";
import { dieWithDaemon, dropOomProtection, MAX_HEAP_MIB } from "./privileges.js";

/** A worker gets a ping when it has been silent for this long, or for one interval while a call is waiting. */
const IDLE_PING_MS = 3000;
const PING_INTERVAL_MS = 400;
/**
 * By process state, the intervals after which a silent worker counts as frozen. They are few, because a recovery may be
 * waiting. A sleeping worker gets more, since it may be in a short synchronous call.
 */
const FROZEN_INTERVALS: Readonly<Record<string, number>> = { T: 2, t: 2, S: 5 };
/** A worker that is short of CPU or waits for a disk gets 15 s, since a replacement would be no faster. */
const MAX_BUSY_INTERVALS = 38;
/** After this many intervals, a ping has waited for almost a second. */
const SILENT_INTERVALS = 3;
/** A worker that is still loading its code gets a minute. */
const MAX_FIRST_INTERVALS = 150;

/** Several writers may wait for a frozen disk, each with one thread. Addresses and checks must still find one. */
const EXECUTOR_POOL = { UV_THREADPOOL_SIZE: "12" };

/** Served by every worker. */
interface Liveness {
  ping(): void;
}

const failureListeners = new Set<(program: string, reason: string) => void>();

/** Calls `listener` with a sentence whenever a worker of this process dies. Returns a function that ends this. */
export function watchWorkerFailures(listener: (program: string, reason: string) => void): () => void {
  failureListeners.add(listener);
  return () => failureListeners.delete(listener);
}

interface LogSink {
  log(level: keyof WorkerLogger, args: unknown[]): void;
}

function spawnWorker(program: string): ChildProcess {
  // The option applies to every thread, so the store's worker needs the limit of the scheduler.
  const heapMiB = program === "store-worker" ? MAX_HEAP_MIB : Math.floor(MAX_HEAP_MIB / 2);
  const options = ["--v8-pool-size=1", `--max-old-space-size=${heapMiB}`];
  const args = [...options, join(PACKAGE_ROOT, "bin/tool.js"), program];
  const child = trySpawn(() =>
    spawn(process.execPath, args, {
      stdio: ["ignore", "ignore", "inherit", "ipc"],
      serialization: "advanced",
      // For io_uring, see linux/credentials.ts.
      env: { ...process.env, UV_USE_IO_URING: "0", ...(program === "executor-worker" && EXECUTOR_POOL) },
      detached: true,
    }),
  );
  if (child instanceof Error) throw child;
  return child;
}

const prestarted = new Map<string, ChildProcess>();

/** Starts a worker early so that it can load its code. It does not keep this process alive until it is used. */
export function prestartWorker(program: string): void {
  const child = spawnWorker(program);
  prestarted.set(program, child);
  for (const event of ["error", "exit"]) child.once(event, () => prestarted.delete(program));
  child.unref();
  child.channel?.unref();
}

function takePrestarted(program: string): ChildProcess | undefined {
  const child = prestarted.get(program);
  prestarted.delete(program);
  child?.ref();
  child?.channel?.ref();
  return child;
}

/** The main process's handle on a worker that serves `Remote`. A worker that stops responding is killed. */
export class WorkerProcess<Remote> extends Channel<Remote> {
  /** The worker was killed because it stopped responding. */
  isUnresponsive = false;
  /** Called when the worker has left a ping unanswered, and when it is heard again. */
  onSilence: ((isSilent: boolean) => void) | undefined;
  private readonly child: ChildProcess;
  private readonly exited: Promise<void>;
  private terminating = false;
  /** When the worker last sent a message. Undefined while it starts. */
  private heardAt: number | undefined;
  /** The intervals since then, and how many of the last ones it has spent stopped or asleep. */
  private silence = { intervals: 0, frozen: 0 };
  private timer: NodeJS.Timeout | undefined;

  /** `program` is a name in bin/command.js. If the worker dies, `onDeath` is called and pending calls are rejected. */
  constructor(program: string, served: object, logger: WorkerLogger, onDeath: (error: Error) => void) {
    const child = takePrestarted(program) ?? spawnWorker(program);
    const sink: LogSink = { log: (level, args) => Reflect.apply(logger[level], logger, args) };
    super(child, { ...served, ...sink });
    this.child = child;
    this.exited = new Promise<string>((resolve) => {
      child.on("error", ({ message }) => resolve(`could not be started: ${message}`));
      child.on("exit", (code, signal) => resolve(`exited with ${signal ?? code}`));
    }).then((description) => {
      clearTimeout(this.timer);
      if (this.terminating) return;
      const error = new Error(`${program} ${this.isUnresponsive ? "stopped responding" : description}`);
      this.rejectPending(error);
      onDeath(error);
      for (const listener of failureListeners) listener(program, error.message);
    });
    this.checkAfter(PING_INTERVAL_MS);
  }

  ping(): Promise<void> {
    return (this as unknown as Channel<Liveness>).call("ping");
  }

  /** Returns whether a message has arrived after this value of `performance.now()`. */
  wasHeardSince(time: number): boolean {
    return this.heardAt !== undefined && this.heardAt > time;
  }

  protected override onCall(): void {
    if (this.pendingCalls === 1 && this.silence.intervals === 0) this.checkAfter(PING_INTERVAL_MS);
  }

  protected override onMessage(): void {
    this.heardAt = performance.now();
    if (this.silence.intervals >= SILENT_INTERVALS) this.onSilence?.(false);
    this.silence = { intervals: 0, frozen: 0 };
    this.checkAfter(this.pendingCalls > 0 ? PING_INTERVAL_MS : IDLE_PING_MS);
  }

  private checkAfter(delayMs: number): void {
    clearTimeout(this.timer);
    if (this.child.exitCode === null && this.child.signalCode === null && this.child.pid !== undefined)
      this.timer = setTimeout(() => this.killIfUnresponsive(), delayMs).unref();
  }

  /**
   * Kills a worker that has been silent for too long. Counts intervals instead of time, so that a pause of the whole
   * machine is not blamed on the worker.
   */
  private killIfUnresponsive(): void {
    const hasStarted = this.heardAt !== undefined;
    const limit = hasStarted ? FROZEN_INTERVALS[processState(this.child.pid ?? 0)] : undefined;
    const intervals = this.silence.intervals + 1;
    const frozen = limit === undefined ? 0 : this.silence.frozen + 1;
    this.silence = { intervals, frozen };
    if (intervals === 1) this.ping().catch(() => undefined);
    if (intervals === SILENT_INTERVALS) this.onSilence?.(true);
    this.isUnresponsive =
      intervals > (hasStarted ? MAX_BUSY_INTERVALS : MAX_FIRST_INTERVALS) || frozen >= (limit ?? Infinity);
    if (this.isUnresponsive) this.child.kill("SIGKILL");
    else this.checkAfter(PING_INTERVAL_MS);
  }

  /** Kills the worker without calling `onDeath`. Pending calls are never answered. */
  terminate(): Promise<void> {
    this.terminating = true;
    if (this.child.pid !== undefined) this.child.kill("SIGKILL");
    return this.exited;
  }
}

/**
 * Returns a worker's channel to the main process and its logger. Lets the main process call the functions in `served`.
 */
export function connectToMain<Main>(served: object): { main: Channel<Main>; logger: WorkerLogger } {
  dieWithDaemon();
  dropOomProtection();
  releaseFreeMemoryRegularly();
  // A clean shutdown needs the workers until the end, even if the signal went to all processes of the service.
  for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"]) process.on(signal, () => undefined);
  process.on("disconnect", () => process.exit());
  const liveness: Liveness = { ping: () => undefined };
  const channel = new Channel<LogSink>(process, { ...served, ...liveness });
  const logAtLevel =
    (level: keyof WorkerLogger) =>
    (...args: unknown[]) =>
      channel.notify("log", level, args);
  const logger = {
    debug: logAtLevel("debug"),
    info: logAtLevel("info"),
    warn: logAtLevel("warn"),
    error: logAtLevel("error"),
  };
  return { main: channel as unknown as Channel<Main>, logger };
}
