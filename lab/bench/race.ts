/**
 * Runs fence races between two nodes, and checks that exactly one node wins and that no second fencing action follows.
 *
 * If the active node loses power or is unplugged, the passive node must win. If only the link between the two is cut
 * and clients still reach both, the active node should win, because nothing has to move.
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

const COMES_UP_MS: Millis = 60_000;
const POLL_MS: Millis = 5;

interface Trouble {
  readonly what: string;
  readonly shouldWin: "active" | "passive";
  begin(lab: Lab, active: Machine, passive: Machine): Promise<void>;
}

const TROUBLES: readonly Trouble[] = [
  { what: "power cut", shouldWin: "passive", begin: (_, active) => active.cutPower() },
  {
    what: "link between nodes cut",
    shouldWin: "active",
    begin: ({ network }, active, passive) => network.block(active.port(0), passive.port(0)),
  },
  { what: "cable unplugged", shouldWin: "passive", begin: ({ network }, active) => network.unplug(active.port(0)) },
];

export const race = defineBench(
  "fence race between two nodes: exactly one wins and serves",
  {
    repetitions: { about: "repetitions of each fault", byDefault: [10], least: 1, most: 1000 },
    token: { about: "token timeout in ms", byDefault: [1000], least: 200, most: 60_000 },
  },
  async (lab, { repetitions: [repetitions = 0], token: [tokenMs = 1000] }, say) => {
    const cluster = await Cluster.start(lab, { size: 2, tokenMs, twoNode: true, waitForAll: true });
    const prober = lab.startProber({ machine: await lab.startClient("client"), host: SITE_ADDRESS, port: SITE_PORT });
    await cluster.waitUntilSettled(COMES_UP_MS);
    await cluster.load(siteConfiguration(lab, namesOf(cluster)));
    await prober.firstGood(0, COMES_UP_MS);
    const away = TROUBLES.map(({ what }) => ({ what: `${what}, downtime`, unit: "ms", values: [] as Millis[] }));
    const problems: string[] = [];
    for (let turn = 1; turn <= repetitions; turn++) {
      for (const [at, trouble] of TROUBLES.entries()) {
        const result = await play(lab, cluster, prober, trouble, tokenMs);
        away[at]?.values.push(result.awayMs);
        problems.push(...result.problems.map((problem) => `${trouble.what}, ${turn}: ${problem}`));
      }
      say(`${turn} of ${repetitions}: ${problems.length} failures`);
    }
    return { series: away, problems };
  },
);

async function play(lab: Lab, cluster: Cluster, prober: Prober, trouble: Trouble, tokenMs: Millis) {
  const active = activeNode(await cluster.waitUntilSettled(COMES_UP_MS), "web") ?? "";
  const passive = namesOf(cluster).find((name) => name !== active) ?? "";
  const before = boots(cluster);
  await delay(Math.random() * tokenMs);
  const fromMs = monotonicMs();
  await trouble.begin(lab, cluster.node(active).machine, cluster.node(passive).machine);
  await somebodyWasShot(cluster, before);
  await lab.network.heal();
  await cluster.waitUntilSettled(COMES_UP_MS);
  const { awayMs } = await prober.measure({ fromMs, toMs: monotonicMs() });
  const after = boots(cluster);
  const losers = namesOf(cluster).filter((name) => after.get(name) !== before.get(name));
  const shouldLose = trouble.shouldWin === "active" ? passive : active;
  const problems =
    losers.join() === shouldLose
      ? []
      : [`expected ${shouldLose} to be fenced, got ${losers.join(" and ") || "no node"}`];
  return { awayMs, problems };
}

function namesOf({ nodes }: Cluster): readonly NodeName[] {
  return nodes.map(({ name }) => name);
}

/** Returns each node's init pid, which changes at every boot, or undefined if the node is off. */
function boots({ nodes }: Cluster): ReadonlyMap<NodeName, number | undefined> {
  return new Map(nodes.map(({ name, machine }) => [name, machine.powered ? machine.initPid : undefined]));
}

async function somebodyWasShot(cluster: Cluster, before: ReturnType<typeof boots>): Promise<void> {
  for (const deadline = monotonicMs() + COMES_UP_MS; monotonicMs() < deadline; await delay(POLL_MS)) {
    const now = boots(cluster);
    if ([...now].some(([name, boot]) => boot !== undefined && boot !== before.get(name))) return;
  }
}
