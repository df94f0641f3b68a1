/**
 * Compares the costs of two programs on one input, using medians. A timeout gives only a lower bound, and a crash gives
 * no ratio.
 */
import { summarize } from "../series.js";
import type { Cost, ExitStatus } from "./command-cost.js";

/**
 * The measurements for one cluster size and mode (`-R` or `-S`). `node` has the runs of an empty Node.js program,
 * `ours` those of Quorate's crm_simulate, and `theirs` those of Pacemaker's.
 */
export interface Row {
  readonly size: string;
  readonly mode: string;
  readonly node: readonly Cost[];
  readonly ours: readonly Cost[];
  readonly theirs: readonly Cost[];
  /** Our scheduler alone in a running process, in milliseconds. */
  readonly warmMs?: number | undefined;
}

type Metric = "ms" | "mib";

/** A measured value, or a lower bound if the program timed out. */
export interface Measured {
  readonly value: number;
  readonly isLowerBound: boolean;
}

/** Returns the status of the first run that failed or timed out, or else `succeeded`. Undefined without runs. */
export function overallStatus(costs: readonly Cost[]): ExitStatus | undefined {
  return (costs.find(({ status }) => status.kind !== "succeeded") ?? costs[0])?.status;
}

/** Returns the median, or undefined if the program failed or was not run. */
export function medianCost(costs: readonly Cost[], metric: Metric): Measured | undefined {
  const status = overallStatus(costs);
  if (!status || status.kind === "failed") return undefined;
  const counted = costs.filter((cost) => cost.status.kind === status.kind).map((cost) => cost[metric]);
  return { value: summarize(counted)?.median ?? Number.NaN, isLowerBound: status.kind === "timed-out" };
}

/** Returns Pacemaker's cost divided by ours. */
export function costRatio({ ours, theirs }: Row, metric: Metric): Measured | undefined {
  const ourCost = medianCost(ours, metric);
  const theirCost = medianCost(theirs, metric);
  if (!ourCost || !theirCost || ourCost.isLowerBound) return undefined;
  return { value: theirCost.value / ourCost.value, isLowerBound: theirCost.isLowerBound };
}

/** Returns the time of our command minus Node.js start-up, in milliseconds. */
export function timeWithoutStartup({ node, ours }: Row): number | undefined {
  const startup = medianCost(node, "ms");
  const total = medianCost(ours, "ms");
  return startup && total && !total.isLowerBound ? total.value - startup.value : undefined;
}
