import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../core/model/duration.js";

/** The time in which a command waits. Tests replace it with that of a simulated cluster. */
export interface Clock {
  /** Returns a monotonic time. */
  readonly now: () => Millis;
  readonly sleep: (ms: Millis) => Promise<void>;
}

export const SYSTEM_CLOCK: Clock = { now: () => performance.now(), sleep: (ms) => delay(ms) };
