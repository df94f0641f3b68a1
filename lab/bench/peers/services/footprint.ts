/** Samples the memory and the drain processes of the nodes. */
import { sum } from "../../../../src/core/model/collections.js";
import type { Millis } from "../../../../src/core/model/duration.js";
import type { Machine } from "../../../namespaces/machine.js";
import { residentBytes } from "../../process-usage.js";
import { stackProcesses } from "../idle-cost.js";
import type { Metrics } from "../outcome.js";

/** Shorter than the life of a Node.js process. */
const SAMPLE_MS: Millis = 200;
const MIB = 1024 * 1024;

export interface Footprint {
  readonly machine: Machine;
  /** Not the proportional set size, which takes too long to read during a measurement. */
  readonly residentMiB: number;
  readonly drainProcesses: number;
}

/** Returns what the stack's processes take now. The administrator's command is not among them. */
export function readFootprint(machine: Machine): Footprint {
  const processes = stackProcesses(machine).filter(({ command }) => !command.includes("bin/crm.js"));
  const drains = processes.filter(({ command }) => command.includes("vip-drain"));
  // Between fork and exec, a child looks like a copy of its parent.
  const forks = drains.filter(({ parentPid }) => drains.some(({ pid }) => pid === parentPid));
  return {
    machine,
    residentMiB: sum(processes.map(({ pid }) => residentBytes(pid))) / MIB,
    drainProcesses: drains.length - forks.length,
  };
}

/** Returns the metrics of `work`, with the peaks during it. The memory is that of the node that grows most beyond `idle`. */
export async function withPeakFootprint(idle: readonly Footprint[], work: () => Promise<Metrics>): Promise<Metrics> {
  let memory = { idleResidentMiB: 0, peakResidentMiB: 0, memoryGrowth: 0 };
  let drainProcesses = 0;
  const sample = () => {
    for (const { machine, residentMiB: idleResidentMiB } of idle) {
      const current = readFootprint(machine);
      const memoryGrowth = current.residentMiB / idleResidentMiB;
      if (memoryGrowth > memory.memoryGrowth)
        memory = { idleResidentMiB, peakResidentMiB: current.residentMiB, memoryGrowth };
      drainProcesses = Math.max(drainProcesses, current.drainProcesses);
    }
  };
  const timer = setInterval(sample, SAMPLE_MS);
  const metrics = await work().finally(() => clearInterval(timer));
  return { ...metrics, ...memory, drainProcesses };
}
