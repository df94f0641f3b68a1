/** Draws the test cases for `check standbys`, and the damaged ports of other seeds. */
import type { Random } from "../random.js";
import { DAMAGES } from "../world/ports.js";
import { drawCabledCluster } from "./cables.js";
import type { DrawnCluster } from "./cluster.js";
import { fencingLines } from "./configuration.js";
import { drawComparedSetup } from "./setups.js";
import type { TimedStep } from "./timeline.js";

const LISTENING = [[80], [80, 443], [80, 443]];

/** Returns a test case for two or three nodes. A lost node stays off, and only some clusters can fence it. */
export function drawStandbysCheck(random: Random, nodeCount: number) {
  const machines: DrawnCluster = {
    ...drawCabledCluster(random, nodeCount),
    ...(random.chance(0.3) && { fencing: "one", devices: ["power"] }),
    tokenMs: 1000,
    links: 1,
    watchdogMs: undefined,
  };
  const listening = random.pick(LISTENING);
  const stickiness = `resource-stickiness=${random.pick([0, 100, 100, 5000])}`;
  const configuration = [
    ...drawComparedSetup(random, machines, listening).map((line) =>
      line.replace("resource-stickiness=100", stickiness),
    ),
    ...(machines.fencing === "one" ? fencingLines(machines, ["stonith-action=off"]) : []),
  ];
  const steps = [`listen ${listening.join(" ")}`, "check standbys"].map((text) => ({ at: 0, text }));
  return { machines, configuration, steps };
}

/**
 * Returns steps in which the servers listen from the start, and some of their ports are damaged or repaired before some
 * of `steps`. The address probe needs several seconds to confirm a failure.
 */
export function drawPortDamage(random: Random, { nodes }: DrawnCluster, steps: readonly TimedStep[]): TimedStep[] {
  const listening = random.pick(LISTENING);
  const changes = Array.from({ length: random.integer(4) }, () => {
    const only = random.chance(0.3) ? ` only=${random.pick(listening)}` : "";
    const node = random.pick(nodes);
    return {
      at: Math.max(0, random.pick(steps).at - 1 - random.integer(12_000)),
      text: random.chance(0.15) ? `ports open ${node}` : `ports ${random.pick(DAMAGES)} ${node}${only}`,
    };
  });
  return [{ at: 0, text: `listen ${listening.join(" ")}` }, ...changes];
}
