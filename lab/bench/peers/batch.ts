/**
 * `batch.js DIRECTORY CONTENDER LETTER...` runs scenarios on one stack. Must be started with `runIsolated`.
 *
 * Each outcome is appended to DIRECTORY/outcomes as a line of JSON. After a failure the state of the stack is unknown,
 * so the program exits and the caller runs the remaining scenarios in a new lab.
 */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { Lab } from "../../lab.js";
import { onShutdownRequest } from "../../namespaces/isolation.js";
import { CONTENDERS } from "./contenders.js";
import type { Outcome } from "./outcome.js";
import { findScenario } from "./scenarios.js";
import { Testbed } from "./testbed.js";

const [directory = "", name, ...letters] = process.argv.slice(2);

function report(outcome: Outcome): void {
  appendFileSync(join(directory, "outcomes"), `${JSON.stringify(outcome)}\n`);
}

async function buildTestbed(): Promise<Testbed> {
  const contender = CONTENDERS.find((each) => each.name === name);
  if (!contender) throw new Error(`unknown stack: ${name}`);
  const lab = await Lab.open({ directory });
  return Testbed.build(lab, (haproxyFile) => contender.create({ lab, profile: contender.profile, haproxyFile }));
}

async function runScenarios(): Promise<void> {
  let testbed: Testbed | undefined;
  for (const scenario of letters) {
    try {
      testbed ??= await buildTestbed();
      await testbed.restore();
      report({ scenario, ...(await findScenario(scenario).run(testbed)) });
    } catch (error) {
      report({ scenario, metrics: {}, error: (error as Error).message });
      return;
    }
  }
}

onShutdownRequest(() => process.exit(1));
await runScenarios();
// Exiting also kills all remaining processes of the lab.
process.exit(0);
