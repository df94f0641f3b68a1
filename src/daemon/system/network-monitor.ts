/**
 * Streams address and interface events from the kernel, as lines of `ip monitor`.
 *
 * Events can be lost if `ip` dies, is not installed or overruns its buffer, so listeners need a fallback.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { trySpawn } from "../../agents/try-spawn.js";

const RESTART_DELAY_MS = 1000;

export class NetworkMonitor {
  private monitor: ChildProcess | undefined;
  private retry: NodeJS.Timeout | undefined;

  constructor(private readonly onLine: (line: string) => void) {}

  /** Idempotent. */
  open(): void {
    if (this.monitor || this.retry) return;
    const monitor = trySpawn(() =>
      spawn("ip", ["-oneline", "monitor", "label", "address", "link"], {
        stdio: ["ignore", "pipe", "ignore"],
        env: { PATH: SEARCH_PATH, LC_ALL: "C" },
      }),
    );
    if (monitor instanceof Error) {
      this.scheduleRestart();
      return;
    }
    this.monitor = monitor;
    const onExit = () => {
      if (this.monitor === monitor) this.scheduleRestart();
    };
    monitor.once("error", onExit).once("exit", onExit);
    createInterface({ input: monitor.stdout }).on("line", (line) => {
      if (this.monitor === monitor) this.onLine(line);
    });
  }

  close(): void {
    clearTimeout(this.retry);
    this.retry = undefined;
    this.monitor?.kill();
    this.monitor = undefined;
  }

  private scheduleRestart(): void {
    this.monitor = undefined;
    this.retry = setTimeout(() => {
      this.retry = undefined;
      this.open();
    }, RESTART_DELAY_MS).unref();
  }
}
