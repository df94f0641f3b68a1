/** The choice between nodes that are equally good by the objective (Pacemaker Explained, "Placement Strategy"). */

import { at } from "../../model/collections.js";
import type { Domains } from "./domains.js";
import type { Vertex } from "./network.js";

/** Negative if `vertex` should rather be on node `a` than on node `b`, given the variables decided so far. */
export function compareNodes(domains: Domains, vertex: Vertex, a: number, b: number): number {
  const { strategy } = domains.network.problem;
  if (strategy === "minimal") return a - b;
  return (
    compareSiblings(domains, vertex, a, b) ||
    (strategy === "balanced" ? compareFreeCapacity(domains, a, b) : 0) ||
    at(domains.load, a) - at(domains.load, b) ||
    a - b
  );
}

/** Quorate rule: spread the instances of a clone, so that losing a node takes out as few of them as possible. */
function compareSiblings(domains: Domains, vertex: Vertex, a: number, b: number): number {
  let difference = 0;
  for (const limit of vertex.mandatory) {
    if (limit.relation.kind === "limit") difference += domains.count(limit, a) - domains.count(limit, b);
  }
  return difference;
}

/** Each utilization attribute has one vote (Pacemaker Explained, "How Multiple Capacities Combine"). */
function compareFreeCapacity(domains: Domains, a: number, b: number): number {
  return domains.network.capacities.reduce(
    (votes, capacity) => votes + Math.sign(domains.remaining(capacity, b) - domains.remaining(capacity, a)),
    0,
  );
}
