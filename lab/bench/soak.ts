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
import { type Traffic, trafficOf, type Usage, usageOf } from "./process-usage.js";
import type { Series } from "./series.js";
import { ViewWatch } from "./view-watch.js";

const BUSY_LOOP = fileURLToPath(new URL("../programs/busy-loop.js", import.meta.url));
const COMES_UP_MS: Millis = 180_000;
const CALMS_DOWN_MS: Millis = 3000;
const MINUTE_MS: Millis = 60_000;

export const soak = defineBench(
  "many daemons on busy CPUs: view stability and resource usage",
  {
    nodes: { about: "cluster size", byDefault: [32], least: 2, most: 40 },
    minutes: { about: "duration after the cluster has formed", byDefault: [10], least: 0.1, most: 600 },
    token: { about: "token timeout in ms", byDefault: [1000], least: 50, most: 60_000 },
    load: { about: "number of busy loops", byDefault: [2], least: 0, most: 256 },
  },
  async (lab, { nodes: [size = 32], minutes: [minutes = 10], token: [tokenMs = 1000], load: [load = 2] }, say) => {
    const cluster = await Cluster.start(lab, { size, tokenMs });
    const watch = new ViewWatch(cluster.nodes);
    await watch.waitForAll(COMES_UP_MS);
    await delay(CALMS_DOWN_MS);
    const loops = startLoops(load, minutes);
    const before = watch.installations.length;
    const first = cluster.nodes.map(sample);
    await wait(minutes * MINUTE_MS, () => say(`${watch.installations.length - before} view changes so far`));
    const last = cluster.nodes.map(sample);
    for (const loop of loops) loop.kill();
    const changes = watch.installations.slice(before);
    await watch.close();
    return {
      series: seriesOf(first, last),
      problems: [
        ...changes.map(({ node, view, members }) => `${node} installed view ${view} of ${members.length} members`),
        ...cluster.unexpectedEnds.map(({ node, how }) => `the daemon of ${node} exited unexpectedly: ${how}`),
      ],
    };
  },
);

/** The loops exit on their own, even if this program is killed. */
function startLoops(count: number, minutes: number): readonly ChildProcess[] {
  const seconds = String(Math.ceil(minutes * 60 + 5));
  return Array.from({ length: count }, () => spawn(process.execPath, [BUSY_LOOP, seconds], { stdio: "ignore" }));
}

async function wait(durationMs: Millis, everyMinute: () => void): Promise<void> {
  for (let leftMs = durationMs; leftMs > 0; leftMs -= MINUTE_MS) {
    await delay(Math.min(leftMs, MINUTE_MS));
    everyMinute();
  }
}

interface Sample extends Usage, Traffic {
  readonly atMs: Millis;
}

/** Includes the workers. Resident memory counts the shared pages of Node.js once per process. */
function sample(node: LabNode): Sample {
  const { pid } = node.daemonProcess();
  const children = node.machine.processes().filter(({ parentPid }) => parentPid === pid);
  const usages = [pid, ...children.map((child) => child.pid)].map(usageOf);
  const sum = (field: keyof Usage) => usages.reduce((total, usage) => total + usage[field], 0);
  const usage = {
    residentBytes: sum("residentBytes"),
    mostResidentBytes: sum("mostResidentBytes"),
    cpuMs: sum("cpuMs"),
  };
  return { atMs: performance.now(), ...usage, ...trafficOf(pid) };
}

function seriesOf(first: readonly Sample[], last: readonly Sample[]): readonly Series[] {
  const atEnd = (pick: (one: Sample) => number) => last.map(pick);
  const perSecond = (pick: (one: Sample) => number) =>
    last.map((end, index) => {
      const begin = first[index] ?? end;
      return (pick(end) - pick(begin)) / ((end.atMs - begin.atMs) / 1000);
    });
  const mebibytes = (bytes: number) => bytes / 2 ** 20;
  return [
    { what: "memory (RSS)", unit: "MiB", values: atEnd((one) => mebibytes(one.residentBytes)) },
    { what: "peak memory", unit: "MiB", values: atEnd((one) => mebibytes(one.mostResidentBytes)) },
    { what: "CPU", unit: "% of a core", values: perSecond((one) => one.cpuMs / 10) },
    { what: "sent", unit: "kB/s", values: perSecond((one) => one.sentBytes / 1000) },
    { what: "received", unit: "kB/s", values: perSecond((one) => one.receivedBytes / 1000) },
    { what: "datagrams sent", unit: "/s", values: perSecond((one) => one.sentDatagrams) },
    { what: "datagrams received", unit: "/s", values: perSecond((one) => one.receivedDatagrams) },
  ];
}
