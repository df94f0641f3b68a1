/** Runs the stages of the scheduler in order. Each stage is a pure function of the values before it. */
import { compile } from "./compile/compile.js";
import type { Model } from "./compile/model.js";
import { diff } from "./diff/diff.js";
import { holdWhileDraining } from "./diff/draining.js";
import { fixImmovable } from "./diff/immovable.js";
import type { Plan } from "./diff/plan.js";
import { collectWarnings } from "./explain/warnings.js";
import type { TransitionGraph } from "./graph.js";
import type { ScheduleInput } from "./input.js";
import type { Observation } from "./observe/observation.js";
import { observe } from "./observe/observe.js";
import { resolve } from "./resolve/resolve.js";
import type { Settings } from "./resolve/settings.js";
import { sequence } from "./sequence/sequence.js";
import type { Solution } from "./solve/problem.js";
import { solve } from "./solve/solve.js";
import { safeSubgraph } from "./verify/containment.js";
import type { Violation } from "./verify/replay.js";
import { verify } from "./verify/verify.js";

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

const STAGES = { observe, compile, solve: (model: Model) => solve(model.problem), diff, sequence };

export type Stages = typeof STAGES;

/**
 * Runs all stages of the scheduler, and returns their results. Throws if the configuration is unsupported. The
 * verifier's tests replace stages with faulty ones.
 */
export function runScheduler(input: ScheduleInput, replacements: Partial<Stages> = {}): SchedulerRun {
  const stages = { ...STAGES, ...replacements };
  const settings = resolve(input);
  const planFor = (model: Model) => {
    const solution = stages.solve(model);
    return { model, solution, plan: stages.diff(model, solution) };
  };
  const first = planFor(stages.compile(input, settings, stages.observe(input, settings)));
  const revised = fixImmovable(first.model, first.plan) ?? holdWhileDraining(first.model, first.solution, first.plan);
  const { model, solution, plan } = revised ? planFor(revised) : first;
  const proposed = stages.sequence(model, plan);
  const blocked = plan.steps.flat().flatMap((step) => (step.blocked ? step.instance : []));
  const violations = verify(model, proposed, new Set(blocked));
  const graph = safeSubgraph(model, proposed, violations);
  // Only the first plan shows the cycles among instances that were then fixed.
  const warnings = collectWarnings(model, solution, revised ? [first.plan, plan] : [plan]);
  return { input, settings, observation: model.observation, model, solution, plan, graph, violations, warnings };
}
