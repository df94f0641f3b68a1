/** Draws the test cases that end with `check alerts`. */
import type { Millis } from "../../src/core/model/duration.js";
import { faultStep } from "../faults/fault-step.js";
import { splitAtRandom } from "../faults/plan.js";
import type { Random } from "../random.js";
import type { DrawnCluster } from "./cluster.js";
import type { DrawnConfiguration } from "./configuration.js";
import type { TimedStep } from "./timeline.js";

export const ALERT = "alert ops quorate:mail to ops";

/** Long enough for the first start, and for the message about the warnings of the configuration. */
const QUIET_MS: Millis = 25_000;
/** Longer than the time within which an outage must be reported. */
const LASTING_MS: Millis = 55_000;
const FLAPPING_MS: Millis = 200_000;
const LINGERING_SHARE = 0.2;

/** Returns random steps that end with `check convergence`, changed so that the alerts are judged too. */
export function withAlerts(random: Random, steps: readonly TimedStep[]): TimedStep[] {
  // Most faults end by themselves, but the failures and requests that they leave behind can keep a service down.
  const at = (steps.at(-1)?.at ?? 0) + (random.chance(LINGERING_SHARE) ? LASTING_MS : 0);
  return [{ at: 0, text: "alerts" }, ...steps.slice(0, -1), { at, text: "check alerts" }];
}

/** Returns a quiet start, followed by one to three faults that last or flap. */
export function drawLastingOutages(
  random: Random,
  cluster: DrawnCluster,
  configuration: DrawnConfiguration,
): TimedStep[] {
  const steps = [
    { at: 0, text: "alerts" },
    { at: QUIET_MS, text: "check no-alarm" },
  ];
  let at = QUIET_MS;
  for (let count = random.pick([1, 1, 2, 2, 3]); count > 0; count--) {
    steps.push(...drawFault(random, cluster, configuration).map((text) => ({ at, text })));
    // The next fault comes before the message about this one, soon after it, or much later.
    at += count === 1 ? LASTING_MS : 1 + random.integer(random.pick([6000, 20_000, LASTING_MS]));
  }
  const flaps = random.chance(0.2) ? drawFlapping(random, cluster, configuration, at) : [];
  return [...steps, ...flaps, { at: flaps.at(-1)?.at ?? at, text: "check alerts" }];
}

function drawFault(random: Random, { nodes }: DrawnCluster, { services, checks }: DrawnConfiguration): string[] {
  const resource = random.pick(random.pick(services).primitives).id;
  const node = random.pick(nodes);
  const dies = faultStep({ kind: "resource-dies", resource, detection: random.pick(["silent", "process"]) }, 0);
  const durationMs = random.pick([0, 0, 20_000]);
  return random.pickWeighted<() => string[]>([
    [3, () => [`op-fail ${resource} start rc=1 times=1000`, dies]],
    [1, () => [`op-hang ${resource} start times=1000`, dies]],
    [1, () => [`op-fail ${resource} stop rc=1 times=1000`, dies]],
    [1, () => [dies]],
    [1, () => [`precondition ${resource} missing ${nodes.join(" ")}`]],
    [checks.length > 0 ? 4 : 0, () => [`health ${random.pick(checks)} fails ${nodes.join(" ")}`]],
    [2, () => [faultStep({ kind: "power-cut", node }, durationMs)]],
    [1, () => [faultStep({ kind: "daemon-killed", node }, durationMs)]],
    [1, () => nodes.flatMap((each) => (each === node ? [] : faultStep({ kind: "power-cut", node: each }, 0)))],
    [
      nodes.length > 1 ? 2 : 0,
      () => [faultStep({ kind: "partition", groups: splitAtRandom(nodes, random) }, durationMs)],
    ],
    [1, () => nodes.map((each) => `crm node standby ${each}`)],
  ])();
}

/** Returns the steps of a fault that comes and goes. */
function drawFlapping(
  random: Random,
  { nodes }: DrawnCluster,
  { services, checks }: DrawnConfiguration,
  from: Millis,
): TimedStep[] {
  const resource = random.pick(random.pick(services).primitives).id;
  const check = checks.length > 0 ? random.pick(checks) : undefined;
  const where = (random.chance(0.6) ? nodes : [random.pick(nodes)]).join(" ");
  const cycle = check
    ? [`health ${check} fails ${where}`, `health ${check} passes ${where}`]
    : [`precondition ${resource} missing ${where}`, `precondition ${resource} met ${where}`];
  const phaseMs = random.pick([4000, 12_000, 18_000]);
  return Array.from({ length: Math.floor(FLAPPING_MS / phaseMs) }, (_, index) => ({
    at: from + index * phaseMs,
    text: cycle[index % 2] as string,
  }));
}
