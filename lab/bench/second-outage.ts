/**
 * Checks for a second outage after a failover with a short token timeout. Cuts the power of a node, waits for the
 * recovery, and keeps watching. It is a second outage if a surviving node then drops the address or a request fails.
 */
import { setTimeout as delay } from "node:timers/promises";
import { activeNode, Cluster } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { AddressWatch } from "../measure/address-watch.js";
import type { Prober } from "../measure/prober.js";
import { leasedSite, SITE_ADDRESS, SITE_PORT, siteConfiguration } from "../services/site.js";
import { defineBench } from "./bench.js";
import type { Series } from "./series.js";

const TIMEOUT_MS = 60_000;
const WATCH_PERIOD_MS = 10;

const CASES = [
  { name: "fencing, holder lost", leased: false, cutsHolder: true },
  { name: "lease, holder lost", leased: true, cutsHolder: true },
  { name: "lease, idle node lost", leased: true, cutsHolder: false },
];

export const secondOutage = defineBench(
  "power cuts with a short token timeout: checks for a second outage after the failover",
  {
    cases: {
      description: CASES.map(({ name }, index) => `${index + 1}: ${name}`).join("; "),
      defaults: [1, 2, 3],
      min: 1,
      max: CASES.length,
    },
    repetitions: { description: "power cuts per case", defaults: [10], min: 1, max: 1000 },
    watch: { description: "seconds to watch after each recovery", defaults: [10], min: 1, max: 300 },
    token: { description: "token timeout in ms", defaults: [200], min: 100, max: 60_000 },
  },
  async (lab, { cases, repetitions: [repetitions = 0], watch: [seconds = 0], token: [tokenMs] }, log) => {
    const cluster = await Cluster.start(lab, { size: 3, tokenMs });
    const names = cluster.nodes.map(({ name }) => name);
    const prober = lab.startProber({ machine: await lab.startClient("client"), host: SITE_ADDRESS, port: SITE_PORT });
    const series: Series[] = [];
    const problems: string[] = [];
    for (const { name, leased, cutsHolder } of CASES.filter((_, index) => cases.includes(index + 1))) {
      await cluster.waitUntilSettled(TIMEOUT_MS);
      await cluster.load(leased ? leasedSite() : siteConfiguration(lab, names));
      const downtimes: number[] = [];
      const problemsBefore = problems.length;
      for (let run = 1; run <= repetitions; run++) {
        const holder = await rebootAll(cluster, prober);
        const victim = cutsHolder ? holder : (names.filter((node) => node !== holder)[run % 2] ?? "");
        const { downtimeMs, outage } = await cutAndWatch(cluster, prober, victim, seconds * 1000);
        downtimes.push(downtimeMs);
        if (outage) problems.push(`${name}, run ${run}: ${outage}`);
        log(`${name}, ${run} of ${repetitions}: ${outage ?? "no second outage"}`);
      }
      series.push(
        { label: `${name}: longest gap`, unit: "ms", values: downtimes },
        { label: `${name}: second outages`, unit: "runs", values: [problems.length - problemsBefore] },
      );
    }
    return { series, problems };
  },
);

/** Reboots all nodes, so that each failover runs before JIT warm-up. Returns the holder of the address. */
async function rebootAll(cluster: Cluster, prober: Prober): Promise<string> {
  await Promise.all(cluster.nodes.map(({ machine }) => machine.cutPower()));
  await Promise.all(cluster.nodes.map(({ machine }) => machine.powerOn()));
  await prober.firstSuccess(monotonicMs(), TIMEOUT_MS);
  await delay(1000 + Math.random() * 1000);
  return activeNode(await cluster.waitUntilSettled(TIMEOUT_MS), "vip") ?? "";
}

async function cutAndWatch(cluster: Cluster, prober: Prober, victim: string, watchMs: number) {
  const { machine } = cluster.node(victim);
  const survivors = cluster.nodes.map((node) => node.machine).filter((other) => other !== machine);
  const watch = new AddressWatch(SITE_ADDRESS, survivors, WATCH_PERIOD_MS);
  const cutAt = monotonicMs();
  await machine.cutPower();
  const recovered = await prober.firstSuccess(monotonicMs(), TIMEOUT_MS);
  if (!recovered) throw new LabError(`the service did not recover from the loss of ${victim}`);
  const toMs = recovered.endedMs + watchMs;
  const { failed } = await prober.measure({ fromMs: recovered.endedMs, toMs });
  watch.stop();
  if (!machine.powered) await machine.powerOn();
  const [firstChange, secondChange] = watch.holderChanges;
  const dropped =
    secondChange &&
    `${firstChange?.holder} dropped the address ${Math.round(secondChange.atMs - cutAt)} ms after the cut`;
  const outage = dropped ?? (failed > 0 ? `${failed} requests failed after the recovery` : undefined);
  return { downtimeMs: prober.measureSoFar({ fromMs: cutAt, toMs }).downtimeMs, outage };
}
