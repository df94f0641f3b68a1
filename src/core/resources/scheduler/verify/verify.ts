/**
 * The verify stage: checks that a transition graph is safe in every execution order that it allows.
 *
 * It shares no logic with the solve, diff and sequence stages. It takes the most common rules from the configuration
 * and the operation history instead of the model, so it also catches some errors of the compile and observe stages. A
 * false alarm would block a recovery, so it demands only what is certainly required.
 */
import type { Model } from "../compile/model.js";
import type { TransitionGraph } from "../graph.js";
import { checkPromotionLimits, checkSingleActivity } from "./exclusion.js";
import { checkFencing } from "./fencing.js";
import { checkGraph, checkLifeCycles } from "./life-cycle.js";
import { checkOrders } from "./orders.js";
import { checkPlacement } from "./placement.js";
import { replayGraph, type Violation } from "./replay.js";

/**
 * Returns the graph's violations of the safety properties, or none if it is safe. `blocked` lists the instances that
 * are reported as unable to reach their placement. That excuses a missing action, never an unsafe one.
 */
export function verify(model: Model, graph: TransitionGraph, blocked: ReadonlySet<number>): readonly Violation[] {
  const replay = replayGraph(model, graph);
  const malformed = [...checkGraph(replay)];
  if (malformed.length > 0) return malformed;
  const violations = [
    ...checkSingleActivity(replay),
    ...checkPromotionLimits(replay),
    ...checkFencing(replay),
    ...checkLifeCycles(replay),
    ...checkOrders(replay),
    ...checkPlacement(replay, blocked),
  ];
  return [...new Map(violations.map((violation) => [violation.message, violation])).values()];
}
