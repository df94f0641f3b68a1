/**
 * Runs an agent in its own process group, with a timeout and bounded output.
 *
 * On timeout the whole group gets SIGTERM, then SIGKILL, and the result is `timed-out` regardless of the exit code.
 * After a normal exit the group is left alone, because servers that the agent started must keep running. Such servers
 * may inherit the pipes, so the result does not wait for the pipes to close; later output is read and discarded.
 */

import { setTimeout as delay } from "node:timers/promises";
import type { Shortage } from "../core/model/shortage.js";
import { timerDelay } from "../core/model/timer-delay.js";
import type { FailureDetails } from "../core/protocol/host-io.js";
import { type ExitStatus, killSignal, type LaunchEvents, type LaunchRequest, launch } from "./agent-launcher.js";
import { BoundedOutput } from "./bounded-output.js";
import { sendSignal } from "./builtin/processes.js";
import { shortageOf } from "./shortage.js";

const KILL_GRACE_MS = 1000;
/** How long to wait for the output of descendants after the program exits. Its own output precedes its exit. */
const DRAIN_MS = 50;
/** Bytes kept from each end of a shell trace. */
const TRACE_BYTES = 128 * 1024;

export interface AgentRun extends Omit<LaunchRequest, "descriptors"> {
  /** Bytes kept from the start of standard output. The default is enough for log messages. */
  readonly keptBytes?: number;
  /** The program times out at once if it prints more than this. Anything less is kept in full. */
  readonly maxOutputBytes?: number;
  /** Also capture descriptor 3, which carries the shell trace. */
  readonly captureTrace?: true;
  /** A shortage is the result at once, because the caller decides when to try again. */
  readonly reportsShortage?: true;
}

export interface AgentOutput {
  readonly stdout: string;
  readonly stderr: string;
  /** Output on descriptor 3. */
  readonly trace?: string;
}

export type AgentResult =
  | ({ readonly kind: "exited"; readonly rc: number; readonly details?: FailureDetails } & AgentOutput)
  | ({ readonly kind: "signalled"; readonly signal: NodeJS.Signals; readonly launcherDied?: true } & AgentOutput)
  /** By default the timeout is reported as "killed after N ms". `reason` replaces that text. */
  | ({ readonly kind: "timed-out"; readonly reason?: string } & AgentOutput)
  /** With `shortage`, it is certain that nothing has been changed. */
  | { readonly kind: "not-run"; readonly code: string; readonly reason: string; readonly shortage?: Shortage };

/** Returns the result for an operation that is refused before its agent runs. */
export function notRun(reason: string): AgentResult {
  return { kind: "not-run", code: "EINVAL", reason };
}

/** Returns the result for an operation that needs no process. */
export function syntheticResult(rc: number, stderr = ""): AgentResult {
  return { kind: "exited", rc, stdout: "", stderr };
}

/** Process groups of running agents, so that they can be terminated when the daemon exits. */
const runningGroups = new Set<number>();

const RETRY_MS = 200;

/** Returns whether an OCF or LSB action can be run again after it was interrupted at an unknown point. */
export function isRepeatable(action: string | undefined): boolean {
  return action === "monitor" || action === "status" || action === "stop";
}

/**
 * Runs the agent. Never rejects. Transient local errors are retried until the timeout, because they say nothing about
 * the resource, and a failed stop gets the node fenced.
 */
export async function runAgent(run: AgentRun): Promise<AgentResult> {
  const deadline = performance.now() + run.timeoutMs;
  let result = await runOnce(run);
  while (shouldRetry(run, result) && deadline - performance.now() > 2 * RETRY_MS) {
    await delay(RETRY_MS);
    result = await runOnce({ ...run, timeoutMs: Math.ceil(deadline - performance.now()) });
  }
  return result;
}

function shouldRetry({ args, reportsShortage }: AgentRun, result: AgentResult): boolean {
  if (result.kind === "not-run" && result.shortage) return !reportsShortage;
  // The program is being replaced.
  if (result.kind === "not-run" && result.code === "ETXTBSY") return true;
  const launcherDied = result.kind === "not-run" ? result.code === "ECHILD" : "launcherDied" in result;
  return launcherDied && isRepeatable(args[0]);
}

function runOnce(run: AgentRun): Promise<AgentResult> {
  const request = { ...run, descriptors: run.captureTrace ? 3 : 2 };
  return new Promise((resolve) => launch(request, new RunningAgent(run, resolve)));
}

/** Sends SIGTERM to all running agents. Called when the daemon exits and can no longer process their results. */
export function terminateRunningAgents(): void {
  for (const group of runningGroups) sendSignal(-group, "SIGTERM");
}

class RunningAgent implements LaunchEvents {
  private readonly stdout: BoundedOutput;
  private readonly stderr: BoundedOutput;
  private readonly trace = new BoundedOutput(TRACE_BYTES, TRACE_BYTES);
  private limit: TimeLimit | undefined;
  private status: ExitStatus | undefined;
  private isClosed = false;
  private outputBytes = 0;

  constructor(
    private readonly run: AgentRun,
    /** Delivers the result. Only the first call counts. */
    private readonly resolve: (result: AgentResult) => void,
  ) {
    this.stdout = new BoundedOutput(run.keptBytes ?? run.maxOutputBytes);
    this.stderr = new BoundedOutput(run.maxOutputBytes);
  }

  started(group: number): void {
    runningGroups.add(group);
    this.limit = new TimeLimit(group, this.run.timeoutMs, killSignal(this.run));
  }

  failed(code: string): void {
    this.markExited();
    const shortage = shortageOf({ code });
    this.resolve({ kind: "not-run", code, reason: `${this.run.path}: ${code}`, ...(shortage && { shortage }) });
  }

  output(descriptor: number, chunk: Buffer): void {
    const output = [this.stdout, this.stderr, this.trace][descriptor - 1];
    output?.add(chunk);
    this.outputBytes += chunk.length;
    if (this.hasFlooded) this.limit?.terminate();
  }

  private get hasFlooded(): boolean {
    return this.outputBytes > (this.run.maxOutputBytes ?? Infinity);
  }

  exited(status: ExitStatus): void {
    this.status = status;
    this.markExited();
    // Descendants may keep the pipes open indefinitely, so wait only briefly.
    if (this.isClosed) this.finish(status);
    else setTimeout(() => this.finish(status), DRAIN_MS);
  }

  closed(): void {
    this.isClosed = true;
    if (this.status) this.finish(this.status);
  }

  private markExited(): void {
    if (this.limit) runningGroups.delete(this.limit.group);
    this.limit?.finish();
  }

  private finish(status: ExitStatus): void {
    const trace = this.run.captureTrace ? { trace: this.trace.text() } : {};
    const output = { stdout: this.stdout.text(), stderr: this.stderr.text(), ...trace };
    if (this.hasFlooded)
      this.resolve({ kind: "timed-out", reason: `printed more than ${this.run.maxOutputBytes} bytes`, ...output });
    else if (this.limit?.reached) this.resolve({ kind: "timed-out", ...output });
    else if ("signal" in status) this.resolve({ kind: "signalled", ...status, ...output });
    else this.resolve({ kind: "exited", ...status, ...output });
  }
}

class TimeLimit {
  reached = false;
  private hasExited = false;
  private timer: NodeJS.Timeout;

  constructor(
    readonly group: number,
    timeoutMs: number,
    private readonly signal: NodeJS.Signals,
  ) {
    // Deferred, so that a daemon that was paused sees a pending exit before the timeout.
    this.timer = setTimeout(() => setImmediate(() => this.terminate()), timerDelay(timeoutMs));
  }

  finish(): void {
    this.hasExited = true;
    clearTimeout(this.timer);
    // Kill any process in the group that ignored SIGTERM.
    if (this.reached) sendSignal(-this.group, this.signal);
  }

  terminate(): void {
    if (this.hasExited || this.reached) return;
    clearTimeout(this.timer);
    this.reached = true;
    sendSignal(-this.group, "SIGTERM");
    this.timer = setTimeout(() => sendSignal(-this.group, this.signal), KILL_GRACE_MS);
  }
}
