/** The faults and workloads of the comparison. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import { HeldConnections } from "../../measure/held-connections.js";
import type { Machine } from "../../namespaces/machine.js";
import { measureIdleCost } from "./idle-cost.js";
import type { Metrics, ScenarioName } from "./outcome.js";
import type { Testbed } from "./testbed.js";

const HELD_CONNECTIONS = 10;
const HELD_TIMEOUT_MS: Millis = 1500;
/** Both stacks have reacted to a fault by then, and the address of a dead Quorate daemon has expired. */
const REACTION_MS: Millis = 7000;
/** Both stacks have a single holder again by then. */
const HEAL_MS: Millis = 3000;

export const SCENARIOS: Record<ScenarioName, (testbed: Testbed, soakMs: Millis) => Promise<Metrics>> = {
  "power-cut": (testbed) => testbed.measureFault((holder) => holder.cutPower()),
  "proxy-crash": (testbed) =>
    testbed.measureFault(async (holder) => void holder.signalByName("haproxy", "SIGKILL"), testbed.stack.checkPeriodMs),
  "pulled-cable": (testbed) => testbed.measureFault((holder) => testbed.lab.network.unplug(holder.name)),
  split: (testbed) =>
    testbed.measureFault(async () => {
      await testbed.lab.network.partition(testbed.stack.machines.map(({ name }) => [name]));
      await healLater(testbed);
    }),
  "one-way-loss": (testbed) => testbed.measureFault(() => loseEachDirection(testbed)),
  "daemon-crash": crashDaemon,
  "both-reboot": (testbed) => testbed.measureFault(() => cutAllPower(testbed, testbed.stack.machines)),
  "one-returns": (testbed) => testbed.measureFault(() => cutAllPower(testbed, testbed.standbys())),
  "planned-move": plannedMove,
  idle: (testbed) => measureIdleCost(testbed.holder(), testbed.standbys()),
  soak,
};

async function healLater({ lab }: Testbed): Promise<void> {
  await delay(REACTION_MS);
  await lab.network.heal();
  await delay(HEAL_MS);
}

/** Drops the frames from the holder to the standby, and then those from the standby to the holder. */
async function loseEachDirection(testbed: Testbed): Promise<void> {
  for (const isOutbound of [true, false]) {
    const holder = testbed.holder();
    const [standby = holder] = testbed.standbys();
    const [from, to] = isOutbound ? [holder, standby] : [standby, holder];
    await testbed.lab.network.block(from.name, to.name);
    await healLater(testbed);
  }
}

async function crashDaemon(testbed: Testbed): Promise<Metrics> {
  await testbed.restore();
  const { stack } = testbed;
  const holder = testbed.holder();
  const metrics = await testbed.measureFault(async () => {
    if (!stack.killDaemon) throw new LabError("this stack cannot kill its daemon");
    stack.killDaemon(holder);
    await delay(REACTION_MS);
  });
  // The next run boots the machine, and with it the daemon.
  await holder.cutPower();
  return metrics;
}

async function cutAllPower({ stack }: Testbed, returning: readonly Machine[]): Promise<void> {
  await Promise.all(stack.machines.map((machine) => machine.cutPower()));
  await Promise.all(returning.map((machine) => machine.powerOn()));
}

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
