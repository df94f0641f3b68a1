/**
 * Runs one seed: builds a world and injects the seed's faults. After each simulated minute it heals all faults, then
 * checks that the cluster converges to the scheduler's placement and has kept every acknowledged write. The same seed
 * gives the same trace, byte for byte.
 */

import type { Configuration } from "../../core/cib/configuration.js";
import { isEtcdWitness } from "../../core/cib/membership-config.js";
import type { Millis } from "../../core/model/duration.js";
import { checkAvailability, withAvailabilityMode } from "../checks/availability.js";
import {
  convergenceProblems,
  dcStates,
  differingHistories,
  differingJournals,
  membershipProblems,
} from "../checks/convergence.js";
import { checkLiveness } from "../checks/liveness.js";
import { fileProblems, rolloutRequest } from "../checks/managed-files.js";
import { checkServiceRecovery, withRetries } from "../checks/service-recovery.js";
import { catchViolation, Violation } from "../checks/violation.js";
import { FaultInjector } from "../faults/injector.js";
import { type PlannedFault, planFaults } from "../faults/plan.js";
import type { NodeCore } from "../node-core.js";
import { Random } from "../random.js";
import { formatLogLine } from "../trace-log.js";
import type { Environment } from "../world/environment.js";
import { World } from "../world/world.js";
import { type FuzzOptions, fuzzCluster } from "./cluster.js";
import { FUZZ_DEVICES, FUZZ_RESOURCES } from "./configuration.js";
import { planSiteFaults } from "./site-plan.js";
import { runSites } from "./sites.js";

export interface FuzzResult {
  readonly violation: Violation | undefined;
  readonly plan: readonly PlannedFault[];
  /** Virtual time that the run took. */
  readonly simulatedMs: Millis;
  readonly trace: () => readonly string[];
}

/** The time a healed cluster may take to converge: pending fencing, a boot, and the timeouts of hung agents. */
const CONVERGENCE_MS = 300_000;
const BOOT_MS = 8000;
/** Convergence is checked this often, because the next fault usually hides a stuck state. */
const ROUND_MS = 60_000;
/** One seed in this many also checks the recovery from agent faults. */
const RECOVERY_SEEDS = 4;
/** One seed in this many repeats its faults during rollouts of managed files. */
const ROLLOUT_SEEDS = 4;

export function fuzzPlan(options: FuzzOptions): readonly PlannedFault[] {
  if (options.availability) return [];
  if (options.sites) return planSiteFaults(options);
  const { nodes, tokenMs, links, quorum, leased } = fuzzCluster(options);
  return planFaults({
    leased,
    seed: options.seed,
    nodes,
    tokenMs,
    links,
    diskLoss: options.diskLoss ?? false,
    duration: options.minutes * 60_000,
    resources: FUZZ_RESOURCES,
    devices: FUZZ_DEVICES,
    witness: quorum.witness !== undefined && !isEtcdWitness(quorum.witness),
    etcd: isEtcdWitness(quorum.witness),
  });
}

/** `plan` may be a subset of the seed's plan. */
export function fuzz<State>(
  options: FuzzOptions,
  core: NodeCore<State>,
  plan: readonly PlannedFault[] = fuzzPlan(options),
): FuzzResult {
  if (options.availability) return fuzzAvailability(options, core);
  if (options.sites) {
    const { environment, violation } = runSites(options, core, plan);
    return buildResult(environment, violation, plan);
  }
  const result = runPlan(options, core, plan, false);
  if (result.violation) return result;
  const liveness = options.nodes < 3 ? undefined : fuzzLiveness(options, core);
  if (liveness?.violation) return liveness;
  const recovery = options.seed % RECOVERY_SEEDS === 0 ? fuzzServiceRecovery(options, core) : undefined;
  if (recovery?.violation) return recovery;
  const rollouts = options.seed % ROLLOUT_SEEDS === 1 ? fuzzRollouts(options, core, plan) : undefined;
  return rollouts?.violation ? rollouts : result;
}

/** Runs the plan in a new world, with good and bad rollouts beginning just before its faults. */
function fuzzRollouts<State>(options: FuzzOptions, core: NodeCore<State>, plan = fuzzPlan(options)): FuzzResult {
  return runPlan(options, core, plan, true);
}

function runPlan<State>(
  options: FuzzOptions,
  core: NodeCore<State>,
  plan: readonly PlannedFault[],
  withRollouts: boolean,
): FuzzResult {
  const world = newWorld(options, core);
  const faults = new FaultInjector(world);
  const violation = catchViolation(() => {
    const duration = options.minutes * 60_000;
    for (let from = 0; from < duration; from += ROUND_MS) {
      const roundMs = Math.min(ROUND_MS, duration - from);
      const planned = plan.filter(({ at }) => at >= from && at < from + roundMs);
      scheduleFaults(world, faults, planned, from);
      if (withRollouts) for (const { number, at } of planned) rollOutBefore(world, number, world.now + at - from);
      world.runFor(roundMs + 1);
      faults.healEverything();
      checkConvergence(world, faults);
    }
  });
  return buildResult(world, violation, plan);
}

function fuzzAvailability<State>(options: FuzzOptions, core: NodeCore<State>): FuzzResult {
  const world = newWorld({ ...options, nodes: 2, quorum: "two_node" }, core, withAvailabilityMode);
  const violation = catchViolation(() => checkAvailability(world, options.minutes * 60_000));
  return buildResult(world, violation, []);
}

/** Runs the check of S9 in a new world. `configure` adapts the seed's configuration. */
export function fuzzServiceRecovery<State>(
  options: FuzzOptions,
  core: NodeCore<State>,
  configure = withRetries,
): FuzzResult {
  // The check needs all of the fuzzer's resources, and a leased cluster lacks one.
  const world = newWorld({ ...options, leased: false }, core, configure);
  return buildResult(
    world,
    catchViolation(() => checkServiceRecovery(world)),
    [],
  );
}

/**
 * Runs the liveness check in a new world: after the plan's changes to votes and quorum options, the old one may have no
 * healthy majority.
 */
export function fuzzLiveness<State>(options: FuzzOptions, core: NodeCore<State>): FuzzResult {
  const world = newWorld(options, core);
  return buildResult(
    world,
    catchViolation(() => checkLiveness(world)),
    [],
  );
}

function buildResult(
  world: Pick<Environment, "queue" | "trace">,
  violation: Violation | undefined,
  plan: readonly PlannedFault[],
): FuzzResult {
  const trace = () => world.trace.map((line) => formatLogLine(line, 0, 3));
  return { violation, plan, simulatedMs: world.queue.now, trace };
}

/** Schedules the faults; `from` is the time in the plan that corresponds to now. */
function scheduleFaults<State>(
  world: World<State>,
  faults: FaultInjector<State>,
  planned: readonly PlannedFault[],
  from: Millis,
): void {
  const { queue, now } = world;
  for (const { number, at, durationMs, fault } of planned) {
    const startsAt = now + at - from;
    queue.at(startsAt, () => faults.begin(fault));
    if (durationMs > 0) queue.at(startsAt + durationMs, () => faults.end(fault));
    if (VIEW_CHANGING_FAULTS.includes(fault.kind)) writeAround(world, number, startsAt);
  }
}

/** Faults that change the view, and so interrupt the writes in progress. */
const VIEW_CHANGING_FAULTS: readonly PlannedFault["fault"]["kind"][] = [
  "power-cut",
  "daemon-killed",
  "frozen",
  "partition",
];

/** Makes all nodes write just as a fault begins. A write takes milliseconds, so it would rarely overlap by chance. */
function writeAround<State>(world: World<State>, faultNumber: number, startsAt: Millis): void {
  const { seed, nodes } = world.options;
  const random = new Random(seed, `writes around fault ${faultNumber}`);
  if (!random.chance(0.7)) return;
  for (const [index, node] of nodes.entries()) {
    const at = Math.max(world.now, startsAt + random.between(-5, 5));
    world.queue.at(at, () => world.writeResourceMark(node, "db", faultNumber * nodes.length + index));
  }
}

/** A rollout takes about 100 ms for each node. Two files change together, and a third on its own. */
function rollOutBefore<State>(world: World<State>, faultNumber: number, startsAt: Millis): void {
  const { seed, nodes } = world.options;
  const random = new Random(seed, `rollout before fault ${faultNumber}`);
  const id = `r${faultNumber}`;
  const text = `${id}-${["invalid", "unloadable-once", "good", "good"][random.integer(4)]}`;
  const request = random.chance(0.7)
    ? rolloutRequest(id, ["proxy"], { "/cert": text, "/key": id })
    : rolloutRequest(id, ["db"], { "/db": text });
  const node = nodes[random.integer(nodes.length)] ?? "";
  world.queue.at(Math.max(world.now, startsAt - random.between(0, 120 * nodes.length)), () => {
    world.request(node, `rollout ${id}`, request);
  });
}

function newWorld<State>(
  options: FuzzOptions,
  core: NodeCore<State>,
  configure = (configuration: Configuration) => configuration,
): World<State> {
  const { configuration, ...cluster } = fuzzCluster(options);
  const world = new World(core, { ...cluster, seed: options.seed, bootMs: BOOT_MS });
  world.clientsRetry = true;
  world.preload(configure(configuration), "given");
  for (const node of cluster.nodes) world.boot(node);
  return world;
}

/**
 * Throws a Violation unless the healed cluster converges in time. The cluster may be idle before it has converged, for
 * example between two fencing attempts, so the check is repeated.
 */
function checkConvergence<State>(world: World<State>, faults: FaultInjector<State>): void {
  const deadline = world.now + CONVERGENCE_MS;
  let problems: readonly string[];
  do {
    faults.startEverything();
    world.runFor(1000);
    const isIdle = world.runUntilIdle(deadline - world.now);
    problems = [
      ...(isIdle ? [] : ["the cluster never becomes idle"]),
      ...membershipProblems(world),
      ...convergenceProblems(world),
      ...differingHistories(world),
      ...differingJournals(world),
      ...fileProblems(world),
    ];
  } while (problems.length > 0 && world.now < deadline);
  if (problems.length > 0) throw new Violation("S5: the healed cluster did not converge", { problems });
  for (const { self, revision } of dcStates(world)) {
    world.invariants.checkWrites(self, revision.configuration);
  }
}
