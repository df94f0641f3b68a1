/**
 * What a stack costs while nothing happens: the mean of all nodes. Memory that processes share counts once in the PSS, also between the lab's machines, and
 * for each of them in the RSS: a real node's is between the two. Processor time is that of agents, too, which their parents have waited for; wake-ups are those
 * of the daemons. What HAProxy sends to its servers is in the packets and bytes of every stack alike.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Machine } from "../../namespaces/machine.js";
import { familyCpuMs, memoryBytes, trafficOf, wakeUps } from "../process-usage.js";
import type { Outcome } from "./outcome.js";
import { stackProcesses } from "./stack-processes.js";
import type { Stage } from "./stage.js";

const REST_MS: Millis = 30_000;
const MIB = 1024 * 1024;

/** `afterMs`: of rest before it is measured. Node.js goes on compiling what a daemon does all the time for its first six minutes or so. */
export function idleCost(stage: Stage, afterMs: Millis): Promise<Omit<Outcome, "scenario">> {
  return stage.inSilence(() => delay(afterMs).then(() => costOf(stage.stack.machines)));
}

async function costOf(machines: readonly Machine[]): Promise<Omit<Outcome, "scenario">> {
  const fromMs = monotonicMs();
  const before = machines.map(countersOf);
  await delay(REST_MS);
  const after = machines.map(countersOf);
  const seconds = (monotonicMs() - fromMs) / 1000;
  const rate = (name: "cpuMs" | "wakeUps" | "sentBytes" | "sentPackets") =>
    (mean(after.map((each) => each[name])) - mean(before.map((each) => each[name]))) / seconds;
  return {
    figures: {
      memory: mean(after.map(({ bytes }) => bytes)) / MIB,
      resident: mean(after.map(({ residentBytes }) => residentBytes)) / MIB,
      processor: rate("cpuMs"),
      wakeUps: rate("wakeUps"),
      packets: rate("sentPackets"),
      sent: rate("sentBytes"),
    },
  };
}

function countersOf(machine: Machine) {
  const pids = stackProcesses(machine).map(({ pid }) => pid);
  return {
    bytes: sum(pids.map((pid) => memoryBytes(pid, "Pss"))),
    residentBytes: sum(pids.map((pid) => memoryBytes(pid, "Rss"))),
    // Whose parent has ended is waited for by init.
    cpuMs: sum([...pids, machine.initPid].map(familyCpuMs)),
    wakeUps: sum(pids.map(wakeUps)),
    ...trafficOf(machine.initPid),
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((all, each) => all + each, 0);
}

function mean(values: readonly number[]): number {
  return sum(values) / values.length;
}
