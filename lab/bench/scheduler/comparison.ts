/**
 * Compares the costs of two programs on one input, using medians. A timeout gives only a lower bound, and a crash gives
 * no ratio.
 */
import { summarize } from "../series.js";
import type { Cost, End } from "./command-cost.js";

/** The measurements for one size and mode: Node.js start-up alone, our command, and Pacemaker's. */
export interface Row {
  readonly size: string;
  readonly mode: string;
  readonly node: readonly Cost[];
  readonly ours: readonly Cost[];
  readonly theirs: readonly Cost[];
  /** Our scheduler alone in a running process, in milliseconds. */
  readonly warmMs?: number | undefined;
}

type Figure = "ms" | "mib";

/** A measured value, or a lower bound if the program timed out. */
export interface Measured {
  readonly value: number;
  readonly more: boolean;
}

/** Returns the first unsuccessful status, else the successful one. Undefined if there are no runs. */
export function endOfAll(costs: readonly Cost[]): End | undefined {
  return (costs.find(({ end }) => end.kind !== "well") ?? costs[0])?.end;
}

/** Returns the median, or undefined if the program failed or was not run. */
export function measured(costs: readonly Cost[], figure: Figure): Measured | undefined {
  const end = endOfAll(costs);
  if (!end || end.kind === "failed") return undefined;
  const counted = costs.filter((cost) => cost.end.kind === end.kind).map((cost) => cost[figure]);
  return { value: summarize(counted)?.median ?? Number.NaN, more: end.kind === "stopped" };
}

/** Returns Pacemaker's cost divided by ours. */
export function timesAsMuch({ ours, theirs }: Row, figure: Figure): Measured | undefined {
  const [own, other] = [measured(ours, figure), measured(theirs, figure)];
  if (!own || !other || own.more) return undefined;
  return { value: other.value / own.value, more: other.more };
}

/** Returns the time of our command minus Node.js start-up, in milliseconds. */
export function beyondNode({ node, ours }: Row): number | undefined {
  const [start, whole] = [measured(node, "ms"), measured(ours, "ms")];
  return start && whole && !whole.more ? whole.value - start.value : undefined;
}
