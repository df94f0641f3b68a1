/**
 * Whose turn it is to run an agent. Hundreds that begin in one moment, as the first looks at a new configuration do, would all take long, and
 * starve the heartbeats; a few for each processor keep it busy, and each is over soon.
 *
 * Never: one that hangs keeps the others waiting. Who takes longer than most waits for something itself, and no longer counts.
 */
import { availableParallelism } from "node:os";
import type { Millis } from "../../core/model/duration.js";

const LONG_MS: Millis = 200;

export class AgentTurns {
  private running = 0;
  private readonly waiting: Readonly<Record<"deeds" | "looks", (() => void)[]>> = { deeds: [], looks: [] };

  constructor(private readonly atOnce = 2 * availableParallelism()) {}

  /** `looks` wait behind `deeds`. Resolves with what ends the turn. */
  async take(kind: "deeds" | "looks"): Promise<() => void> {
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
    const begin = this.waiting.deeds.shift() ?? this.waiting.looks.shift();
    if (begin) begin();
    else this.running--;
  }
}
