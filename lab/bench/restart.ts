/**
 * Repeatedly kills a daemon under client load and lets its supervisor restart it. No node may be fenced, no resource
 * started or stopped, and no request may fail.
 *
 * Measures the time from the kill until every node has a view with the new daemon. That time must stay well below the
 * token timeout, after which the node would be declared lost.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { StatusModel } from "../../src/status/model.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import type { Prober } from "../measure/prober.js";
import { fenceCount, SITE_ADDRESS, SITE_PORT, siteConfiguration } from "../services/site.js";
import { defineBench } from "./bench.js";
import { readDispatchedActions } from "./dispatched-actions.js";
import { ViewWatch } from "./view-watch.js";

const TIMEOUT_MS: Millis = 60_000;
const SERVICE_RESOURCES = ["vip", "web"] as const;

export const restart = defineBench(
  "a daemon is killed and restarted by its supervisor without affecting the service",
  {
    repetitions: { description: "number of daemon kills", defaults: [30], min: 1, max: 1000 },
    token: { description: "token timeout in ms", defaults: [1000], min: 50, max: 60_000 },
    delay: { description: "the supervisor's restart delay in ms", defaults: [100], min: 0, max: 60_000 },
    nodes: { description: "cluster size", defaults: [3], min: 2, max: 9 },
  },
  async (lab, { repetitions: [repetitions = 0], token: [tokenMs], delay: [restartMs], nodes: [size] }, log) => {
    const cluster = await Cluster.start(lab, { size, tokenMs, restartMs });
    const watch = new ViewWatch(cluster.nodes);
    const prober = await startService(lab, cluster, watch);
    const before = await cluster.waitUntilSettled(TIMEOUT_MS);
    const actionCount = readDispatchedActions(SERVICE_RESOURCES, cluster.nodes).length;
    const fromMs = monotonicMs();
    const times: Millis[] = [];
    for (let repetition = 0; repetition < repetitions; repetition++) {
      const victim = pickVictim(await cluster.waitUntilSettled(TIMEOUT_MS), repetition);
      times.push(await killAndWait(cluster, watch, victim));
      log(`${repetition + 1} of ${repetitions}: ${victim} is back after ${Math.round(times.at(-1) ?? 0)} ms`);
    }
    const after = await cluster.waitUntilSettled(TIMEOUT_MS);
    const outage = await prober.measure({ fromMs, toMs: monotonicMs() });
    await watch.close();
    return {
      series: [
        { label: "kill to new view on all nodes", unit: "ms", values: times },
        { label: "failed requests", unit: `of ${outage.requests}`, values: [outage.failed] },
        { label: "longest gap between responses", unit: "ms", values: [outage.downtimeMs] },
      ],
      problems: [
        ...(readDispatchedActions(SERVICE_RESOURCES, cluster.nodes).length > actionCount ? formatActions(cluster) : []),
        ...fencingProblems(before, after),
        ...(outage.failed > 0 ? [`${outage.failed} requests failed: ${outage.firstError}`] : []),
      ],
    };
  },
);

async function startService(lab: Lab, cluster: Cluster, watch: ViewWatch): Promise<Prober> {
  const client = await lab.startClient("client");
  const prober = lab.startProber({ machine: client, host: SITE_ADDRESS, port: SITE_PORT });
  const names = cluster.nodes.map((node) => node.name);
  await watch.waitForAll(TIMEOUT_MS);
  await cluster.load(siteConfiguration(lab, names));
  await prober.firstSuccess(0, TIMEOUT_MS);
  return prober;
}

/** Rotates between the active node, the DC and another node. */
export function pickVictim(model: StatusModel, repetition: number): NodeName {
  const names = Object.keys(model.state.membership.nodes);
  const serving = activeNode(model, "web") ?? "";
  const { dc = "" } = model.state;
  const others = names.filter((name) => name !== serving && name !== dc);
  return [serving, dc, others[repetition % others.length] ?? dc][repetition % 3] ?? dc;
}

/** Kills the daemon and returns the time until all nodes share a view that includes its replacement. */
export async function killAndWait(cluster: Cluster, watch: ViewWatch, victim: NodeName): Promise<Millis> {
  const names = cluster.nodes.map((node) => node.name);
  const incarnation = () => watch.latest(victim)?.members.find((member) => member.node === victim)?.incarnation;
  const before = incarnation();
  const fromMs = monotonicMs();
  cluster.node(victim).signalDaemon("SIGKILL");
  const hasRejoined = () => incarnation() !== before && watch.shareView(names);
  await watch.waitFor(`${victim} has rejoined`, hasRejoined, TIMEOUT_MS);
  return Math.max(...names.map((name) => watch.latest(name)?.atMs ?? 0)) - fromMs;
}

function formatActions(cluster: Cluster): readonly string[] {
  const lines = readDispatchedActions(SERVICE_RESOURCES, cluster.nodes).map(({ node, text }) => `  ${node} ${text}`);
  return ["resources were started or stopped after the initial start:", ...lines];
}

function fencingProblems(before: StatusModel, after: StatusModel): readonly string[] {
  return Object.keys(after.state.membership.nodes).flatMap((node) => {
    const count = fenceCount(after, node) - fenceCount(before, node);
    return count > 0 ? [`${node} was fenced ${count} times`] : [];
  });
}
