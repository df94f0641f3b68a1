/**
 * Limits the number of concurrent agents to a few per CPU. Otherwise a burst, such as the probes of a new
 * configuration, would slow down every agent and starve the heartbeats.
 *
 * Never: a hung agent blocks the others. A slow agent is presumably waiting for I/O, so its slot is released early.
 */
import { availableParallelism } from "node:os";
import type { Millis } from "../../core/model/duration.js";

const LONG_MS: Millis = 200;

export class AgentTurns {
  private running = 0;
  private readonly waiting: Readonly<Record<"actions" | "monitors", (() => void)[]>> = { actions: [], monitors: [] };

  constructor(private readonly atOnce = 2 * availableParallelism()) {}

  /** Waits for a slot and resolves with a function that releases it. Monitors wait behind all other actions. */
  async take(kind: "actions" | "monitors"): Promise<() => void> {
    if (this.running < this.atOnce) this.running++;
    else await new Promise<void>((begin) => this.waiting[kind].push(begin));
    let isOver = false;
    const end = () => {
      clearTimeout(timer);
      if (!isOver) this.next();
      isOver = true;
    };
    const timer = setTimeout(end, LONG_MS);
    return end;
  }

  private next(): void {
    const begin = this.waiting.actions.shift() ?? this.waiting.monitors.shift();
    if (begin) begin();
    else this.running--;
  }
}
