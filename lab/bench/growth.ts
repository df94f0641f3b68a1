/** Decides whether a measured quantity is bounded. Pure. */
import type { BenchResult } from "./bench.js";
import { summarize } from "./series.js";

/** Samples at regular intervals. For `MiB in total`, which only grows, the rate must be bounded. */
export interface Gauge {
  readonly unit: "MiB" | "MiB on disk" | "MiB in total" | "count";
  readonly values: readonly number[];
  /** The bound that the code enforces, for a store that may still be filling when the run ends. */
  readonly limit?: number | undefined;
  /** Represents a quarter. The default is the median; the minimum ignores processes that come and go. */
  readonly statistic?: "median" | "min";
}

/** The growth that counts as noise, as a factor and an amount. */
const TOLERANCES: Readonly<Record<Gauge["unit"], readonly [factor: number, amount: number]>> = {
  MiB: [1.05, 3],
  "MiB on disk": [1.2, 0.1],
  "MiB in total": [1.5, 0.01],
  count: [1, 4],
};

/** Compares the last two quarters of each gauge. Caches and histories fill during the first half. */
export function judgeGrowth(gauges: ReadonlyMap<string, Gauge>): BenchResult {
  const results = [...gauges].map(([label, { unit, values, limit, statistic = "median" }]) => {
    const quarters = [0, 1, 2, 3].map((index) => {
      const part = values.slice((index * values.length) / 4, ((index + 1) * values.length) / 4);
      return unit === "MiB in total" ? (part.at(-1) ?? 0) - (part[0] ?? 0) : (summarize(part)?.[statistic] ?? 0);
    });
    const [, , before = 0, after = 0] = quarters;
    const [factor, amount] = TOLERANCES[unit];
    const shownUnit = unit === "MiB in total" ? "MiB per quarter" : unit;
    const problem = `${label} keeps growing: ${quarters.map((value) => value.toFixed(2)).join(", ")} (${shownUnit})`;
    const series = { label, unit: shownUnit, values: quarters };
    if (limit === undefined) return { series, problems: after > before * factor + amount ? [problem] : [] };
    const peak = Math.max(...values);
    return { series, problems: peak > limit ? [`${label} reached ${peak}, but its limit is ${limit} (${unit})`] : [] };
  });
  return { series: results.map(({ series }) => series), problems: results.flatMap(({ problems }) => problems) };
}
