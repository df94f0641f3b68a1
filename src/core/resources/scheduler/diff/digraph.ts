/** Algorithms on directed graphs. All take linear time and use no recursion, so long chains are safe. */
import { at } from "../../../model/collections.js";
import { strongComponents } from "../solve/graphs.js";

/** The vertices are 0 to n - 1, and each lists the vertices that its edges lead to. */
export type Digraph = readonly (readonly number[])[];

/** Returns the vertices of an acyclic graph, each after all that it leads to. */
export function postorder(graph: Digraph): number[] {
  return strongComponents(graph.keys(), (vertex) => at(graph, vertex)).flat();
}

/** Returns the strongly connected components with more than one vertex. */
export function findCycles(graph: Digraph): number[][] {
  return strongComponents(graph.keys(), (vertex) => at(graph, vertex)).filter(({ length }) => length > 1);
}

/**
 * Returns the vertices of a shortest path with at least one edge, without the final `to`. Undefined if there is none.
 */
export function shortestPath(graph: Digraph, from: number, to: number): number[] | undefined {
  const previous = new Map<number, number | undefined>([[from, undefined]]);
  for (const vertex of previous.keys()) {
    for (const next of at(graph, vertex)) {
      if (!previous.has(next)) previous.set(next, vertex);
      if (next !== to) continue;
      const path: number[] = [];
      for (let each: number | undefined = vertex; each !== undefined; each = previous.get(each)) path.push(each);
      return path.reverse();
    }
  }
  return undefined;
}
