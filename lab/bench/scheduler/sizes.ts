/** The cluster sizes for the comparison and for the growth measurements. */
import { InvalidArgumentError } from "commander";
import type { ClusterSize } from "./generator.js";

const DEFAULT_CONSTRAINTS = 6;

export const DEFAULT_SIZES = "3x10,16x100,16x500,16x1000,32x5000";

export interface Growth {
  readonly dimension: keyof ClusterSize;
  readonly sizes: readonly ClusterSize[];
}

const BASE_SIZE: ClusterSize = { nodes: 16, resources: 500, constraints: DEFAULT_CONSTRAINTS };

export const GROWTHS: readonly Growth[] = [
  varying("nodes", [4, 8, 16, 32]),
  varying("resources", [125, 250, 500, 1000]),
  varying("constraints", [3, 6, 12, 24]),
];

function varying(dimension: keyof ClusterSize, values: readonly number[]): Growth {
  return { dimension, sizes: values.map((value) => ({ ...BASE_SIZE, [dimension]: value })) };
}

/** Parses a list such as `16x1000,16x1000x20`. The third number is constraints per ten resources. */
export function parseSizes(text: string): readonly ClusterSize[] {
  return text.split(",").map((item) => {
    const [, nodes, resources, constraints] = /^(\d+)x(\d+)(?:x(\d+))?$/.exec(item) ?? [];
    if (!nodes || !resources)
      throw new InvalidArgumentError(`Expected NODESxRESOURCES or NODESxRESOURCESxCONSTRAINTS, got "${item}".`);
    return {
      nodes: Number(nodes),
      resources: Number(resources),
      constraints: Number(constraints ?? DEFAULT_CONSTRAINTS),
    };
  });
}

export function formatSize({ nodes, resources, constraints }: ClusterSize): string {
  return `${nodes}x${resources}${constraints === DEFAULT_CONSTRAINTS ? "" : `x${constraints}`}`;
}

/** Estimates `p` in time ~ n^p from the first and last known times. Undefined if fewer than two are known. */
export function growthExponent(
  { dimension, sizes }: Growth,
  times: readonly (number | undefined)[],
): number | undefined {
  const points = sizes.flatMap((size, index) => {
    const time = times[index];
    return time === undefined ? [] : [{ n: size[dimension], time }];
  });
  const first = points[0];
  const last = points.at(-1);
  if (!first || !last || first === last) return undefined;
  return Math.log(last.time / first.time) / Math.log(last.n / first.n);
}
