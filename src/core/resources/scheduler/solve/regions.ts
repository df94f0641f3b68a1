/**
 * Makes a component optimal, and proves it, without searching it as a whole.
 *
 * The component is divided into regions, at first one per block. A region is proven if it could not do better even if
 * everything outside made way for it. If all regions are proven, the placement is optimal. Otherwise a region is
 * merged with those that are in its way, and searched again. So a constraint costs nothing until it causes a conflict,
 * and a clone that hundreds of groups depend on does not turn them into one search.
 */

import { at } from "../../../model/collections.js";
import type { Block } from "./blocks.js";
import { descending } from "./bound.js";
import { countOptions, type Incumbent } from "./incumbent.js";
import { type Constraint, type DomainOption, matches, type Vertex } from "./network.js";
import { search } from "./search.js";

/**
 * The steps for one search, so that a hard region does not starve the others. The second term is per option and node:
 * enough to try a promotion on every node with all dependents following.
 */
const SEARCH_STEPS = 250_000;
const SEARCH_STEPS_PER_OPTION = 15;

/** A region of at least this many blocks is merged with its neighbors without waiting for a conflict. */
const LARGE_REGION = 16;

interface Region {
  readonly blocks: Block[];
  /** A utility that the region is known not to exceed. */
  ceiling?: bigint;
  /** Set if its search ran out of budget, or if such a region is in its way. */
  abandoned?: boolean;
}

/** Improves a component within `budget` steps. Returns the blocks that are not proven optimal. */
export function optimize(incumbent: Incumbent, component: readonly Block[], budget: number): Block[] {
  const { blockIndex, meter, placed } = incumbent;
  const deadline = meter.steps + budget;
  const regions = new Map(component.map((block): [Block, Region] => [block, { blocks: [block] }]));
  const regionOf = (block: Block) => regions.get(block) as Region;
  const isProven = ({ blocks, ceiling }: Region) =>
    ceiling === undefined ? blocks.every((block) => incumbent.isIdeal(block)) : placed.total(blocks.flat()) >= ceiling;
  // An improvement can cost a proven region an advisory score, so all regions are checked again after each round.
  for (;;) {
    const unproven = [...new Set(regions.values())].filter((region) => !isProven(region));
    const queue = new Set(unproven.filter(({ abandoned }) => !abandoned));
    if (queue.size === 0 || meter.steps >= deadline) return unproven.flatMap(({ blocks }) => blocks);
    for (const next of queue) {
      if (meter.steps >= deadline) break;
      const nearby = neighborsOf(incumbent, next.blocks).map(regionOf);
      const region = merge([next, ...nearby.filter(({ abandoned }) => !abandoned)], regions, queue);
      const scope = blockIndex.scopeOf(region.blocks);
      const obstacles = improveRegion(incumbent, scope, deadline)?.map(regionOf);
      if (!obstacles || obstacles.some(({ abandoned }) => abandoned)) region.abandoned = true;
      else if (obstacles.length === 0) region.ceiling = placed.total(scope);
      else queue.add(merge([region, ...obstacles], regions, queue));
    }
  }
}

/** Moves the blocks of all `merged` regions into the largest one, and takes those regions off the queue. */
function merge(merged: readonly Region[], regions: Map<Block, Region>, queue: Set<Region>): Region {
  const largest = merged.reduce((a, b) => (b.blocks.length > a.blocks.length ? b : a));
  largest.ceiling = undefined;
  for (const region of new Set(merged)) {
    queue.delete(region);
    if (region === largest) continue;
    largest.blocks.push(...region.blocks);
    for (const block of region.blocks) regions.set(block, largest);
  }
  return largest;
}

/**
 * Returns a large region together with its neighbors, or nothing for a small one. Searching a large region again for
 * each new obstacle is expensive, so it grows by up to its own size at once.
 */
function neighborsOf({ blockIndex }: Incumbent, region: readonly Block[]): Block[] {
  if (region.length < LARGE_REGION) return [];
  const found = new Set(region);
  for (const block of found) {
    if (found.size >= 2 * region.length) break;
    for (const { partner, subjects } of block.flatMap((vertex) => vertex.countedBy.concat(vertex.advisory)))
      if (partner) for (const vertex of [partner, ...subjects]) found.add(blockIndex.blockOf(vertex));
  }
  return [...found];
}

/** Gives a region its best options while all others stay. Returns what `findObstacles` finds after that. */
function improveRegion(incumbent: Incumbent, scope: readonly Vertex[], deadline: number): Block[] | undefined {
  const { meter, placed } = incumbent;
  const limit = SEARCH_STEPS + SEARCH_STEPS_PER_OPTION * placed.network.problem.nodeCount * countOptions(scope);
  const budget = () => Math.min(limit, deadline - meter.steps);
  const obstacles = findObstacles(incumbent, scope, budget());
  if (obstacles?.length === 0) return obstacles;
  const { options, exhausted } = incumbent.improve(scope, budget());
  if (exhausted) return undefined;
  return options ? findObstacles(incumbent, scope, budget()) : obstacles;
}

/**
 * Looks for options that would be better for `scope` if everything else made way, and returns the blocks that are in
 * their way. The result is empty if there are no such options, and undefined if the budget ran out or nothing is in
 * their way.
 */
export function findObstacles(incumbent: Incumbent, scope: readonly Vertex[], budget: number): Block[] | undefined {
  const { possible, placed, blockIndex } = incumbent;
  const floor = placed.total(scope);
  const { options, exhausted } = search(possible, { scope, initial: possible, floor, first: true, budget });
  if (!options) return exhausted ? undefined : [];
  const obstacles = new Set(conflictsWith(incumbent, scope, options).map(blockIndex.blockOf));
  return obstacles.size > 0 ? [...obstacles] : undefined;
}

/**
 * Returns the variables outside `scope` that keep it from taking `options` at their full utility, or that would suffer.
 */
function conflictsWith(incumbent: Incumbent, scope: readonly Vertex[], options: readonly DomainOption[]): Vertex[] {
  const { placed } = incumbent;
  const inside = new Set(scope);
  const dependents = [...new Set(scope.flatMap(({ countedBy }) => countedBy))]
    .filter(({ kind }) => kind === "need" || kind === "prefer")
    .flatMap((constraint) => constraint.subjects.map((vertex) => ({ constraint, vertex })))
    .filter(({ constraint, vertex }) => !inside.has(vertex) && isSatisfied(incumbent, constraint, vertex));
  const previous = scope.map((vertex) => placed.chosen(vertex));
  placed.assign(scope, options);
  const conflicts = dependents.filter((d) => !isSatisfied(incumbent, d.constraint, d.vertex)).map((d) => d.vertex);
  const examined = new Set<number>();
  for (const vertex of scope) {
    for (const constraint of vertex.mandatory.concat(vertex.advisory)) {
      if (isSatisfied(incumbent, constraint, vertex)) continue;
      const nodeClass = at(constraint.classes, placed.chosen(vertex).node);
      if (examined.has(constraint.offset + nodeClass)) continue;
      examined.add(constraint.offset + nodeClass);
      conflicts.push(...findInterferingVariables(incumbent, constraint, nodeClass, inside));
    }
  }
  placed.assign(scope, previous);
  return conflicts;
}

function isSatisfied({ placed }: Incumbent, constraint: Constraint, subject: Vertex): boolean {
  const option = placed.chosen(subject);
  if (constraint.kind !== "prefer") return placed.allows(constraint, subject, option);
  return !matches(option, constraint.subjectRole) || placed.count(constraint, option.node) > 0 === constraint.attracts;
}

/** Returns the variables outside that could satisfy a constraint by entering or leaving a class of nodes. */
function findInterferingVariables(
  incumbent: Incumbent,
  constraint: Constraint,
  nodeClass: number,
  inside: ReadonlySet<Vertex>,
): Vertex[] {
  const { possible, placed, meter } = incumbent;
  const domains = constraint.attracts ? possible : placed;
  const counts = (option: DomainOption) =>
    constraint.classes[option.node] === nodeClass && matches(option, constraint.countedRole);
  meter.steps += constraint.counted.length;
  const found = constraint.counted.filter((v) => !v.variable.fixed && domains.of(v).some(counts) && !inside.has(v));
  if (constraint.kind !== "quota") return found;
  // A full node can hold many resources. Take the least valuable ones, and only enough to double the region.
  return found.sort((a, b) => descending(placed.chosen(a).utility, placed.chosen(b).utility)).slice(-inside.size);
}
