/** Allows a limited number of failures per interval, to bound the work that an attacker can cause. */
export class FailureBudget {
  private failures = 0;
  private resetAt = 0;

  constructor(
    private readonly limit: number,
    private readonly intervalMs: number,
  ) {}

  get isExhausted(): boolean {
    return this.failures >= this.limit && performance.now() < this.resetAt;
  }

  recordFailure(): void {
    const now = performance.now();
    if (now >= this.resetAt) {
      this.failures = 0;
      this.resetAt = now + this.intervalMs;
    }
    this.failures += 1;
  }
}
