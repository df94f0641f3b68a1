/**
 * Measures the load that many clusters put on one real etcd member.
 *
 * The clusters are simulated in this process, in real time. Their nodes run the production core, and each has its own
 * production client, with TLS and a login. Every cluster has two nodes and uses etcd as its quorum device, and every two
 * clusters share an automatic ticket.
 */
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import { productionCore } from "../../sim/node-core.js";
import { commandRequest } from "../../sim/scenario/commands.js";
import { readConfiguration } from "../../sim/scenario/configuration-text.js";
import { Scenario } from "../../sim/scenario/scenario.js";
import { DEFAULT_QUORUM, ETCD_WITNESS } from "../../src/core/cib/membership/membership-config.js";
import type { EtcdRequest } from "../../src/core/cluster/etcd/messages.js";
import { EtcdClient } from "../../src/daemon/etcd/client.js";
import { LabError } from "../common/command.js";
import { Etcd, whyEtcdUnavailable } from "../services/etcd.js";
import { defineBench, type Log } from "./bench.js";
import { readUsage } from "./process-usage.js";
import type { Series } from "./series.js";

const TICK_MS = 10;
/** Spreads the logins and the requests of the clusters over time. */
const START_INTERVAL_MS = 197;
const READY_TIMEOUT_MS = 300_000;
const WITNESS = { address: ETCD_WITNESS, port: 0, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } } as const;

type Purpose = "vote renewal" | "ticket renewal" | "lease keepalive" | "name check" | "write";

interface Sample {
  readonly purpose: Purpose;
  readonly latencyMs: number;
  readonly failed: boolean;
}

export const etcd = defineBench(
  "request rate, renewal latency and growth of one etcd that serves many simulated clusters",
  {
    clusters: {
      description: "clusters of two nodes, rounded up to an even number",
      defaults: [200],
      min: 2,
      max: 2000,
    },
    token: { description: "token timeout in ms", defaults: [5000], min: 100, max: 60_000 },
    seconds: { description: "duration of the measurement", defaults: [30], min: 5, max: 3600 },
  },
  async (lab, { clusters: [clusters = 0], token: [tokenMs = 0], seconds: [seconds = 0] }, log) => {
    const reason = whyEtcdUnavailable();
    if (reason) throw new LabError(reason);
    // The lab normally makes logins cheap. This is etcd's default.
    const flags = ["--bcrypt-cost=10"];
    const server = await Etcd.start({ directory: join(lab.settings.directory, "etcd"), members: 1, flags });
    const samples: Sample[] = [];
    const pairs = Array.from({ length: Math.ceil(clusters / 2) }, (_, index) => new SitePair(index, tokenMs));
    const connected: SitePair[] = [];
    const ticker = setInterval(() => {
      for (const pair of connected) pair.catchUp();
    }, TICK_MS);
    try {
      for (const pair of pairs) {
        pair.connect(server, samples);
        connected.push(pair);
        await delay(START_INTERVAL_MS);
      }
      await waitUntilReady(pairs, samples, log);
      const result = await measure(server, pairs, samples, seconds);
      for (const { label, unit, values } of result.series) log(`${label}: ${values[0]?.toFixed(1)} ${unit}`);
      const recoverySeconds = await measureRestart(server, pairs, samples, log);
      result.series.push({ label: "recovery from a restart of etcd", unit: "s", values: [recoverySeconds] });
      return result;
    } finally {
      clearInterval(ticker);
      await server.stop();
    }
  },
);

/** Two simulated clusters that share a ticket. */
class SitePair {
  private readonly scenario = new Scenario(productionCore, "events");
  /** The real time that corresponds to the virtual time 0. */
  private startedAt = 0;
  private readonly ticket: string;

  /** Forms and configures the clusters in virtual time, without etcd, because that would stall the other clusters. */
  constructor(index: number, tokenMs: number) {
    const { scenario } = this;
    this.ticket = `ticket${index}`;
    const configuration = [
      "property stonith-timeout=10s",
      "op_defaults timeout=2s",
      "primitive fence-all stonith:fence_sim",
      "primitive db ocf:test:Dummy",
      `rsc_ticket db-at-site ${this.ticket}: db`,
    ];
    for (const name of [`east${index}`, `west${index}`]) {
      const nodes = [`${name}a`, `${name}b`];
      const quorum = { ...DEFAULT_QUORUM, witness: WITNESS };
      scenario.createWorld({ seed: index, name, etcd: true, nodes, tokenMs, quorum, bootMs: 10_000 }, []);
      scenario.preload(readConfiguration(configuration, Object.fromEntries(nodes.map((node, id) => [node, id + 1]))));
    }
    scenario.world.etcd.setState("stopped");
    scenario.runFor(2 * tokenMs);
    const request = commandRequest(["site", "ticket", "add", this.ticket]);
    for (const world of scenario.worlds) world.request(`${world.name}a`, "add ticket", request);
    scenario.runFor(tokenMs);
    if (!scenario.worlds.every((world) => world.stateOf(`${world.name}a`)?.membership.tickets))
      throw new LabError(`the clusters refused ${this.ticket}`);
  }

  /** Replaces the simulated etcd with the real one. From now on, `catchUp` must be called regularly. */
  connect(server: Etcd, samples: Sample[]): void {
    const { scenario } = this;
    const nodes = scenario.worlds.flatMap(({ options }) => options.nodes);
    const clients = new Map(nodes.map((node) => [node, new EtcdClient({ ...server.options, clusterId: node })]));
    this.startedAt = performance.now() - scenario.world.now;
    scenario.world.etcd.request = async (node, _prefix, request, timeoutMs, done) => {
      const sentAt = performance.now();
      const result = await clients.get(node)?.request(request, timeoutMs);
      if (!result) throw new LabError(`${node} has no client`);
      samples.push({
        purpose: purposeOf(request),
        latencyMs: performance.now() - sentAt,
        failed: result.kind !== "ok",
      });
      this.catchUp();
      done(result);
    };
  }

  /** Advances the virtual time to the real time. Throws if an invariant is violated. */
  catchUp(): void {
    const { world } = this.scenario;
    world.runFor(Math.max(0, performance.now() - this.startedAt - world.now));
  }

  /** Returns whether both clusters have the vote of etcd, and one of them runs the resource. */
  get isHealthy(): boolean {
    const { worlds, world } = this.scenario;
    const hasVote = worlds.every((each) => each.stateOf(each.options.nodes[0] ?? "")?.witness?.grantedVotes === 1);
    return hasVote && world.environment.siteInvariant.activeSites(this.ticket).length === 1;
  }
}

function purposeOf(request: EtcdRequest): Purpose {
  if (request.kind !== "txn") return request.kind === "lease-keepalive" ? "lease keepalive" : "write";
  if ([...request.success, ...request.failure].some(({ kind }) => kind !== "get")) return "write";
  const key = request.success[0]?.key ?? "";
  if (key.startsWith("tickets/")) return "ticket renewal";
  return key.includes("/quorum/") ? "vote renewal" : "name check";
}

async function waitUntilReady(pairs: readonly SitePair[], samples: Sample[], log: Log): Promise<void> {
  for (const deadline = performance.now() + READY_TIMEOUT_MS; performance.now() < deadline; await delay(5000)) {
    const ready = pairs.filter(({ isHealthy }) => isHealthy).length;
    const recent = samples.splice(0);
    const failed = recent.filter((sample) => sample.failed).length;
    log(`${2 * ready} of ${2 * pairs.length} clusters are ready; ${failed} of ${recent.length} requests failed`);
    if (ready === pairs.length) return;
  }
  throw new LabError("the clusters did not get their votes and tickets: use fewer clusters or a longer token");
}

/**
 * Restarts etcd, and returns the seconds until all pairs are healthy again, including the waiting time of the tickets.
 * A restart invalidates all tokens, so every node logs in at once.
 */
async function measureRestart(server: Etcd, pairs: readonly SitePair[], samples: Sample[], log: Log): Promise<number> {
  await server.stop();
  while (pairs.some(({ isHealthy }) => isHealthy)) await delay(1000);
  const startedAt = performance.now();
  await server.startAll();
  await waitUntilReady(pairs, samples, log);
  return (performance.now() - startedAt) / 1000;
}

async function measure(server: Etcd, pairs: readonly SitePair[], samples: Sample[], seconds: number) {
  const before = await readServer(server);
  const loopDelay = monitorEventLoopDelay();
  loopDelay.enable();
  samples.length = 0;
  const ownCpuMs = readUsage(process.pid).cpuMs;
  const startedAt = performance.now();
  const interrupted = new Set<SitePair>();
  for (; performance.now() < startedAt + 1000 * seconds; await delay(1000))
    for (const pair of pairs) if (!pair.isHealthy) interrupted.add(pair);
  const elapsedSeconds = (performance.now() - startedAt) / 1000;
  const measured = [...samples];
  const after = await readServer(server);

  const value = (label: string, unit: string, number: number): Series => ({ label, unit, values: [number] });
  const series = [value("all requests", "per s", measured.length / elapsedSeconds)];
  for (const purpose of ["vote renewal", "ticket renewal", "lease keepalive", "name check", "write"]) {
    const latencies = measured.filter((each) => each.purpose === purpose).map(({ latencyMs }) => latencyMs);
    series.push(value(`${purpose}s`, "per s", latencies.length / elapsedSeconds));
    if (!purpose.endsWith("renewal")) continue;
    latencies.sort((a, b) => a - b);
    for (const percent of [50, 99, 100]) {
      const latencyMs = latencies[Math.ceil((percent / 100) * latencies.length) - 1] ?? Number.NaN;
      series.push(value(`${purpose} latency, p${percent}`, "ms", latencyMs));
    }
  }
  series.push(
    value("failed requests", "", measured.filter(({ failed }) => failed).length),
    value("CPU time of etcd", "ms per s", (after.cpuMs - before.cpuMs) / elapsedSeconds),
    value("CPU time of etcd", "ms per request", (after.cpuMs - before.cpuMs) / measured.length),
    value("memory of etcd", "MiB", after.residentBytes / 2 ** 20),
    value("database size", "KiB", after.databaseBytes / 1024),
    value("database growth", "KiB", (after.databaseBytes - before.databaseBytes) / 1024),
    value("new revisions", "", after.revision - before.revision),
    value("CPU time of this process", "ms per s", (readUsage(process.pid).cpuMs - ownCpuMs) / elapsedSeconds),
    // The latencies include the time for which this process was busy with other clusters.
    value("delay of this process, p99", "ms", loopDelay.percentile(99) / 1e6),
  );
  const problems = interrupted.size > 0 ? [`${interrupted.size} pairs of clusters lost a vote or their ticket`] : [];
  return { series, problems };
}

async function readServer(server: Etcd) {
  const usage = readUsage(server.members[0]?.pid ?? 0);
  const [{ Status: status }] = JSON.parse(await server.etcdctl(["endpoint", "status", "--write-out=json"]));
  return { ...usage, databaseBytes: Number(status.dbSize), revision: Number(status.header.revision) };
}
