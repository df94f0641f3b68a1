/** Runs many commands quickly in one child process, with its own working and home directory and without a terminal. */
import { type ChildProcess, fork } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { END_OF_OUTPUT } from "./command-runner-process.js";
import type { ToolResult } from "./run-tool.js";

const CHILD_SCRIPT = fileURLToPath(new URL("./command-runner-process.js", import.meta.url));
const TIMEOUT_MS = 60_000;
const STOP_DELAY_MS = 2000;

export class CommandRunner {
  private onExit: (exitCode: number | null) => void = () => undefined;

  private constructor(
    readonly folder: string,
    private readonly child: ChildProcess,
  ) {
    child.on("message", (exitCode: number) => this.onExit(exitCode));
    child.once("exit", () => this.onExit(null));
  }

  /** Pass `folder` to continue in the directory of a runner that was killed. */
  static async start(socket: string, folder?: string): Promise<CommandRunner> {
    folder ??= await mkdtemp(join(tmpdir(), "quorate-runner-"));
    const programVariables = {
      PATH: `${join(folder, "bin")}:${process.env.PATH}`,
      VISUAL: "true",
      CIB_shadow_dir: join(folder, ".cib"),
    };
    const env = { ...process.env, ...programVariables, QUORATE_SOCKET: socket, HOME: folder, TZ: "UTC", NO_COLOR: "1" };
    const child = fork(CHILD_SCRIPT, [], { cwd: folder, env, stdio: ["ignore", "pipe", "pipe", "ipc"], execArgv: [] });
    return new CommandRunner(folder, child);
  }

  /**
   * Runs one command. A null exit code means that the command was killed or crashed, and that this runner is unusable.
   * A command that never exits is killed shortly after `stopWhen` returns true for its output.
   */
  async run(tool: string, argv: readonly string[], stopWhen?: (output: string) => boolean): Promise<ToolResult> {
    const { stdout, stderr } = this.child as { stdout: Readable; stderr: Readable };
    const outputs = Promise.all([readToEnd(stdout), readToEnd(stderr)]);
    const exited = new Promise<number | null>((resolve) => {
      this.onExit = resolve;
    });
    this.child.send({ tool, argv });
    const kill = () => this.child.kill("SIGKILL");
    const timer = setTimeout(kill, TIMEOUT_MS);
    let output = "";
    let stopTimer: NodeJS.Timeout | undefined;
    const onOutput = (chunk: Buffer | string) => {
      output += chunk;
      if (stopWhen?.(output)) stopTimer ??= setTimeout(kill, STOP_DELAY_MS);
    };
    for (const stream of [stdout, stderr]) stream.on("data", onOutput);
    onOutput("");
    const exitCode = await exited;
    clearTimeout(timer);
    clearTimeout(stopTimer);
    for (const stream of [stdout, stderr]) stream.off("data", onOutput);
    const [out, err] = await outputs;
    return { stdout: out, stderr: err, exitCode };
  }

  async close(): Promise<void> {
    this.child.kill();
    await rm(this.folder, { recursive: true, force: true });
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
    const read = (chunk: Buffer) => {
      text += chunk;
      if (text.endsWith(END_OF_OUTPUT)) finish();
    };
    stream.on("data", read);
    stream.once("close", finish);
  });
}
