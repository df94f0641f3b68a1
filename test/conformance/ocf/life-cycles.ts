/** `--life`: runs the life cycle test of every agent whose programs are installed, and prints a table of results. */
import type { Lab } from "../../../lab/lab.js";
import { SCENARIOS } from "../../lab/agents/life-cycle/all-scenarios.js";
import { ScenarioRunner } from "../../lab/agents/life-cycle/runner.js";
import type { AgentScenario } from "../../lab/agents/life-cycle/scenario.js";
import { alignedLines } from "./table.js";

/** Returns whether all of those agents started, recovered and stopped. */
export async function runLifeCycles(lab: Lab, print: (line: string) => void): Promise<boolean> {
  const runnable = SCENARIOS.filter(({ skipReason }) => skipReason === false);
  const cycles = new Map(runnable.map((scenario) => [scenario, new LifeCycle(scenario)]));
  const all = (act: (cycle: LifeCycle) => Promise<void>) =>
    Promise.all([...cycles.values()].map((cycle) => act(cycle).catch((error: Error) => cycle.fail(error))));

  const runner = await ScenarioRunner.start(lab, runnable);
  await all((cycle) => cycle.begin(runner));
  await runner.failBusiestNode();
  await all((cycle) => cycle.failOver(runner));
  await runner.stopEverything();
  await all((cycle) => cycle.end(runner));

  const head = ["agent", "failure detected", "recovered", "failed over", "stopped", ""];
  const rows = SCENARIOS.map(
    (scenario) => cycles.get(scenario)?.row() ?? [scenario.agent, "-", "-", "-", "-", String(scenario.skipReason)],
  );
  const passed = [...cycles.values()].filter((cycle) => cycle.passed).length;
  for (const line of [...alignedLines([head, ...rows]), "", `passed: ${passed} of ${SCENARIOS.length}`]) print(line);
  return passed === runnable.length;
}

class LifeCycle {
  private readonly steps: string[] = [];
  private error: string | undefined;

  constructor(private readonly scenario: AgentScenario) {}

  get passed(): boolean {
    return this.error === undefined;
  }

  async begin(runner: ScenarioRunner): Promise<void> {
    await runner.waitUntilWorking(this.scenario);
    const { detectedMs, recoveredMs } = await runner.breakAndRecover(this.scenario);
    this.steps.push(formatSeconds(detectedMs), formatSeconds(recoveredMs));
  }

  async failOver(runner: ScenarioRunner): Promise<void> {
    this.steps.push(formatSeconds(await runner.waitUntilWorking(this.scenario)));
  }

  async end(runner: ScenarioRunner): Promise<void> {
    const left = await runner.nodesStillServing(this.scenario);
    if (left.length > 0) throw new Error(`still running on ${left.join(", ")}`);
    this.steps.push("yes");
  }

  fail({ message }: Error): void {
    this.error ??= message.split("\n")[0] ?? "";
  }

  row(): readonly string[] {
    const steps = Array.from({ length: 4 }, (_, index) => this.steps[index] ?? "-");
    return [this.scenario.agent, ...steps, this.error ? `FAILED: ${this.error}` : ""];
  }
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
