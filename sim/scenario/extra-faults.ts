/**
 * Replays a scenario with one or two extra faults, injected just after events in its trace. The output is ignored; only
 * the invariants are checked.
 *
 * Scenarios reach corner cases that random faults hit once in many hours. Extra faults explore variations of them.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { catchViolation, Violation } from "../checks/violation.js";
import type { Fault } from "../faults/fault.js";
import { FaultInjector } from "../faults/injector.js";
import { type PlannedFault, splitAtRandom } from "../faults/plan.js";
import type { NodeCore } from "../node-core.js";
import { Random } from "../random.js";
import { formatLogLine } from "../trace-log.js";
import type { World } from "../world/world.js";
import { readConfiguration } from "./configuration-text.js";
import { Scenario } from "./scenario.js";
import { parseScenario, type ScenarioStep } from "./syntax.js";
import { runVerb } from "./verbs.js";

export interface ExtraFaultsResult {
  readonly violation: Violation | undefined;
  readonly faults: readonly PlannedFault[];
  readonly trace: () => readonly string[];
}

/** How long the healed cluster keeps running: enough for pending fencing, boots and hung agents. */
const OBSERVATION_MS: Millis = 120_000;
const NODE_WIDTH = 8;

/**
 * Returns a function that runs the scenario with the extra faults of a seed, deterministically. Throws a Violation if
 * the scenario violates an invariant without extra faults.
 */
export function withExtraFaults<State>(text: string, core: NodeCore<State>): (seed: number) => ExtraFaultsResult {
  const steps = parseScenario(text);
  const { world } = runSteps(steps, new Scenario(core, "none"), []);
  return (seed) => {
    const faults = drawFaults(world, new Random(seed, "disturbed"));
    const scenario = new Scenario(core, "none");
    const violation = catchViolation(() => runSteps(steps, scenario, faults));
    return { violation, faults, trace: () => scenario.world.trace.map((line) => formatLogLine(line, 0, NODE_WIDTH)) };
  };
}

function runSteps<State>(
  steps: readonly ScenarioStep[],
  scenario: Scenario<State>,
  planned: readonly PlannedFault[],
): Scenario<State> {
  let faults: FaultInjector<State> | undefined;
  for (const { verb, words, body } of steps) {
    runIgnoringImpossible(() => runVerb(scenario, verb, words, body, readConfiguration));
    faults ??= scheduleFaults(scenario.world, planned);
  }
  if (!faults || planned.length === 0) return scenario;
  faults.healEverything();
  faults.startEverything();
  scenario.world.runFor(OBSERVATION_MS);
  return scenario;
}

function scheduleFaults<State>(world: World<State>, planned: readonly PlannedFault[]): FaultInjector<State> {
  const faults = new FaultInjector(world);
  for (const { at, durationMs, fault } of planned) {
    world.queue.at(at, () => faults.begin(fault));
    world.queue.at(at + durationMs, () => faults.end(fault));
  }
  return faults;
}

/**
 * Runs a step, and ignores the error if the step is impossible or the cluster does not become idle in time. With extra
 * faults, neither is a bug.
 */
function runIgnoringImpossible(step: () => void): void {
  try {
    step();
  } catch (error) {
    const didNotConverge = error instanceof Violation && error.rule.startsWith("S5");
    if (!didNotConverge && !(error instanceof RangeError)) throw error;
  }
}

function drawFaults<State>({ trace, options }: World<State>, random: Random): readonly PlannedFault[] {
  // Cause events only annotate others. Ignoring them keeps regression seeds stable when one is added.
  const events = trace.filter(({ name }) => !name.endsWith(".cause"));
  const eventTimes = [...new Set(events.map(({ at }) => at))];
  return Array.from({ length: 1 + random.integer(2) }, (_, number) => ({
    number,
    at: random.pick(eventTimes) + random.between(0, random.chance(0.5) ? 10 : 300),
    durationMs: random.between(0.3, random.chance(0.5) ? 2 : 10) * options.tokenMs,
    fault: drawFault(options.nodes, random),
  }));
}

/**
 * Returns a random fault. Most are partitions, which interrupt the scenario's operation and leave the two sides with
 * different knowledge.
 */
function drawFault(nodes: readonly NodeName[], random: Random): Fault {
  const node = random.pick(nodes);
  const others: readonly Fault[] = [
    { kind: "daemon-killed", node },
    { kind: "frozen", node },
    { kind: "power-cut", node },
    { kind: "clean-stop", node },
  ];
  return random.chance(0.6) ? { kind: "partition", groups: splitAtRandom(nodes, random) } : random.pick(others);
}
