/**
 * Runs many daemons on a host with busy CPUs, checks that the view never changes, and measures resource usage.
 *
 * Results are per node and averaged over the run; memory is read at the end.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Millis } from "../../src/core/model/duration.js";
import { Cluster } from "../cluster/cluster.js";
import type { LabNode } from "../cluster/node.js";
import { defineBench } from "./bench.js";
import { readTraffic, readUsage, type Traffic, type Usage } from "./process-usage.js";
import type { Series } from "./series.js";
import { ViewWatch } from "./view-watch.js";

const BUSY_LOOP = fileURLToPath(new URL("../programs/busy-loop.js", import.meta.url));
const TIMEOUT_MS: Millis = 180_000;
const WARM_UP_MS: Millis = 3000;
const MINUTE_MS: Millis = 60_000;

export const soak = defineBench(
  "many daemons on busy CPUs: view stability and resource usage",
  {
    nodes: { description: "cluster size", defaults: [32], min: 2, max: 40 },
    minutes: { description: "duration after the cluster has formed", defaults: [10], min: 0.1, max: 600 },
    token: { description: "token timeout in ms", defaults: [1000], min: 50, max: 60_000 },
    load: { description: "number of busy loops", defaults: [2], min: 0, max: 256 },
  },
  async (lab, { nodes: [size = 32], minutes: [minutes = 10], token: [tokenMs = 1000], load: [load = 2] }, log) => {
    const cluster = await Cluster.start(lab, { size, tokenMs });
    const watch = new ViewWatch(cluster.nodes);
    await watch.waitForAll(TIMEOUT_MS);
    await delay(WARM_UP_MS);
    const loops = startLoops(load, minutes);
    const initialInstallations = watch.installations.length;
    const startSamples = cluster.nodes.map(sample);
    await waitWithProgress(minutes * MINUTE_MS, () =>
      log(`${watch.installations.length - initialInstallations} view changes so far`),
    );
    const endSamples = cluster.nodes.map(sample);
    for (const loop of loops) loop.kill();
    const changes = watch.installations.slice(initialInstallations);
    await watch.close();
    return {
      series: toSeries(startSamples, endSamples),
      problems: [
        ...changes.map(({ node, view, members }) => `${node} installed view ${view} of ${members.length} members`),
        ...cluster.unexpectedExits.map(({ node, reason }) => `the daemon of ${node} exited unexpectedly: ${reason}`),
      ],
    };
  },
);

/** Starts busy loops, and returns their processes. They exit on their own, even if this program is killed. */
function startLoops(count: number, minutes: number): readonly ChildProcess[] {
  const seconds = String(Math.ceil(minutes * 60 + 5));
  return Array.from({ length: count }, () => spawn(process.execPath, [BUSY_LOOP, seconds], { stdio: "ignore" }));
}

async function waitWithProgress(durationMs: Millis, everyMinute: () => void): Promise<void> {
  for (let remainingMs = durationMs; remainingMs > 0; remainingMs -= MINUTE_MS) {
    await delay(Math.min(remainingMs, MINUTE_MS));
    everyMinute();
  }
}

interface Sample extends Usage, Traffic {
  readonly atMs: Millis;
}

/** Samples the daemon and its child processes. Resident memory counts the shared pages of Node.js once per process. */
function sample(node: LabNode): Sample {
  const { pid } = node.daemonProcess();
  const children = node.machine.processes().filter(({ parentPid }) => parentPid === pid);
  const usages = [pid, ...children.map((child) => child.pid)].map(readUsage);
  const sum = (field: keyof Usage) => usages.reduce((total, usage) => total + usage[field], 0);
  const usage = {
    residentBytes: sum("residentBytes"),
    peakResidentBytes: sum("peakResidentBytes"),
    cpuMs: sum("cpuMs"),
  };
  return { atMs: performance.now(), ...usage, ...readTraffic(pid) };
}

function toSeries(startSamples: readonly Sample[], endSamples: readonly Sample[]): readonly Series[] {
  const atEnd = (pick: (entry: Sample) => number) => endSamples.map(pick);
  const perSecond = (pick: (entry: Sample) => number) =>
    endSamples.map((end, index) => {
      const begin = startSamples[index] ?? end;
      return (pick(end) - pick(begin)) / ((end.atMs - begin.atMs) / 1000);
    });
  const mebibytes = (bytes: number) => bytes / 2 ** 20;
  return [
    { label: "memory (RSS)", unit: "MiB", values: atEnd((entry) => mebibytes(entry.residentBytes)) },
    { label: "peak memory", unit: "MiB", values: atEnd((entry) => mebibytes(entry.peakResidentBytes)) },
    { label: "CPU", unit: "% of a core", values: perSecond((entry) => entry.cpuMs / 10) },
    { label: "sent", unit: "kB/s", values: perSecond((entry) => entry.sentBytes / 1000) },
    { label: "received", unit: "kB/s", values: perSecond((entry) => entry.receivedBytes / 1000) },
    { label: "datagrams sent", unit: "/s", values: perSecond((entry) => entry.sentDatagrams) },
    { label: "datagrams received", unit: "/s", values: perSecond((entry) => entry.receivedDatagrams) },
  ];
}
