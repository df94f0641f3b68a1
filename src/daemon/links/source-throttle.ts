/** Admits each source address once per interval, so that one sender cannot use up the allowance of the others. */
export class SourceThrottle {
  private readonly admitted = new Set<string>();
  private resetAt = 0;

  constructor(
    private readonly maxSources: number,
    private readonly intervalMs: number,
  ) {}

  /** Returns whether a datagram from `address` may be examined now, and counts it if so. */
  admit(address: string): boolean {
    const now = performance.now();
    if (now >= this.resetAt) {
      this.admitted.clear();
      this.resetAt = now + this.intervalMs;
    }
    if (this.admitted.has(address) || this.admitted.size >= this.maxSources) return false;
    this.admitted.add(address);
    return true;
  }
}
