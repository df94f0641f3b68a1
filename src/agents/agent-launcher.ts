/**
 * Client of bin/agent-launcher, the helper process that spawns agents and reports their output and exit status.
 *
 * The launcher starts with the first agent, and exits when idle. If it dies, the process groups of its agents are killed so that none runs
 * unobserved, and the next agent gets a new launcher.
 *
 * Under systemd, a program can ask for a scope (systemd/scopes.ts). One that may start a service is held until it is in a new
 * scope. That would be too costly for monitors and alerts, so they inherit the scope of a launcher that serves only them.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { constants } from "node:os";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { getSystemErrorName } from "node:util";
import type { Millis } from "../core/model/duration.js";
import { FrameReader, frame } from "../wire/framing.js";
import { PACKAGE_ROOT } from "./agent-files.js";
import { sendSignal } from "./builtin/processes.js";
import { type Scope, scopeMover, scopePrefix } from "./systemd/scopes.js";
import { trySpawn } from "./try-spawn.js";

const PROGRAM = join(PACKAGE_ROOT, "bin", "agent-launcher");
const SUBREAPER = join(PACKAGE_ROOT, "bin", "subreaper");
/** The number of prctl(2), which Perl does not know. Newer architectures share one. */
const PRCTL: Partial<Record<NodeJS.Architecture, number>> = { x64: 157, ia32: 172, arm: 172, s390x: 172, ppc64: 171 };
const GENERIC_PRCTL = 167;
/** A launcher that does not confirm a start within this time is considered hung. */
const START_TIMEOUT_MS: Millis = 10_000;
/** Longer than the interval of readiness tests, so that a standby node keeps it if its agents are programs. */
const IDLE_MS: Millis = 65_000;
/** Longer than the usual intervals of monitors, because each new scope has a new task limit. */
const SCOPED_IDLE_MS: Millis = 65 * 60_000;
/** Bounds the memory of the launchers. Further monitors and alerts share one scope, whose owner is not a valid id. */
const MAX_LAUNCHERS = 32;
const OVERFLOW_SCOPE: Scope = { kind: "monitor", owner: ".shared" };
/** The limits of `limitsLeftovers`: the programs whose output stays open after their exit, and the bytes from each. */
const MAX_LEFTOVERS = 16;
const MAX_LEFTOVER_BYTES = 16 * 1024 * 1024;

export interface LaunchRequest {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly input: string;
  /** The highest file descriptor whose output is captured: 2 or 3. */
  readonly descriptors: number;
  /**
   * Closes the output of the processes that the program leaves behind, if they are too many or print too much. A program
   * that runs again and again could otherwise use up the launcher's descriptors or time, and then no stop could run.
   */
  readonly limitsLeftovers?: boolean | undefined;
  /** Kills all descendants of the program as soon as it has exited, or the caller has. */
  readonly killsDescendants?: boolean | undefined;
  /** Without it, the program runs in the caller's unit. */
  readonly scope?: Scope | undefined;
  /** Bounds the wait for the scope. The caller enforces the timeout itself. */
  readonly timeoutMs: Millis;
}

export type ExitStatus = { readonly rc: number } | { readonly signal: NodeJS.Signals; readonly launcherDied?: true };

export interface LaunchEvents {
  /** Called when the process has started, as the leader of its own process group. */
  readonly started: (pid: number) => void;
  /** Called if the program could not be started; no other event follows. `code` is an errno name such as ENOENT. */
  readonly failed: (code: string) => void;
  readonly output: (descriptor: number, chunk: Buffer) => void;
  /** Follows all output of the process itself, unless the launcher has died. */
  readonly exited: (status: ExitStatus) => void;
  /** Called once all output of the process and its descendants has been delivered. */
  readonly closed: () => void;
}

/** Starts the program. All outcomes, including a failure to start, are reported through `events`. */
export function launch(request: LaunchRequest, events: LaunchEvents): void {
  const current = ensureLauncher(launcherScope(request), request.timeoutMs);
  if (current instanceof Error) events.failed(current.code ?? "EUNKNOWN");
  else current.start(request, events);
}

/** Returns the signal that ends the request's process group at once. A subreaper must live to kill its descendants. */
export function killSignal({ killsDescendants }: Pick<LaunchRequest, "killsDescendants">): NodeJS.Signals {
  return killsDescendants ? "SIGHUP" : "SIGKILL";
}

/** Returns the scope of the launcher that serves the request, or undefined for the main launcher. */
function launcherScope({ scope }: LaunchRequest): Scope | undefined {
  if (!scope || scope.kind === "resource" || !scopeMover()) return undefined;
  return launchers.has(scopePrefix(scope)) || launchers.size < MAX_LAUNCHERS ? scope : OVERFLOW_SCOPE;
}

function ensureLauncher(scope: Scope | undefined, timeoutMs: Millis): Launcher | NodeJS.ErrnoException {
  const key = scope ? scopePrefix(scope) : "main";
  const existing = launchers.get(key);
  if (existing) return existing;
  // Only the main launcher runs the operations that change a resource, so the others need no lock.
  const args = scope || lockFile === undefined ? [] : [lockFile];
  const child = trySpawn(() => spawn(PROGRAM, args, { detached: true, stdio: ["pipe", "pipe", "inherit"] }));
  if (child instanceof Error) return child;
  const mover = scopeMover();
  if (scope && mover && child.pid !== undefined) {
    child.stdin.cork();
    void mover.move(child.pid, scope, timeoutMs).then(() => child.stdin.uncork());
  }
  const launcher = new Launcher(child, key, scope ? SCOPED_IDLE_MS : IDLE_MS);
  launchers.set(key, launcher);
  return launcher;
}

/**
 * Sets the lock that successive launchers share. Call before the first launch. If the previous daemon was killed, its
 * agents get one second to clean up, and the lock makes new agents wait for them.
 */
export function setLauncherLockFile(file: string): void {
  lockFile = file;
}

const launchers = new Map<string, Launcher>();
let lockFile: string | undefined;

interface Run {
  readonly events: LaunchEvents;
  readonly limitsLeftovers: boolean;
  readonly signal: NodeJS.Signals;
  /** Moves the new process into a scope. If set, the launcher holds the process until this has resolved. */
  moveToScope?: (pid: number) => Promise<void>;
  /** The process group, while the agent runs. */
  group?: number;
  isClosed?: true;
  /** Set until the launcher reports whether the agent has started. */
  startTimer?: NodeJS.Timeout;
}

class Launcher {
  private readonly runs = new Map<number, Run>();
  /** The bytes that each run with `limitsLeftovers` has printed since its exit, oldest run first. */
  private readonly leftovers = new Map<number, number>();
  private lastId = 0;
  private runningCount = 0;
  private readonly frames = new FrameReader();
  private readonly idleTimer: NodeJS.Timeout;

  constructor(
    private readonly child: ChildProcessByStdio<Writable, Readable, null>,
    private readonly key: string,
    idleMs: Millis,
  ) {
    this.idleTimer = setTimeout(() => this.exitIfIdle(), idleMs).unref();
    this.child.on("error", ({ code = "EUNKNOWN" }: NodeJS.ErrnoException) => this.handleLauncherExit(code));
    this.child.on("exit", () => this.handleLauncherExit("ECHILD"));
    // The `exit` handler covers pipe errors.
    this.child.stdin.on("error", () => undefined);
    this.child.stdout.on("error", () => undefined);
    this.child.stdout.on("data", (chunk: Buffer) => this.handleData(chunk));
    this.child.unref();
    (this.child.stdin as Socket).unref();
  }

  start(
    {
      path,
      args,
      environment,
      input,
      descriptors,
      limitsLeftovers = false,
      killsDescendants,
      scope,
      timeoutMs,
    }: LaunchRequest,
    events: LaunchEvents,
  ): void {
    const id = ++this.lastId;
    const run: Run = { events, limitsLeftovers, signal: killSignal({ killsDescendants }) };
    const mover = scopeMover();
    if (mover && scope?.kind === "resource") run.moveToScope = (pid) => mover.move(pid, scope, timeoutMs);
    // Deferred, so that a daemon that was paused first reads the events that arrived in the meantime.
    const killLauncher = () => setImmediate(() => run.startTimer && this.child.kill("SIGKILL"));
    run.startTimer = setTimeout(killLauncher, START_TIMEOUT_MS).unref();
    this.runs.set(id, run);
    this.runningCount++;
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const hold = run.moveToScope ? 1 : 0;
    const subreaper = killsDescendants ? [SUBREAPER, PRCTL[process.arch] ?? GENERIC_PRCTL] : [];
    const [program, ...words] = [...subreaper, path, ...args];
    const reaps = killsDescendants ? 1 : 0;
    this.send([id, program ?? path, input, descriptors, hold, reaps, variables.length, ...variables, ...words]);
    this.keepAlive();
  }

  private send(fields: readonly (string | number)[]): void {
    this.child.stdin.write(frame(Buffer.concat(fields.map((field) => frame(Buffer.from(String(field)))))));
  }

  /** Keeps the event loop alive only while agents are running, and restarts the idle timer. */
  private keepAlive(): void {
    // The pipe alone is not enough: if the launcher dies, it can close before the exit is reported.
    for (const handle of [this.child, this.child.stdout as Socket]) {
      if (this.runningCount > 0) handle.ref();
      else handle.unref();
    }
    this.idleTimer.refresh();
  }

  /**
   * Ends the launcher once every run has exited and closed its output. A daemon that an agent has left behind may still
   * write to its pipes, and would get SIGPIPE.
   */
  private exitIfIdle(): void {
    if (this.runs.size > 0 || launchers.get(this.key) !== this) return;
    launchers.delete(this.key);
    this.child.stdin.end();
  }

  private handleData(chunk: Buffer): void {
    this.frames.push(chunk);
    for (let event = this.frames.next(); event; event = this.frames.next())
      this.handleEvent(event.readUInt32BE(0), event.toString("latin1", 4, 5), event.subarray(5));
    this.keepAlive();
  }

  /**
   * Passes an event from the launcher to its run. `type` is p (started), f (failed), x (exited), c (output closed), or
   * the descriptor that `content` came from.
   */
  private handleEvent(id: number, type: string, content: Buffer): void {
    const run = this.runs.get(id);
    if (!run) return;
    const { events } = run;
    clearTimeout(run.startTimer);
    delete run.startTimer;
    switch (type) {
      case "p":
        run.group = content.readUInt32BE(0);
        if (run.moveToScope) void run.moveToScope(run.group).then(() => this.release(id));
        else events.started(run.group);
        return;
      case "f":
        this.runningCount--;
        this.runs.delete(id);
        events.failed(getSystemErrorName(-content.readUInt32BE(0)));
        return;
      case "x":
        this.runningCount--;
        delete run.group;
        if (run.isClosed) this.runs.delete(id);
        else if (run.limitsLeftovers) this.addLeftover(id);
        events.exited(decodeWaitStatus(content.readUInt32BE(0)));
        return;
      case "c":
        run.isClosed = true;
        this.leftovers.delete(id);
        if (run.group === undefined) this.runs.delete(id);
        events.closed();
        return;
      default:
        events.output(Number(type), content);
        this.countLeftoverOutput(id, content.length);
    }
  }

  /**
   * Lets a held process run its agent. The agent's timeout begins only now. A process that was killed while it was held
   * has never started.
   */
  private release(id: number): void {
    this.send([id, "release"]);
    const run = this.runs.get(id);
    if (run?.group !== undefined) run.events.started(run.group);
  }

  private addLeftover(id: number): void {
    const [oldest] = this.leftovers.keys();
    if (oldest !== undefined && this.leftovers.size >= MAX_LEFTOVERS) this.closeOutput(oldest);
    this.leftovers.set(id, 0);
  }

  private countLeftoverOutput(id: number, bytes: number): void {
    const earlierBytes = this.leftovers.get(id);
    if (earlierBytes === undefined) return;
    if (earlierBytes + bytes > MAX_LEFTOVER_BYTES) this.closeOutput(id);
    else this.leftovers.set(id, earlierBytes + bytes);
  }

  private closeOutput(id: number): void {
    this.leftovers.delete(id);
    this.send([id]);
  }

  private handleLauncherExit(code: string): void {
    if (launchers.get(this.key) === this) launchers.delete(this.key);
    const lostRuns = [...this.runs.values()];
    this.runs.clear();
    for (const { events, group, startTimer, signal } of lostRuns) {
      clearTimeout(startTimer);
      if (startTimer) events.failed(code);
      else if (group !== undefined) {
        sendSignal(-group, signal);
        events.exited({ signal: "SIGKILL", launcherDied: true });
      }
      events.closed();
    }
  }
}

/** Decodes a wait(2) status. */
function decodeWaitStatus(status: number): ExitStatus {
  const signalNumber = status & 0x7f;
  if (signalNumber === 0) return { rc: (status >> 8) & 0xff };
  const [signal = "SIGKILL"] = Object.entries(constants.signals).find(([, each]) => each === signalNumber) ?? [];
  return { signal: signal as NodeJS.Signals };
}
