/**
 * Tracks which actions of a transition graph are ready. An action is ready when all its prerequisites have succeeded,
 * so a failed action blocks everything that depends on it.
 *
 * The class is mutable because simulations execute graphs of 100,000 actions. `copy` only copies two typed arrays.
 */
import { invariant } from "../../model/invariant.js";

export interface GraphVertex {
  readonly id: number;
  /** The ids of the prerequisites. An id that is not in the graph blocks the action forever. */
  readonly after: readonly number[];
}

export type ActionState = "waiting" | "running" | "done" | "failed";

const STATES: readonly ActionState[] = ["waiting", "running", "done", "failed"];
const WAITING = 0;
const RUNNING = 1;
const DONE = 2;
const FAILED = 3;

/** The immutable structure of the graph, shared between copies. */
interface GraphIndex {
  readonly positions: ReadonlyMap<number, number>;
  /** For each position, the positions of the actions that depend on it. */
  readonly dependents: readonly (readonly number[])[];
}

export class GraphProgress {
  private running = 0;

  private constructor(
    private readonly index: GraphIndex,
    private readonly states: Uint8Array,
    /** For each position, the number of prerequisites that have not succeeded yet. */
    private readonly missing: Int32Array,
  ) {}

  static of(vertices: readonly GraphVertex[]): GraphProgress {
    const positions = new Map(vertices.map((vertex, position) => [vertex.id, position]));
    const dependents: number[][] = vertices.map(() => []);
    const missing = new Int32Array(vertices.length);
    vertices.forEach((vertex, position) => {
      for (const id of new Set(vertex.after)) {
        dependents[positions.get(id) ?? -1]?.push(position);
        missing[position] = (missing[position] ?? 0) + 1;
      }
    });
    return new GraphProgress({ positions, dependents }, new Uint8Array(vertices.length), missing);
  }

  copy(): GraphProgress {
    const copy = new GraphProgress(this.index, this.states.slice(), this.missing.slice());
    copy.running = this.running;
    return copy;
  }

  stateOf(id: number): ActionState {
    return STATES[this.states[this.positionOf(id)] ?? WAITING] ?? "waiting";
  }

  /** Returns the positions of the ready actions, in graph order. */
  ready(): number[] {
    const readyPositions: number[] = [];
    for (let position = 0; position < this.states.length; position++)
      if (this.isReady(position)) readyPositions.push(position);
    return readyPositions;
  }

  start(id: number): void {
    const position = this.positionOf(id);
    invariant(this.states[position] === WAITING, "an action must not start twice", { id });
    this.states[position] = RUNNING;
    this.running++;
  }

  /** Records an action's result, and returns the positions of the actions that became ready. */
  end(id: number, succeeded: boolean): readonly number[] {
    const position = this.positionOf(id);
    invariant(this.states[position] === RUNNING, "only a running action may end", { id });
    this.states[position] = succeeded ? DONE : FAILED;
    this.running--;
    if (!succeeded) return [];
    const dependents = this.index.dependents[position] ?? [];
    for (const dependent of dependents) this.missing[dependent] = (this.missing[dependent] ?? 0) - 1;
    return dependents.filter((dependent) => this.isReady(dependent));
  }

  get anyRunning(): boolean {
    return this.running > 0;
  }

  get anyReady(): boolean {
    return this.states.some((_state, position) => this.isReady(position));
  }

  get complete(): boolean {
    return this.states.every((state) => state === DONE);
  }

  private isReady(position: number): boolean {
    return this.states[position] === WAITING && this.missing[position] === 0;
  }

  private positionOf(id: number): number {
    const position = this.index.positions.get(id);
    invariant(position !== undefined, "the action must be in the graph", { id });
    return position;
  }
}
