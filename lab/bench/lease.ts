/**
 * Measures the failover of a leased address without a fence device, and checks that two nodes never hold it at once.
 *
 * The holder loses power, has its daemon frozen, or has its cable unplugged. A two-node cluster gets a witness.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import type { LabNode } from "../cluster/node.js";
import { LabWitness } from "../cluster/witness.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import type { Prober } from "../measure/prober.js";
import type { Machine } from "../namespaces/machine.js";
import { leasedSite, SITE_ADDRESS, SITE_PORT } from "../services/site.js";
import { defineBench } from "./bench.js";

const COMES_UP_MS: Millis = 60_000;

interface Trouble {
  readonly what: string;
  begin(lab: Lab, holder: LabNode): Promise<void>;
  end(lab: Lab, holder: LabNode): Promise<void>;
}

const TROUBLES: readonly Trouble[] = [
  {
    what: "power cut",
    begin: (_, { machine }) => machine.cutPower(),
    end: (_, { machine }) => machine.powerOn(),
  },
  {
    what: "daemon frozen",
    begin: async (_, holder) => void holder.signalDaemon("SIGSTOP"),
    end: async (_, holder) => void holder.signalDaemon("SIGCONT"),
  },
  {
    what: "cable unplugged",
    begin: ({ network }, { machine }) => network.unplug(machine.port(0)),
    end: ({ network }, { machine }) => network.plug(machine.port(0)),
  },
];

export const lease = defineBench(
  "failover of a leased address without a fence device: downtime, and never two holders",
  {
    nodes: { about: "2 with a witness, or 3", byDefault: [3], least: 2, most: 3 },
    repetitions: { about: "repetitions of each fault", byDefault: [10], least: 1, most: 1000 },
    token: { about: "token timeout in ms", byDefault: [1000], least: 200, most: 60_000 },
  },
  async (lab, { nodes: [size = 3], repetitions: [repetitions = 0], token: [tokenMs = 1000] }, say) => {
    const cluster = await start(lab, size, tokenMs);
    const prober = lab.startProber({ machine: await lab.startClient("client"), host: SITE_ADDRESS, port: SITE_PORT });
    await cluster.load(leasedSite());
    await prober.firstGood(0, COMES_UP_MS);
    const machines = cluster.nodes.map(({ machine }) => machine);
    const watch = lab.watchAddress(SITE_ADDRESS, machines);
    const series = TROUBLES.map(({ what }) => ({ what: `${what}, downtime`, unit: "ms", values: [] as Millis[] }));
    for (let turn = 1; turn <= repetitions; turn++) {
      for (const [at, trouble] of TROUBLES.entries()) {
        series[at]?.values.push(await play(lab, cluster, prober, trouble));
      }
      say(`${turn} of ${repetitions}: ${watch.sharings.length} samples found two holders`);
      await forgetFalls(machines);
      await prober.firstGood(monotonicMs(), COMES_UP_MS);
    }
    const problems = watch.sharings.map(({ holders }) => `${holders.join(" and ")} had the address at once`);
    return { series, problems };
  },
);

async function start(lab: Lab, size: number, tokenMs: Millis): Promise<Cluster> {
  if (size > 2) return Cluster.start(lab, { size, tokenMs });
  const witness = new LabWitness(lab.addMachine("witness", "web"));
  const { address } = witness.machine;
  const cluster = await Cluster.start(lab, { size, tokenMs, witness: { address, algorithm: "ffsplit" } });
  const [first] = cluster.nodes;
  if (first) await witness.start(first);
  return cluster;
}

/** Reboots all nodes to reset flap damping (core/membership/flap-damping.ts), which would delay each rejoin further. */
async function forgetFalls(machines: readonly Machine[]): Promise<void> {
  await Promise.all(machines.map((machine) => machine.cutPower()));
  await Promise.all(machines.map((machine) => machine.powerOn()));
}

async function play(lab: Lab, cluster: Cluster, prober: Prober, { begin, end }: Trouble): Promise<Millis> {
  const holder = cluster.node(activeNode(await cluster.waitUntilSettled(COMES_UP_MS), "vip") ?? "");
  // Inject the fault at a random phase of the lease renewals and heartbeats.
  await delay(Math.random() * 1000);
  const fromMs = monotonicMs();
  await begin(lab, holder);
  const isServedElsewhere = (node: string | undefined) => node !== undefined && node !== holder.name;
  await cluster.waitFor(
    `a node other than ${holder.name} serves`,
    (picture) => isServedElsewhere(activeNode(picture, "web")),
    COMES_UP_MS,
  );
  const { awayMs } = await prober.measure({ fromMs, toMs: monotonicMs() });
  await end(lab, holder);
  return awayMs;
}
