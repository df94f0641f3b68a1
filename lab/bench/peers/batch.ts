/**
 * `batch.js SETTINGS` runs scenarios on one contender, and reuses its cluster for all of them. SETTINGS is
 * `BatchSettings` as JSON. Must be started with `runIsolated`.
 *
 * Each outcome is appended to the file `outcomes` as a line of JSON. After a failure the state of the stack is unknown,
 * so the program exits.
 */

import { appendFileSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { monotonicMs } from "../../common/monotonic.js";
import { Lab } from "../../lab.js";
import { onShutdownRequest } from "../../namespaces/isolation.js";
import type { Contender } from "./contenders.js";
import { Keepalived } from "./keepalived.js";
import type { Metrics, Outcome, ScenarioName } from "./outcome.js";
import { Pacemaker } from "./pacemaker.js";
import { Quorate } from "./quorate.js";
import { QuorateWithChecks } from "./quorate-checks.js";
import { SCENARIOS } from "./scenarios.js";
import { QuorateServices } from "./services/quorate.js";
import { ServicesTestbed } from "./services/testbed.js";
import type { Stack, StackSettings } from "./stack.js";
import { Testbed } from "./testbed.js";

export interface BatchSettings {
  /** The batch creates the file `ready` here once its service is up, and then waits for the file `go`. */
  readonly directory: string;
  readonly contender: Contender;
  /** One entry for each run. With one address, `soak` cannot be mixed with others, and `idle` only as the last. */
  readonly scenarios: readonly ScenarioName[];
  readonly soakMs: Millis;
  /** No run starts after this time on the monotonic clock. */
  readonly deadlineMs: Millis;
}

/** Lets the work that follows a start end, such as the first readiness tests. */
const IDLE_WARM_UP_MS: Millis = 15_000;
/** Idle runs take a minute each, so they overlap. */
const IDLE_SPACING_MS: Millis = 10_000;

const { directory, contender, scenarios, soakMs, deadlineMs }: BatchSettings = JSON.parse(process.argv[2] ?? "");
const isIdleOnly = scenarios.every((scenario) => scenario === "idle");

function makeStack(settings: StackSettings): Stack {
  if (contender.stack === "quorate") return new Quorate(settings, contender);
  if (contender.stack === "quorate-checks") return new QuorateWithChecks(settings, contender);
  if (contender.stack === "quorate-services") return new QuorateServices(settings, contender.services);
  return contender.stack === "keepalived" ? new Keepalived(settings, contender) : new Pacemaker(settings);
}

/** Makes one run. `phase` is that of `RunSettings`. */
type Measure = (scenario: ScenarioName, phase: number) => Promise<Metrics>;

async function buildTestbed(lab: Lab): Promise<Measure> {
  if (contender.services) {
    const testbed = await ServicesTestbed.build(lab, contender.services, makeStack);
    return (scenario, phase) => testbed.measure(scenario, phase);
  }
  // Several labs soak at once, and their clients must not overload the machine.
  const requestsPerSecond = scenarios.includes("soak") ? 25 : 200;
  const testbed = await Testbed.build(lab, contender, makeStack, requestsPerSecond);
  if (isIdleOnly) await testbed.stopTraffic();
  return async (scenario, phase) => {
    if (scenario === "idle" && !isIdleOnly) await becomeIdle(testbed);
    return SCENARIOS[scenario](testbed, { soakMs, phase });
  };
}

async function prepare(): Promise<Measure> {
  const measure = await buildTestbed(await Lab.open({ directory }));
  writeFileSync(join(directory, "ready"), "");
  while (!existsSync(join(directory, "go"))) await delay(100);
  return measure;
}

function report(outcome: Omit<Outcome, "contender">): void {
  const line = JSON.stringify({ contender: contender.name, ...outcome });
  appendFileSync(join(directory, "outcomes"), `${line}\n`);
}

async function becomeIdle(testbed: Testbed): Promise<void> {
  await testbed.restore();
  await testbed.stopTraffic();
  await delay(IDLE_WARM_UP_MS);
}

/** Returns whether the run succeeded. */
async function run(prepared: Promise<Measure>, scenario: ScenarioName, index: number): Promise<boolean> {
  const phase = (index + 0.5) / scenarios.length;
  try {
    const measure = await prepared;
    report({ scenario, metrics: await measure(scenario, phase) });
    return true;
  } catch (error) {
    report({ scenario, metrics: {}, error: (error as Error).message });
    return false;
  }
}

onShutdownRequest(() => process.exit(1));
const prepared = prepare();
if (isIdleOnly) {
  const startAfter = (delayMs: Millis) => prepared.then((ready) => delay(IDLE_WARM_UP_MS + delayMs, ready));
  await Promise.all(scenarios.map((scenario, index) => run(startAfter(index * IDLE_SPACING_MS), scenario, index)));
} else {
  for (const [index, scenario] of scenarios.entries())
    if (!(await run(prepared, scenario, index)) || monotonicMs() > deadlineMs) break;
}
// Exiting also kills all remaining processes of the lab.
process.exit(0);
