/** Collects actions and the orderings between them, and turns them into an acyclic graph. */
import { at, reachable } from "../../../model/collections.js";
import { findCycles, postorder, shortestPath } from "../diff/digraph.js";
import type { Action } from "../graph.js";

/** An action without its place in the graph. */
export type ActionDraft<A = Action> = A extends Action ? Omit<A, "id" | "after"> : never;

export type Vertex = number;
type Vertices = readonly Vertex[];

export class GraphBuilder {
  private readonly drafts: ActionDraft[] = [];
  /** For each vertex, those that it waits for. */
  private readonly inputs: Vertex[][] = [];
  private readonly preferences: { readonly earlier: Vertex; readonly later: Vertex }[] = [];
  private readonly exclusions: (readonly Vertices[])[] = [];

  add(draft: ActionDraft): Vertex {
    this.inputs.push([]);
    return this.drafts.push(draft) - 1;
  }

  /** Adds and returns a vertex that does nothing, and is reached when all of `after` are done. */
  barrier(task: string, after: Vertices = []): Vertex {
    const vertex = this.add({ kind: "pseudo", task });
    this.inputs[vertex] = [...after];
    return vertex;
  }

  /** Makes each later vertex wait for all earlier ones. Required orderings must not form a cycle. */
  require(earlier: Vertices, later: Vertices): void {
    for (const input of this.join(earlier, later)) for (const vertex of later) at(this.inputs, vertex).push(input);
  }

  /**
   * Orders the vertices like `require`, but drops an ordering that would form a cycle with required or earlier
   * preferred ones.
   */
  prefer(earlier: Vertices, later: Vertices): void {
    for (const input of this.join(earlier, later))
      for (const vertex of later) if (input !== vertex) this.preferences.push({ earlier: input, later: vertex });
  }

  /** Prefers each list to follow the previous one that is not empty. */
  preferChain(lists: readonly Vertices[]): void {
    const nonEmpty = lists.filter((list) => list.length > 0);
    for (let index = 1; index < nonEmpty.length; index++) this.prefer(at(nonEmpty, index - 1), at(nonEmpty, index));
  }

  /** Keeps vertices of different lists from running at the same time. The lists run in the given order if possible. */
  serialize(lists: readonly Vertices[]): void {
    this.preferChain(lists);
    this.exclusions.push(lists);
  }

  /** Returns the vertices, and all that they wait for so far. Every preferred ordering counts. */
  predecessorsOf(vertices: Vertices): ReadonlySet<Vertex> {
    const inputs = this.inputsWithPreferences();
    return reachable(vertices, (vertex) => at(inputs, vertex));
  }

  build(): Action[] {
    this.applyPreferences();
    const order = postorder(this.inputs);
    this.applyExclusions(order);
    return this.withoutNeedlessBarriers(order);
  }

  /**
   * Returns the vertices for `later` to wait for: `earlier`, or a barrier after them. A barrier keeps the number of
   * edges linear when many vertices wait for many.
   */
  private join(earlier: Vertices, later: Vertices): Vertices {
    return earlier.length > 2 && later.length > 2 ? [this.barrier("barrier", earlier)] : earlier;
  }

  /**
   * Adds the preferred orderings that close no cycle. Only an edge inside a strongly connected component can close a
   * cycle, so only those need a search.
   */
  private applyPreferences(): void {
    if (this.preferences.length === 0) return;
    const components = new Map(
      findCycles(this.inputsWithPreferences()).flatMap((members, index) => members.map((vertex) => [vertex, index])),
    );
    for (const { earlier, later } of this.preferences) {
      const mayCloseCycle = components.has(later) && components.get(later) === components.get(earlier);
      if (!mayCloseCycle || !shortestPath(this.inputs, earlier, later)) at(this.inputs, later).push(earlier);
    }
  }

  private inputsWithPreferences(): Vertex[][] {
    const all = this.inputs.map((inputs) => [...inputs]);
    for (const { earlier, later } of this.preferences) at(all, later).push(earlier);
    return all;
  }

  /** Adds the edges that `serialize` has asked for. Edges that follow a topological order cannot close a cycle. */
  private applyExclusions(order: Vertices): void {
    if (this.exclusions.length === 0) return;
    const positions = new Map(order.map((vertex, position) => [vertex, position]));
    for (const lists of this.exclusions) {
      const owners = new Map(lists.flatMap((list) => list.map((vertex) => [vertex, list])));
      let previous: Vertex[] = [];
      let current: Vertex[] = [];
      for (const vertex of [...owners.keys()].sort((a, b) => (positions.get(a) ?? 0) - (positions.get(b) ?? 0))) {
        if (owners.get(vertex) !== owners.get(current[0] ?? vertex)) {
          previous = current;
          current = [];
        }
        current.push(vertex);
        at(this.inputs, vertex).push(...previous);
      }
    }
  }

  /**
   * Returns the graph's actions, numbered consecutively. A barrier stays only if it joins several inputs and a real
   * action waits for it.
   */
  private withoutNeedlessBarriers(order: Vertices): Action[] {
    const { drafts, inputs } = this;
    const kept = drafts.map(({ kind }) => kind !== "pseudo");
    const bypass = (input: Vertex) => (kept[input] || at(inputs, input).length > 1 ? input : at(inputs, input));
    for (const vertex of order)
      if (at(inputs, vertex).length > 0) inputs[vertex] = [...new Set(at(inputs, vertex).flatMap(bypass))];
    for (const vertex of [...order].reverse())
      if (kept[vertex]) for (const input of at(inputs, vertex)) kept[input] = true;
    let count = 0;
    const ids = kept.map((isKept) => (isKept ? count++ : -1));
    return drafts.flatMap((draft, vertex) =>
      kept[vertex] ? { id: at(ids, vertex), after: at(inputs, vertex).map((input) => at(ids, input)), ...draft } : [],
    );
  }
}
