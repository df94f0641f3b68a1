/**
 * `turn.js DIRECTORY CONTENDER LETTER...` runs scenarios on one stack. Must be started with `runEnclosed`.
 *
 * Each outcome is appended to DIRECTORY/outcomes as a line of JSON. After a failure the state of the stack is unknown,
 * so the program exits and the caller runs the remaining scenarios in a new lab.
 */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { Lab } from "../../lab.js";
import { onDismissal } from "../../namespaces/isolation.js";
import { CONTENDERS } from "./contenders.js";
import type { Outcome } from "./outcome.js";
import { scenarioOf } from "./scenarios.js";
import { Stage } from "./testbed.js";

const [directory = "", name, ...letters] = process.argv.slice(2);

function tell(outcome: Outcome): void {
  appendFileSync(join(directory, "outcomes"), `${JSON.stringify(outcome)}\n`);
}

async function build(): Promise<Stage> {
  const contender = CONTENDERS.find((each) => each.name === name);
  if (!contender) throw new Error(`unknown stack: ${name}`);
  const lab = await Lab.open({ directory });
  return Stage.build(lab, (haproxyFile) => contender.make({ lab, manner: contender.manner, haproxyFile }));
}

async function play(): Promise<void> {
  let stage: Stage | undefined;
  for (const scenario of letters) {
    try {
      stage ??= await build();
      await stage.rest();
      tell({ scenario, ...(await scenarioOf(scenario).play(stage)) });
    } catch (error) {
      tell({ scenario, figures: {}, trouble: (error as Error).message });
      return;
    }
  }
}

onDismissal(() => process.exit(1));
await play();
// Exiting also kills all remaining processes of the lab.
process.exit(0);
