/** Simulated clusters that serve an address, alone or in front of a proxy. */
import type { TestContext } from "node:test";
import { inputWithSecrets } from "../../../src/core/client/scheduler-input.js";
import { locations } from "../../../src/core/health/forecast/forecast.js";
import { currentView } from "../../../src/core/resources/scheduler/current.js";
import { SimulatedCluster } from "./simulated-cluster.js";

export const ADDRESS =
  "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta allow-migrate=false resource-stickiness=100";
export const LOAD_BALANCER = `${ADDRESS}
primitive proxy ocf:quorate:haproxy meta requires=nothing op monitor interval=10s
clone proxies proxy meta interleave=true
colocation with-proxy inf: vip proxies`;

/** Returns a simulated cluster with a stopped clock. It is closed when the test ends. */
export async function openCluster(context: TestContext, configuration: string): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.open(configuration);
  context.after(() => cluster.close());
  cluster.stopClock();
  return cluster;
}

/** Returns a cluster like `openCluster`, whose servers listen on port 80, once the address probe has found that out. */
export async function openProbedCluster(context: TestContext, configuration: string): Promise<SimulatedCluster> {
  const cluster = await openCluster(context, configuration);
  cluster.step("listen 80");
  cluster.runFor(7000);
  return cluster;
}

/** Returns the node on which the primitive is active, once the cluster is idle. */
export function nodeOf(cluster: SimulatedCluster, id: string): string | undefined {
  cluster.settle();
  return locations(currentView(inputWithSecrets(cluster.state, Date.now())))
    .get(id)
    ?.serving.join();
}

/** Reports the only server of a backend as up (1) or down (0) on these nodes. */
export function setBackend(cluster: SimulatedCluster, name: string, up: 0 | 1, ...nodes: readonly string[]): void {
  for (const node of nodes) {
    cluster.step(`attribute ${node} servers-up.proxy.${name} ${up}`);
    cluster.step(`attribute ${node} servers-down.proxy.${name} ${1 - up}`);
  }
  cluster.settle();
}
