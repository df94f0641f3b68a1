/** Runs one seed. The same seed gives the same trace, byte for byte. */
import type { Millis } from "../../src/core/model/duration.js";
import { catchViolation, type Violation } from "../checks/violation.js";
import type { NodeCore } from "../node-core.js";
import { readConfiguration } from "../scenario/configuration-text.js";
import { Scenario } from "../scenario/scenario.js";
import { parseScenario, skipLine, withOutput } from "../scenario/syntax.js";
import { runVerb } from "../scenario/verbs.js";
import { formatLogLine } from "../trace-log.js";
import type { Environment } from "../world/environment.js";
import { type FuzzOptions, siteOptions } from "./options.js";
import { planSiteFaults } from "./site-plan.js";
import { runSites } from "./sites.js";
import { drawTestCase, formatTestCase, type TestCase } from "./test-case.js";

export interface FuzzResult {
  readonly violation: Violation | undefined;
  /** Virtual time that the run took. */
  readonly simulatedMs: Millis;
  /** Each entry names a check and why it did not examine everything. */
  readonly skippedChecks: readonly string[];
  readonly trace: () => readonly string[];
}

export interface TestCaseResult extends FuzzResult {
  /** The text of the scenario, in which each step records the checks that it has skipped. */
  readonly scenario: () => string;
}

export function fuzz<State>(options: FuzzOptions, core: NodeCore<State>): FuzzResult {
  return options.sites ? fuzzSitePlan(options, core) : runTestCase(drawTestCase(options), core);
}

/** Runs the case's scenario, so a file with that text behaves the same. Throws a RangeError for an invalid case. */
export function runTestCase<State>(testCase: TestCase, core: NodeCore<State>): TestCaseResult {
  const scenario = new Scenario(core, "none");
  const text = formatTestCase(testCase);
  const steps = parseScenario(text);
  const skips: string[][] = [];
  const violation = catchViolation(() => {
    for (const { verb, words, body } of steps) {
      runVerb(scenario, verb, words, body, readConfiguration);
      skips.push(scenario.world.environment.takeSkippedChecks());
    }
  });
  const outputs = skips.map((ofStep) => ofStep.map(skipLine));
  return {
    ...buildResult(scenario.world.environment, violation, skips.flat()),
    scenario: () => withOutput(text, steps, outputs),
  };
}

/** Runs the sites with a plan of faults, and returns the result. `plan` may be a subset of the seed's plan. */
export function fuzzSitePlan<State>(
  options: FuzzOptions,
  core: NodeCore<State>,
  plan = planSiteFaults(siteOptions(options)),
): FuzzResult {
  const { environment, violation } = runSites(siteOptions(options), core, plan);
  return buildResult(environment, violation, []);
}

function buildResult(
  environment: Environment,
  violation: Violation | undefined,
  earlierSkips: readonly string[],
): FuzzResult {
  const trace = () => environment.trace.map((line) => formatLogLine(line, 0, 3));
  const skippedChecks = [...new Set([...earlierSkips, ...environment.takeSkippedChecks()])];
  return { violation, simulatedMs: environment.queue.now, skippedChecks, trace };
}
