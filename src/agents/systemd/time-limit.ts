/** The timeout of an operation on a unit. core/cib/operations/unit-timeouts.ts has the rules. */
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import { hasConfiguredTimeout } from "../../core/cib/operations/unit-timeouts.js";
import type { Millis } from "../../core/model/duration.js";

/** Longer than the time between two polls of the unit. */
const MIN_EXTENSION_MS: Millis = 2000;

export class TimeLimit {
  /** In `performance.now` time. */
  deadline: number;
  /** When systemd was last seen to be working on the unit, in `performance.now` time. */
  progressedAt: number | undefined;
  private isFixed = false;
  private readonly startedAt = performance.now();

  constructor(
    private readonly spec: Pick<OperationSpec, "timeoutMs" | "params">,
    private readonly onProgress: () => void = () => undefined,
  ) {
    this.deadline = this.startedAt + spec.timeoutMs;
  }

  /** Returns a limit that no progress extends. `deadline` is in `performance.now` time. */
  static until(deadline: number): TimeLimit {
    const limit = new TimeLimit({ timeoutMs: deadline - performance.now(), params: {} });
    limit.isFixed = true;
    return limit;
  }

  /**
   * Records that systemd is working on the unit. A default timeout then starts again, but ends at most `limitMs` after the
   * operation began. A configured one stays. Its progress is reported too, because it may exceed the daemon's stop timeout.
   */
  extend(limitMs: Millis): void {
    const { timeoutMs, params } = this.spec;
    this.progressedAt = performance.now();
    this.onProgress();
    if (this.isFixed || hasConfiguredTimeout(params)) return;
    const restarted = this.progressedAt + Math.max(timeoutMs, MIN_EXTENSION_MS);
    this.deadline = Math.max(this.deadline, Math.min(restarted, this.startedAt + limitMs));
  }
}
