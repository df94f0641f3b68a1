/** HAProxy on three nodes in separate subnets. All announce one address over BGP, and one of them announces another. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { activeNode } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { formatMs, formatStall, type Outage } from "../measure/outage.js";
import type { Prober } from "../measure/prober.js";
import { isProgram } from "../namespaces/processes.js";
import type { Setup, Site } from "./site.js";

/** The address of the clone `anycast`. */
export const ANYCAST = "198.19.0.100";
/** The address of the primitive `vip`. */
export const VIP = "198.19.0.101";
export const NODES: readonly NodeName[] = ["lb1", "lb2", "lb3"];

/** Shorter than the retransmission of a SYN, so that every request that reached a dead node counts as failed. */
const REQUEST_TIMEOUT_MS: Millis = 900;
const REQUESTS_PER_SECOND = 50;
const POST_RECOVERY_MS: Millis = 1000;
const TIMEOUT_MS: Millis = 60_000;

export const bgpAnycast: Setup = {
  name: "bgp-anycast",
  title: "HAProxy in three subnets: active-active and failover addresses over BGP",
  nodes: 3,
  routed: true,
  files: { "haproxy.cfg": "haproxy" },
  resources: "resources.yaml",
  servers: ["app1", "app2"],
  run,
};

async function run(site: Site): Promise<void> {
  const { cluster } = site;
  await waitForToken(site, TIMING_PROFILES.fast);
  const first = await waitForRoutes(site);
  await expectService(site);
  const traffic = await Traffic.start(site, REQUESTS_PER_SECOND);
  const step = async (label: string, action: () => Promise<unknown>) => {
    const { clone, primitive } = await traffic.measure(action);
    site.log(`* ${label}\n  ${ANYCAST}: ${formatFailures(clone)}\n  ${VIP}: ${formatFailures(primitive)}`);
  };

  await step(`standby of ${first}`, async () => {
    await cluster.crm("node", "standby", first);
    await waitForRoutes(site, first);
  });
  await expectService(site, first);
  await cluster.crm("node", "online", first);

  const second = await waitForRoutes(site);
  await step(`power cut of ${second}`, async () => {
    await site.machine(second).cutPower();
    await waitForRoutes(site, second);
  });
  await expectService(site, second);
  await site.powerOn(second);

  const frozen = cluster.node(await waitForRoutes(site));
  await step(`the daemon of ${frozen.name} freezes`, async () => {
    frozen.signalDaemon("SIGSTOP");
    await waitForRoutes(site, frozen.name);
  });
  await expectService(site, frozen.name);
  frozen.signalDaemon("SIGCONT");

  const third = await waitForRoutes(site);
  await step(`HAProxy killed on ${third}`, () => killProxy(site, third));
  await expectService(site);
  const fourth = await waitForRoutes(site);
  site.expect(`${VIP} has left ${third} instead of waiting for the restart`, fourth !== third, true);

  await step(`BIRD stopped on ${fourth}`, async () => {
    await site.network.bird(fourth).stop();
    await waitForRoutes(site, fourth);
  });
  await expectService(site, fourth);
  site.expect("crm_mon names the cause", /BIRD is not running/.test(await cluster.status()), true);
  site.network.bird(fourth).start();
  await site.network.waitForSessions();
  site.log(`* BIRD started on ${fourth}`);
  await expectService(site);
}

async function expectService(site: Site, absent?: NodeName): Promise<void> {
  const holder = await waitForRoutes(site, absent);
  site.expect(`${ANYCAST} is served by`, await servingNodes(site, ANYCAST), nodesExcept(absent));
  site.expect(`${VIP} is served by`, await servingNodes(site, VIP), [holder]);
}

/**
 * Waits until the router forwards ANYCAST to all nodes except `absent`, and VIP only to the one of them that runs `vip`.
 * Returns that node.
 */
export async function waitForRoutes({ cluster, network }: Site, absent?: NodeName): Promise<NodeName> {
  const nodes = nodesExcept(absent);
  await network.waitForNextHops(ANYCAST, nodes);
  const status = await cluster.waitFor(
    `vip runs on one of ${nodes.join(", ")}, and the cluster is idle`,
    (model) => nodes.includes(activeNode(model, "vip") ?? "") && model.state.activity === "",
  );
  const holder = activeNode(status, "vip") ?? "";
  await network.waitForNextHops(VIP, [holder]);
  return holder;
}

/** Kills HAProxy on the node, and waits until the cluster has restarted it. */
export async function killProxy(site: Site, node: NodeName): Promise<void> {
  const machine = site.machine(node);
  const listProxies = () => machine.processes().filter((each) => isProgram(each, "haproxy"));
  const killed = listProxies().map(({ pid }) => pid);
  machine.signalByName("haproxy", "SIGKILL");
  await site.cluster.waitFor(`HAProxy runs again on ${node}`, () =>
    listProxies().some(({ pid }) => !killed.includes(pid)),
  );
  await site.waitUntilSettled();
}

/** Waits until a change of the property `timing` is complete. */
export async function waitForToken({ cluster }: Site, tokenMs: Millis): Promise<void> {
  await cluster.waitFor(
    `the token is ${tokenMs} ms`,
    ({ state: { revision } }) => revision.timing?.minMs === tokenMs && revision.timing.maxMs === tokenMs,
  );
}

export function nodesExcept(absent: NodeName | undefined): readonly NodeName[] {
  return NODES.filter((node) => node !== absent);
}

/** Returns the nodes that serve 60 connections. ECMP leaves out one of three with a probability below 1e-10. */
export async function servingNodes(site: Site, address: string): Promise<readonly NodeName[]> {
  const headers = await site.get(`http://${address}/[1-60]`, ["--head", "--header", "Connection: close"]);
  return [...new Set(Array.from(headers.matchAll(/^x-proxy: (\S+)/gim), ([, node = ""]) => node))].sort();
}

/** Continuous requests to both addresses. */
export class Traffic {
  private constructor(
    private readonly clone: Prober,
    private readonly primitive: Prober,
  ) {}

  /** Sends `rate` requests per second to each. Resolves when both addresses have responded. */
  static async start({ lab, client }: Site, rate: number): Promise<Traffic> {
    const startProber = async (host: string) => {
      const prober = lab.startProber({ machine: client, host, port: 80, rate, timeoutMs: REQUEST_TIMEOUT_MS });
      if (!(await prober.firstSuccess(0, TIMEOUT_MS))) throw new LabError(`${host} does not respond`);
      return prober;
    };
    return new Traffic(...(await Promise.all([startProber(ANYCAST), startProber(VIP)])));
  }

  /** Measures from the start of the action until a second after both addresses have responded again. */
  async measure(action: () => Promise<unknown>): Promise<{ clone: Outage; primitive: Outage }> {
    const fromMs = monotonicMs();
    await action();
    const endMs = monotonicMs();
    await Promise.all([this.clone, this.primitive].map((prober) => prober.firstSuccess(endMs, TIMEOUT_MS)));
    await delay(POST_RECOVERY_MS);
    const window = { fromMs, toMs: monotonicMs() };
    return { clone: await this.clone.measure(window), primitive: await this.primitive.measure(window) };
  }
}

export function formatFailures(outage: Outage): string {
  const { failed, requests, failingUntilMs, firstError } = outage;
  const details = failed > 0 ? `, the last after ${formatMs(failingUntilMs)} (${firstError})` : "";
  return `${failed} of ${requests} requests failed${details}${formatStall(outage)}`;
}
