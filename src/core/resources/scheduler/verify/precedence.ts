/**
 * The partial order that a transition graph defines. One action precedes another in every possible execution exactly
 * if there is a path between them, so the verifier looks for paths instead of enumerating executions.
 */
import type { Action, TransitionGraph } from "../graph.js";

interface Vertex {
  readonly action: Action;
  readonly successors: Vertex[];
  /** Predecessors that the topological sort has not reached. */
  waiting: number;
  /** The length of the longest path that ends here. */
  depth: number;
}

export class Precedence {
  private readonly vertices = new Map<number, Vertex>();
  /** Actions that can never run: they are on or behind a cycle, wait for an unknown id, or share their id. */
  readonly unrunnable: readonly Action[];

  constructor({ actions }: TransitionGraph) {
    const all = actions.map((action): Vertex => ({ action, successors: [], waiting: action.after.length, depth: 0 }));
    for (const vertex of all) this.vertices.set(vertex.action.id, vertex);
    for (const vertex of all) for (const id of vertex.action.after) this.vertices.get(id)?.successors.push(vertex);
    const sorted = all.filter(({ waiting }) => waiting === 0);
    for (const { successors, depth } of sorted) {
      for (const next of successors) {
        next.depth = Math.max(next.depth, depth + 1);
        if (--next.waiting === 0) sorted.push(next);
      }
    }
    this.unrunnable = all
      .filter((vertex) => vertex.waiting > 0 || this.vertices.get(vertex.action.id) !== vertex)
      .map(({ action }) => action);
  }

  depth(id: number): number {
    return this.vertices.get(id)?.depth ?? 0;
  }

  successors({ id }: Action): Action[] {
    return this.vertices.get(id)?.successors.map(({ action }) => action) ?? [];
  }

  predecessors({ after }: Action): Action[] {
    return after.flatMap((id) => this.vertices.get(id)?.action ?? []);
  }

  precedes(first: Action | undefined, then: Action): boolean {
    return first !== undefined && this.firstNotPreceding([first], then) === undefined;
  }

  /**
   * Returns one of `candidates` that `then` does not wait for, if any. The search goes backwards, breadth first, and
   * ends when it has found them all. In a correct graph that usually takes one or two levels.
   */
  firstNotPreceding(candidates: readonly Action[], then: Action): Action | undefined {
    if (candidates.length === 0) return undefined;
    const missing = new Set(candidates.map(({ id }) => id));
    const minDepth = candidates.reduce((min, { id }) => Math.min(min, this.depth(id)), Number.POSITIVE_INFINITY);
    const queue = new Set([then.id]);
    for (const current of queue) {
      for (const id of this.vertices.get(current)?.action.after ?? []) {
        if (missing.delete(id) && missing.size === 0) return undefined;
        if (this.depth(id) > minDepth) queue.add(id);
      }
    }
    return candidates.find(({ id }) => missing.has(id));
  }
}
