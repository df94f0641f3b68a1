/**
 * Measures what an idle node costs: every process on the machine except HAProxy, including those that have exited.
 *
 * The kernel adds the CPU time of an exited process to the parent that waits for it, or to init for an orphan.
 */

import { setTimeout as delay } from "node:timers/promises";
import { sum } from "../../../src/core/model/collections.js";
import type { Millis } from "../../../src/core/model/duration.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Machine } from "../../namespaces/machine.js";
import { isProgram, type LabProcess } from "../../namespaces/processes.js";
import { cpuMsWithChildren, memoryBytes, readTraffic } from "../process-usage.js";
import type { Metrics } from "./outcome.js";

/** A multiple of the interval of all recurring work. The longest is that of Quorate's readiness tests. */
const MEASURE_MS: Millis = 60_000;
const MIB = 1024 * 1024;

/** How often `readCounters` has started a process on each machine. */
const ownProcesses = new Map<Machine, number>();

export async function measureIdleCost(
  holder: Machine,
  standbys: readonly Machine[],
  durationMs = MEASURE_MS,
): Promise<Metrics> {
  const measure = (machine: Machine) => measureNode(machine, durationMs);
  const [held, ...others] = await Promise.all([measure(holder), ...standbys.map(measure)]);
  const { cpu, ...rest } = held;
  const standbyCpu = sum(others.map((each) => each.cpu)) / others.length;
  // The DC needs the most memory in both stacks, but is not the holder in both.
  const memory = [held, ...others].map(({ memoryMiB }) => memoryMiB);
  return {
    ...rest,
    holderCpu: cpu,
    standbyCpu,
    memoryMiB: sum(memory) / memory.length,
    maxMemoryMiB: Math.max(...memory),
  };
}

async function measureNode(machine: Machine, durationMs: Millis) {
  const before = await readCounters(machine);
  await delay(durationMs);
  const after = await readCounters(machine);
  const seconds = (after.atMs - before.atMs) / 1000;
  const resident = after.stackPids.filter((pid) => before.stackPids.includes(pid));
  return {
    cpu: (after.cpuMs - before.cpuMs) / seconds,
    processes: resident.length,
    spawnRate: (after.started - before.started) / seconds,
    sentKilobytes: (after.traffic.sentBytes - before.traffic.sentBytes) / 1000 / seconds,
    sentDatagrams: (after.traffic.sentDatagrams - before.traffic.sentDatagrams) / seconds,
    memoryMiB: sum(resident.map((pid) => memoryBytes(pid, "Pss"))) / MIB,
  };
}

async function readCounters(machine: Machine) {
  // Processes and threads take consecutive ids from the machine's PID namespace.
  const lastPid = Number(await machine.runOrFail(["sh", "-c", "echo $$"]));
  const own = (ownProcesses.get(machine) ?? 0) + 1;
  ownProcesses.set(machine, own);
  const processes = machine.processes().filter((each) => !isProgram(each, "haproxy"));
  return {
    atMs: monotonicMs(),
    started: lastPid - own,
    traffic: readTraffic(machine.initPid ?? 0),
    cpuMs: sum(processes.map(({ pid }) => cpuMsWithChildren(pid))),
    stackPids: stackProcesses(machine).map(({ pid }) => pid),
  };
}

/** Returns all processes of the machine except HAProxy and the lab's init. */
export function stackProcesses(machine: Machine): LabProcess[] {
  const isInit = ({ pid, parentPid, command }: LabProcess) =>
    pid === machine.initPid || (parentPid === machine.initPid && command === "sleep infinity");
  return machine.processes().filter((each) => !isProgram(each, "haproxy") && !isInit(each));
}
