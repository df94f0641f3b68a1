/**
 * A machine's hardware watchdog, which resets the machine unless it is fed in time.
 *
 * The timer keeps running after a power cut: its expiry is the moment from which survivors may assume that the
 * machine's resources have stopped, and S1 is checked against that. Like QEMU's watchdog, it stops while the
 * machine is paused.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { EventQueue } from "../event-queue.js";
import { type Clock, MAX_SLEW } from "./clock.js";

export class Watchdog {
  /** A broken watchdog silently fails to reset its machine. */
  broken = false;
  /** Identifies the last feeding; undefined while the watchdog is not armed. */
  #feeding: object | undefined;

  constructor(
    private readonly queue: EventQueue,
    private readonly clock: Clock,
    readonly timeoutMs: Millis,
    /** With `isDelayed`, the reset is overdue because of a pause, and a second call follows when it happens. */
    private readonly expired: (isDelayed: boolean) => void,
  ) {}

  feed(): void {
    const feeding = {};
    this.#feeding = feeding;
    this.clock.after(this.timeoutMs, () => {
      if (this.#feeding !== feeding) return;
      this.#feeding = undefined;
      this.expired(false);
    });
    this.queue.after(this.timeoutMs / (1 - MAX_SLEW) + 1, () => {
      if (this.#feeding === feeding) this.expired(true);
    });
  }

  disarm(): void {
    this.#feeding = undefined;
  }
}
