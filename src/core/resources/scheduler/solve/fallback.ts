/**
 * Heuristics for a component that could not be proven optimal within the budget. Their purpose is that a hard
 * component still recovers its resources and respects their priorities.
 */

import { reachable } from "../../../model/collections.js";
import type { Block } from "./blocks.js";
import type { Incumbent } from "./incumbent.js";
import type { Vertex } from "./network.js";
import { findObstacles } from "./regions.js";

/** The most blocks that are rearranged for the sake of one, and the steps that each search among them may take. */
const NEIGHBORHOOD_BLOCKS = 6;
const NEIGHBORHOOD_STEPS = 2_000;

/** Tries each heuristic once. Those whose work is not linear in the size of the component get `budget` steps each. */
export function applyHeuristics(incumbent: Incumbent, component: readonly Block[], budget: number): void {
  const hasUnplaced = (block: Block) => block.some((vertex) => incumbent.isUnplaced(vertex));
  if (component.some(hasUnplaced)) {
    // Starting from nothing lets every resource displace those of lower priority.
    incumbent.rebuild([component.flat()], component, () => true);
    tryPromotions(incumbent, component, budget);
  }
  const deadline = incumbent.meter.steps + budget;
  for (const block of new Set([...component.filter(hasUnplaced), ...component])) {
    if (incumbent.isIdeal(block)) continue;
    incumbent.improve(block);
    if (incumbent.meter.steps < deadline) rearrangeNeighbors(incumbent, block);
  }
  startUnplaced(incumbent, component.flat());
}

/** Moves a few other blocks out of the way of one. */
function rearrangeNeighbors(incumbent: Incumbent, block: Block): void {
  const neighborhood = [block];
  while (!incumbent.isIdeal(block)) {
    const obstacles = findObstacles(incumbent, incumbent.blockIndex.scopeOf(neighborhood), NEIGHBORHOOD_STEPS) ?? [];
    neighborhood.push(...obstacles);
    if (obstacles.length === 0 || neighborhood.length > NEIGHBORHOOD_BLOCKS) return;
    incumbent.improve(incumbent.blockIndex.scopeOf(neighborhood), NEIGHBORHOOD_STEPS);
  }
}

/** Tries each other promotion, with all dependents following, where a dependent of a promotable clone is stopped. */
function tryPromotions(incumbent: Incumbent, component: readonly Block[], budget: number): void {
  const { possible, placed, meter } = incumbent;
  const deadline = meter.steps + budget;
  const vertices = component.flat();
  for (const block of component) {
    if (!block.some((vertex) => placed.chosen(vertex).promoted)) continue;
    const followers = reachable(block, dependentsOf);
    const blocks = component.filter((other) => other.some((vertex) => followers.has(vertex)));
    for (const vertex of block) {
      for (const option of possible.of(vertex)) {
        if (!option.promoted || option === placed.chosen(vertex)) continue;
        if (![...followers].some((follower) => incumbent.isUnplaced(follower))) break;
        incumbent.rebuild([vertices], blocks, () => true, { vertex, option });
      }
    }
    if (meter.steps >= deadline) return;
  }
}

/** Starts and promotes single variables until none is left that could be without displacing another. */
function startUnplaced(incumbent: Incumbent, vertices: readonly Vertex[]): void {
  const { placed } = incumbent;
  const pending = new Set(vertices);
  for (const vertex of pending) {
    pending.delete(vertex);
    const before = placed.chosen(vertex);
    const promotable = !before.promoted && vertex.options.some(({ promoted }) => promoted);
    if (!promotable && !incumbent.isUnplaced(vertex)) continue;
    incumbent.improve([vertex], Infinity);
    if (placed.chosen(vertex) !== before) for (const dependent of dependentsOf(vertex)) pending.add(dependent);
  }
}

function dependentsOf({ countedBy }: Vertex): Vertex[] {
  return countedBy.flatMap(({ kind, subjects }) => (kind === "need" ? subjects : []));
}
