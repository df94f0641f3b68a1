/** Runs a scenario against a core and collects the output of each step. */

import { Violation } from "../checks/violation.js";
import type { NodeCore } from "../node-core.js";
import { formatLogLine } from "../trace-log.js";
import { Scenario } from "./scenario.js";
import { parseScenario, recordedSkips, ScenarioError, type ScenarioStep, skipLine, withOutput } from "./syntax.js";
import { type ParseConfiguration, runVerb } from "./verbs.js";

export interface ScenarioResult {
  /** The scenario with its actual output. */
  readonly text: string;
  /** The steps whose actual output differs from the expected output. */
  readonly differing: readonly ScenarioStep[];
  /** One message for each check that a step skips without recording it, or records without skipping it. */
  readonly changedSkips: readonly string[];
}

/**
 * Runs a scenario, and returns its text with the actual output, and the steps whose output was not as expected. With
 * `debug`, the output is the log text of all events, so it never matches the expected output. Throws a ScenarioError
 * for an invalid step or a violated invariant.
 */
export function runScenario<State>(
  text: string,
  core: NodeCore<State>,
  parse: ParseConfiguration,
  debug = false,
): ScenarioResult {
  const steps = parseScenario(text);
  const scenario = new Scenario(core, debug ? "log" : "events");
  const outputs = steps.map((step) => runStep(scenario, step, parse));
  const differing = steps.filter((step, index) => step.expected.join("\n") !== outputs[index]?.join("\n"));
  const changedSkips = steps.flatMap((step, index) => compareSkips(step, outputs[index] ?? []));
  return { text: withOutput(text, steps, outputs), differing, changedSkips };
}

function compareSkips({ line, verb, expected }: ScenarioStep, output: readonly string[]): string[] {
  const recorded = new Set(recordedSkips(expected));
  const needed = new Set(recordedSkips(output));
  return [
    ...[...needed.difference(recorded)].map((skip) => `line ${line}: ${verb} needs an unrecorded skip (${skip})`),
    ...[...recorded.difference(needed)].map((skip) => `line ${line}: ${verb} does not need its skip (${skip})`),
  ];
}

const TRACE_TAIL_LINES = 30;

function runStep<State>(scenario: Scenario<State>, step: ScenarioStep, parse: ParseConfiguration): readonly string[] {
  try {
    const output = runVerb(scenario, step.verb, step.words, step.body, parse).map((line) => line.trimEnd());
    return [...output, ...scenario.world.environment.takeSkippedChecks().map(skipLine)];
  } catch (error) {
    if (error instanceof RangeError) throw new ScenarioError(step.line, `${step.verb}: ${error.message}`);
    if (!(error instanceof Violation)) throw error;
    const last = scenario.world.trace.slice(-TRACE_TAIL_LINES).map((line) => formatLogLine(line, 0, 8));
    throw new ScenarioError(step.line, `${step.verb}: ${error.message}\n${last.join("\n")}`);
  }
}
