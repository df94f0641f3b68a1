/**
 * Finds the best placement, as problem.ts defines it.
 *
 * 1. Keep what is valid of the current placement (incumbent.ts). In a settled cluster every block usually has its
 *    ideal place already, and there is nothing to search.
 * 2. Place the other blocks greedily. This is where ties are broken by load.
 * 3. Resolve the remaining conflicts exactly, within a step budget per component (regions.ts).
 * 4. If the budget runs out, apply heuristics (fallback.ts).
 */
import type { Block } from "./blocks.js";
import type { Domains, StepCounter } from "./domains.js";
import { applyHeuristics } from "./fallback.js";
import { connectedComponents } from "./graphs.js";
import { countOptions, Incumbent } from "./incumbent.js";
import { holdPrimaries } from "./influence.js";
import { buildNetwork, sameValue, type Vertex } from "./network.js";
import { MANDATORY_SCORE, type NodeAndRole, type Problem, type Solution, type Variable } from "./problem.js";
import { optimize } from "./regions.js";
import { simplify } from "./simplify.js";

export interface SolveOptions {
  /** The steps that one attempt to solve a component exactly may take. By default it grows with the component. */
  readonly budget?: number;
}

const BASE_STEPS = 1_000_000;
const STEPS_PER_OPTION = 150;
/** The share of the budget that the heuristics may spend on top of it. */
const HEURISTIC_SHARE = 1 / 4;
const MAX_RERUNS = 10;

/**
 * Returns the best placement found within the budget. It is deterministic, and never fails: contradictory relations
 * stop the variables that are subject to them.
 */
export function solve<TSource>(problem: Problem<TSource>, options: SolveOptions = {}): Solution {
  const meter: StepCounter = { steps: 0 };
  const held = holdPrimaries(problem, (partial) => solveToFixedPoint(partial, options, meter).placement);
  return solveToFixedPoint(held, options, meter);
}

/**
 * Returns a solution that the next scheduler run should leave as it is. If the budget ran out, the next run of the
 * scheduler could find a further improvement and move resources a second time. So that run is anticipated, until it
 * changes nothing.
 */
function solveToFixedPoint(problem: Problem<unknown>, options: SolveOptions, meter: StepCounter): Solution {
  const first = solveOnce(problem, options, meter);
  let { variables } = problem;
  let latest = first;
  for (let rerun = 0; rerun < MAX_RERUNS && latest.exhausted.length > 0; rerun++) {
    if (variables.every(({ current }, index) => sameValue(current, latest.placement[index]))) break;
    variables = variables.map((variable, index) => movedTo(variable, latest.placement[index]));
    latest = solveOnce({ ...problem, variables }, options, meter);
  }
  return { ...latest, exhausted: first.exhausted };
}

function movedTo(variable: Variable, current: NodeAndRole | undefined): Variable {
  const bonus = (node: number, value: NodeAndRole | undefined) =>
    node === value?.node ? (variable.stickiness ?? 0) : 0;
  const candidates = variable.candidates.map(({ node, promoted, score }) => ({
    node,
    promoted,
    score: score - bonus(node, variable.current) + bonus(node, current),
  }));
  const anchored = variable.anchored || (variable.stickiness ?? 0) >= MANDATORY_SCORE;
  return { ...variable, current, candidates, anchored };
}

function solveOnce(problem: Problem<unknown>, options: SolveOptions, meter: StepCounter): Solution {
  const network = buildNetwork({ ...problem, relations: simplify(problem) });
  const incumbent = new Incumbent(network, meter);
  const released = releaseAnchors(incumbent.possible);
  if (released) return solveOnce(released, options, meter);
  const exhausted = solveComponents(incumbent, options).flatMap((block) => block.map(({ index }) => index));
  const placement = network.vertices.map((vertex) => {
    const { node, promoted } = incumbent.placed.chosen(vertex);
    return node < 0 ? undefined : { node, promoted };
  });
  return { placement, exhausted: exhausted.sort((a, b) => a - b), steps: meter.steps };
}

/** Returns the blocks that are not proven optimal. */
function solveComponents(incumbent: Incumbent, options: SolveOptions): Block[] {
  const improvable = new Set(incumbent.blockIndex.blocks.filter((block) => !incumbent.isIdeal(block)));
  if (improvable.size === 0) return [];
  const components = incumbent.blockIndex
    .components()
    .filter((blocks) => blocks.some((block) => improvable.has(block)));
  incumbent.rebuild(
    components.map((blocks) => blocks.flat()),
    [...improvable],
    (vertex) => incumbent.isUnplaced(vertex),
  );
  return components.flatMap((component) => solveComponent(incumbent, component, options));
}

function solveComponent(incumbent: Incumbent, component: readonly Block[], options: SolveOptions): Block[] {
  const budget = options.budget ?? BASE_STEPS + STEPS_PER_OPTION * countOptions(component.flat());
  const unproven = optimize(incumbent, component, budget);
  if (unproven.length > 0) applyHeuristics(incumbent, component, budget * HEURISTIC_SHARE);
  return unproven;
}

/**
 * Returns the problem without the anchors that must give way, or undefined if there are none. This is the exception to
 * infinite stickiness.
 *
 * Quorate rule: resources that must share a node leave it together when one of them cannot run there. Otherwise a
 * group with infinite stickiness would not fail over when its last member fails.
 */
function releaseAnchors(possible: Domains): Problem<unknown> | undefined {
  const { problem, vertices, constraints } = possible.network;
  if (!problem.variables.some(({ anchored }) => anchored)) return undefined;
  const links = constraints.flatMap(({ kind, partner, subjects }) =>
    kind === "need" && partner ? [[partner, ...subjects]] : [],
  );
  const released = new Set<Vertex>();
  for (const members of connectedComponents(vertices, links)) {
    const domains = members.map((vertex) => possible.of(vertex)).filter((domain) => domain.length > 1);
    for (const node of new Set(members.map(({ variable }) => variable.current?.node))) {
      if (node === undefined || domains.every((domain) => domain.some((option) => option.node === node))) continue;
      for (const vertex of members) {
        const mayStay = vertex.variable.current?.node === node && possible.of(vertex).some((o) => o.node === node);
        if (vertex.variable.anchored && mayStay) released.add(vertex);
      }
    }
  }
  if (released.size === 0) return undefined;
  const variables = vertices.map((v) => (released.has(v) ? { ...v.variable, anchored: false } : v.variable));
  return { ...problem, variables };
}
