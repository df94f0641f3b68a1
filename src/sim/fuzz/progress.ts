/** A progress line for long searches, shown only if standard error is a terminal. */
import type { SeedOutcome } from "./seed-outcome.js";

const UPDATE_INTERVAL_MS = 2000;

export class Progress {
  readonly #startedAt = performance.now();
  #seeds = 0;
  #simulatedMs = 0;
  #shownAt = this.#startedAt;

  /** `suffix` follows the count, as in `of 100 seeds`. */
  constructor(private readonly suffix: string) {}

  add({ simulatedMs }: SeedOutcome): void {
    this.#seeds++;
    this.#simulatedMs += simulatedMs;
    const now = performance.now();
    if (!process.stderr.isTTY || now - this.#shownAt < UPDATE_INTERVAL_MS) return;
    this.#shownAt = now;
    const speed = Math.round(this.#simulatedMs / (now - this.#startedAt));
    process.stderr.write(`\r${this.#seeds} ${this.suffix}, ${speed} simulated seconds per second\x1b[K`);
  }

  end(): void {
    if (process.stderr.isTTY) process.stderr.write("\r\x1b[K");
  }
}
