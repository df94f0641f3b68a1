/**
 * Measures what an idle node costs: every process on the machine except HAProxy, including those that have exited.
 *
 * The kernel adds the CPU time of an exited process to the parent that waits for it, or to init for an orphan.
 */
import { setTimeout as delay } from "node:timers/promises";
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

export async function measureIdleCost(holder: Machine, standbys: readonly Machine[]): Promise<Metrics> {
  const [held, ...others] = await Promise.all([measureNode(holder), ...standbys.map(measureNode)]);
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

async function measureNode(machine: Machine) {
  const before = await readCounters(machine);
  await delay(MEASURE_MS);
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
  const isInit = ({ pid, parentPid, command }: LabProcess) =>
    pid === machine.initPid || (parentPid === machine.initPid && command === "sleep infinity");
  return {
    atMs: monotonicMs(),
    started: lastPid - own,
    traffic: readTraffic(machine.initPid ?? 0),
    cpuMs: sum(processes.map(({ pid }) => cpuMsWithChildren(pid))),
    stackPids: processes.filter((each) => !isInit(each)).map(({ pid }) => pid),
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((all, each) => all + each, 0);
}
