/**
 * A machine's hardware watchdog, which resets the machine unless it is fed in time.
 *
 * The timer keeps running after a power cut: its expiry is the moment from which survivors may assume that the
 * machine's resources have stopped, and S1 is checked against that.
 */
import type { Millis } from "../../core/model/duration.js";
import type { EventQueue } from "../event-queue.js";

export class Watchdog {
  /** A broken watchdog silently fails to reset its machine. */
  broken = false;
  #fedAt: Millis | undefined;

  constructor(
    private readonly queue: EventQueue,
    readonly timeoutMs: Millis,
    private readonly expired: () => void,
  ) {}

  feed(): void {
    const fedAt = this.queue.now;
    this.#fedAt = fedAt;
    this.queue.after(this.timeoutMs, () => {
      if (this.#fedAt !== fedAt) return;
      this.#fedAt = undefined;
      this.expired();
    });
  }

  disarm(): void {
    this.#fedAt = undefined;
  }
}
