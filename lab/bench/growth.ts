/** Decides whether a measured quantity is bounded. Pure. */
import type { BenchResult } from "./bench.js";
import { summarize } from "./series.js";

/** Samples at regular intervals. For `MiB in total`, which only grows, the rate must be bounded. */
export interface Gauge {
  readonly unit: "MiB" | "MiB on disk" | "MiB in total" | "count";
  readonly values: readonly number[];
}

/** The growth that counts as noise, as a factor and an amount. */
const TOLERANCES: Readonly<Record<Gauge["unit"], readonly [factor: number, amount: number]>> = {
  MiB: [1.05, 3],
  "MiB on disk": [1.2, 0.1],
  "MiB in total": [1.5, 0.01],
  count: [1, 4],
};

/** Compares the medians of the last two quarters of each gauge. Caches and histories fill during the first half. */
export function judgeGrowth(gauges: ReadonlyMap<string, Gauge>): BenchResult {
  const results = [...gauges].map(([label, { unit, values }]) => {
    const quarters = [0, 1, 2, 3].map((index) => {
      const part = values.slice((index * values.length) / 4, ((index + 1) * values.length) / 4);
      return unit === "MiB in total" ? (part.at(-1) ?? 0) - (part[0] ?? 0) : (summarize(part)?.median ?? 0);
    });
    const [, , before = 0, after = 0] = quarters;
    const [factor, amount] = TOLERANCES[unit];
    const shownUnit = unit === "MiB in total" ? "MiB per quarter" : unit;
    const problem = `${label} keeps growing: ${quarters.map((value) => value.toFixed(2)).join(", ")} (${shownUnit})`;
    return {
      series: { label, unit: shownUnit, values: quarters },
      problems: after > before * factor + amount ? [problem] : [],
    };
  });
  return { series: results.map(({ series }) => series), problems: results.flatMap(({ problems }) => problems) };
}
