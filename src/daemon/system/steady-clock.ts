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
import type { Millis } from "../../core/model/duration.js";

const ROUNDING_MS = 50;
const WALL_JUMP_MS = 20;

export interface Clocks {
  readonly monotonic: () => Millis;
  readonly sinceBoot: () => Millis;
  /** Returns the wall-clock time, which can jump at any moment. */
  readonly wall: () => Millis;
}

const SYSTEM_CLOCKS: Clocks = { monotonic: () => performance.now(), sinceBoot: () => uptime() * 1000, wall: Date.now };

export class SteadyClock {
  private readonly bootOffset: Millis;
  private wallOffset: Millis;
  private suspendedMs: Millis = 0;

  constructor(private readonly clocks: Clocks = SYSTEM_CLOCKS) {
    this.bootOffset = clocks.sinceBoot() - clocks.monotonic();
    this.wallOffset = clocks.wall() - clocks.monotonic();
  }

  now(): Millis {
    const monotonic = this.clocks.monotonic();
    const wallOffset = this.clocks.wall() - monotonic;
    if (Math.abs(wallOffset - this.wallOffset) > WALL_JUMP_MS) {
      this.wallOffset = wallOffset;
      this.countSuspended(monotonic);
    }
    return monotonic + this.suspendedMs;
  }

  private countSuspended(monotonic: Millis): void {
    const suspended = this.clocks.sinceBoot() - monotonic - this.bootOffset;
    if (suspended - this.suspendedMs > ROUNDING_MS) this.suspendedMs = suspended;
  }
}
