/** Runs many commands quickly in one child process, with its own working and home directory and without a terminal. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CommandProcess, type ToolResult } from "./command-process.js";

export class CommandRunner {
  private constructor(
    readonly folder: string,
    private readonly child: CommandProcess,
  ) {}

  /** Pass `folder` to continue in the directory of a runner that was killed. */
  static async start(socket: string, folder?: string): Promise<CommandRunner> {
    folder ??= await mkdtemp(join(tmpdir(), "quorate-runner-"));
    const programVariables = {
      PATH: `${join(folder, "bin")}:${process.env.PATH}`,
      VISUAL: "true",
      CIB_shadow_dir: join(folder, ".cib"),
      XDG_CONFIG_HOME: join(folder, ".config"),
      XDG_STATE_HOME: join(folder, ".local", "state"),
    };
    const env = { ...process.env, ...programVariables, QUORATE_SOCKET: socket, HOME: folder, TZ: "UTC", NO_COLOR: "1" };
    return new CommandRunner(folder, new CommandProcess(folder, env));
  }

  /** See `CommandProcess.run`. */
  run(tool: string, argv: readonly string[], stopWhen?: (output: string) => boolean): Promise<ToolResult> {
    return this.child.run({ tool, argv }, stopWhen);
  }

  interrupt(): void {
    this.child.interrupt();
  }

  async close(): Promise<void> {
    await this.child.close();
    await rm(this.folder, { recursive: true, force: true });
  }
}
