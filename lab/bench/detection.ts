/**
 * Measures the time from the power cut of a node until every survivor has installed the new view, per token timeout,
 * for the DC and for another node.
 *
 * The result is a slight overestimate: the port goes down a few ms after the clock starts, and the view is reported
 * over a local socket. Power cuts fall at random between two heartbeats.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { Cluster } from "../cluster/cluster.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import { defineBench, type Log } from "./bench.js";
import type { Series } from "./series.js";
import { ViewWatch } from "./view-watch.js";

const TIMEOUT_MS: Millis = 60_000;
const ROLES = ["DC", "not DC"] as const;
type Role = (typeof ROLES)[number];

export const detection = defineBench(
  "time from a power cut to the new view on all survivors",
  {
    tokens: { description: "token timeout in ms", defaults: [250, 500, 1000], min: 50, max: 60_000 },
    repetitions: { description: "power cuts per token timeout and role", defaults: [10], min: 1, max: 50 },
    nodes: { description: "cluster size", defaults: [3], min: 3, max: 32 },
  },
  async (lab, { tokens, repetitions: [repetitions = 10], nodes: [nodes = 3] }, log) => {
    const series: Series[] = [];
    const problems: string[] = [];
    for (const tokenMs of tokens) {
      const result = await measureToken(lab, { tokenMs, size: nodes, repetitions }, log);
      series.push(...result.series);
      problems.push(...result.problems);
    }
    return { series, problems };
  },
);

interface TrialSettings {
  readonly tokenMs: Millis;
  readonly size: number;
  readonly repetitions: number;
}

async function measureToken(lab: Lab, { tokenMs, size, repetitions }: TrialSettings, log: Log) {
  const cluster = await Cluster.start(lab, { size, tokenMs, prefix: `t${tokenMs}-` });
  const watch = new ViewWatch(cluster.nodes);
  const times: Record<Role, Millis[]> = { DC: [], "not DC": [] };
  await watch.waitForAll(TIMEOUT_MS);
  for (let repetition = 0; repetition < repetitions; repetition++) {
    for (const role of ROLES) {
      times[role].push(await measureDetection(cluster, watch, pickVictim(cluster, watch, role, repetition), tokenMs));
      await watch.waitForAll(TIMEOUT_MS);
    }
    log(`token ${tokenMs} ms: ${repetition + 1} of ${repetitions}`);
  }
  await watch.close();
  await Promise.all(cluster.nodes.map((node) => node.machine.cutPower()));
  return {
    series: ROLES.map((role) => ({ label: `token ${tokenMs} ms, ${role}`, unit: "ms", values: times[role] })),
    problems: cluster.unexpectedExits.map(({ node, reason }) => `the daemon of ${node} exited unexpectedly: ${reason}`),
  };
}

/** Reads the DC from the view id, which has the form `epoch@dc`. */
function pickVictim(cluster: Cluster, watch: ViewWatch, role: Role, repetition: number): NodeName {
  const names = cluster.nodes.map((node) => node.name);
  const dc = watch.latest(names[0] ?? "")?.view.split("@")[1] ?? "";
  const others = names.filter((name) => name !== dc);
  return role === "DC" ? dc : (others[repetition % others.length] ?? dc);
}

async function measureDetection(
  cluster: Cluster,
  watch: ViewWatch,
  victim: NodeName,
  tokenMs: Millis,
): Promise<Millis> {
  const { machine } = cluster.node(victim);
  const survivors = cluster.nodes.map((node) => node.name).filter((name) => name !== victim);
  await delay(tokenMs + Math.random() * tokenMs);
  const fromMs = monotonicMs();
  const powerCut = machine.cutPower();
  await watch.waitFor(`a view without ${victim}`, () => watch.shareView(survivors), TIMEOUT_MS);
  await powerCut;
  await machine.powerOn();
  return Math.max(...survivors.map((name) => watch.latest(name)?.atMs ?? 0)) - fromMs;
}
