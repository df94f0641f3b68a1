/**
 * Client of bin/agent-launcher, the helper process that spawns agents and reports their output and exit status.
 *
 * The launcher starts with the first agent. If it dies, the process groups of its agents are killed so that none runs
 * unobserved, and the next agent gets a new launcher.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { constants } from "node:os";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { getSystemErrorName } from "node:util";
import { PACKAGE } from "../../agents/agent-files.js";
import { trySpawn } from "../../agents/try-spawn.js";
import type { Millis } from "../../core/model/duration.js";
import { FrameReader, frame } from "../../wire/framing.js";

const PROGRAM = join(PACKAGE, "bin", "agent-launcher");
/** A launcher that does not confirm a start within this time is considered hung. */
const HANGS_MS: Millis = 10_000;

export interface Launch {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly input: string;
  /** The highest file descriptor whose output is captured: 2 or 3. */
  readonly descriptors: number;
  readonly user?: { readonly uid: number; readonly gid: number };
}

export type ProgramEnd = { readonly rc: number } | { readonly signal: NodeJS.Signals; readonly launcherDied?: true };

export interface LaunchNews {
  /** The process is the leader of its own process group. */
  readonly started: (pid: number) => void;
  /** The program could not be started; no other event follows. `code` is an errno name such as ENOENT. */
  readonly failed: (code: string) => void;
  readonly wrote: (descriptor: number, piece: Buffer) => void;
  readonly ended: (end: ProgramEnd) => void;
  /** All output of the process and its descendants has been delivered. */
  readonly closed: () => void;
}

export function launch(request: Launch, news: LaunchNews): void {
  const current = ensureLauncher();
  if (current instanceof Error) news.failed(current.code ?? "EUNKNOWN");
  else current.start(request, news);
}

export interface WatchNews {
  readonly ended: () => void;
  /** The process cannot be watched, so its exit will not be reported. */
  readonly failed: () => void;
}

/** Watches any process for its exit. Returns a function that cancels the watch. */
export function watchProcess(pid: number, news: WatchNews): () => void {
  const current = ensureLauncher();
  if (current instanceof Launcher) return current.watch(pid, news);
  const failure = setImmediate(news.failed);
  return () => clearImmediate(failure);
}

function ensureLauncher(): Launcher | NodeJS.ErrnoException {
  if (launcher) return launcher;
  const args = turnFile === undefined ? [] : [turnFile];
  const child = trySpawn(() => spawn(PROGRAM, args, { detached: true, stdio: ["pipe", "pipe", "inherit"] }));
  if (child instanceof Error) return child;
  launcher = new Launcher(child);
  return launcher;
}

/**
 * Call before the first launch. New agents then wait for the agents of the previous process that used this lock file,
 * which get one second to clean up after that process is killed.
 */
export function followEarlierAgents(file: string): void {
  turnFile = file;
}

let launcher: Launcher | undefined;
let turnFile: string | undefined;

interface Run {
  readonly news: LaunchNews;
  /** The process group, while the agent runs. */
  group?: number;
  isClosed?: true;
  /** Runs until the launcher reports whether the agent has started. */
  patience?: NodeJS.Timeout;
}

class Launcher {
  private readonly runs = new Map<number, Run>();
  private readonly watches = new Map<number, WatchNews>();
  private last = 0;
  private underWay = 0;
  private readonly frames = new FrameReader();

  constructor(private readonly child: ChildProcessByStdio<Writable, Readable, null>) {
    this.child.on("error", ({ code = "EUNKNOWN" }: NodeJS.ErrnoException) => this.lose(code));
    this.child.on("exit", () => this.lose("ECHILD"));
    // The `exit` handler covers pipe errors.
    this.child.stdin.on("error", () => undefined);
    this.child.stdout.on("error", () => undefined);
    this.child.stdout.on("data", (piece: Buffer) => this.hear(piece));
    this.child.unref();
    (this.child.stdin as Socket).unref();
  }

  start({ path, args, environment, input, descriptors, user }: Launch, news: LaunchNews): void {
    const number = ++this.last;
    const run: Run = { news };
    // Deferred, so that a daemon that was paused first reads the events that arrived in the meantime.
    const loseIt = () => setImmediate(() => run.patience && this.child.kill("SIGKILL"));
    run.patience = setTimeout(loseIt, HANGS_MS).unref();
    this.runs.set(number, run);
    this.underWay++;
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const who = user ? [user.uid, user.gid] : ["", ""];
    this.ask([number, path, input, descriptors, ...who, variables.length, ...variables, ...args]);
    this.keepAlive();
  }

  watch(pid: number, news: WatchNews): () => void {
    const number = ++this.last;
    this.watches.set(number, news);
    this.ask([number, "", pid]);
    return () => {
      if (this.watches.delete(number)) this.ask([number, "", ""]);
    };
  }

  private ask(words: readonly (string | number)[]): void {
    this.child.stdin.write(frame(Buffer.concat(words.map((word) => frame(Buffer.from(String(word)))))));
  }

  /** The launcher keeps the event loop alive only while agents are running. */
  private keepAlive(): void {
    const stdout = this.child.stdout as Socket;
    if (this.underWay > 0) stdout.ref();
    else stdout.unref();
  }

  private hear(piece: Buffer): void {
    this.frames.push(piece);
    for (let heard = this.frames.next(); heard; heard = this.frames.next())
      this.take(heard.readUInt32BE(0), heard.toString("latin1", 4, 5), heard.subarray(5));
    this.keepAlive();
  }

  private take(number: number, letter: string, content: Buffer): void {
    const watch = this.watches.get(number);
    if (watch) {
      this.watches.delete(number);
      if (letter === "x") watch.ended();
      else watch.failed();
      return;
    }
    const run = this.runs.get(number);
    if (!run) return;
    const { news } = run;
    clearTimeout(run.patience);
    delete run.patience;
    switch (letter) {
      case "p":
        run.group = content.readUInt32BE(0);
        news.started(run.group);
        return;
      case "f":
        this.underWay--;
        this.runs.delete(number);
        news.failed(getSystemErrorName(-content.readUInt32BE(0)));
        return;
      case "x":
        this.underWay--;
        delete run.group;
        if (run.isClosed) this.runs.delete(number);
        news.ended(endOf(content.readUInt32BE(0)));
        return;
      case "c":
        run.isClosed = true;
        if (run.group === undefined) this.runs.delete(number);
        news.closed();
        return;
      default:
        news.wrote(Number(letter), content);
    }
  }

  private lose(code: string): void {
    if (launcher === this) launcher = undefined;
    const unwatched = [...this.watches.values()];
    this.watches.clear();
    for (const { failed } of unwatched) failed();
    const lost = [...this.runs.values()];
    this.runs.clear();
    for (const { news, group, patience } of lost) {
      clearTimeout(patience);
      if (patience) news.failed(code);
      else if (group !== undefined) {
        signalGroup(group, "SIGKILL");
        news.ended({ signal: "SIGKILL", launcherDied: true });
      }
      news.closed();
    }
  }
}

/** Signals a process group. Does nothing if the group is empty. */
export function signalGroup(group: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-group, signal);
  } catch {
    // The group has no members left.
  }
}

/** Decodes a wait(2) status. */
function endOf(status: number): ProgramEnd {
  const number = status & 0x7f;
  if (number === 0) return { rc: (status >> 8) & 0xff };
  const [signal = "SIGKILL"] = Object.entries(constants.signals).find(([, each]) => each === number) ?? [];
  return { signal: signal as NodeJS.Signals };
}
