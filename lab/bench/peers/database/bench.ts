/** Compares Quorate with Pacemaker for PostgreSQL on a shared disk. benchmarks/README.md has the method. */
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { sum } from "../../../../src/core/model/collections.js";
import type { Millis } from "../../../../src/core/model/duration.js";
import { LabError, runOrFail } from "../../../common/command.js";
import { monotonicMs } from "../../../common/monotonic.js";
import { Committer } from "../../../measure/committer.js";
import { switchName } from "../../../namespaces/network.js";
import { DATA_DIRECTORY, KILL_POSTMASTER } from "../../../services/postgresql.js";
import { prepareSystemdLab } from "../../../systemd/host.js";
import type { SystemdNode } from "../../../systemd/node.js";
import { type Bench, defineBench, type Log } from "../../bench.js";
import { memoryBytes } from "../../process-usage.js";
import { formatMarkdownTable, type Series, summarize } from "../../series.js";
import { waitUntil } from "../stack.js";
import { HEARTBEAT_PERIOD_MS } from "../testbed.js";
import { type Pair, startPacemaker, startQuorate } from "./pairs.js";

const INTERVAL_MS: Millis = 50;
/** The database is up after this many commits. */
const STEADY_COMMITS = 20;
const PATIENCE = { pollMs: 100, timeoutMs: 120_000 };

/** Each goal is the highest ratio of Quorate's median to Pacemaker's. */
const MEASURES = {
  powerCut: { label: "Power cut: outage", unit: "ms", goal: 0.5 },
  crash: { label: "Crash of PostgreSQL: outage", unit: "ms", goal: 0.5 },
  standby: { label: "`crm node standby`: outage", unit: "ms", goal: 1 },
  cpu: { label: "Idle standby: CPU", unit: "ms/s", goal: 1 },
  memory: { label: "Idle standby: memory (PSS)", unit: "MiB", goal: 1 },
} as const;

type Measure = keyof typeof MEASURES;
type Results = Readonly<Record<Measure, readonly number[]>>;
type Fault = "powerCut" | "standby" | "crash";

const bench = defineBench(
  "PostgreSQL on a shared disk, beside Pacemaker",
  {
    repetitions: { description: "number of each fault", defaults: [4], min: 1, max: 100 },
    seconds: { description: "length of the idle measurement", defaults: [60], min: 1, max: 3600 },
  },
  async (lab, { repetitions: [repetitions = 0], seconds: [seconds = 0] }, log) => {
    await runOrFail(["ip", "address", "add", `${lab.nextAddress("client")}/24`, "dev", switchName(0)]);
    const [quorate, pacemaker] = await Promise.all([startQuorate(lab), startPacemaker(lab)]);
    await pacemaker.settle();
    const ourOutages = await measureOutages(quorate, repetitions, log);
    const theirOutages = await measureOutages(pacemaker, repetitions, log);
    const [ourCost, theirCost] = await Promise.all([
      measureStandby(quorate, seconds, log),
      measureStandby(pacemaker, seconds, log),
    ]);
    const ours: Results = { ...ourOutages, ...ourCost };
    const theirs: Results = { ...theirOutages, ...theirCost };
    const series = [...listSeries(quorate, ours), ...listSeries(pacemaker, theirs)];
    return { series, problems: [], report: formatReport(ours, theirs) };
  },
);

export const database: Bench = {
  ...bench,
  publishable: true,
  prepare: () => prepareSystemdLab({ image: "storage-pacemaker" }),
};

/** Rejects if the database does not recover, or loses a commit. */
async function measureOutages(pair: Pair, repetitions: number, log: Log): Promise<Record<Fault, number[]>> {
  const client = new Committer({ host: pair.address, intervalMs: INTERVAL_MS, timeoutMs: 1000, maxAttempts: 30 });
  const outages: Record<Fault, number[]> = { powerCut: [], standby: [], crash: [] };
  await waitForCommits(client);
  // Each crash follows a start of the unit, which sets the phase of its monitor.
  for (const fault of ["powerCut", "standby", "crash"] as const) {
    for (let run = 0; run < repetitions; run++) {
      await pair.settle();
      const periodMs = fault === "crash" ? pair.pollingMs : HEARTBEAT_PERIOD_MS;
      await delay((periodMs * (run + 0.5)) / repetitions);
      const holder = findNode(pair, "holder");
      const since = monotonicMs();
      await inject(pair, holder, fault);
      const hasMoved = () => pair.nodes.some((node) => node !== holder && hasDisk(node));
      if (fault !== "crash") await waitUntil("the other node has the disk", hasMoved, PATIENCE);
      await waitForCommits(client);
      outages[fault].push(client.longestGapMs(since));
      log(`${pair.name}, ${holder.name}: ${MEASURES[fault].label} ${Math.round(client.longestGapMs(since))} ms`);
      if (fault === "standby") await holder.sh(pair.online);
    }
  }
  await pair.settle();
  client.stop();
  const lost = await client.findLost();
  if (lost.length > 0) throw new LabError(`${pair.name} has lost ${lost.length} acknowledged commits`);
  return outages;
}

/** The fence device switches the node on again after a power cut. */
async function inject(pair: Pair, holder: SystemdNode, fault: Fault): Promise<void> {
  if (fault === "powerCut") await holder.machine.cutPower();
  else await holder.sh(fault === "crash" ? KILL_POSTMASTER : pair.standby);
}

async function waitForCommits(client: Committer): Promise<void> {
  const since = monotonicMs();
  await waitUntil("the database commits", () => client.since(since).length >= STEADY_COMMITS, PATIENCE);
}

function hasDisk({ machine }: SystemdNode): boolean {
  return machine.alive && readFileSync(`/proc/${machine.initPid}/mounts`, "utf8").includes(` ${DATA_DIRECTORY} `);
}

function findNode(pair: Pair, role: "holder" | "standby"): SystemdNode {
  const node = pair.nodes.find((each) => hasDisk(each) === (role === "holder"));
  if (!node) throw new LabError(`${pair.name} has no ${role}`);
  return node;
}

/** The CPU time is that of the whole machine, so it includes the agents, and the work that they cause in systemd. */
async function measureStandby(pair: Pair, seconds: number, log: Log): Promise<Pick<Results, "cpu" | "memory">> {
  const { machine } = findNode(pair, "standby");
  const readCpuMs = () =>
    Number(/usage_usec (\d+)/.exec(readFileSync(machine.pathInside("/sys/fs/cgroup/cpu.stat"), "utf8"))?.[1]) / 1000;
  const before = { cpuMs: readCpuMs(), pids: machine.processes().map(({ pid }) => pid) };
  await delay(seconds * 1000);
  const cpu = (readCpuMs() - before.cpuMs) / seconds;
  const daemons = machine
    .processes()
    .filter(({ pid }) => before.pids.includes(pid) && pair.units.test(readFileSync(`/proc/${pid}/cgroup`, "utf8")))
    .map(({ pid, name }) => ({ name, mebibytes: memoryBytes(pid, "Pss") / 2 ** 20 }));
  log(
    `${pair.name}, ${machine.name}: ${daemons.map((each) => `${each.name} ${each.mebibytes.toFixed(0)} MiB`).join(", ")}`,
  );
  return { cpu: [cpu], memory: [sum(daemons.map(({ mebibytes }) => mebibytes))] };
}

function listMeasures(): Measure[] {
  return Object.keys(MEASURES) as Measure[];
}

function listSeries({ name }: Pair, results: Results): Series[] {
  return listMeasures().map((measure) => {
    const { label, unit } = MEASURES[measure];
    return { label: `${name}: ${label}`, unit, values: results[measure] };
  });
}

function formatReport(ours: Results, theirs: Results): string {
  const rows = listMeasures().map((measure) => {
    const { label, unit, goal } = MEASURES[measure];
    const ratio = (summarize(ours[measure])?.median ?? 0) / (summarize(theirs[measure])?.median ?? 0);
    const cells = [formatCell(ours[measure]), formatCell(theirs[measure])];
    return [`${label}, ${unit}`, ...cells, ratio.toFixed(2), String(goal), ratio <= goal ? "met" : "**missed**"];
  });
  return formatMarkdownTable(["", "Quorate", "Pacemaker", "Ratio", "At most", "Result"], rows);
}

function formatCell(values: readonly number[]): string {
  const format = (value = 0) => value.toFixed(value < 100 ? 1 : 0);
  const { median, min, max } = summarize(values) ?? {};
  return values.length === 1 ? format(median) : `${format(median)} (${format(min)} to ${format(max)})`;
}
