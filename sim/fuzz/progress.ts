/** Reports the progress of long searches on standard error: in place on a terminal, otherwise as occasional lines. */
import type { SeedOutcome } from "./seed-outcome.js";

const UPDATE_INTERVAL_MS = process.stderr.isTTY ? 2000 : 30_000;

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
    if (now - this.#shownAt < UPDATE_INTERVAL_MS) return;
    this.#shownAt = now;
    const speed = Math.round(this.#simulatedMs / (now - this.#startedAt));
    const text = `${this.#seeds} ${this.suffix}, ${speed} simulated seconds per second`;
    process.stderr.write(process.stderr.isTTY ? `\r${text}\x1b[K` : `${text}\n`);
  }

  end(): void {
    if (process.stderr.isTTY) process.stderr.write("\r\x1b[K");
  }
}
