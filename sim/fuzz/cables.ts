/** Draws the clusters for `check cables`, and the pulled cables of other seeds. */
import { faultStep } from "../faults/fault-step.js";
import type { Random } from "../random.js";
import { type DrawnCluster, drawCluster } from "./cluster.js";
import type { TimedStep } from "./timeline.js";

const PAIR_QUORUMS = ["two_node", "two_node", "witness=198.18.9.9", "witness=etcd"];

/** Returns a cluster of two or three nodes that survives the loss of any one without fencing. */
export function drawCabledCluster(random: Random, nodeCount: number): DrawnCluster {
  return {
    ...drawCluster(random, Math.min(nodeCount, 3), "none"),
    quorum: nodeCount === 2 ? [random.pick(PAIR_QUORUMS)] : [],
    bootMs: Number.POSITIVE_INFINITY,
  };
}

/** Returns a step that pulls a node's inner cable shortly before one of `steps`. */
export function drawPulledCable(random: Random, { nodes }: DrawnCluster, steps: readonly TimedStep[]): TimedStep {
  return {
    at: Math.max(0, random.pick(steps).at - 1 - random.integer(8000)),
    text: faultStep({ kind: "inner-cable", node: random.pick(nodes) }, random.between(1000, 20_000)),
  };
}
