/**
 * Limits the number of concurrent agents to a few per CPU. Otherwise a burst, such as the probes of a new
 * configuration, would slow down every agent and starve the heartbeats.
 *
 * Never: a hung agent blocks the others. A slow agent is presumably waiting for I/O, so its slot is released early.
 */
import { availableParallelism } from "node:os";
import type { Millis } from "../../core/model/duration.js";

const MAX_HOLD_MS: Millis = 200;

export class AgentThrottle {
  private running = 0;
  private readonly waiting: Readonly<Record<"actions" | "monitors", (() => void)[]>> = { actions: [], monitors: [] };

  constructor(private readonly limit = 2 * availableParallelism()) {}

  /** Waits for a slot and resolves with a function that releases it. Monitors wait behind all other actions. */
  async acquire(kind: "actions" | "monitors"): Promise<() => void> {
    if (this.running < this.limit) this.running++;
    else await new Promise<void>((resume) => this.waiting[kind].push(resume));
    let released = false;
    const release = () => {
      clearTimeout(timer);
      if (!released) this.passSlotOn();
      released = true;
    };
    const timer = setTimeout(release, MAX_HOLD_MS);
    return release;
  }

  private passSlotOn(): void {
    const resume = this.waiting.actions.shift() ?? this.waiting.monitors.shift();
    if (resume) resume();
    else this.running--;
  }
}
