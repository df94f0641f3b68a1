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
import type { Stage } from "./testbed.js";

const COUNT = 200;
const BOUND_MS: Millis = 300_000;
const POLL_MS: Millis = 20;

export async function resourcesStartedAndRecovered(stage: Stage): Promise<Omit<Outcome, "scenario">> {
  const { stack } = stage;
  if (!isClusterManager(stack)) throw new LabError("this stack cannot run arbitrary resources");
  await stack.addDummies(COUNT);
  const started = await untilAllRun(stack.machines, monotonicMs());
  await stage.rest();
  const spared = [stage.active(), await stack.coordinator()];
  const victim = stack.machines.find((machine) => !spared.includes(machine));
  const cutMs = monotonicMs();
  await victim?.cutPower();
  const recovered = await untilAllRun(stack.machines, cutMs);
  return { figures: { started, recovered } };
}

async function untilAllRun(machines: readonly Machine[], fromMs: Millis): Promise<Millis> {
  for (; monotonicMs() < fromMs + BOUND_MS; await delay(POLL_MS)) {
    if (new Set(machines.flatMap(dummiesOn)).size === COUNT) return monotonicMs() - fromMs;
  }
  throw new LabError(`timed out after ${BOUND_MS / 1000} s waiting for ${COUNT} resources to start`);
}

/** Returns no files if the machine is off or powering off. */
function dummiesOn(machine: Machine): readonly string[] {
  if (!machine.alive) return [];
  try {
    return readdirSync(machine.pathInside("/run")).filter((file) => file.startsWith("dummy-"));
  } catch {
    return [];
  }
}
