/** Times everyday commands with one service and with many, beside Pacemaker's. benchmarks/README.md has the method. */
import { readFileSync } from "node:fs";
import { append, sum } from "../../../../src/core/model/collections.js";
import type { Millis } from "../../../../src/core/model/duration.js";
import { prepareSystemdLab } from "../../../systemd/host.js";
import { type Bench, defineBench, type Log } from "../../bench.js";
import { memoryBytes } from "../../process-usage.js";
import { bootPacemaker, bootQuorate, type Cluster, timeCommand, waitForAftermath } from "./clusters.js";
import { APPLY, COMMANDS, formatReport, listSeries, type Measured, type StackResults } from "./report.js";

const bench = defineBench(
  "everyday commands of the installed package, beside Pacemaker's and crmsh's",
  {
    services: { description: "the larger number of services", defaults: [100], min: 2, max: 100 },
    repetitions: { description: "runs of each command", defaults: [7], min: 1, max: 100 },
  },
  async (lab, { services: [services = 0], repetitions: [repetitions = 0] }, log) => {
    const results: StackResults[] = [];
    // One stack's monitors would slow down the commands of the other.
    for (const boot of [bootQuorate, bootPacemaker]) {
      const cluster = await boot(lab);
      await cluster.setUpProduction();
      const memoryMiB = measureMemory(cluster, log);
      const one = await measure(cluster, 1, repetitions, log);
      results.push({ name: cluster.name, memoryMiB, one, many: await measure(cluster, services, repetitions, log) });
      await Promise.all(cluster.nodes.map(({ machine }) => machine.cutPower()));
    }
    const [ours, theirs] = results as [StackResults, StackResults];
    return { series: results.flatMap(listSeries), problems: [], report: formatReport(ours, theirs, services) };
  },
);

export const commands: Bench = {
  ...bench,
  publishable: true,
  prepare: () => prepareSystemdLab({ image: "pacemaker" }),
};

/** The commands take turns, so that a slow minute of the machine affects all of them. */
async function measure(cluster: Cluster, count: number, repetitions: number, log: Log): Promise<Measured> {
  const [local, , last] = cluster.nodes;
  const times = new Map<string, Millis[]>();
  append(times, APPLY, await timeCommand(local, await cluster.prepareServices(count)));
  await waitForAftermath(cluster);
  const commands = COMMANDS.filter(({ isOursOnly }) => cluster.name === "Quorate" || !isOursOnly);
  const withNames = (line: string) => line.replace("LOCAL", local.name).replace("OTHER", last.name);
  for (const isChange of [false, true]) {
    for (let run = 0; run < repetitions; run++) {
      for (const { label, line, undo } of commands.filter(({ undo }) => (undo !== undefined) === isChange)) {
        append(times, label, await timeCommand(local, withNames(line ?? label)));
        if (undo === undefined) continue;
        await timeCommand(local, withNames(undo));
        await cluster.settle();
      }
    }
  }
  log(`${cluster.name}, ${count}: ${[...times].map(([label, each]) => `${label} ${each.map(Math.round)}`).join("; ")}`);
  return times;
}

/** Returns the proportional set size of the daemons on the largest node. */
function measureMemory({ name, nodes, units }: Cluster, log: Log): number {
  const totals = nodes.map(({ machine }) => {
    const sizes = machine
      .processes()
      .filter(({ pid }) => units.test(readFileSync(`/proc/${pid}/cgroup`, "utf8")))
      .map(({ pid, command }) => ({
        program: command
          .split(" ")
          .findLast((word) => !word.startsWith("-"))
          ?.split("/")
          .at(-1),
        mebibytes: memoryBytes(pid, "Pss") / 2 ** 20,
      }));
    log(
      `${name}, ${machine.name}: ${sizes.map((each) => `${each.program} ${each.mebibytes.toFixed(0)} MiB`).join(", ")}`,
    );
    return sum(sizes.map(({ mebibytes }) => mebibytes));
  });
  return Math.max(...totals);
}
