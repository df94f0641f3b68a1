/** A long-running `nft --interactive` that executes one line, and so one transaction, at a time. */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import type { Readable, Writable } from "node:stream";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { trySpawn } from "../../agents/try-spawn.js";
import type { Millis } from "../../core/model/duration.js";
import { PRIORITY } from "../system/priority.js";

/** nft must die with the daemon even if it is stopped, because nobody else can remove the tables that it owns. */
const SCRIPT = `chrt --rr --pid ${PRIORITY} $$ 2>/dev/null
command -v nft >/dev/null || { echo "nft is not installed"; exit 1; }
exec setpriv --pdeathsig KILL nft --interactive 2>&1`;

const ENVIRONMENT = {
  PATH: SEARCH_PATH,
  LC_ALL: "C",
  // Keeps nft from reading and writing a history file.
  HOME: "/nonexistent",
  // nft rebuilds its cache for every line. Keeping the freed memory (mallopt(3)) saves two thirds of its CPU time.
  MALLOC_TRIM_THRESHOLD_: String(64 << 20),
  MALLOC_MMAP_THRESHOLD_: String(16 << 20),
};

/** nft prints nothing on success, so each line is followed by a command with a known output. */
const MARKER_COMMAND = "describe ip ttl";
const MARKER = /payload expression[^\n]*bits/;

export class NftProcess {
  readonly id = randomBytes(4).toString("hex");
  /** nft keeps all its input in memory, as the history of its line editor. */
  bytesSent = 0;
  private readonly child: ChildProcessByStdio<Writable, Readable, null> | undefined;
  private output = "";
  private failure: string | undefined;
  private complete: ((error: string | undefined) => void) | undefined;
  private timer: NodeJS.Timeout | undefined;

  /** `onFailure` is called once, and never synchronously, if the process cannot start, exits or hangs. */
  constructor(private readonly onFailure: (reason: string) => void) {
    const child = trySpawn(() => spawn("sh", ["-c", SCRIPT], { stdio: ["pipe", "pipe", "ignore"], env: ENVIRONMENT }));
    if (child instanceof Error) {
      queueMicrotask(() => this.fail(`cannot run nft: ${child.message}`));
      return;
    }
    this.child = child;
    child.on("error", (error) => this.fail(`cannot run nft: ${error.message}`));
    child.on("close", (code, signal) => this.fail(firstLine(this.output) ?? `nft exited (${signal ?? code})`));
    child.stdin.on("error", () => undefined);
    child.stdout.setEncoding("utf8").on("data", (text: string) => this.receive(text));
  }

  /** Resolves with the error, or undefined on success. After `timeoutMs` the process is killed. Calls must not overlap. */
  run(commands: readonly string[], timeoutMs: Millis): Promise<string | undefined> {
    if (this.failure !== undefined) return Promise.resolve(this.failure);
    return new Promise((resolve) => {
      this.complete = resolve;
      this.armTimeout(timeoutMs);
      const lines = `${commands.join("; ")}\n${MARKER_COMMAND}\n`;
      this.bytesSent += lines.length;
      this.child?.stdin.write(lines);
    });
  }

  /** Does not call `onFailure`. */
  kill(): void {
    this.failure ??= "nft was stopped";
    this.child?.kill("SIGKILL");
    this.finish(this.failure);
  }

  /** A timer that fires late shows that the daemon was stalled, so nft may not have had its time either. */
  private armTimeout(timeoutMs: Millis): void {
    const armedAt = performance.now();
    this.timer = setTimeout(() => {
      if (performance.now() - armedAt > 1.25 * timeoutMs) this.armTimeout(timeoutMs);
      else this.fail(`nft did not respond within ${timeoutMs} ms`);
    }, timeoutMs);
  }

  private receive(text: string): void {
    this.output += text;
    const marker = MARKER.exec(this.output);
    if (!marker) return;
    const error = /Error: (.*)/.exec(this.output.slice(0, marker.index))?.[1];
    this.output = "";
    this.finish(error);
  }

  private finish(error: string | undefined): void {
    clearTimeout(this.timer);
    this.complete?.(error);
    this.complete = undefined;
  }

  private fail(reason: string): void {
    if (this.failure !== undefined) return;
    this.failure = reason;
    this.kill();
    this.onFailure(reason);
  }
}

function firstLine(text: string): string | undefined {
  return /\S.*/.exec(text)?.[0];
}
