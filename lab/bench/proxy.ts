/**
 * Measures two things for HAProxy and nginx: the time from killing all their processes to the first response, and the
 * requests that fail when the monitor reloads an edited configuration, with and without keep-alive.
 *
 * The address and the proxy form a group on one of two nodes, with a backend on each node. The load requests a page
 * that the proxy serves itself, so that the backend is not measured.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import type { Millis } from "../../src/core/model/duration.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import { type LoadResult, startLoad } from "../measure/load.js";
import type { Prober } from "../measure/prober.js";
import type { Machine } from "../namespaces/machine.js";
import { SITE_ADDRESS } from "../services/site.js";
import { defineBench, type Log } from "./bench.js";
import type { Series } from "./series.js";

const WEB_SERVER = fileURLToPath(new URL("../programs/web-server.js", import.meta.url));
const TIMEOUT_MS: Millis = 60_000;
const MAX_GENERATOR_STALL_MS: Millis = 1000;
const BETWEEN_EDITS_MS: Millis = 3000;
const PROXIES = ["haproxy", "nginx"] as const;
type Proxy = (typeof PROXIES)[number];

export const proxy = defineBench(
  "recovery time of a killed proxy, and requests that fail during a reload",
  {
    kills: { description: "kills per proxy", defaults: [20], min: 0, max: 1000 },
    reloads: { description: "reloads per kind of load", defaults: [5], min: 0, max: 100 },
    rate: { description: "requests per second", defaults: [2000], min: 1, max: 20_000 },
    kept: {
      description: "keep-alive connections; 0 opens one per request",
      defaults: [0, 20],
      min: 0,
      max: 1000,
    },
  },
  async (lab, { kills: [kills = 0], reloads: [reloads = 0], rate: [rate = 0], kept: keepAliveCounts }, log) => {
    const cluster = await Cluster.start(lab, { size: 2, twoNode: true });
    const client = await lab.startClient("client");
    const series: Series[] = [];
    const problems: string[] = [];
    for (const name of PROXIES) {
      const trial = await ProxyTrial.begin({ lab, cluster, client, name, log });
      series.push({ label: `${name} kill to first response`, unit: "ms", values: await trial.measureKills(kills) });
      for (const connections of reloads > 0 ? keepAliveCounts : []) {
        const { sent, failed, firstError, seconds, lateMs } = await trial.measureReloads(reloads, rate, connections);
        const kind = connections > 0 ? `${connections} keep-alive connections` : "no keep-alive";
        const label = `${name} reloaded ${reloads} times, ${kind}, ${Math.round(sent / seconds)}/s`;
        series.push({ label: `${label}: failed`, unit: `of ${sent}`, values: [failed] });
        // nginx closes idle connections on a reload, so a request that was just sent on one is lost.
        if (failed === 0 || (name === "nginx" && connections > 0)) continue;
        const stallNote =
          lateMs > MAX_GENERATOR_STALL_MS
            ? ` (possibly because the load generator stalled for ${Math.round(lateMs)} ms)`
            : "";
        problems.push(`${label}: ${failed} failed: ${firstError}${stallNote}`);
      }
      await trial.end();
    }
    return { series, problems };
  },
);

interface TrialContext {
  readonly lab: Lab;
  readonly cluster: Cluster;
  readonly client: Machine;
  readonly name: Proxy;
  readonly log: Log;
}

class ProxyTrial {
  private generation = 0;

  private constructor(
    private readonly context: TrialContext,
    private readonly prober: Prober,
  ) {}

  static async begin(context: TrialContext): Promise<ProxyTrial> {
    const { lab, cluster, client } = context;
    const trial = new ProxyTrial(
      context,
      lab.startProber({ machine: client, host: SITE_ADDRESS, port: 80, rate: 500 }),
    );
    trial.configure();
    await cluster.load(trial.resources());
    if (!(await trial.prober.firstSuccess(monotonicMs(), TIMEOUT_MS)))
      throw new Error(`${context.name} did not start serving`);
    await cluster.waitUntilSettled(TIMEOUT_MS);
    return trial;
  }

  async end(): Promise<void> {
    await this.prober.stop();
    await this.context.cluster.load(
      stringify({
        resources: { power: this.context.lab.fenceDevice(this.context.cluster.nodes.map((node) => node.name)) },
      }),
    );
    await this.context.cluster.waitUntilSettled(TIMEOUT_MS);
  }

  async measureKills(count: number): Promise<Millis[]> {
    const values: Millis[] = [];
    while (values.length < count) {
      const { machine } = await this.proxyNode();
      await delay(1000 + Math.random() * 1000);
      const fromMs = monotonicMs();
      // Kill the process group. Killing by name would also hit the agent, which has the same name.
      await machine.runOrFail(["sh", "-c", `kill -s KILL -- -$(cat /run/proxy/${this.context.name}.pid)`]);
      const failure = await this.prober.firstFailure(fromMs, TIMEOUT_MS);
      const firstSuccess = failure && (await this.prober.firstSuccess(failure.sentMs, TIMEOUT_MS));
      if (!firstSuccess)
        throw new Error(`${this.context.name} did not ${failure ? "recover" : "stop serving when killed"}`);
      values.push(firstSuccess.endedMs - fromMs);
      this.context.log(
        `${this.context.name}: kill ${values.length} of ${count}: ${Math.round(firstSuccess.endedMs - fromMs)} ms`,
      );
      await this.context.cluster.waitUntilSettled(TIMEOUT_MS);
    }
    return values;
  }

  async measureReloads(count: number, rate: number, connections: number): Promise<LoadResult> {
    const { client, name, log } = this.context;
    const stopLoad = startLoad({ machine: client, host: SITE_ADDRESS, port: 80, rate, keepAlive: connections });
    await delay(1000);
    for (let edit = 1; edit <= count; edit++) {
      this.configure();
      await this.waitForReload();
      log(`${name}, ${connections} keep-alive connections: reload ${edit} of ${count}`);
      await delay(BETWEEN_EDITS_MS);
    }
    return stopLoad();
  }

  /** Writes a configuration with a new response body to every node. */
  private configure(): void {
    const { cluster, name } = this.context;
    this.generation += 1;
    for (const { machine } of cluster.nodes) {
      const directory = machine.pathInside("/run/proxy");
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, `${name}.conf`), CONFIGURATION[name](`word-${this.generation}`));
    }
  }

  private async waitForReload(): Promise<void> {
    const url = `http://${SITE_ADDRESS}/load`;
    for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(100)) {
      const { stdout } = await this.context.client.run(["curl", "-s", "-m", "1", url]);
      if (stdout.trim() === `word-${this.generation}`) return;
    }
    throw new Error(`${this.context.name} did not reload configuration ${this.generation}`);
  }

  private async proxyNode() {
    const { cluster } = this.context;
    return cluster.node(activeNode(await cluster.waitUntilSettled(TIMEOUT_MS), "proxy") ?? "");
  }

  private resources(): string {
    const { name } = this.context;
    const op = { monitor: { interval: "1s", timeout: "20s" } };
    const params = { conf: `/run/proxy/${name}.conf`, pidfile: `/run/proxy/${name}.pid` };
    const command = `${process.execPath} ${WEB_SERVER} site 8001`;
    return stringify({
      resources: {
        power: this.context.lab.fenceDevice(this.context.cluster.nodes.map((node) => node.name)),
        servers: { clone: { server: { agent: "ocf:quorate:process", params: { command }, op } } },
        site: {
          group: {
            vip: { agent: "ocf:quorate:vip", params: { ip: SITE_ADDRESS, cidr_netmask: 24, nic: "eth0" }, op },
            proxy: { agent: `ocf:quorate:${name}`, params, op },
          },
        },
      },
    });
  }
}

const CONFIGURATION: Readonly<Record<Proxy, (body: string) => string>> = {
  haproxy: (body) => `global
  stats socket /run/proxy/stats.sock mode 600
defaults
  mode http
  timeout connect 1s
  timeout client 60s
  timeout server 60s
  option idle-close-on-response
frontend web
  bind *:80
  http-request return status 200 content-type text/plain string ${body} if { path /load }
  default_backend app
backend app
  server own 127.0.0.1:8001 check inter 500ms
`,
  nginx: (body) => `user root;
pid /run/proxy/nginx.pid;
error_log /run/proxy/error.log;
worker_processes 1;
events { worker_connections 4096; }
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((each) => `${each}_temp_path /run/proxy/${each};`).join(" ")}
  server {
    listen 80;
    location / { proxy_pass http://127.0.0.1:8001; }
    location /load { return 200 ${body}; }
  }
}
`,
};
