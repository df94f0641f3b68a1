/**
 * Measures two times with many resources: from the commit until all have started, and from the power cut of a node
 * until all run again, which includes failure detection and fencing.
 *
 * Running resources are counted by their state files, so the result does not depend on a stack's own status.
 */
import { readdirSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Machine } from "../../namespaces/machine.js";
import type { Outcome } from "./outcome.js";
import { isClusterManager } from "./stack.js";
import type { Testbed } from "./testbed.js";

const RESOURCE_COUNT = 200;
const TIMEOUT_MS: Millis = 300_000;
const POLL_MS: Millis = 20;

export async function measureManyResources(testbed: Testbed): Promise<Omit<Outcome, "scenario">> {
  const { stack } = testbed;
  if (!isClusterManager(stack)) throw new LabError("this stack cannot run arbitrary resources");
  await stack.addDummies(RESOURCE_COUNT);
  const started = await waitUntilAllRun(stack.machines, monotonicMs());
  await testbed.restore();
  const protectedMachines = [testbed.activeMachine(), await stack.dc()];
  const victim = stack.machines.find((machine) => !protectedMachines.includes(machine));
  const cutMs = monotonicMs();
  await victim?.cutPower();
  const recovered = await waitUntilAllRun(stack.machines, cutMs);
  return { metrics: { started, recovered } };
}

async function waitUntilAllRun(machines: readonly Machine[], fromMs: Millis): Promise<Millis> {
  for (; monotonicMs() < fromMs + TIMEOUT_MS; await delay(POLL_MS)) {
    if (new Set(machines.flatMap(listDummyStateFiles)).size === RESOURCE_COUNT) return monotonicMs() - fromMs;
  }
  throw new LabError(`timed out after ${TIMEOUT_MS / 1000} s waiting for ${RESOURCE_COUNT} resources to start`);
}

/** Returns no files if the machine is off or powering off. */
function listDummyStateFiles(machine: Machine): readonly string[] {
  if (!machine.alive) return [];
  try {
    return readdirSync(machine.pathInside("/run")).filter((file) => file.startsWith("dummy-"));
  } catch {
    return [];
  }
}
