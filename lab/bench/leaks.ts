/**
 * Keeps the README's cluster busy and looks for slow leaks: fast monitors, changes, failovers, clients, and a service
 * that crashes again and again. No daemon is restarted, because that would hide a leak.
 */
import { existsSync, lstatSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { NotConnected } from "../../src/client/cluster-client.js";
import type { Millis } from "../../src/core/model/duration.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { SCHEDULER_INPUT_DIRECTORY } from "../../src/wire/frames.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import type { LabNode } from "../cluster/node.js";
import { LabError } from "../common/command.js";
import { PROJECT } from "../common/project.js";
import { DASHBOARD_URL, serveDashboard } from "../demo/browser.js";
import type { Lab } from "../lab.js";
import { startLoad } from "../measure/load.js";
import { isProgram, type LabProcess } from "../namespaces/processes.js";
import { SITE_ADDRESS } from "../services/site.js";
import { type Bench, defineBench, type Log } from "./bench.js";
import { type Gauge, judgeGrowth } from "./growth.js";
import { descriptorCount, memoryBytes } from "./process-usage.js";
import { formatMarkdownTable, type Series } from "./series.js";

const SAMPLE_INTERVAL_MS: Millis = 5000;
const MEBIBYTE = 2 ** 20;
const CRASHING_STATE = "/run/crashing.state";
const MANAGED_FILE = "/etc/haproxy/soak.map";
const LONG_LIVED_PROGRAMS = ["quorated", "ipc-worker", "store-worker", "executor-worker", "quorate-web"];
/** Every one of them is named `node`, so the command line tells them apart. */
const LONG_LIVED_PROGRAM = new RegExp(`^\\S*node .*\\b(${LONG_LIVED_PROGRAMS.join("|")})(?:\\.js)?(?: |$)`);
/** Agents and their helpers, which come and go. */
const OTHER_PROGRAMS = "all others (minimum)";
/** The clients that this benchmark starts, and the children of crm. They end within seconds. */
const OWN_COMMAND = /^curl |^\S*node .*\bcrm(_simulate)?\.js/;
/** Two files of 4 MiB, each of which its last write may exceed. */
const JOURNAL_LIMIT_MIB = 8.1;
/** The daemon keeps 100, but writes the inputs of the last second before it removes the oldest. */
const INPUTS_LIMIT = 110;

const EXTRA_RESOURCES = `
primitive crashing ocf:quorate:Dummy params state=${CRASHING_STATE} meta requires=quorum op monitor interval=500ms
primitive edited ocf:quorate:Dummy meta requires=quorum op monitor interval=500ms
alert quiet /bin/true
property failure-retry-max-delay=2s
rsc_defaults migration-threshold=INFINITY
`;

const bench = defineBench(
  "a busy cluster: growth of memory, descriptors, logs and disk use",
  { minutes: { description: "duration", defaults: [20], min: 1, max: 1440 } },
  async (lab, { minutes: [minutes = 20] }, log) => {
    const cluster = await startCluster(lab);
    const client = await lab.startClient("client");
    const stopLoad = startLoad({ machine: client, host: SITE_ADDRESS, port: 80, rate: 20, keepAlive: 0 });
    const pids = cluster.nodes.map(longLivedPids).join();
    const gauges = new Map<string, Gauge>();
    const counts = await keepBusy(lab, cluster, minutes * 60_000, gauges, log);
    const { sent, failed } = await stopLoad();
    const { series, problems } = judgeGrowth(gauges);
    const exits = cluster.unexpectedExits.map(({ node, reason }) => `the daemon of ${node} exited: ${reason}`);
    const restarts = cluster.nodes.map(longLivedPids).join() === pids ? [] : ["a measured process has exited"];
    const done = counts.changes + counts.queries + counts.failovers;
    const idle = counts.refused > done / 4 ? ["too many steps were refused for the result to count"] : [];
    const summary =
      `In ${minutes} minutes there were ${counts.crashes} crashes, ${counts.changes} changes, ${counts.failovers} ` +
      `failovers, ${counts.queries} queries and ${counts.connections} further connections to the daemons. ` +
      `Another ${counts.refused} steps were refused. Of ${sent} requests to the site, ${failed} failed.`;
    const report = `${summary}\n\n${formatQuarters(cluster, series)}`;
    return { series, report, problems: [...problems, ...exits, ...restarts, ...idle] };
  },
);

export const leaks: Bench = { ...bench, publishable: true };

/** Adds samples to `gauges` meanwhile. Returns how often each kind of step was done. */
async function keepBusy(lab: Lab, cluster: Cluster, durationMs: Millis, gauges: Map<string, Gauge>, log: Log) {
  const endMs = performance.now() + durationMs;
  const counts = { crashes: 0, changes: 0, failovers: 0, queries: 0, connections: 0, refused: 0 };
  const repeat = async (pauseMs: Millis, step: (round: number) => unknown) => {
    for (let round = 0; performance.now() < endMs; round++) {
      await step(round);
      await delay(pauseMs);
    }
  };
  // A command can fail because it meets a failover.
  const attempt = (kind: keyof typeof counts, work: Promise<unknown>) =>
    work.then(
      () => counts[kind]++,
      (error) => {
        if (!(error instanceof LabError || error instanceof NotConnected)) throw error;
        counts.refused++;
        log(`refused: ${error.message.split("\n", 1)}`);
      },
    );
  await Promise.all([
    repeat(SAMPLE_INTERVAL_MS, () => cluster.nodes.map((node) => sample(node, gauges))),
    repeat(1000, () => {
      const files = cluster.nodes.map(({ machine }) => machine.pathInside(CRASHING_STATE)).filter(existsSync);
      for (const file of files) rmSync(file, { force: true });
      counts.crashes += files.length;
    }),
    repeat(300, (round) =>
      attempt("changes", round % 10 === 0 ? change(cluster, round / 10) : setAttribute(cluster, round)),
    ),
    repeat(1000, (round) => attempt("queries", query(cluster, round))),
    repeat(500, (round) => attempt("connections", cluster.node(`lb${1 + (round % 3)}`).state())),
    repeat(15_000, (round) => attempt("failovers", failOver(lab, cluster, round))),
  ]);
  return counts;
}

/** Returns a Markdown table with one row for each quantity and one column for each node. */
function formatQuarters({ nodes }: Cluster, series: readonly Series[]): string {
  const rows = new Map<string, string[]>();
  for (const { label, unit, values } of series) {
    const title = `${label.replace(/^\S+ /, "")}${unit === "count" ? "" : `, ${unit}`}`;
    const cell = values.map((value) => value.toFixed(unit === "count" || unit === "MiB" ? 0 : 2)).join(", ");
    rows.set(title, [...(rows.get(title) ?? [title]), cell]);
  }
  return formatMarkdownTable(["In each quarter of the run", ...nodes.map(({ name }) => name)], [...rows.values()]);
}

async function startCluster(lab: Lab): Promise<Cluster> {
  await Promise.all(["web1", "web2"].map((name) => lab.startWebServer(name)));
  const cluster = await Cluster.start(lab, { tokenMs: TIMING_PROFILES.default });
  await cluster.waitUntilSettled();
  const proxy = ["--proxy", "haproxy", "--config", join(PROJECT, "examples/three-nodes/haproxy.cfg")];
  await cluster.crm("--yes", "setup", "load-balancer", "--vip", SITE_ADDRESS, ...proxy);
  for (const id of ["lb-vip", "lb-proxy"]) await cluster.crm("configure", "monitor", id, "100ms:20s");
  const extra = join(lab.settings.directory, "extra.crm");
  writeFileSync(extra, EXTRA_RESOURCES);
  await cluster.crm("--force", "configure", "load", "update", extra);
  for (const { machine } of cluster.nodes) writeFileSync(machine.pathInside(MANAGED_FILE), "");
  await cluster.crm("--force", "file", "add", MANAGED_FILE, "--resource", "lb-proxy");
  await Promise.all(cluster.nodes.map(serveDashboard));
  return cluster;
}

/**
 * Makes one of four kinds of change to the cluster, depending on the round. Every change uses new text, so that
 * anything which is remembered by name or content grows.
 */
async function change(cluster: Cluster, round: number): Promise<unknown> {
  const crm = (line: string) => cluster.crm("--force", ...line.split(" "));
  switch (round % 4) {
    case 0:
      return crm(`resource param edited set state /run/edited-${round}.state`);
    case 1:
      for (const { machine } of cluster.nodes)
        writeFileSync(machine.pathInside("/run/soak.map"), `/${round} servers\n`.repeat(1000));
      return crm(`file push ${MANAGED_FILE} --from /run/soak.map`);
    case 2:
      await crm(`configure primitive passing-${round} ocf:quorate:Dummy meta requires=quorum op monitor interval=1s`);
      return crm(`--yes configure delete passing-${round}`);
    default:
      return crm(`backend weight servers/web1 ${round % 100}`);
  }
}

/**
 * Sets a node attribute through the daemon's socket. This is far cheaper than a command, so the history fills early
 * even on a busy machine.
 */
async function setAttribute(cluster: Cluster, round: number): Promise<void> {
  const node = cluster.node(`lb${1 + (round % 3)}`);
  const edit = { kind: "node-attribute", node: node.name, set: { round: String(round) }, remove: [] } as const;
  const client = await node.connect();
  const response = await client
    .request({ kind: "edit", comment: `round ${round}`, edit })
    .finally(() => client.close());
  if (response.kind === "refused") throw new LabError(response.message);
}

async function query(cluster: Cluster, round: number): Promise<unknown> {
  const { machine } = cluster.node(`lb${1 + (round % 3)}`);
  // The event stream never ends, so curl leaves in the middle of it.
  const urls = ["metrics", "api/v1/status", "api/v1/stream"].map((path) => DASHBOARD_URL + path);
  await machine.run(["curl", "--silent", "--max-time", "1", ...urls]);
  return cluster.crm(...(round % 2 === 0 ? ["status"] : ["history", "events"]));
}

async function failOver(lab: Lab, cluster: Cluster, round: number): Promise<void> {
  const model = await cluster.waitFor("the address has a holder", (each) => activeNode(each, "lb-vip") !== undefined);
  const { name, machine } = cluster.node(activeNode(model, "lb-vip") ?? "");
  if (round % 3 === 0) {
    // Each node takes its turn, so that the DC changes too. A node that first ran the scheduler late in the run would
    // grow then, and look like a leak.
    const port = cluster.node(`lb${1 + ((round / 3) % 3)}`).machine.port(0);
    await lab.network.unplug(port);
    await delay(4000);
    await lab.network.plug(port);
  } else if (round % 3 === 1) {
    machine.signalByName("haproxy", "SIGKILL");
  } else {
    await cluster.crm("node", "standby", name);
    await delay(4000);
    await cluster.crm("node", "online", name);
  }
}

function programOf(each: LabProcess): string {
  return LONG_LIVED_PROGRAM.exec(each.command)?.[1] ?? (isProgram(each, "haproxy") ? "haproxy" : OTHER_PROGRAMS);
}

function longLivedPids({ machine }: LabNode): readonly number[] {
  const processes = machine.processes().toSorted((a, b) => a.innerPid - b.innerPid);
  // A child looks like its parent between fork and exec, and has the higher pid.
  return LONG_LIVED_PROGRAMS.map((program) => processes.find((each) => programOf(each) === program)?.pid ?? 0);
}

function sample({ name: node, machine, logFile }: LabNode, gauges: Map<string, Gauge>): void {
  const record = (label: string, unit: Gauge["unit"], value: number, limit?: number) => {
    const key = `${node} ${label}`;
    const statistic = label.startsWith(OTHER_PROGRAMS) ? "min" : "median";
    gauges.set(key, { unit, limit, statistic, values: [...(gauges.get(key)?.values ?? []), value] });
  };
  const processes = machine.processes().filter(({ command }) => !OWN_COMMAND.test(command));
  const total = (program: string, measure: (pid: number) => number) =>
    processes.filter((each) => programOf(each) === program).reduce((sum, { pid }) => sum + measure(pid), 0);
  const programs = [...LONG_LIVED_PROGRAMS, "haproxy", OTHER_PROGRAMS];
  for (const name of programs)
    record(`${name}: memory`, "MiB", total(name, (pid) => memoryBytes(pid, "Rss")) / MEBIBYTE);
  for (const name of programs) record(`${name}: descriptors`, "count", total(name, descriptorCount));
  record("processes", "count", processes.length);

  const state = join(machine.disk, "state");
  const size = (isCounted: (name: string) => boolean) =>
    readdirSync(state)
      .filter(isCounted)
      .reduce((sum, name) => sum + treeBytes(join(state, name)), 0) / MEBIBYTE;
  const isJournal = (name: string) => name.startsWith("journal");
  const inputs = join(state, SCHEDULER_INPUT_DIRECTORY);
  record("journal", "MiB on disk", size(isJournal), JOURNAL_LIMIT_MIB);
  record("saved scheduler inputs", "count", existsSync(inputs) ? readdirSync(inputs).length : 0, INPUTS_LIMIT);
  record(
    "other state",
    "MiB on disk",
    size((name) => !isJournal(name) && name !== SCHEDULER_INPUT_DIRECTORY),
  );
  record("/run", "MiB on disk", treeBytes(machine.pathInside("/run")) / MEBIBYTE);
  record("log", "MiB in total", treeBytes(logFile) / MEBIBYTE);
}

/** Returns the disk usage of the files at or below `path`. A file that disappears during the scan counts as 0. */
function treeBytes(path: string): number {
  try {
    const stats = lstatSync(path);
    if (!stats.isDirectory()) return stats.blocks * 512;
    return readdirSync(path).reduce((total, name) => total + treeBytes(join(path, name)), 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return 0;
    throw error;
  }
}
