/** The faults and workloads of the comparison. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import { HeldConnections } from "../../measure/held-connections.js";
import { measureIdleCost } from "./idle-cost.js";
import type { Metrics, ScenarioName } from "./outcome.js";
import type { Testbed } from "./testbed.js";

const HELD_CONNECTIONS = 10;
const HELD_TIMEOUT_MS: Millis = 1500;

export const SCENARIOS: Record<ScenarioName, (testbed: Testbed, soakMs: Millis) => Promise<Metrics>> = {
  "power-cut": (testbed) => testbed.measureFault((holder) => holder.cutPower()),
  "proxy-crash": (testbed) =>
    testbed.measureFault(async (holder) => void holder.signalByName("haproxy", "SIGKILL"), testbed.stack.checkPeriodMs),
  "planned-move": plannedMove,
  idle: (testbed) => measureIdleCost(testbed.holder(), testbed.standbys()),
  soak,
};

async function plannedMove(testbed: Testbed): Promise<Metrics> {
  const { stack, client } = testbed;
  await testbed.restore();
  const from = testbed.holder();
  const [to = from] = testbed.standbys();
  const held = await HeldConnections.open(client, HELD_CONNECTIONS, 80, [stack.address]);
  const metrics = await testbed.measureFault(async () => {
    await stack.move(from, to);
    await testbed.waitUntil(`the address has left ${from.name}`, () => testbed.holder() !== from);
  });
  const responding = await held.countResponding(HELD_TIMEOUT_MS);
  await held.close();
  if (testbed.holder() === from) throw new LabError(`the address returned to ${from.name}`);
  return { ...metrics, brokenConnections: HELD_CONNECTIONS - responding };
}

async function soak(testbed: Testbed, durationMs: Millis): Promise<Metrics> {
  const epochBefore = await testbed.stack.viewEpoch?.();
  const metrics = await testbed.observe(() => delay(durationMs));
  const epochAfter = await testbed.stack.viewEpoch?.();
  if (epochBefore === undefined || epochAfter === undefined) return metrics;
  return { ...metrics, viewChanges: epochAfter - epochBefore };
}
