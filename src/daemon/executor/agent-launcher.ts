/**
 * The process that starts agents (bin/agent-launcher, which says why there is one): asked to start them, and heard about what comes of them.
 *
 * It is started with the first agent. Should it end, those that it started are lost to us: their groups are killed, so that nothing goes on
 * unseen, and the next agent gets another launcher.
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
/** Nothing that it does takes so long. */
const HANGS_MS: Millis = 10_000;

export interface Launch {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly input: string;
  /** It may write on 1 to this: 2, or 3. */
  readonly descriptors: number;
  readonly user?: { readonly uid: number; readonly gid: number };
}

export type ProgramEnd = { readonly rc: number } | { readonly signal: NodeJS.Signals; readonly launcherDied?: true };

export interface LaunchNews {
  /** The process leads a group of its own. */
  readonly started: (pid: number) => void;
  /** The last that is told of it. `code`: as of ENOENT. */
  readonly failed: (code: string) => void;
  readonly wrote: (descriptor: number, piece: Buffer) => void;
  readonly ended: (end: ProgramEnd) => void;
  /** All that it and those that it left behind have written has been told. */
  readonly closed: () => void;
}

export function launch(request: Launch, news: LaunchNews): void {
  const current = ensureLauncher();
  if (current instanceof Error) news.failed(current.code ?? "EUNKNOWN");
  else current.start(request, news);
}

export interface WatchNews {
  /** That process has ended. */
  readonly ended: () => void;
  /** Nothing will be told of it. */
  readonly failed: () => void;
}

/** Whoever has started it. What is returned ends the watch. */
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
 * To be said before the first agent: all wait for those of the last process that has named this file. Killed, it has left them a second to tidy up.
 */
export function followEarlierAgents(file: string): void {
  turnFile = file;
}

let launcher: Launcher | undefined;
let turnFile: string | undefined;

interface Run {
  readonly news: LaunchNews;
  /** While it runs. */
  group?: number;
  isClosed?: true;
  /** Until it is told whether it runs. */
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
    // Its end is told by `exit`.
    this.child.stdin.on("error", () => undefined);
    this.child.stdout.on("error", () => undefined);
    this.child.stdout.on("data", (piece: Buffer) => this.hear(piece));
    this.child.unref();
    (this.child.stdin as Socket).unref();
  }

  start({ path, args, environment, input, descriptors, user }: Launch, news: LaunchNews): void {
    const number = ++this.last;
    const run: Run = { news };
    // After the events that are due: a daemon that was frozen itself hears first what it was told meanwhile.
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

  /** A process that has nothing else to wait for waits for its agents, and not for the launcher. */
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

/** Does nothing where nobody of the group is left. */
export function signalGroup(group: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-group, signal);
  } catch {
    // Nobody is.
  }
}

/** Of a status as wait(2) has it. */
function endOf(status: number): ProgramEnd {
  const number = status & 0x7f;
  if (number === 0) return { rc: (status >> 8) & 0xff };
  const [signal = "SIGKILL"] = Object.entries(constants.signals).find(([, each]) => each === number) ?? [];
  return { signal: signal as NodeJS.Signals };
}
