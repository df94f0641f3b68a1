/**
 * The clock of one machine, and the timers that run on it: address lifetimes, the lease gate, agents and disk writes.
 *
 * It begins at the world's time. It runs faster or slower while NTP slews it, and stands still while the machine is
 * paused. The timers follow every such change.
 */
import type { Millis } from "../../src/core/model/duration.js";
import { type EventQueue, roundToTick } from "../event-queue.js";

/** The largest error of the rate while chrony corrects an offset: the default `maxslewrate` of chrony.conf(5). */
export const MAX_SLEW = 1 / 12;

interface Timer {
  readonly at: Millis;
  readonly run: () => void;
}

export class Clock {
  #rate = 1;
  #isPaused = false;
  /** The clock showed `#base` at world time `#since`. */
  #base: Millis = 0;
  #since: Millis = 0;
  /** Replaced when the speed changes, which invalidates the events in the world's queue. */
  #timers = new Set<Timer>();

  constructor(private readonly queue: EventQueue) {}

  get now(): Millis {
    return this.#isPaused ? this.#base : this.#base + roundToTick((this.queue.now - this.#since) * this.#rate);
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  set isPaused(isPaused: boolean) {
    this.#changeSpeed(this.#rate, isPaused);
  }

  /** Sets the clock's speed from now on; 1 is exact. */
  set rate(rate: number) {
    this.#changeSpeed(rate, this.#isPaused);
  }

  /**
   * Returns the world time at which the clock will show `time` at its current speed, or Infinity while it is paused.
   */
  worldTime(time: Millis): Millis {
    if (this.#isPaused) return Number.POSITIVE_INFINITY;
    return Math.max(this.queue.now, roundToTick(this.#since + (roundToTick(time) - this.#base) / this.#rate));
  }

  at(time: Millis, run: () => void): void {
    const timer = { at: time, run };
    const timers = this.#timers.add(timer);
    if (this.#isPaused) return;
    this.queue.at(this.worldTime(time), () => {
      if (timers !== this.#timers) return;
      timers.delete(timer);
      run();
    });
  }

  after(delay: Millis, run: () => void): void {
    this.at(this.now + delay, run);
  }

  #changeSpeed(rate: number, isPaused: boolean): void {
    if (rate === this.#rate && isPaused === this.#isPaused) return;
    this.#base = this.now;
    this.#since = this.queue.now;
    this.#rate = rate;
    this.#isPaused = isPaused;
    const pending = this.#timers;
    this.#timers = new Set();
    for (const { at, run } of pending) this.at(at, run);
  }
}
