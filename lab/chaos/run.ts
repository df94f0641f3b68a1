/** One chaos run: three real daemons with fencing, concurrent writers, random faults, and then the history check. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { Random } from "../../sim/random.js";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import { formatVersion } from "../../src/core/cib/revisions/revision.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import type { LabNode } from "../cluster/node.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import { injectFaults } from "./faults.js";
import { type Activity, checkHistory, type History, type Outcome } from "./history.js";
import { commandClient, KEY_OWNER, libraryClient, runWriter } from "./writers.js";

const RESOURCES = ["service1", "service2", "service3"];
const CLIENTS = [...Array.from({ length: 6 }, () => libraryClient), commandClient];
const SAMPLE_MS = 10;
const SETTLE_MS = 90_000;

/** Returns the violations, and writes the history to `history.json` in the lab's directory. */
export async function runChaos(lab: Lab, minutes: number, seed: number): Promise<readonly string[]> {
  const cluster = await Cluster.start(lab, { tokenMs: TIMING_PROFILES.default });
  const { nodes } = cluster;
  await cluster.load(configuration(lab, nodes), "chaos.crm");
  await settle(cluster);

  const sampling = new AbortController();
  const activities = sampleActivity(nodes, sampling.signal);
  const deadlineSignal = AbortSignal.timeout(Math.round(minutes * 60_000));
  const writers = CLIENTS.map((client, index) =>
    runWriter({ name: `w${index}`, client, random: new Random(seed, `writer ${index}`) }, nodes, deadlineSignal),
  );
  const [faultCount, ...writes] = await Promise.all([
    injectFaults(lab, nodes, new Random(seed, "faults"), deadlineSignal),
    ...writers,
  ]);
  const finalValues = await settle(cluster)
    .then(() => readFinalValues(nodes))
    .finally(() => sampling.abort());

  const history: History = { writes: writes.flat(), activities: await activities, finalValues };
  writeFileSync(join(lab.settings.directory, "history.json"), JSON.stringify(history, undefined, 1));
  const count = (expected: Outcome) => history.writes.filter(({ outcome }) => outcome === expected).length;
  console.log(`${faultCount} faults, ${history.activities.length} resource starts`);
  console.log(
    `writes: ${count("committed")} committed, ${count("not-applied")} not applied, ${count("unknown")} unknown`,
  );
  const crashes = cluster.unexpectedExits.filter(({ reason }) => !/SIGKILL| (137|75)$/.test(reason));
  return [
    ...checkHistory(history),
    ...crashes.map(({ node, reason }) => `crash: the daemon of ${node} exited with ${reason}`),
    ...lab.errors.map(({ message }) => `lab: ${message}`),
  ];
}

/**
 * Returns the cluster's configuration in crm syntax. The fencing delay lets clients on a partitioned node get their
 * results, as a real device would.
 */
function configuration(lab: Lab, nodes: readonly LabNode[]): string {
  const hosts = nodes.map(({ name }) => name).join(",");
  return [
    `primitive power stonith:fence_lab params switch=${lab.powerDirectory} pcmk_host_list=${hosts} pcmk_delay_base=2s`,
    ...RESOURCES.map((id) => `primitive ${id} ocf:quorate:Dummy params state=/run/${id} op monitor interval=5s`),
  ].join("\n");
}

async function settle(cluster: Cluster): Promise<void> {
  await cluster.waitFor("all resources run", (model) => RESOURCES.every((id) => activeNode(model, id)), SETTLE_MS);
  await cluster.waitUntilSettled(SETTLE_MS);
}

/** Waits until all nodes answer with the same revision. */
async function readFinalValues(nodes: readonly LabNode[]): Promise<History["finalValues"]> {
  for (const deadline = monotonicMs() + SETTLE_MS; monotonicMs() < deadline; await delay(200)) {
    const states = (await Promise.all(nodes.map((node) => node.state()))).filter((state) => state !== undefined);
    if (states.length < nodes.length || new Set(states.map(({ revision }) => formatVersion(revision.version))).size > 1)
      continue;
    return Object.fromEntries(
      states.map(({ self, revision }) => [self, effectiveValues(revision.configuration.nodes[KEY_OWNER]?.attributes)]),
    );
  }
  throw new LabError("the healed nodes do not agree on a revision");
}

/** Samples the agents' state files rather than the cluster status. They are on a tmpfs, so a power cut removes them. */
async function sampleActivity(nodes: readonly LabNode[], signal: AbortSignal): Promise<readonly Activity[]> {
  const watch = async ({ name, machine }: LabNode, resource: string) => {
    const periods: Activity[] = [];
    for (let wasActive = false; !signal.aborted; await delay(SAMPLE_MS)) {
      const isActive = machine.powered && existsSync(machine.pathInside(`/run/${resource}`));
      const now = monotonicMs();
      if (isActive) periods.push({ resource, node: name, from: now, ...(wasActive ? periods.pop() : {}), to: now });
      wasActive = isActive;
    }
    return periods;
  };
  return (await Promise.all(nodes.flatMap((node) => RESOURCES.map((resource) => watch(node, resource))))).flat();
}
