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

const TIMEOUT_MS: Millis = 60_000;

interface Fault {
  readonly label: string;
  inject(lab: Lab, holder: LabNode): Promise<void>;
  undo(lab: Lab, holder: LabNode): Promise<void>;
}

const FAULTS: readonly Fault[] = [
  {
    label: "power cut",
    inject: (_, { machine }) => machine.cutPower(),
    undo: (_, { machine }) => machine.powerOn(),
  },
  {
    label: "daemon frozen",
    inject: async (_, holder) => void holder.signalDaemon("SIGSTOP"),
    undo: async (_, holder) => void holder.signalDaemon("SIGCONT"),
  },
  {
    label: "cable unplugged",
    inject: ({ network }, { machine }) => network.unplug(machine.port(0)),
    undo: ({ network }, { machine }) => network.plug(machine.port(0)),
  },
];

export const lease = defineBench(
  "failover of a leased address without a fence device: downtime, and never two holders",
  {
    nodes: { description: "2 with a witness, or 3", defaults: [3], min: 2, max: 3 },
    repetitions: { description: "repetitions of each fault", defaults: [10], min: 1, max: 1000 },
    token: { description: "token timeout in ms", defaults: [1000], min: 200, max: 60_000 },
  },
  async (lab, { nodes: [size = 3], repetitions: [repetitions = 0], token: [tokenMs = 1000] }, log) => {
    const cluster = await startCluster(lab, size, tokenMs);
    const prober = lab.startProber({ machine: await lab.startClient("client"), host: SITE_ADDRESS, port: SITE_PORT });
    await cluster.load(leasedSite());
    await prober.firstSuccess(0, TIMEOUT_MS);
    const machines = cluster.nodes.map(({ machine }) => machine);
    const watch = lab.watchAddress(SITE_ADDRESS, machines);
    const series = FAULTS.map(({ label }) => ({ label: `${label}, downtime`, unit: "ms", values: [] as Millis[] }));
    for (let repetition = 1; repetition <= repetitions; repetition++) {
      for (const [index, fault] of FAULTS.entries()) {
        series[index]?.values.push(await runFault(lab, cluster, prober, fault));
      }
      log(`${repetition} of ${repetitions}: ${watch.conflicts.length} samples found two holders`);
      await resetFlapDamping(machines);
      await prober.firstSuccess(monotonicMs(), TIMEOUT_MS);
    }
    const problems = watch.conflicts.map(({ holders }) => `${holders.join(" and ")} had the address at once`);
    return { series, problems };
  },
);

async function startCluster(lab: Lab, size: number, tokenMs: Millis): Promise<Cluster> {
  if (size > 2) return Cluster.start(lab, { size, tokenMs });
  const witness = new LabWitness(lab.addMachine("witness", "web"));
  const { address } = witness.machine;
  const cluster = await Cluster.start(lab, { size, tokenMs, witness: { address, algorithm: "ffsplit" } });
  const [first] = cluster.nodes;
  if (first) await witness.start(first);
  return cluster;
}

/** Reboots all nodes to reset flap damping (core/membership/flap-damping.ts), which would delay each rejoin further. */
async function resetFlapDamping(machines: readonly Machine[]): Promise<void> {
  await Promise.all(machines.map((machine) => machine.cutPower()));
  await Promise.all(machines.map((machine) => machine.powerOn()));
}

async function runFault(lab: Lab, cluster: Cluster, prober: Prober, { inject, undo }: Fault): Promise<Millis> {
  const holder = cluster.node(activeNode(await cluster.waitUntilSettled(TIMEOUT_MS), "vip") ?? "");
  // Inject the fault at a random phase of the lease renewals and heartbeats.
  await delay(Math.random() * 1000);
  const fromMs = monotonicMs();
  await inject(lab, holder);
  const isServedElsewhere = (node: string | undefined) => node !== undefined && node !== holder.name;
  await cluster.waitFor(
    `a node other than ${holder.name} serves`,
    (model) => isServedElsewhere(activeNode(model, "web")),
    TIMEOUT_MS,
  );
  const { downtimeMs } = await prober.measure({ fromMs, toMs: monotonicMs() });
  await undo(lab, holder);
  return downtimeMs;
}
