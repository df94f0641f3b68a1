/** Algorithms on directed graphs. All take linear time and use no recursion, so long chains are safe. */
import { at } from "./collections.js";

/** The vertices are 0 to n - 1, and each lists the vertices that its edges lead to. */
export type Digraph = readonly (readonly number[])[];

/** The vertices in depth-first postorder. In an acyclic graph, each comes after all that it leads to. */
export function postorder(graph: Digraph): number[] {
  const order: number[] = [];
  const seen = new Uint8Array(graph.length);
  const nextEdge = new Uint32Array(graph.length);
  for (let root = 0; root < graph.length; root++) {
    if (seen[root]) continue;
    const path = [root];
    for (let vertex = path.pop(); vertex !== undefined; vertex = path.pop()) {
      seen[vertex] = 1;
      const edge = nextEdge[vertex] ?? 0;
      const next = graph[vertex]?.[edge];
      nextEdge[vertex] = edge + 1;
      if (next === undefined) order.push(vertex);
      else if (seen[next]) path.push(vertex);
      else path.push(vertex, next);
    }
  }
  return order;
}

/** The strongly connected components with more than one vertex, by Kosaraju's algorithm. */
export function findCycles(graph: Digraph): number[][] {
  const reversed = graph.map((): number[] => []);
  graph.forEach((edges, from) => {
    for (const to of edges) at(reversed, to).push(from);
  });
  const components: number[][] = [];
  const seen = new Uint8Array(graph.length);
  for (const root of postorder(graph).reverse()) {
    if (seen[root]) continue;
    seen[root] = 1;
    const component = [root];
    for (const vertex of component) {
      for (const next of at(reversed, vertex)) {
        if (!seen[next]) component.push(next);
        seen[next] = 1;
      }
    }
    if (component.length > 1) components.push(component);
  }
  return components;
}

/** The vertices of a shortest path with at least one edge, without the final `to`. Undefined if there is none. */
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
