/** A real terminal for the live screen, provided by a private tmux server. */
import { execFileSync, spawnSync } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { LabError } from "./command.js";
import { monotonicMs } from "./monotonic.js";

const TIMEOUT_MS = 60_000;

export function tmuxMissing(): string | undefined {
  return spawnSync("tmux", ["-V"]).status === 0 ? undefined : "needs tmux";
}

export class Tmux {
  /** Opens an 80x24 terminal and types a command into its shell, which prints `ended CODE` afterwards. */
  constructor(
    private readonly socket: string,
    command: string,
  ) {
    this.run("-f", "/dev/null", "new-session", "-d", "-x", "80", "-y", "24", "sh");
    this.press(`export LC_ALL=C.UTF-8 TERM=tmux-256color; unset NO_COLOR; ${command}; echo ended $?`, "Enter");
  }

  run(...args: readonly string[]): string {
    return execFileSync("tmux", ["-u", "-S", this.socket, ...args], { encoding: "utf8" });
  }

  press(...keys: readonly string[]): void {
    this.run("send-keys", ...keys);
  }

  resize(columns: number, rows: number): void {
    this.run("resize-window", "-x", String(columns), "-y", String(rows));
  }

  /** Returns the screen with SGR sequences for its colours. */
  captureStyled(): string {
    return this.run("capture-pane", "-p", "-e", "-N");
  }

  /** Waits until the screen matches `expected` and returns its text. Throws LabError on timeout. */
  async waitFor(expected: RegExp): Promise<string> {
    for (const deadline = monotonicMs() + TIMEOUT_MS; ; await delay(100)) {
      const screen = this.run("capture-pane", "-p").replaceAll("\u00a0", " ");
      if (expected.test(screen)) return screen;
      if (monotonicMs() > deadline) throw new LabError(`timed out waiting for ${expected}\n${screen}`);
    }
  }

  close(): void {
    spawnSync("tmux", ["-S", this.socket, "kill-server"]);
  }
}
