/** A child process that runs one command at a time, without a terminal. It saves the start of Node.js for each. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import type { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { CommandRequest, SleepRequest } from "./command-runner-process.js";
import { END_OF_OUTPUT } from "./commands.js";

const CHILD_SCRIPT = fileURLToPath(new URL("./command-runner-process.js", import.meta.url));
/** Only detects hangs: on an overloaded machine, a command may wait a minute for the CPU. */
const TIMEOUT_MS = 300_000;
const STOP_DELAY_MS = 2000;

/** By socket, what replaces a sleep of `crm`. Each returns the milliseconds that have passed. */
export const simulatedSleeps = new Map<string, (ms: number) => Promise<number>>();

export interface ToolResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number | null;
}

export class CommandProcess {
  private readonly child: ChildProcess;
  private readonly streams: readonly [Socket, Socket];
  private onExit: (exitCode: number | null) => void = () => undefined;

  constructor(cwd: string, env: NodeJS.ProcessEnv) {
    this.child = fork(CHILD_SCRIPT, [], { cwd, env, stdio: ["ignore", "pipe", "pipe", "ipc"], execArgv: [] });
    this.streams = [this.child.stdout as Socket, this.child.stderr as Socket];
    for (const stream of this.streams) stream.setEncoding("utf8");
    this.child.on("message", (message: number | SleepRequest) =>
      typeof message === "number" ? this.onExit(message) : this.sleep(message),
    );
    this.child.once("exit", () => this.onExit(null));
    // An idle process does not keep the test running. During a command, its timeout does.
    for (const handle of [this.child, this.child.channel, ...this.streams]) handle?.unref();
  }

  /**
   * Runs one command. A null exit code means that the command was killed or crashed, and that this process is unusable.
   * A command that never exits is killed shortly after `stopWhen` returns true for its output.
   */
  async run(request: CommandRequest, stopWhen?: (output: string) => boolean): Promise<ToolResult> {
    const outputs = Promise.all([readToEnd(this.streams[0]), readToEnd(this.streams[1])]);
    const exited = new Promise<number | null>((resolve) => {
      this.onExit = resolve;
    });
    this.child.send(request);
    const kill = () => this.child.kill("SIGKILL");
    const timer = setInterval(kill, TIMEOUT_MS);
    let output = "";
    let stopTimer: NodeJS.Timeout | undefined;
    const onOutput = (chunk: string) => {
      output += chunk;
      if (stopWhen?.(output)) stopTimer ??= setTimeout(kill, STOP_DELAY_MS);
    };
    for (const stream of this.streams) stream.on("data", onOutput);
    onOutput("");
    const [exitCode, [stdout, stderr]] = await Promise.all([exited, outputs]);
    clearInterval(timer);
    clearTimeout(stopTimer);
    for (const stream of this.streams) stream.off("data", onOutput);
    return { stdout, stderr, exitCode };
  }

  private async sleep({ socket, ms }: SleepRequest): Promise<void> {
    const elapsedMs = await (simulatedSleeps.get(socket)?.(ms) ?? delay(ms, ms));
    // The command may have been killed meanwhile.
    this.child.send(elapsedMs, () => undefined);
  }

  /** Like Ctrl-C. */
  interrupt(): void {
    this.child.kill("SIGINT");
  }

  /** Waits for the end of the process, so that its CPU time counts as the test's. */
  async close(): Promise<void> {
    this.child.ref();
    if (this.child.kill("SIGKILL")) await once(this.child, "exit");
  }
}

async function readToEnd(stream: Readable): Promise<string> {
  let text = "";
  return new Promise((resolve) => {
    const finish = () => {
      stream.off("data", read);
      stream.off("close", finish);
      resolve(text.replace(END_OF_OUTPUT, ""));
    };
    const read = (chunk: string) => {
      text += chunk;
      if (text.endsWith(END_OF_OUTPUT)) finish();
    };
    stream.on("data", read);
    stream.once("close", finish);
  });
}
