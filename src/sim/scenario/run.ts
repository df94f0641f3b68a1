/** Runs a scenario against a core and collects the output of each step. */

import { Violation } from "../checks/violation.js";
import type { NodeCore } from "../node-core.js";
import { formatLogLine } from "../trace-log.js";
import { Story } from "./scenario.js";
import { parseScenario, ScenarioError, type ScenarioStep, withOutput } from "./syntax.js";
import { type ParseConfiguration, runVerb } from "./verbs.js";

export interface Played {
  /** The scenario with its actual output. */
  readonly text: string;
  /** The steps whose actual output differs from the expected output. */
  readonly differing: readonly ScenarioStep[];
}

/**
 * With `debug`, the output is the log text of all events, so it never matches the expected output. Throws a
 * ScenarioError for an invalid step or a violated invariant.
 */
export function playScenario<State>(
  text: string,
  core: NodeCore<State>,
  parse: ParseConfiguration,
  debug = false,
): Played {
  const steps = parseScenario(text);
  const story = new Story(core, debug);
  const outputs = steps.map((step) => play(story, step, parse));
  const differing = steps.filter((step, index) => step.expected.join("\n") !== outputs[index]?.join("\n"));
  return { text: withOutput(text, steps, outputs), differing };
}

const LAST_WORDS = 30;

function play<State>(story: Story<State>, step: ScenarioStep, parse: ParseConfiguration): readonly string[] {
  try {
    return runVerb(story, step.verb, step.words, step.body, parse).map((line) => line.trimEnd());
  } catch (error) {
    if (error instanceof RangeError) throw new ScenarioError(step.line, `${step.verb}: ${error.message}`);
    if (!(error instanceof Violation)) throw error;
    const last = story.world.trace.slice(-LAST_WORDS).map((line) => formatLogLine(line, 0, 8));
    throw new ScenarioError(step.line, `${step.verb}: ${error.message}\n${last.join("\n")}`);
  }
}
