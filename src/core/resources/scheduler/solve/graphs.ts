/** Graph algorithms for the solver. None recurses, because a chain of constraints can be thousands long. */
import { append, at } from "../../../model/collections.js";

/**
 * Returns the strongly connected components (Tarjan's algorithm). Each is listed after those that it has an edge to,
 * and otherwise in the order of `vertices`.
 */
export function strongComponents<T>(vertices: Iterable<T>, successors: (vertex: T) => readonly T[]): T[][] {
  const components: T[][] = [];
  const positions = new Map<T, number>();
  const unassigned: T[] = [];
  const path: { edges: readonly T[]; next: number; position: number; low: number }[] = [];
  const enter = (vertex: T) => {
    const edges = successors(vertex);
    if (edges.length === 0) {
      positions.set(vertex, Infinity);
      components.push([vertex]);
      return;
    }
    const position = unassigned.push(vertex) - 1;
    positions.set(vertex, position);
    path.push({ edges, next: 0, position, low: position });
  };
  for (const root of vertices) {
    if (!positions.has(root)) enter(root);
    for (let frame = path.at(-1); frame; frame = path.at(-1)) {
      if (frame.next < frame.edges.length) {
        const target = at(frame.edges, frame.next++);
        const position = positions.get(target);
        if (position === undefined) enter(target);
        else frame.low = Math.min(frame.low, position);
        continue;
      }
      path.pop();
      const caller = path.at(-1);
      if (caller) caller.low = Math.min(caller.low, frame.low);
      if (frame.low < frame.position) continue;
      const component = unassigned.splice(frame.position);
      for (const vertex of component) positions.set(vertex, Infinity);
      components.push(component);
    }
  }
  return components;
}

/** Splits `items` into connected components, keeping their order. Each of `links` connects all the items it lists. */
export function connectedComponents<T extends { readonly index: number }>(
  items: readonly T[],
  links: readonly (readonly T[])[],
): T[][] {
  const parents = items.map((_, index) => index);
  const find = (item: T) => {
    let index = item.index;
    while (parents[index] !== index) {
      parents[index] = at(parents, at(parents, index));
      index = at(parents, index);
    }
    return index;
  };
  for (const link of links) for (const item of link) parents[find(item)] = find(at(link, 0));
  const components = new Map<number, T[]>();
  for (const item of items) append(components, find(item), item);
  return [...components.values()];
}
