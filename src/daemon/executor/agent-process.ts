/**
 * One run of an agent: a program in a process group of its own, with a time limit and bounded output.
 *
 * The first cause of its end wins: when the limit is reached the whole group is told to end (SIGTERM) and, a little
 * later, killed, and the result is `timed-out` whatever its exit code then is. A run that ends by itself leaves its
 * group alone: what an agent starts in the background must live on. For the same reason the result waits for the
 * program's exit and not for its pipes: a server that inherited them keeps them open, and is read, and forgotten.
 */
import { setTimeout as delay } from "node:timers/promises";
import { type LaunchNews, launch, type ProgramEnd, signalGroup } from "./agent-launcher.js";
import { BoundedOutput } from "./bounded-output.js";

const KILL_GRACE_MS = 1000;
/** For what a program printed last to come through the pipe after its exit. */
const DRAIN_MS = 50;
/** Of the beginning, and as much of the end: a shell tells a lot. */
const THIRD_BYTES = 128 * 1024;
/** Of setTimeout: a longer one would fire at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export interface AgentRun {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly input: string;
  readonly timeoutMs: number;
  /** How much of the beginning of its standard output is kept; by default what is enough for people. */
  readonly keptBytes?: number;
  /** It may write on descriptor 3 as well. */
  readonly withThird?: true;
  /** By default that of the daemon. */
  readonly user?: { readonly uid: number; readonly gid: number };
}

interface Printed {
  readonly stdout: string;
  readonly stderr: string;
  /** What came on descriptor 3. */
  readonly third?: string;
}

export type AgentEnd =
  | ({ readonly kind: "exited"; readonly rc: number } & Printed)
  | ({ readonly kind: "signalled"; readonly signal: NodeJS.Signals; readonly launcherDied?: true } & Printed)
  /** Killed, unless `why` says what else was done when its time was up. */
  | ({ readonly kind: "timed-out"; readonly why?: string } & Printed)
  | { readonly kind: "not-run"; readonly code: string; readonly why: string };

/** Runs that have not ended, so that a daemon that ends takes them along. */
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

/** At the end of the daemon: nobody is left to judge what they would find. */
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
    // Whoever still holds the pipes is read, and nobody waits for it.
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
    // After the events that are due: a daemon that was frozen itself finds the exit first, and only then the limit.
    this.timer = setTimeout(() => setImmediate(() => this.terminate()), Math.min(timeoutMs, LONGEST_TIMER_MS));
  }

  over(): void {
    this.ended = true;
    clearTimeout(this.timer);
    // What ignored SIGTERM in the group is not left behind.
    if (this.reached) signalGroup(this.group, "SIGKILL");
  }

  private terminate(): void {
    if (this.ended) return;
    this.reached = true;
    signalGroup(this.group, "SIGTERM");
    this.timer = setTimeout(() => signalGroup(this.group, "SIGKILL"), KILL_GRACE_MS);
  }
}
