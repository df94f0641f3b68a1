/**
 * Runs an agent in its own process group, with a timeout and bounded output.
 *
 * On timeout the whole group gets SIGTERM, then SIGKILL, and the result is `timed-out` regardless of the exit code.
 * After a normal exit the group is left alone, because servers that the agent started must keep running. Such servers
 * may inherit the pipes, so the result does not wait for the pipes to close; later output is read and discarded.
 */
import { setTimeout as delay } from "node:timers/promises";
import { type LaunchNews, launch, type ProgramEnd, signalGroup } from "./agent-launcher.js";
import { BoundedOutput } from "./bounded-output.js";

const KILL_GRACE_MS = 1000;
/** How long to wait for remaining output after the program exits. */
const DRAIN_MS = 50;
/** Bytes kept from each end of a shell trace. */
const THIRD_BYTES = 128 * 1024;
/** Longer delays make setTimeout fire immediately. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export interface AgentRun {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly input: string;
  readonly timeoutMs: number;
  /** Bytes kept from the start of standard output. The default is enough for log messages. */
  readonly keptBytes?: number;
  /** Also capture descriptor 3, which carries the shell trace. */
  readonly withThird?: true;
  /** Defaults to the daemon's user. */
  readonly user?: { readonly uid: number; readonly gid: number };
}

interface Printed {
  readonly stdout: string;
  readonly stderr: string;
  /** Output on descriptor 3. */
  readonly third?: string;
}

export type AgentEnd =
  | ({ readonly kind: "exited"; readonly rc: number } & Printed)
  | ({ readonly kind: "signalled"; readonly signal: NodeJS.Signals; readonly launcherDied?: true } & Printed)
  /** The agent was killed, unless `reason` describes another outcome. */
  | ({ readonly kind: "timed-out"; readonly why?: string } & Printed)
  | { readonly kind: "not-run"; readonly code: string; readonly why: string };

/** Process groups of running agents, so that they can be terminated when the daemon exits. */
const running = new Set<number>();

/** Errors of fork and exec that are likely to pass: resource shortages, and a program that is being replaced. */
const TRANSIENT_ERRORS = ["EMFILE", "ENFILE", "ENOMEM", "EAGAIN", "ETXTBSY"];
const RETRY_MS = 200;

/** Whether an OCF or LSB action can be run again after it was interrupted at an unknown point. */
export function isRepeatable(action: string | undefined): boolean {
  return action === "monitor" || action === "status" || action === "stop";
}

/**
 * Never rejects. A local error says nothing about the resource, and a failed stop gets the node fenced, so the run is
 * retried until its timeout.
 */
export async function runAgent(run: AgentRun): Promise<AgentEnd> {
  const deadline = performance.now() + run.timeoutMs;
  let end = await runOnce(run);
  while (shouldRetry(run, end) && deadline - performance.now() > 2 * RETRY_MS) {
    await delay(RETRY_MS);
    end = await runOnce({ ...run, timeoutMs: Math.ceil(deadline - performance.now()) });
  }
  return end;
}

function shouldRetry({ args }: AgentRun, end: AgentEnd): boolean {
  if (end.kind === "not-run" && TRANSIENT_ERRORS.includes(end.code)) return true;
  const launcherDied = end.kind === "not-run" ? end.code === "ECHILD" : "launcherDied" in end;
  return launcherDied && isRepeatable(args[0]);
}

function runOnce(run: AgentRun): Promise<AgentEnd> {
  const { path, args, environment, input, user, withThird } = run;
  const request = { path, args, environment, input, descriptors: withThird ? 3 : 2, ...(user ? { user } : {}) };
  return new Promise((resolve) => launch(request, new Running(run, resolve)));
}

/** Called when the daemon exits, since their results could no longer be processed. */
export function terminateRunningAgents(): void {
  for (const group of running) signalGroup(group, "SIGTERM");
}

class Running implements LaunchNews {
  private readonly stdout: BoundedOutput;
  private readonly stderr = new BoundedOutput();
  private readonly third = new BoundedOutput(THIRD_BYTES, THIRD_BYTES);
  private limit: TimeLimit | undefined;
  private end: ProgramEnd | undefined;
  private isClosed = false;

  constructor(
    private readonly run: AgentRun,
    /** Only the first call counts. */
    private readonly resolve: (end: AgentEnd) => void,
  ) {
    this.stdout = new BoundedOutput(run.keptBytes);
  }

  started(group: number): void {
    running.add(group);
    this.limit = new TimeLimit(group, this.run.timeoutMs);
  }

  failed(code: string): void {
    this.noLongerRuns();
    this.resolve({ kind: "not-run", code, why: `${this.run.path}: ${code}` });
  }

  wrote(descriptor: number, piece: Buffer): void {
    const output = [this.stdout, this.stderr, this.third][descriptor - 1];
    output?.add(piece);
  }

  ended(end: ProgramEnd): void {
    this.end = end;
    this.noLongerRuns();
    // Descendants may keep the pipes open indefinitely, so wait only briefly.
    if (this.isClosed) this.finish(end);
    else setTimeout(() => this.finish(end), DRAIN_MS);
  }

  closed(): void {
    this.isClosed = true;
    if (this.end) this.finish(this.end);
  }

  private noLongerRuns(): void {
    if (this.limit) running.delete(this.limit.group);
    this.limit?.over();
  }

  private finish(end: ProgramEnd): void {
    const third = this.run.withThird ? { third: this.third.text() } : {};
    const printed = { stdout: this.stdout.text(), stderr: this.stderr.text(), ...third };
    if (this.limit?.reached) this.resolve({ kind: "timed-out", ...printed });
    else if ("signal" in end) this.resolve({ kind: "signalled", ...end, ...printed });
    else this.resolve({ kind: "exited", ...end, ...printed });
  }
}

class TimeLimit {
  reached = false;
  private ended = false;
  private timer: NodeJS.Timeout;

  constructor(
    readonly group: number,
    timeoutMs: number,
  ) {
    // Deferred, so that a daemon that was paused sees a pending exit before the timeout.
    this.timer = setTimeout(() => setImmediate(() => this.terminate()), Math.min(timeoutMs, LONGEST_TIMER_MS));
  }

  over(): void {
    this.ended = true;
    clearTimeout(this.timer);
    // Kill any process in the group that ignored SIGTERM.
    if (this.reached) signalGroup(this.group, "SIGKILL");
  }

  private terminate(): void {
    if (this.ended) return;
    this.reached = true;
    signalGroup(this.group, "SIGTERM");
    this.timer = setTimeout(() => signalGroup(this.group, "SIGKILL"), KILL_GRACE_MS);
  }
}
