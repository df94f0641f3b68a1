/**
 * Keeps the README's cluster busy and looks for slow leaks: fast monitors, changes, failovers, clients, and a service
 * that crashes again and again. No daemon is restarted, because that would hide a leak.
 */
import { lstatSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import type { LabNode } from "../cluster/node.js";
import { LabError } from "../common/command.js";
import { PROJECT } from "../common/project.js";
import { DASHBOARD_URL, serveDashboard } from "../demo/browser.js";
import type { Lab } from "../lab.js";
import { startLoad } from "../measure/load.js";
import { SITE_ADDRESS } from "../services/site.js";
import { defineBench } from "./bench.js";
import { type Gauge, judgeGrowth } from "./growth.js";
import { descriptorCount, memoryBytes } from "./process-usage.js";

const SAMPLE_INTERVAL_MS: Millis = 5000;
const MEBIBYTE = 2 ** 20;
const CRASHING_STATE = "/run/crashing.state";
const MANAGED_FILE = "/etc/haproxy/soak.map";
/** Every one of them is named `node`, so the command line tells them apart. */
const LONG_LIVED_PROGRAM = /^\S*node .*\b(quorated|quorate-web|[a-z]+-worker)(?:\.js)?(?: |$)/;

const EXTRA_RESOURCES = `
primitive crashing ocf:quorate:Dummy params state=${CRASHING_STATE} meta requires=quorum op monitor interval=500ms
primitive edited ocf:quorate:Dummy meta requires=quorum op monitor interval=500ms
alert quiet /bin/true
property failure-retry-max-delay=2s
`;

export const leaks = defineBench(
  "a busy cluster: growth of memory, descriptors, logs and disk use",
  { minutes: { description: "duration", defaults: [20], min: 1, max: 1440 } },
  async (lab, { minutes: [minutes = 20] }, log) => {
    const cluster = await startCluster(lab);
    const client = await lab.startClient("client");
    const stopLoad = startLoad({ machine: client, host: SITE_ADDRESS, port: 80, rate: 20, keepAlive: 0 });
    const endMs = performance.now() + minutes * 60_000;
    const gauges = new Map<string, Gauge>();
    const counts = { done: 0, refused: 0 };
    const repeat = async (pauseMs: Millis, step: (round: number) => unknown) => {
      for (let round = 0; performance.now() < endMs; round++) {
        await step(round);
        await delay(pauseMs);
      }
    };
    // A command can fail because it meets a failover.
    const attempt = (work: Promise<unknown>) =>
      work.then(
        () => counts.done++,
        (error) => (error instanceof LabError ? counts.refused++ : Promise.reject(error)),
      );
    await Promise.all([
      repeat(SAMPLE_INTERVAL_MS, () => cluster.nodes.map((node) => sample(node, gauges))),
      repeat(1000, () =>
        cluster.nodes.map(({ machine }) => rmSync(machine.pathInside(CRASHING_STATE), { force: true })),
      ),
      repeat(1000, (round) => attempt(change(cluster, round))),
      repeat(1000, (round) => attempt(query(cluster, round))),
      repeat(15_000, (round) => attempt(failOver(lab, cluster, round))),
    ]);
    const { sent, failed } = await stopLoad();
    log(`${counts.done} steps done, ${counts.refused} refused; ${sent} requests, ${failed} failed`);
    const { series, problems } = judgeGrowth(gauges);
    const exits = cluster.unexpectedExits.map(({ node, reason }) => `the daemon of ${node} exited: ${reason}`);
    const idle = counts.refused > counts.done / 4 ? ["too many steps were refused for the result to count"] : [];
    return { series, problems: [...problems, ...exits, ...idle] };
  },
);

async function startCluster(lab: Lab): Promise<Cluster> {
  await Promise.all(["web1", "web2"].map((name) => lab.startWebServer(name)));
  const cluster = await Cluster.start(lab);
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

/** Every change uses new text, so that anything which is remembered by name or content grows. */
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
      return crm(`configure delete passing-${round}`);
    default:
      return crm(`backend weight servers/web1 ${round % 100}`);
  }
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
    await lab.network.unplug(machine.port(0));
    await delay(4000);
    await lab.network.plug(machine.port(0));
  } else if (round % 3 === 1) {
    machine.signalByName("haproxy", "SIGKILL");
  } else {
    await cluster.crm("node", "standby", name);
    await delay(4000);
    await cluster.crm("node", "online", name);
  }
}

function sample({ name: node, machine, logFile }: LabNode, gauges: Map<string, Gauge>): void {
  const record = (label: string, unit: Gauge["unit"], value: number) =>
    gauges.set(`${node} ${label}`, { unit, values: [...(gauges.get(`${node} ${label}`)?.values ?? []), value] });
  const processes = machine.processes();
  record("processes", "count", processes.length);
  for (const { command, pid } of processes) {
    const [, name] = LONG_LIVED_PROGRAM.exec(command) ?? [];
    if (!name) continue;
    record(`${name} memory`, "MiB", memoryBytes(pid, "Rss") / MEBIBYTE);
    record(`${name} descriptors`, "count", descriptorCount(pid));
  }
  record("state directory", "MiB on disk", treeBytes(join(machine.disk, "state")) / MEBIBYTE);
  record("/run", "MiB on disk", treeBytes(machine.pathInside("/run")) / MEBIBYTE);
  record("log", "MiB in total", treeBytes(logFile) / MEBIBYTE);
}

/** Files may disappear meanwhile. */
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
