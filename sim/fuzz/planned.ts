/** Draws the cluster of `check planned`: a database with roles, and services that are slow to stop. */
import type { Random } from "../random.js";
import { clusterStep, drawCluster } from "./cluster.js";
import { fencingLines } from "./configuration.js";

const MONITOR = "op monitor interval=5s";
const SLOW_OPERATIONS = ["db stop", "db notify", "db promote", "db demote", "db start", "app stop", "fs stop"];

/** Returns a test case. The check draws its own commands. */
export function plannedCheck(random: Random, nodeCount: number, seed: number) {
  const drawn = drawCluster(random, Math.min(nodeCount, 5), random.pick(["one", "one", "one", "watchdog"]));
  const machines = { ...drawn, quorum: drawn.quorum.filter((option) => !option.startsWith("last_man_standing")) };
  const sometimes = (probability: number, ...lines: readonly string[]) => (random.chance(probability) ? lines : []);
  const configuration = [
    ...fencingLines(machines, []),
    `rsc_defaults resource-stickiness=${random.pick([0, 1, 100])}`,
    `primitive db ocf:test:Stateful op monitor interval=4s role=Promoted ${MONITOR} role=Unpromoted`,
    `clone dbs db meta promotable=true notify=${random.chance(0.7)}`,
    ...sometimes(
      0.7,
      `primitive vip ocf:quorate:vip params ip=198.18.0.100 ${MONITOR}`,
      "colocation with-primary inf: vip dbs:Promoted",
      "order promote-first Mandatory: dbs:promote vip:start",
    ),
    ...sometimes(
      0.7,
      `primitive fs ocf:test:Dummy ${MONITOR}`,
      `primitive app ocf:test:Dummy ${MONITOR}`,
      "group store fs app",
    ),
  ];
  const slow = SLOW_OPERATIONS.filter(() => random.chance(0.5)).map((operation) => ({
    at: 0,
    text: `op-slow ${operation} takes=${random.pick([300, 1500, 4000])}ms times=1000`,
  }));
  return {
    cluster: clusterStep(machines, seed),
    configuration,
    steps: [...slow, { at: 0, text: "check planned" }],
    machines,
  };
}
