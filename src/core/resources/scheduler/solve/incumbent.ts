/**
 * The best placement found so far. It starts as the valid part of the current placement, and is only ever replaced
 * by a valid and strictly better one. That is what keeps resources from moving back and forth.
 */

import { at } from "../../../model/collections.js";
import { type Block, type BlockIndex, buildBlockIndex } from "./blocks.js";
import { Bound, descending } from "./bound.js";
import { Domains, type StepCounter } from "./domains.js";
import { type DomainOption, type Network, STOPPED, sameValue, type Vertex } from "./network.js";
import { findAdvisoryDependents, type SearchResult, search } from "./search.js";

/** The steps per option that placing a single block may take. They are granted even if the budget has run out. */
const BLOCK_STEPS = 100;

export function countOptions(vertices: readonly Vertex[]): number {
  return vertices.reduce((sum, { options }) => sum + options.length, 0);
}

export class Incumbent {
  readonly blockIndex: BlockIndex;
  /** Every option that propagation alone does not rule out. */
  readonly possible: Domains;
  /** The placement itself: all variables are decided. */
  readonly placed: Domains;
  private readonly ceilings = new Map<Block, bigint>();

  constructor(
    network: Network,
    readonly meter: StepCounter,
  ) {
    this.blockIndex = buildBlockIndex(network);
    const vertices = this.blockIndex.blocks.flat();
    this.possible = new Domains(network, meter, ({ options }) => options);
    this.possible.enforce(vertices.toReversed());
    this.placed = new Domains(network, meter, (vertex) => [this.currentOption(vertex)]);
    this.placed.enforce(vertices);
  }

  /** Returns whether a block could not do better even if all other blocks made way for it. */
  isIdeal(block: Block): boolean {
    if (block.every((vertex) => this.hasBestOption(vertex)) || this.fillsLimit(block)) return true;
    const ceiling = this.ceilings.get(block) ?? new Bound(this.possible, block).value();
    this.ceilings.set(block, ceiling);
    return this.placed.total(block) >= ceiling;
  }

  /** Returns whether a variable is stopped although it might be able to run. */
  isUnplaced(vertex: Vertex): boolean {
    return this.placed.chosen(vertex) === STOPPED && this.possible.of(vertex).length > 1;
  }

  /** Searches for better options for `scope` while all other variables keep theirs. `budget` is in solver steps. */
  improve(scope: readonly Vertex[], budget = BLOCK_STEPS * countOptions(scope)): SearchResult {
    const { placed, possible } = this;
    const observers = findAdvisoryDependents(scope);
    const floor = placed.total(scope) + placed.total(observers);
    const { options, exhausted } = search(placed, { scope, initial: possible, observers, floor, budget });
    if (options) placed.assign(scope, options);
    return { options, exhausted };
  }

  /**
   * Places `blocks` greedily, one after the other, and keeps the outcome in each of `components` where it is better.
   * The variables for which `release` holds give up their place at the start, and the others when it is their turn.
   * Until its turn, a released variable is assumed to be wherever others need it, so cycles can be placed too.
   */
  rebuild(
    components: readonly (readonly Vertex[])[],
    blocks: readonly Block[],
    release: (vertex: Vertex) => boolean,
    forced?: { readonly vertex: Vertex; readonly option: DomainOption },
  ): void {
    const { placed, possible } = this;
    const previous = components.map((vertices) => ({
      options: vertices.map((vertex) => placed.chosen(vertex)),
      total: placed.total(vertices),
    }));
    for (const vertex of blocks.flat().filter(release)) placed.set(vertex, possible.of(vertex));
    if (forced) placed.set(forced.vertex, [forced.option]);
    for (const block of blocks) this.place(block.filter((vertex) => vertex !== forced?.vertex));
    for (const [position, vertices] of components.entries()) {
      const { options, total } = at(previous, position);
      placed.enforce(vertices);
      if (placed.total(vertices) <= total) placed.assign(vertices, options);
    }
  }

  private place(scope: readonly Vertex[]): void {
    const { placed, possible } = this;
    const budget = BLOCK_STEPS * countOptions(scope);
    const { options } = search(placed, { scope, initial: possible, observers: findAdvisoryDependents(scope), budget });
    if (options) placed.assign(scope, options);
    else for (const vertex of scope) if (placed.of(vertex).length > 1) placed.set(vertex, [STOPPED]);
  }

  /**
   * Returns whether the block is one clone of which `clone-max` instances run, and no stopped one would be worth more.
   * This is a shortcut for `isIdeal`.
   */
  private fillsLimit(block: Block): boolean {
    const { placed, possible } = this;
    const limit = at(block, 0).mandatory.find(({ relation }) => relation.kind === "limit");
    if (limit?.subjects.length !== block.length || limit.subjectRole || limit.maximum.length !== 1) return false;
    const active = block.filter((vertex) => placed.chosen(vertex) !== STOPPED);
    if (active.length === 0 || placed.remaining(limit, 0) > 0) return false;
    const utilities = active.map((vertex) => placed.utility(vertex, placed.chosen(vertex)));
    const lowestUtility = at(utilities.sort(descending), active.length - 1);
    return block.every((vertex) =>
      placed.chosen(vertex) === STOPPED
        ? possible.of(vertex).every((option) => possible.utility(vertex, option) <= lowestUtility)
        : this.hasBestOption(vertex),
    );
  }

  private hasBestOption(vertex: Vertex): boolean {
    const utility = this.placed.utility(vertex, this.placed.chosen(vertex));
    return this.possible.of(vertex).every((option) => this.possible.utility(vertex, option) <= utility);
  }

  private currentOption(vertex: Vertex): DomainOption {
    const { current } = vertex.variable;
    const onCurrentNode = this.possible.of(vertex).filter(({ node }) => node === current?.node);
    return onCurrentNode.find((option) => sameValue(option, current)) ?? onCurrentNode[0] ?? STOPPED;
  }
}
