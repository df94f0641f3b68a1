/**
 * Measures the worst heartbeat delay on three nodes while a large configuration is loaded and changed, and while a node
 * catches up on the history. An anonymous client floods the DC's read-only socket throughout. See
 * programs/loop-delay.ts for the probe.
 */
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { HISTORY_LIMIT } from "../../src/core/cib/revisions/history.js";
import { Cluster } from "../cluster/cluster.js";
import type { LabNode } from "../cluster/node.js";
import { LabError } from "../common/command.js";
import { defineBench } from "./bench.js";
import { dummyResources } from "./resources.js";
import type { Series } from "./series.js";

const DELAY_PROBE = new URL("../programs/loop-delay.js", import.meta.url);
const FLOOD_PROGRAM = fileURLToPath(new URL("../programs/ipc-flood.js", import.meta.url));
const GOAL_MS = 50;
const TIMEOUT_MS = 180_000;
/** The wait after each phase, long enough for the probe's last report and for deferred disk writes. */
const TRAILING_WAIT_MS = 2000;

export const heartbeat = defineBench(
  `worst heartbeat delay with a large configuration, many revisions and a flooded socket (goal: ${GOAL_MS} ms)`,
  {
    resources: { description: "running Dummy resources", defaults: [300], min: 1, max: 2000 },
    revisions: { description: "configuration changes", defaults: [500], min: 2, max: 5000 },
    token: { description: "token timeout in ms", defaults: [1000], min: 100, max: 60_000 },
  },
  async (lab, { resources: [resources = 0], revisions: [revisions = 0], token: [tokenMs] }, log) => {
    process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ""} --import=${DELAY_PROBE}`;
    const cluster = await Cluster.start(lab, { size: 3, tokenMs });
    const dc = cluster.node((await cluster.waitUntilSettled()).state.self);
    const follower = cluster.nodes.find((node) => node !== dc) ?? dc;
    const flood = dc.machine.spawn(
      [process.execPath, FLOOD_PROGRAM, "/run/quorate/quorated.ro.sock"],
      ["pipe", "pipe", "inherit"],
    );
    const series: Series[] = [];
    const measure = async (label: string, work: () => Promise<void>) => {
      const since = Date.now();
      await work();
      await cluster.waitUntilSettled(TIMEOUT_MS);
      await delay(TRAILING_WAIT_MS);
      const values = cluster.nodes.map((node) => worstDelay(node, since));
      log(`${label}: ${values.join(", ")} ms in ${Math.round((Date.now() - since) / 1000)} s`);
      series.push({ label: `${label}, worst per node`, unit: "ms", values });
    };
    const names = cluster.nodes.map(({ name }) => name);
    const missedRevisions = Math.min(revisions, HISTORY_LIMIT);
    await measure(`${resources} resources started`, () => cluster.load(dummyResources(lab, names, resources)));
    await measure(`${revisions} revisions`, () => writeRevisions(dc, revisions));
    await measure(`a node leaves and catches up on ${missedRevisions} revisions`, async () => {
      await follower.stopDaemon(TIMEOUT_MS);
      await writeRevisions(dc, missedRevisions);
      follower.startDaemon();
      await cluster.waitUntilSettled(TIMEOUT_MS);
      await awaitSameHistory(dc, follower);
    });
    flood.stdin?.end();
    const floodBytes = Number(flood.stdout && (await text(flood.stdout)));
    const problems = [
      ...series
        .filter(({ values }) => Math.max(...values) >= GOAL_MS)
        .map(({ label }) => `${label}: over ${GOAL_MS} ms`),
      ...cluster.unexpectedExits.map(({ node, reason }) => `the daemon of ${node} exited: ${reason}`),
      ...(floodBytes > 0 ? [] : ["the flooding client received nothing"]),
    ];
    return {
      series: [...series, { label: "sent to the flooding client", unit: "MB", values: [floodBytes / 1e6] }],
      problems,
    };
  },
);

async function writeRevisions(node: LabNode, count: number): Promise<void> {
  const client = await node.connect();
  for (let index = 0; index < count; index++) {
    const edit = { kind: "node-attribute", node: node.name, set: { n: String(index) }, remove: [] } as const;
    const response = await client.request({ kind: "edit", comment: "", edit });
    if (response.kind === "refused") throw new LabError(`change ${index + 1} failed: ${response.message}`);
  }
  client.close();
}

async function awaitSameHistory(source: LabNode, target: LabNode): Promise<void> {
  for (const deadline = Date.now() + TIMEOUT_MS; Date.now() < deadline; await delay(1000)) {
    if ((await readVersions(source)) === (await readVersions(target))) return;
  }
  throw new LabError(`${target.name} did not catch up on the history`);
}

async function readVersions(node: LabNode): Promise<string> {
  const client = await node.connect();
  const response = await client.request({ kind: "get-history" }).finally(() => client.close());
  if (response.kind !== "history") throw new LabError(`cannot read the history of ${node.name}`);
  return JSON.stringify(response.revisions.map(({ version }) => version));
}

/** Returns the longest event loop delay, in ms, that the node has logged since the wall-clock time `since`. */
function worstDelay({ logFile }: LabNode, since: number): number {
  const reports = [...readFileSync(logFile, "utf8").matchAll(/loop-delay (\d+) ([\d.]+)/g)];
  const delays = reports.filter(([, time]) => Number(time) >= since).map(([, , ms]) => Number(ms));
  if (delays.length === 0) throw new LabError(`${logFile} has no recent output from lab/programs/loop-delay.ts`);
  return Math.max(...delays);
}
