/**
 * Repeats the commands of `server_states` as soon as somebody reloads or restarts HAProxy's unit.
 *
 * The master closes its connections when it reloads. A new connection waits in the backlog until the new worker runs,
 * so the commands reach that worker at once, instead of at the next monitor. From version 3.1 on, the master answers
 * while that worker is still loading, so the commands are sent again when it has finished.
 */
import { connect, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../../core/model/duration.js";
import { RELOAD_MS } from "../control.js";
import { isReloading } from "./reload-progress.js";

const RETRY_MS: Millis = 5;
const LOAD_POLL_MS: Millis = 20;
/** Bounds the work for a master that is gone. Each monitor renews the attempts. */
const MAX_ATTEMPTS = 2000;

export class ReloadWatch {
  private path = "";
  private commands: readonly string[] = [];
  private attempts = 0;
  private socket: Socket | undefined;

  /** Sets the commands for the master socket at `path`. An empty list ends the watch. */
  update(path: string, commands: readonly string[]): void {
    this.path = path;
    this.commands = commands;
    this.attempts = 0;
    if (commands.length === 0) this.close();
    else if (!this.socket) this.open([]);
  }

  close(): void {
    this.socket?.destroy();
    this.socket = undefined;
  }

  private open(commands: readonly string[]): void {
    const socket = connect({ path: this.path }).unref().resume();
    this.socket = socket;
    socket.on("error", () => undefined);
    socket.on("close", () => setTimeout(() => this.reopen(socket), RETRY_MS).unref());
    if (commands.length > 0) socket.once("data", () => void this.repeatAfterLoad(socket).catch(() => undefined));
    // `prompt` keeps the connection open.
    socket.write(["prompt", ...commands, ""].join("\n"));
  }

  private async repeatAfterLoad(socket: Socket): Promise<void> {
    const { signal } = new AbortController();
    const deadline = performance.now() + RELOAD_MS;
    const isCurrent = () => this.socket === socket && !socket.destroyed;
    while (
      isCurrent() &&
      performance.now() < deadline &&
      (await isReloading({ kind: "master", path: this.path }, signal))
    )
      await delay(LOAD_POLL_MS, undefined, { ref: false });
    if (isCurrent()) socket.write([...this.commands, ""].join("\n"));
  }

  private reopen(closed: Socket): void {
    if (this.socket !== closed) return;
    this.socket = undefined;
    if (++this.attempts <= MAX_ATTEMPTS) this.open(this.commands);
  }
}
