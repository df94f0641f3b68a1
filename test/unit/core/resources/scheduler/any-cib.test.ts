// Tags: full
/** Properties of the scheduler on random configurations that use every feature. SCHEDULER_RUNS sets their number. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { applyGraph } from "../../../../../src/core/resources/planner/apply-graph.js";
import { StatusEditor } from "../../../../../src/core/resources/planner/status-editor.js";
import { transitionSummary } from "../../../../../src/core/resources/scheduler/explain/summary.js";
import type { ScheduleInput } from "../../../../../src/core/resources/scheduler/input.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";
import { readCib, toSchedulerInput } from "../../../../../src/formats/cib-xml/reader.js";
import { anyCib } from "./any-cib.js";
import { assertConverges } from "./convergence.js";

// A fixed seed keeps the test suite reproducible. Set SCHEDULER_SEED to explore other cases.
const RUN_OPTIONS = {
  numRuns: Number(process.env.SCHEDULER_RUNS ?? 100),
  seed: Number(process.env.SCHEDULER_SEED ?? 1),
  includeErrorInReport: true,
};
const NOW = Date.UTC(2026, 0, 1);

/** An action that fails in a transition, and a membership change that follows. */
const anyFault = fc.record({
  failingAction: fc.nat(40),
  rc: fc.constantFrom(undefined, 1, 5, 7),
  node: fc.constantFrom("n1", "n2", "n3"),
  membership: fc.constantFrom(undefined, "lost", "left", "member"),
});

type Fault = typeof anyFault extends fc.Arbitrary<infer T> ? T : never;

test("a new cluster converges", async () => {
  await fc.assert(
    fc.property(anyCib, (xml) => void assertConverges(parseInput(xml))),
    RUN_OPTIONS,
  );
});

test("after any faults, transitions are valid and deterministic, and the cluster converges", async () => {
  const anyFaults = fc.array(anyFault, { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(anyCib, anyFaults, (xml, faults) => void assertConverges(faults.reduce(runWithFault, parseInput(xml)))),
    RUN_OPTIONS,
  );
});

function parseInput(xml: string): ScheduleInput {
  const document = readCib(xml, "any.xml");
  assert.deepEqual(document.problems, []);
  return toSchedulerInput(document, NOW);
}

function runWithFault(input: ScheduleInput, { failingAction, rc, node, membership }: Fault): ScheduleInput {
  const run = runScheduler(input);
  const secondRun = runScheduler(structuredClone(input));
  assert.deepEqual(run.violations, []);
  assert.deepEqual(secondRun.graph, run.graph);
  assert.deepEqual(transitionSummary(secondRun, { why: true }), transitionSummary(run, { why: true }));
  const failing = run.graph.actions[failingAction % run.graph.actions.length];
  const applied = applyGraph(input, run.graph, { execute: (action) => (action === failing ? rc : undefined) });
  const status = new StatusEditor(applied.input);
  if (membership) status.setState(node, membership);
  return status.result();
}
