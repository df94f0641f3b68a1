/** Checks that a cluster converges: running its transitions one after another ends in an empty graph. */
import assert from "node:assert/strict";
import { applyGraph } from "../../../../../src/core/resources/planner/apply-graph.js";
import { describeAction } from "../../../../../src/core/resources/scheduler/graph.js";
import type { ScheduleInput } from "../../../../../src/core/resources/scheduler/input.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";

const MAX_TRANSITIONS = 6;

/** Returns the idle cluster. Fails if it does not converge, or if a transition is invalid or cannot be completed. */
export function assertConverges(initial: ScheduleInput): ScheduleInput {
  let input = initial;
  for (let transition = 1; ; transition++) {
    const { graph, violations } = runScheduler(input);
    assert.equal(
      violations.length,
      0,
      `transition ${transition}: ${violations.map(({ message }) => message).join("; ")}`,
    );
    if (graph.actions.length === 0) return input;
    if (transition > MAX_TRANSITIONS) assert.fail(`does not converge: ${graph.actions.map(describeAction).join(", ")}`);
    const applied = applyGraph(input, graph);
    assert.equal(applied.executed.length, graph.actions.length, `transition ${transition} cannot be completed`);
    input = applied.input;
  }
}
