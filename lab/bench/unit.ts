/** Compares HAProxy in Debian's unit with a direct start, on three packaged nodes that run systemd. */
import { setTimeout as delay } from "node:timers/promises";
import { monotonicMs } from "../common/monotonic.js";
import type { Outage } from "../measure/outage.js";
import type { Prober } from "../measure/prober.js";
import { SITE_ADDRESS } from "../services/site.js";
import { SystemdCluster } from "../systemd/cluster.js";
import { prepareSystemdLab } from "../systemd/host.js";
import type { SystemdNode } from "../systemd/node.js";
import { type Bench, defineBench } from "./bench.js";
import type { Series } from "./series.js";

const SETTLE_MS = 2000;
const FRONTEND = "frontend site\n  bind :80\n  no log\n  http-request return status 200\n";

/** The values of the proxy's parameter `unit`. */
const RUNNERS = { "direct start": "none", unit: "haproxy.service" };

/** Both commands run on the holder. */
const EVENTS = {
  crash: { cause: "kill -9 $(cat /run/quorate/watch/lb-proxy*)", repair: "crm --wait resource cleanup lb-proxy" },
  standby: { cause: "crm --wait node standby", repair: "crm --wait node online" },
};

const bench = defineBench(
  "outages of HAProxy in its systemd unit, and after a direct start",
  { repetitions: { description: "number of crashes and standbys", defaults: [7], min: 1, max: 100 } },
  async (lab, { repetitions: [repetitions = 0] }, log) => {
    const cluster = await SystemdCluster.boot(lab);
    await cluster.form();
    for (const node of cluster.nodes) await node.sh("cat >>/etc/haproxy/haproxy.cfg", FRONTEND);
    const prober = lab.startProber({ machine: await lab.startClient("client"), host: SITE_ADDRESS, port: 80 });
    const holder = cluster.node("lb2");
    const series: Series[] = [];
    for (const [runner, unitName] of Object.entries(RUNNERS)) {
      await holder.sh(`crm setup load-balancer --yes --proxy haproxy --vip ${SITE_ADDRESS} --prefer ${holder.name}`);
      await holder.sh(`crm --yes --wait resource param lb-proxy set unit ${unitName}`);
      for (const [event, { cause, repair }] of Object.entries(EVENTS)) {
        const outages: Outage[] = [];
        while (outages.length < repetitions) {
          outages.push(await measure(prober, holder, cause));
          await holder.sh(repair);
        }
        const label = `${runner}, ${event}`;
        const gaps = outages.map(({ downtimeMs }) => Math.round(downtimeMs));
        log(`${label}: ${gaps.join(", ")} ms`);
        series.push({ label: `${label}: longest gap`, unit: "ms", values: gaps });
        series.push({ label: `${label}: failed`, unit: "requests", values: outages.map(({ failed }) => failed) });
      }
      await holder.sh("crm --wait setup remove --yes lb");
    }
    return { series, problems: [] };
  },
);

export const unit: Bench = { ...bench, prepare: prepareSystemdLab };

async function measure(prober: Prober, holder: SystemdNode, cause: string): Promise<Outage> {
  await holder.sh(`until ip address show dev eth0 | grep -q ${SITE_ADDRESS}/; do sleep 0.2; done`);
  await delay(SETTLE_MS);
  const fromMs = monotonicMs();
  await holder.sh(cause);
  return prober.measure({ fromMs, toMs: monotonicMs() + SETTLE_MS });
}
