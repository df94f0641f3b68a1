/**
 * Measures the power cut of a node that announces both addresses of examples/bgp-anycast, with BFD at 3 x 100 ms.
 *
 * An outage lasts from just before the power cut until the last failed request was sent. The longest gap between
 * responses would be shorter, because the surviving next hops keep answering.
 */
import { loadavg } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { bgpAnycast, formatFailures, Traffic, waitForRoutes, waitForToken } from "../examples/bgp-anycast.js";
import { Site } from "../examples/site.js";
import { formatMs } from "../measure/outage.js";
import { defineBench } from "./bench.js";

/** Twice the detection time of BFD. */
const GOAL_MS: Millis = 600;
const VICTIMS = ["DC", "other node"] as const;
const KINDS = ["primitive", "clone"] as const;

export const routed = defineBench(
  "power cut of a node that announces routed addresses: the outage of a primitive and of a clone",
  {
    repetitions: { description: "power cuts of the DC, and of another node", defaults: [3], min: 1, max: 100 },
    rate: { description: "requests per second to each address", defaults: [200], min: 10, max: 1000 },
    token: { description: "token timeout in ms", defaults: [120], min: 60, max: 60_000 },
  },
  async (lab, { repetitions: [repetitions = 0], rate: [rate = 0], token: [tokenMs = 0] }, log) => {
    const site = await Site.build(lab, bgpAnycast, log);
    await site.cluster.crm("cluster", "timing", `${tokenMs}ms`);
    await waitForToken(site, tokenMs);
    const traffic = await Traffic.start(site, rate);
    const series = VICTIMS.flatMap((victim) =>
      KINDS.map((kind) => ({ label: `${kind}, power cut of the ${victim}`, unit: "ms", values: [] as Millis[] })),
    );
    for (let repetition = 1; repetition <= repetitions; repetition++) {
      for (const [row, victim] of VICTIMS.entries()) {
        const node = await moveAddress(site, victim);
        // Cut the power at a random phase of BFD and the heartbeats.
        await delay(1000 + Math.random() * 1000);
        const outages = await traffic.measure(async () => {
          await site.machine(node).cutPower();
          // Polling the cluster would take processor time from the failover.
          await delay(1000);
          await waitForRoutes(site, node);
        });
        log(`${repetition} of ${repetitions}: ${node} (${victim}), load average ${loadavg()[0]?.toFixed(1)}`);
        for (const [column, kind] of KINDS.entries()) {
          log(`  ${kind}: ${formatFailures(outages[kind])}`);
          series[row * KINDS.length + column]?.values.push(outages[kind].failingUntilMs);
        }
        await site.powerOn(node);
        await site.network.waitForSessions();
      }
    }
    const problems = series.flatMap(({ label, values }) =>
      values.filter((ms) => ms > GOAL_MS).map((ms) => `${label}: ${formatMs(ms)}; the goal is ${formatMs(GOAL_MS)}`),
    );
    return { series, problems };
  },
);

/** Moves the primitive to the DC or to another node, and returns that node. */
async function moveAddress(site: Site, victim: (typeof VICTIMS)[number]): Promise<NodeName> {
  const dc = (await site.waitUntilSettled()).state.dc ?? "";
  const node = victim === "DC" ? dc : site.otherNode(dc);
  if ((await waitForRoutes(site)) === node) return node;
  await site.cluster.crm("resource", "move", "vip", node);
  await site.waitForMove("vip", node);
  await site.cluster.crm("resource", "clear", "vip");
  return waitForRoutes(site);
}
