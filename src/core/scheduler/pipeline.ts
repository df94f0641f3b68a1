/** Runs the stages of the scheduler in order. Each stage is a pure function of the values before it. */
import { compile } from "./compile/compile.js";
import type { Model } from "./compile/model.js";
import { diff } from "./diff/diff.js";
import type { Plan } from "./diff/plan.js";
import type { TransitionGraph } from "./graph.js";
import type { ScheduleInput } from "./input.js";
import type { Observation } from "./observe/observation.js";
import { observe } from "./observe/observe.js";
import { resolve } from "./resolve/resolve.js";
import type { Settings } from "./resolve/settings.js";
import { sequence } from "./sequence/sequence.js";
import type { Solution } from "./solve/problem.js";
import { solve } from "./solve/solve.js";
import { verify } from "./verify/verify.js";
import type { Violation } from "./verify/violation.js";

export interface SchedulerRun {
  readonly input: ScheduleInput;
  readonly settings: Settings;
  readonly observation: Observation;
  readonly model: Model;
  readonly solution: Solution;
  readonly plan: Plan;
  /** Safe to execute: the actions of resources that failed verification have been removed. */
  readonly graph: TransitionGraph;
  /** Empty unless the scheduler has a bug. */
  readonly violations: readonly Violation[];
  /** Problems that an operator should know about, one sentence each. */
  readonly warnings: readonly string[];
}

export function runScheduler(input: ScheduleInput): SchedulerRun {
  const settings = resolve(input);
  const observation = observe(input, settings);
  const model = compile(input, settings, observation);
  const solution = solve(model.problem);
  const plan = diff(model, solution);
  const graph = sequence(model, plan);
  const violations = verify(model, graph);
  return { input, settings, observation, model, solution, plan, graph, violations, warnings: [] };
}
