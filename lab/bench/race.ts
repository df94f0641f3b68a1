/**
 * Runs fencing races between two nodes, and checks that exactly one node wins and that no second fencing action
 * follows.
 *
 * If the active node loses power or is unplugged, the passive node must win. If only the link between the two is cut
 * and clients still reach both, the active node should win, because then no resource has to move.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import type { Prober } from "../measure/prober.js";
import type { Machine } from "../namespaces/machine.js";
import { SITE_ADDRESS, SITE_PORT, siteConfiguration } from "../services/site.js";
import { defineBench } from "./bench.js";

const TIMEOUT_MS: Millis = 60_000;
const POLL_MS: Millis = 5;

interface Fault {
  readonly label: string;
  readonly shouldWin: "active" | "passive";
  inject(lab: Lab, active: Machine, passive: Machine): Promise<void>;
}

const FAULTS: readonly Fault[] = [
  { label: "power cut", shouldWin: "passive", inject: (_, active) => active.cutPower() },
  {
    label: "link between nodes cut",
    shouldWin: "active",
    inject: ({ network }, active, passive) => network.block(active.port(0), passive.port(0)),
  },
  { label: "cable unplugged", shouldWin: "passive", inject: ({ network }, active) => network.unplug(active.port(0)) },
];

export const race = defineBench(
  "fence race between two nodes: exactly one wins and serves",
  {
    repetitions: { description: "repetitions of each fault", defaults: [10], min: 1, max: 1000 },
    token: { description: "token timeout in ms", defaults: [1000], min: 200, max: 60_000 },
  },
  async (lab, { repetitions: [repetitions = 0], token: [tokenMs = 1000] }, log) => {
    const cluster = await Cluster.start(lab, { size: 2, tokenMs, twoNode: true, waitForAll: true });
    const prober = lab.startProber({ machine: await lab.startClient("client"), host: SITE_ADDRESS, port: SITE_PORT });
    await cluster.waitUntilSettled(TIMEOUT_MS);
    await cluster.load(siteConfiguration(lab, nodeNames(cluster)));
    await prober.firstSuccess(0, TIMEOUT_MS);
    const downtimes = FAULTS.map(({ label }) => ({
      label: `${label}, downtime`,
      unit: "ms",
      values: [] as Millis[],
    }));
    const problems: string[] = [];
    for (let repetition = 1; repetition <= repetitions; repetition++) {
      for (const [index, fault] of FAULTS.entries()) {
        const result = await runRace(lab, cluster, prober, fault, tokenMs);
        downtimes[index]?.values.push(result.downtimeMs);
        problems.push(...result.problems.map((problem) => `${fault.label}, ${repetition}: ${problem}`));
      }
      log(`${repetition} of ${repetitions}: ${problems.length} failures`);
    }
    return { series: downtimes, problems };
  },
);

async function runRace(lab: Lab, cluster: Cluster, prober: Prober, fault: Fault, tokenMs: Millis) {
  const active = activeNode(await cluster.waitUntilSettled(TIMEOUT_MS), "web") ?? "";
  const passive = nodeNames(cluster).find((name) => name !== active) ?? "";
  const before = bootIds(cluster);
  await delay(Math.random() * tokenMs);
  const fromMs = monotonicMs();
  await fault.inject(lab, cluster.node(active).machine, cluster.node(passive).machine);
  await waitForFencing(cluster, before);
  await lab.network.heal();
  await cluster.waitUntilSettled(TIMEOUT_MS);
  const { downtimeMs } = await prober.measure({ fromMs, toMs: monotonicMs() });
  const after = bootIds(cluster);
  const losers = nodeNames(cluster).filter((name) => after.get(name) !== before.get(name));
  const shouldLose = fault.shouldWin === "active" ? passive : active;
  const problems =
    losers.join() === shouldLose
      ? []
      : [`expected ${shouldLose} to be fenced, got ${losers.join(" and ") || "no node"}`];
  return { downtimeMs, problems };
}

function nodeNames({ nodes }: Cluster): readonly NodeName[] {
  return nodes.map(({ name }) => name);
}

/** Returns each node's init pid, which changes at every boot, or undefined if the node is off. */
function bootIds({ nodes }: Cluster): ReadonlyMap<NodeName, number | undefined> {
  return new Map(nodes.map(({ name, machine }) => [name, machine.powered ? machine.initPid : undefined]));
}

async function waitForFencing(cluster: Cluster, before: ReturnType<typeof bootIds>): Promise<void> {
  for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(POLL_MS)) {
    const now = bootIds(cluster);
    if ([...now].some(([name, boot]) => boot !== undefined && boot !== before.get(name))) return;
  }
}
