/** The timeout of an operation on a unit. It starts again whenever systemd is seen to be working on the unit. */
import type { Millis } from "../../core/model/duration.js";

/** Longer than the time between two polls of the unit. */
const MIN_EXTENSION_MS: Millis = 2000;

export class TimeLimit {
  /** In `performance.now` time. */
  deadline: number;

  constructor(
    private readonly timeoutMs: Millis,
    private readonly onExtended: () => void = () => undefined,
  ) {
    this.deadline = performance.now() + timeoutMs;
  }

  extend(): void {
    this.deadline = performance.now() + Math.max(this.timeoutMs, MIN_EXTENSION_MS);
    this.onExtended();
  }
}
