/**
 * Measures the resource usage of an idle stack, as the mean over all nodes.
 *
 * - Memory: PSS divides shared pages among all lab machines, while RSS counts them for each process. The usage on a
 *   real node lies between the two.
 * - CPU time includes agents that have exited. Wake-ups count only the daemons.
 * - Traffic includes HAProxy's health checks, which are the same for every stack.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Machine } from "../../namespaces/machine.js";
import { cpuMsWithChildren, memoryBytes, readTraffic, wakeUps } from "../process-usage.js";
import type { Outcome } from "./outcome.js";
import { stackProcesses } from "./stack-processes.js";
import type { Testbed } from "./testbed.js";

const MEASURE_MS: Millis = 30_000;
const MIB = 1024 * 1024;

/** Idles for `idleMs` before measuring. Node.js keeps optimising a daemon's hot code for about six minutes. */
export function measureIdleCost(testbed: Testbed, idleMs: Millis): Promise<Omit<Outcome, "scenario">> {
  return testbed.withoutTraffic(() => delay(idleMs).then(() => measureCost(testbed.stack.machines)));
}

async function measureCost(machines: readonly Machine[]): Promise<Omit<Outcome, "scenario">> {
  const fromMs = monotonicMs();
  const before = machines.map(readCounters);
  await delay(MEASURE_MS);
  const after = machines.map(readCounters);
  const seconds = (monotonicMs() - fromMs) / 1000;
  const rate = (name: "cpuMs" | "wakeUps" | "sentBytes" | "sentPackets") =>
    (mean(after.map((each) => each[name])) - mean(before.map((each) => each[name]))) / seconds;
  return {
    metrics: {
      memory: mean(after.map(({ bytes }) => bytes)) / MIB,
      resident: mean(after.map(({ residentBytes }) => residentBytes)) / MIB,
      cpu: rate("cpuMs"),
      wakeUps: rate("wakeUps"),
      packets: rate("sentPackets"),
      sent: rate("sentBytes"),
    },
  };
}

function readCounters(machine: Machine) {
  const pids = stackProcesses(machine).map(({ pid }) => pid);
  return {
    bytes: sum(pids.map((pid) => memoryBytes(pid, "Pss"))),
    residentBytes: sum(pids.map((pid) => memoryBytes(pid, "Rss"))),
    // Init reaps orphans, so their CPU time is added to its counters.
    cpuMs: sum([...pids, machine.initPid].map(cpuMsWithChildren)),
    wakeUps: sum(pids.map(wakeUps)),
    ...readTraffic(machine.initPid),
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((all, each) => all + each, 0);
}

function mean(values: readonly number[]): number {
  return sum(values) / values.length;
}
