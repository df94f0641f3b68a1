/** `--life`: runs the life cycle test of every agent whose programs are installed, and prints a table of results. */
import type { Lab } from "../../../lab/lab.js";
import { Play } from "../../lab/agents/life-cycle/play.js";
import { STORIES } from "../../lab/agents/life-cycle/stories.js";
import type { Story } from "../../lab/agents/life-cycle/story.js";
import { alignedLines } from "./table.js";

/** Returns whether all of those agents started, recovered and stopped. */
export async function runLifeCycles(lab: Lab, print: (line: string) => void): Promise<boolean> {
  const runnable = STORIES.filter(({ obstacle }) => obstacle === false);
  const cycles = new Map(runnable.map((story) => [story, new LifeCycle(story)]));
  const all = (act: (cycle: LifeCycle) => Promise<void>) =>
    Promise.all([...cycles.values()].map((cycle) => act(cycle).catch((error: Error) => cycle.fail(error))));

  const play = await Play.begin(lab, runnable);
  await all((cycle) => cycle.begin(play));
  await play.loseNode();
  await all((cycle) => cycle.failOver(play));
  await play.stopEverything();
  await all((cycle) => cycle.end(play));

  const head = ["agent", "failure detected", "recovered", "failed over", "stopped", ""];
  const rows = STORIES.map(
    (story) => cycles.get(story)?.row() ?? [story.agent, "-", "-", "-", "-", String(story.obstacle)],
  );
  const passed = [...cycles.values()].filter((cycle) => cycle.passed).length;
  for (const line of [...alignedLines([head, ...rows]), "", `passed: ${passed} of ${STORIES.length}`]) print(line);
  return passed === runnable.length;
}

class LifeCycle {
  private readonly steps: string[] = [];
  private error: string | undefined;

  constructor(private readonly story: Story) {}

  get passed(): boolean {
    return this.error === undefined;
  }

  async begin(play: Play): Promise<void> {
    await play.inService(this.story);
    const { foundMs, recoveredMs } = await play.breakAndRecover(this.story);
    this.steps.push(seconds(foundMs), seconds(recoveredMs));
  }

  async failOver(play: Play): Promise<void> {
    this.steps.push(seconds(await play.inService(this.story)));
  }

  async end(play: Play): Promise<void> {
    const left = await play.leftOver(this.story);
    if (left.length > 0) throw new Error(`still running on ${left.join(", ")}`);
    this.steps.push("yes");
  }

  fail({ message }: Error): void {
    this.error ??= message.split("\n")[0] ?? "";
  }

  row(): readonly string[] {
    const steps = Array.from({ length: 4 }, (_, index) => this.steps[index] ?? "-");
    return [this.story.agent, ...steps, this.error ? `FAILED: ${this.error}` : ""];
  }
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
