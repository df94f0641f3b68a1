/** Counts a fuzzer's inputs by kind and outcome, and measures their rate. */
export class Tally {
  private readonly counts = new Map<string, number>();
  private readonly startedAtMs = performance.now();
  total = 0;

  constructor(readonly title: string) {}

  count(label: string): void {
    this.total += 1;
    this.counts.set(label, (this.counts.get(label) ?? 0) + 1);
  }

  of(label: string): number {
    return this.counts.get(label) ?? 0;
  }

  get seconds(): number {
    return (performance.now() - this.startedAtMs) / 1000;
  }

  report(): string {
    const rows = [...this.counts].sort(([, a], [, b]) => b - a);
    const rate = Math.round(this.total / this.seconds).toLocaleString("en");
    const lines = rows.map(([label, count]) => `  ${count.toLocaleString("en").padStart(11)}  ${label}`);
    return [`${this.title}: ${this.total.toLocaleString("en")}, ${rate} per second`, ...lines].join("\n");
  }
}
