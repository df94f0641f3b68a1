/**
 * Manages the helper process that executes the cluster tools that agents call, such as crm_attribute
 * (cli/tools/tool-server.ts). The helper is an ordinary client of the daemon's socket.
 *
 * Most agents never call a tool, so the helper is socket-activated: the daemon listens, starts the helper if it is not
 * running, and passes each connection to it. The helper exits with the daemon, or a minute after its last call.
 */
import { type ChildProcess, fork } from "node:child_process";
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { PACKAGE_ROOT } from "../../agents/agent-files.js";
import type { Millis } from "../../core/model/duration.js";
import type { WorkerLogger } from "../log.js";

const IDLE_MS: Millis = 60_000;

export class ToolProcess {
  readonly path: string;
  private server: Server | undefined;
  private helper: ChildProcess | undefined;
  /** Connections that have not reached the helper yet. */
  private readonly inTransit = new Set<Socket>();
  private idleTimer: NodeJS.Timeout | undefined;
  private lastError: string | undefined;

  /**
   * `socket` is the daemon's socket. `directory` is created with mode 700, because the helper acts as the daemon's
   * user.
   */
  constructor(
    private readonly directory: string,
    private readonly socket: string,
    private readonly logger: WorkerLogger,
  ) {
    this.path = join(directory, "socket");
  }

  /** Starts listening, unless it does already. Never throws: without the socket, each tool runs as its own process. */
  ensureListening(): void {
    if (this.server?.listening && existsSync(this.path)) return;
    this.server?.close();
    try {
      rmSync(this.directory, { recursive: true, force: true });
      mkdirSync(this.directory, { mode: 0o700 });
      this.server = createServer({ pauseOnConnect: true }, (connection) => this.passToHelper(connection));
      this.server.on("error", (error) => this.warn(error)).listen(this.path);
    } catch (error) {
      this.warn(error as Error);
    }
  }

  close(): void {
    this.server?.close();
    clearTimeout(this.idleTimer);
    this.helper?.kill();
  }

  private passToHelper(connection: Socket): void {
    this.inTransit.add(connection.on("error", () => undefined));
    const release = () => this.inTransit.delete(connection.destroy());
    try {
      if (!this.helper?.connected) this.helper = this.startHelper();
      this.helper.send("call", connection, { keepOpen: true }, release);
      clearTimeout(this.idleTimer);
      this.idleTimer = setTimeout(() => this.retireHelper(), IDLE_MS).unref();
    } catch (error) {
      release();
      this.warn(error as Error);
    }
  }

  /** Tells the helper to exit once it has finished its calls. Does nothing while a call is being passed to it. */
  private retireHelper(): void {
    if (this.inTransit.size > 0) return;
    this.helper?.removeAllListeners("exit").send("retire", () => undefined);
    this.helper = undefined;
  }

  private startHelper(): ChildProcess {
    const env = { ...process.env, QUORATE_SOCKET: this.socket };
    // Detached, so that Ctrl-C on a foreground daemon does not kill the helper: agents need it during the shutdown.
    return fork(join(PACKAGE_ROOT, "bin/tool.js"), ["tool-server"], { env, execArgv: [], detached: true })
      .on("error", (error) => this.warn(error))
      .on("exit", () => {
        for (const connection of this.inTransit) connection.destroy();
        this.inTransit.clear();
      });
  }

  private warn({ message }: Error): void {
    // Log a repeated error only once, because agents may run every second.
    if (message !== this.lastError) this.logger.warn(`the tool server for agents is unavailable: ${message}`);
    this.lastError = message;
  }
}
