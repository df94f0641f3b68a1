/** The faults and workloads of the comparison. */

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import { HeldConnections } from "../../measure/held-connections.js";
import type { Machine } from "../../namespaces/machine.js";
import { measureIdleCost } from "./idle-cost.js";
import type { Metrics, ScenarioName } from "./outcome.js";
import { INNER_LINK, OUTER_LINK, waitUntil } from "./stack.js";
import type { Testbed } from "./testbed.js";

const HELD_CONNECTIONS = 10;
const HELD_TIMEOUT_MS: Millis = 1500;
/** Both stacks have reacted to a fault by then, and the address of a dead Quorate daemon has expired. */
const REACTION_MS: Millis = 7000;
/** By then the checks of HAProxy have failed too, and a stack that moves the address by mistake has done so. */
const CABLE_REACTION_MS: Millis = 12_000;
/** Both stacks have a single holder again by then. */
const HEAL_MS: Millis = 3000;

interface RunSettings {
  readonly soakMs: Millis;
  /** From 0 to 1. The phases of a batch's runs are evenly spaced. */
  readonly phase: number;
}

export const SCENARIOS: Record<ScenarioName, (testbed: Testbed, settings: RunSettings) => Promise<Metrics>> = {
  "power-cut": (testbed) => testbed.measureFault((holder) => holder.cutPower()),
  "proxy-crash": (testbed) =>
    testbed.measureFault(async (holder) => void holder.signalByName("haproxy", "SIGKILL"), testbed.stack.checkPeriodMs),
  "crash-between-checks": crashBetweenChecks,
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
  "holder-inner-cable": (testbed) => pullCable(testbed, "holder", INNER_LINK),
  "holder-outer-cable": (testbed) => pullCable(testbed, "holder", OUTER_LINK),
  "standby-inner-cable": (testbed) => pullCable(testbed, "standby", INNER_LINK),
  "standby-outer-cable": (testbed) => pullCable(testbed, "standby", OUTER_LINK),
  "planned-move": plannedMove,
  idle: (testbed) => measureIdleCost(testbed.holder(), testbed.standbys()),
  soak,
};

/**
 * Kills HAProxy at a given phase of the HTTP check's interval. The wait for the next check is most of keepalived's outage, so a
 * few runs at random phases would compare the luck of the contenders.
 */
function crashBetweenChecks(testbed: Testbed, { phase }: RunSettings): Promise<Metrics> {
  return testbed.measureFault(async (holder) => {
    await waitForLoopbackTraffic(holder);
    await delay(phase * testbed.stack.checkPeriodMs);
    holder.signalByName("haproxy", "SIGKILL");
  }, 0);
}

/** Waits until the HTTP check next runs on the machine. Only the check uses the loopback interface. */
export async function waitForLoopbackTraffic({ initPid, name }: Machine): Promise<void> {
  const readBytes = () => /^\s*lo:\s*(\d+)/m.exec(readFileSync(`/proc/${initPid}/net/dev`, "utf8"))?.[1];
  const before = readBytes();
  for (const deadline = monotonicMs() + REACTION_MS; readBytes() === before; await delay(2)) {
    if (monotonicMs() > deadline) throw new LabError(`no HTTP check runs on ${name}`);
  }
}

/**
 * Unplugs a link of the holder or of the standbys, and returns the measurements. The cable stays out until the run has
 * ended, so the run fails unless clients are served during the fault.
 */
function pullCable(testbed: Testbed, role: "holder" | "standby", link: number): Promise<Metrics> {
  return testbed.measureFault(async (holder) => {
    const machines = role === "holder" ? [holder] : testbed.standbys();
    for (const machine of machines) await testbed.lab.network.unplug(machine.port(link));
    await delay(CABLE_REACTION_MS);
  });
}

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
    await waitUntil(`the address has left ${from.name}`, () => testbed.holder() !== from);
  });
  const responding = await held.countResponding(HELD_TIMEOUT_MS);
  await held.close();
  if (testbed.holder() === from) throw new LabError(`the address returned to ${from.name}`);
  return { ...metrics, brokenConnections: HELD_CONNECTIONS - responding };
}

async function soak(testbed: Testbed, { soakMs }: RunSettings): Promise<Metrics> {
  const epochBefore = await testbed.stack.viewEpoch?.();
  const metrics = await testbed.observe(() => delay(soakMs));
  const epochAfter = await testbed.stack.viewEpoch?.();
  if (epochBefore === undefined || epochAfter === undefined) return metrics;
  return { ...metrics, viewChanges: epochAfter - epochBefore };
}
