/**
 * A mock watchdog device: a FIFO on the machine's disk, without ioctls. On expiry it power-cycles the lab machine.
 *
 * Every write arms the timer or restarts it. A write that ends with `V` disarms it. A real driver waits for the close
 * that follows, but a FIFO's close cannot be seen from this side.
 */
import { execFileSync } from "node:child_process";
import { constants, openSync } from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import type { Millis } from "../../src/core/model/duration.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Machine } from "../namespaces/machine.js";

export interface LabWatchdogSettings {
  readonly timeoutMs: Millis;
  /** The delay between the reset and the next boot. */
  readonly bootDelayMs: Millis;
  /** Called if the machine fails to boot. */
  readonly onError: (error: Error) => void;
}

export class LabWatchdog {
  /** The monotonic times of all resets, oldest first. */
  readonly resets: number[] = [];
  private readonly fifo: Socket;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly machine: Machine,
    private readonly settings: LabWatchdogSettings,
  ) {
    execFileSync("mkfifo", ["-m", "600", this.device]);
    // Open read-write, so that the FIFO does not reach EOF when a daemon closes it.
    const fd = openSync(this.device, constants.O_RDWR | constants.O_NONBLOCK);
    this.fifo = new Socket({ fd, readable: true, writable: false });
    this.fifo.on("data", (bytes) => this.onWrite(bytes.toString("latin1")));
  }

  get device(): string {
    return join(this.machine.disk, "watchdog");
  }

  get running(): boolean {
    return this.timer !== undefined;
  }

  close(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.fifo.destroy();
  }

  private onWrite(text: string): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    if (text.endsWith("V") || !this.machine.alive) return;
    const { initPid } = this.machine;
    this.timer = setTimeout(() => this.onExpiry(initPid), this.settings.timeoutMs);
  }

  /** Resets the machine. Ignores a timer that was armed before the machine last lost power. */
  private onExpiry(initPid: number): void {
    this.timer = undefined;
    if (!this.machine.alive || this.machine.initPid !== initPid) return;
    this.resets.push(monotonicMs());
    this.reset().catch(this.settings.onError);
  }

  private async reset(): Promise<void> {
    await this.machine.cutPower();
    setTimeout(() => void this.machine.powerOn().catch(this.settings.onError), this.settings.bootDelayMs).unref();
  }
}
