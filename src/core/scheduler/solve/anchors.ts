/**
 * The exception to infinite stickiness. Quorate rule: resources that must share a node leave it together when one of
 * them cannot run there. Otherwise a group with infinite stickiness would not fail over when its last member fails.
 */
import type { Domains } from "./domains.js";
import { connectedComponents } from "./graphs.js";
import type { Vertex } from "./network.js";
import type { Problem } from "./problem.js";

/** The problem without the anchors that the exception applies to, or undefined if there are none. */
export function releaseAnchors(possible: Domains): Problem<unknown> | undefined {
  const { problem, vertices, constraints } = possible.network;
  if (!problem.variables.some(({ anchored }) => anchored)) return undefined;
  const links = constraints.flatMap(({ kind, partner, subjects }) =>
    kind === "need" && partner ? [[partner, ...subjects]] : [],
  );
  const released = new Set<Vertex>();
  for (const members of connectedComponents(vertices, links)) {
    const domains = members.map((vertex) => possible.of(vertex)).filter((domain) => domain.length > 1);
    for (const node of new Set(members.map(({ variable }) => variable.current?.node))) {
      if (node === undefined || domains.every((domain) => domain.some((option) => option.node === node))) continue;
      for (const vertex of members) {
        const mayStay = vertex.variable.current?.node === node && possible.of(vertex).some((o) => o.node === node);
        if (vertex.variable.anchored && mayStay) released.add(vertex);
      }
    }
  }
  if (released.size === 0) return undefined;
  const variables = vertices.map((v) => (released.has(v) ? { ...v.variable, anchored: false } : v.variable));
  return { ...problem, variables };
}
