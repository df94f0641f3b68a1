/**
 * Finds the best placement, as problem.ts defines it.
 *
 * 1. Keep what is valid of the current placement (incumbent.ts). In a settled cluster every block usually has its
 *    ideal place already, and there is nothing to search.
 * 2. Place the other blocks greedily. This is where ties are broken by load.
 * 3. Resolve the remaining conflicts exactly, within a step budget per component (regions.ts).
 * 4. If the budget runs out, apply heuristics (fallback.ts).
 */
import type { Meter } from "./domains.js";
import { applyHeuristics } from "./fallback.js";
import { countOptions, Incumbent } from "./incumbent.js";
import { holdPrimaries } from "./influence.js";
import type { Block } from "./layout.js";
import { buildNetwork } from "./network.js";
import type { Problem, Solution } from "./problem.js";
import { optimize } from "./regions.js";

export interface SolveOptions {
  /** The steps that one attempt to solve a component exactly may take. By default it grows with the component. */
  readonly budget?: number;
}

const BASE_STEPS = 600_000;
const STEPS_PER_OPTION = 40;
const MAX_ATTEMPTS = 6;

/** Deterministic. Never fails: contradictory relations stop the variables that are subject to them. */
export function solve<S>(problem: Problem<S>, options: SolveOptions = {}): Solution {
  const meter: Meter = { steps: 0 };
  const held = holdPrimaries(problem, (partial) => solveOnce(partial, options, meter).placement);
  return solveOnce(held, options, meter);
}

function solveOnce(problem: Problem<unknown>, options: SolveOptions, meter: Meter): Solution {
  const network = buildNetwork(problem);
  const incumbent = new Incumbent(network, meter);
  const exhausted = solveComponents(incumbent, options).flatMap((block) => block.map(({ index }) => index));
  const placement = network.vertices.map((vertex) => {
    const { node, promoted } = incumbent.placed.chosen(vertex);
    return node < 0 ? undefined : { node, promoted };
  });
  return { placement, exhausted: exhausted.sort((a, b) => a - b), steps: meter.steps };
}

/** Returns the blocks that are not proven optimal. */
function solveComponents(incumbent: Incumbent, options: SolveOptions): Block[] {
  const improvable = new Set(incumbent.layout.blocks.filter((block) => !incumbent.isIdeal(block)));
  if (improvable.size === 0) return [];
  const components = incumbent.layout.components().filter((blocks) => blocks.some((block) => improvable.has(block)));
  incumbent.rebuild(
    components.map((blocks) => blocks.flat()),
    [...improvable],
    (vertex) => incumbent.isUnplaced(vertex),
  );
  return components.flatMap((component) => solveComponent(incumbent, component, options));
}

/**
 * An attempt that ran out of budget is repeated as long as it improves the placement. Otherwise the next run of the
 * scheduler would continue the work, and move resources a second time.
 */
function solveComponent(incumbent: Incumbent, component: readonly Block[], options: SolveOptions): Block[] {
  const vertices = component.flat();
  const budget = options.budget ?? BASE_STEPS + STEPS_PER_OPTION * countOptions(vertices);
  for (let attempt = 1; ; attempt++) {
    const before = incumbent.placed.total(vertices);
    const unproven = optimize(incumbent, component, budget);
    if (unproven.length === 0) return [];
    applyHeuristics(incumbent, component, budget);
    if (attempt === MAX_ATTEMPTS || incumbent.placed.total(vertices) === before) return unproven;
  }
}
