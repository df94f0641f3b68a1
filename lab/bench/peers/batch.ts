/**
 * `batch.js SETTINGS` runs scenarios on one stack. SETTINGS is `BatchSettings` as JSON. Must be started with `runIsolated`.
 *
 * Each outcome is appended to the file `outcomes` as a line of JSON. After a failure the state of the stack is unknown,
 * so the program exits and the caller runs the remaining scenarios in a new lab.
 */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { Lab } from "../../lab.js";
import { onShutdownRequest } from "../../namespaces/isolation.js";
import { Keepalived } from "./keepalived.js";
import type { BatchSettings } from "./options.js";
import type { Outcome } from "./outcome.js";
import { Pacemaker } from "./pacemaker.js";
import { Quorate } from "./quorate.js";
import { findScenario } from "./scenarios.js";
import { Testbed } from "./testbed.js";
import { turnsOn } from "./turns.js";

const STACKS = { quorate: Quorate, pacemaker: Pacemaker, keepalived: Keepalived };
const SLOW_FENCE_MS = 5000;

const { directory, lockFile, contender, letters, busyMinutes }: BatchSettings = JSON.parse(process.argv[2] ?? "");

function report(outcome: Outcome): void {
  appendFileSync(join(directory, "outcomes"), `${JSON.stringify(outcome)}\n`);
}

async function buildTestbed(): Promise<Testbed> {
  const lab = await Lab.open({ directory, fenceDelayMs: contender.fenceDevice === "slow" ? SLOW_FENCE_MS : 0 });
  const makeStack = (haproxyFile: string) => new STACKS[contender.stack]({ lab, profile: contender, haproxyFile });
  return Testbed.build(lab, makeStack, turnsOn(lockFile));
}

async function runScenarios(): Promise<void> {
  let testbed: Testbed | undefined;
  for (const scenario of letters) {
    try {
      testbed ??= await buildTestbed();
      await testbed.restore();
      report({ scenario, ...(await findScenario(scenario).run(testbed, { busyMinutes })) });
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
