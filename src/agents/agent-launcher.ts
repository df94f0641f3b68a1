/**
 * Client of bin/agent-launcher, the helper process that spawns agents and reports their output and exit status.
 *
 * The launcher starts with the first agent, and exits when idle. If it dies, the process groups of its agents are killed so that none runs
 * unobserved, and the next agent gets a new launcher.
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
import { trySpawn } from "./try-spawn.js";

const PROGRAM = join(PACKAGE_ROOT, "bin", "agent-launcher");
/** A launcher that does not confirm a start within this time is considered hung. */
const START_TIMEOUT_MS: Millis = 10_000;
/** Longer than the interval of readiness checks, so that a standby node keeps it if its agents are programs. */
const IDLE_MS: Millis = 65_000;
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
}

export type ExitStatus = { readonly rc: number } | { readonly signal: NodeJS.Signals; readonly launcherDied?: true };

export interface LaunchEvents {
  /** The process is the leader of its own process group. */
  readonly started: (pid: number) => void;
  /** The program could not be started; no other event follows. `code` is an errno name such as ENOENT. */
  readonly failed: (code: string) => void;
  readonly output: (descriptor: number, chunk: Buffer) => void;
  /** Follows all output of the process itself, unless the launcher has died. */
  readonly exited: (status: ExitStatus) => void;
  /** All output of the process and its descendants has been delivered. */
  readonly closed: () => void;
}

/** Starts the program. All outcomes, including a failure to start, are reported through `events`. */
export function launch(request: LaunchRequest, events: LaunchEvents): void {
  const current = ensureLauncher();
  if (current instanceof Error) events.failed(current.code ?? "EUNKNOWN");
  else current.start(request, events);
}

function ensureLauncher(): Launcher | NodeJS.ErrnoException {
  if (launcher) return launcher;
  const args = lockFile === undefined ? [] : [lockFile];
  const child = trySpawn(() => spawn(PROGRAM, args, { detached: true, stdio: ["pipe", "pipe", "inherit"] }));
  if (child instanceof Error) return child;
  launcher = new Launcher(child);
  return launcher;
}

/**
 * Sets the lock that successive launchers share. Call before the first launch. If the previous daemon was killed, its
 * agents get one second to clean up, and the lock makes new agents wait for them.
 */
export function setLauncherLockFile(file: string): void {
  lockFile = file;
}

let launcher: Launcher | undefined;
let lockFile: string | undefined;

interface Run {
  readonly events: LaunchEvents;
  readonly limitsLeftovers: boolean;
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
  private readonly idleTimer = setTimeout(() => this.exitIfIdle(), IDLE_MS).unref();

  constructor(private readonly child: ChildProcessByStdio<Writable, Readable, null>) {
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
    { path, args, environment, input, descriptors, limitsLeftovers = false }: LaunchRequest,
    events: LaunchEvents,
  ): void {
    const id = ++this.lastId;
    const run: Run = { events, limitsLeftovers };
    // Deferred, so that a daemon that was paused first reads the events that arrived in the meantime.
    const killLauncher = () => setImmediate(() => run.startTimer && this.child.kill("SIGKILL"));
    run.startTimer = setTimeout(killLauncher, START_TIMEOUT_MS).unref();
    this.runs.set(id, run);
    this.runningCount++;
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    this.send([id, path, input, descriptors, variables.length, ...variables, ...args]);
    this.keepAlive();
  }

  private send(fields: readonly (string | number)[]): void {
    this.child.stdin.write(frame(Buffer.concat(fields.map((field) => frame(Buffer.from(String(field)))))));
  }

  /** The launcher keeps the event loop alive only while agents are running. */
  private keepAlive(): void {
    const stdout = this.child.stdout as Socket;
    if (this.runningCount > 0) stdout.ref();
    else stdout.unref();
    this.idleTimer.refresh();
  }

  /** A daemon that an agent has left behind may still write to its pipes, and would get SIGPIPE. */
  private exitIfIdle(): void {
    if (this.runs.size > 0 || launcher !== this) return;
    launcher = undefined;
    this.child.stdin.end();
  }

  private handleData(chunk: Buffer): void {
    this.frames.push(chunk);
    for (let event = this.frames.next(); event; event = this.frames.next())
      this.handleEvent(event.readUInt32BE(0), event.toString("latin1", 4, 5), event.subarray(5));
    this.keepAlive();
  }

  /** `type` is p (started), f (failed), x (exited), c (output closed), or the descriptor that `content` came from. */
  private handleEvent(id: number, type: string, content: Buffer): void {
    const run = this.runs.get(id);
    if (!run) return;
    const { events } = run;
    clearTimeout(run.startTimer);
    delete run.startTimer;
    switch (type) {
      case "p":
        run.group = content.readUInt32BE(0);
        events.started(run.group);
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
    if (launcher === this) launcher = undefined;
    const lostRuns = [...this.runs.values()];
    this.runs.clear();
    for (const { events, group, startTimer } of lostRuns) {
      clearTimeout(startTimer);
      if (startTimer) events.failed(code);
      else if (group !== undefined) {
        sendSignal(-group, "SIGKILL");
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
