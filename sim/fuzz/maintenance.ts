/** Draws the cluster of `check maintenance`: one service with an address, under any kind of protection. */
import type { Random } from "../random.js";
import { clusterStep, type DrawnCluster, drawCluster } from "./cluster.js";
import { fencingLines } from "./configuration.js";
import { drawCheckedSetup } from "./setups.js";

/** Returns a test case. The check draws its own maintenance and faults. */
export function maintenanceCheck(random: Random, nodeCount: number, seed: number) {
  const machines = drawCluster(random, Math.min(nodeCount, 4), random.pick(["none", "none", "one", "disabled"]));
  const usesSetup = machines.fencing === "none" && (machines.quorum.includes("two_node") || random.chance(0.6));
  const service = usesSetup ? drawCheckedSetup(random, machines) : drawService(random, machines);
  return {
    cluster: clusterStep(machines, seed),
    configuration: [...service, ...fencingLines(machines, [])],
    steps: [{ at: 0, text: "check maintenance" }],
    machines,
  };
}

function drawService(random: Random, { fencing, nodes }: DrawnCluster): string[] {
  const agent = random.pick(["vip", "vip", "routed-vip"]);
  const requires = fencing === "none" ? "lease" : random.pick(["lease", "fencing"]);
  const server = "primitive server ocf:test:Dummy meta requires=quorum op monitor interval=5s";
  return [
    `primitive vip ocf:quorate:${agent} params ip=198.18.0.100 meta requires=${requires} op monitor interval=5s`,
    ...random.pick([[], [server, "group site vip server"], [server, "group site server vip"]]),
    `location home vip 10: ${random.pick(nodes)}`,
  ];
}
