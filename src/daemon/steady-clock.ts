/**
 * A monotonic clock that includes time during which the machine was suspended.
 *
 * `performance.now()` reads CLOCK_MONOTONIC, which stops during suspend (clock_gettime(2)), so a resumed node would not
 * detect the pause and would act on stale state. Uptime keeps running, and the difference between the two is the time
 * suspended. /proc/uptime has a resolution of 10 ms and is slow to read, so it is consulted only when the wall clock
 * has jumped relative to the monotonic clock.
 *
 * If a hypervisor stops all clocks of a virtual machine, only the peers can detect the pause.
 */
import { uptime } from "node:os";
import type { Millis } from "../core/model/duration.js";

const ROUNDING_MS = 50;
const OUT_OF_STEP_MS = 20;

export interface Clocks {
  readonly running: () => Millis;
  readonly sinceBoot: () => Millis;
  /** Can jump at any time. */
  readonly wall: () => Millis;
}

const REAL: Clocks = { running: () => performance.now(), sinceBoot: () => uptime() * 1000, wall: Date.now };

export class SteadyClock {
  private readonly ahead: Millis;
  private wallAhead: Millis;
  private suspended: Millis = 0;

  constructor(private readonly clocks: Clocks = REAL) {
    this.ahead = clocks.sinceBoot() - clocks.running();
    this.wallAhead = clocks.wall() - clocks.running();
  }

  now(): Millis {
    const running = this.clocks.running();
    const wallAhead = this.clocks.wall() - running;
    if (Math.abs(wallAhead - this.wallAhead) > OUT_OF_STEP_MS) {
      this.wallAhead = wallAhead;
      this.countSuspended(running);
    }
    return running + this.suspended;
  }

  private countSuspended(running: Millis): void {
    const suspended = this.clocks.sinceBoot() - running - this.ahead;
    if (suspended - this.suspended > ROUNDING_MS) this.suspended = suspended;
  }
}
