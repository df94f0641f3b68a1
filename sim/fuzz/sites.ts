/**
 * Runs one seed with several sites. It injects the seed's faults, heals them, and checks that exactly one site then runs
 * the service. A second run checks the recovery from a single fault against the documented bound.
 */

import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import type { Millis } from "../../src/core/model/duration.js";
import { recoveryBoundMs } from "../../src/core/resources/tickets/timing.js";
import { convergenceProblems, dcStates, membershipProblems } from "../checks/convergence.js";
import { catchViolation, Violation } from "../checks/violation.js";
import type { Fault } from "../faults/fault.js";
import { FaultInjector } from "../faults/injector.js";
import { describeFault, type PlannedFault } from "../faults/plan.js";
import type { NodeCore } from "../node-core.js";
import { Random } from "../random.js";
import { Environment } from "../world/environment.js";
import { World } from "../world/world.js";
import type { SiteFuzzOptions } from "./options.js";
import { type FuzzSites, fuzzSites, TICKET, TICKET_RESOURCES } from "./site-clusters.js";
import { configureTicket, episodeMs, planSiteFaults, setMaintenance, switchTicket } from "./site-plan.js";

const CONVERGENCE_MS: Millis = 600_000;
/** One seed in this many also checks the recovery from a single fault. */
const RECOVERY_SEEDS = 2;
const POLL_MS: Millis = 250;
/** A switchover stops the service at one site. It involves no waiting time, but each site polls etcd. */
const SWITCHOVER_STOP_MS: Millis = 8000;

export interface SitesResult {
  readonly environment: Environment;
  readonly violation: Violation | undefined;
}

export function runSites<State>(
  options: SiteFuzzOptions,
  core: NodeCore<State>,
  plan: readonly PlannedFault[],
): SitesResult {
  const result = run(options, core, (sites) => checkPlan(sites, options, plan));
  if (result.violation || options.seed % RECOVERY_SEEDS !== 0) return result;
  const recovery = run(options, core, (sites) => checkRecovery(sites, new Random(options.seed, "recovery of sites")));
  return recovery.violation ? recovery : result;
}

function run<State>(
  options: SiteFuzzOptions,
  core: NodeCore<State>,
  check: (sites: Sites<State>) => void,
): SitesResult {
  const sites = new Sites(core, fuzzSites(options), new Environment(options.seed));
  const violation = catchViolation(() => {
    sites.start();
    check(sites);
  });
  return { environment: sites.environment, violation };
}

/** Injects the faults that have the numbers of those in `plan`, aimed at the holder at the start of each episode. */
function checkPlan<State>(sites: Sites<State>, options: SiteFuzzOptions, plan: readonly PlannedFault[]): void {
  const { queue } = sites.environment;
  const injectors = sites.worlds.map((world) => new FaultInjector(world));
  const lengthMs = episodeMs(sites.setup);
  const end = Math.max(0, ...plan.map(({ at, durationMs }) => at + durationMs));
  for (let from = 0; from <= end; from += lengthMs) {
    const holder = Math.max(0, sites.worlds.findIndex(isGranted));
    for (const planned of planSiteFaults(options, holder)) {
      const { number, site = 0, at, durationMs, fault } = planned;
      if (at < from || at >= from + lengthMs || !plan.some((each) => each.number === number)) continue;
      queue.after(at - from, () => {
        sites.worlds[site]?.recordInfo("", "world.fault", { number }, describeFault(planned));
        injectors[site]?.begin(fault);
      });
      if (durationMs > 0) queue.after(at - from + durationMs, () => injectors[site]?.end(fault));
    }
    sites.runFor(Math.min(lengthMs, end - from + 1));
    sites.runUntil(() => sites.worlds.some(isGranted), lengthMs);
  }
  for (const injector of injectors) injector.healEverything();
  sites.converge(() => {
    for (const injector of injectors) injector.startEverything();
    for (const world of sites.worlds) {
      if (effectiveValues(dcStates(world)[0]?.revision.configuration.properties)["maintenance-mode"] === "true")
        new FaultInjector(world).begin({ kind: "command", request: setMaintenance(false) });
    }
  });
}

/**
 * Checks S11: the steady state writes nothing, small faults interrupt nothing, and a takeover ends within the bound.
 */
function checkRecovery<State>(sites: Sites<State>, random: Random): void {
  const { etcd } = sites.environment;
  const { leaseMs } = sites.setup;
  const holder = sites.holder() as World<State>;
  const others = sites.worlds.filter((world) => world !== holder);
  const boundMs = recoveryBoundMs(leaseMs, sites.waitMs());
  const faults = new FaultInjector(holder);
  const { nodes } = holder.options;
  const { revision } = etcd.store;
  sites.runFor(random.between(2, 3) * leaseMs);
  if (etcd.store.revision !== revision) throw new Violation("S11: the steady state writes to etcd", { revision });

  const fault = random.pick<Fault>([
    { kind: "blackout" },
    { kind: "etcd-link", nodes, condition: random.pick(["cut", "stale-leader", "lose-responses", "certificate"]) },
    { kind: "partition", groups: nodes.map((node) => [node]) },
    { kind: "etcd-down", state: "powered-off" },
    { kind: "etcd-down", state: "no-leader" },
    { kind: "command", request: switchTicket(random.pick(others).name) },
  ]);
  const expectGrant = (worlds: readonly World<State>[], withinMs: Millis) => {
    if (!sites.runUntil(() => worlds.some(isGranted), withinMs))
      throw new Violation("S11: no site got the ticket within the bound", { fault, withinMs });
  };
  faults.begin(fault);
  if (fault.kind === "command") expectGrant(others, SWITCHOVER_STOP_MS + leaseMs);
  else if (fault.kind !== "etcd-down") expectGrant(others, boundMs);
  else if (fault.state === "no-leader") {
    sites.environment.queue.after(leaseMs / 4, () => faults.end(fault));
    if (sites.runUntil(() => !isGranted(holder), 2 * leaseMs))
      throw new Violation("S11: an election in etcd cost the ticket", { leaseMs });
  } else {
    sites.runFor(random.between(leaseMs, 2 * boundMs));
    faults.end(fault);
    expectGrant(sites.worlds, boundMs);
  }
  faults.healEverything();
  sites.converge(() => faults.startEverything());
  const reset = sites.environment.trace.find(({ name }) => name === "ticket.self-reset");
  if (reset) throw new Violation("S11: a node reset itself although it could stop", { fault, node: reset.node });
}

function isGranted<State>(world: World<State>): boolean {
  return dcStates(world).some(({ quorate, status }) => quorate && status.tickets?.[TICKET]?.granted);
}

class Sites<State> {
  readonly worlds: readonly World<State>[];

  constructor(
    core: NodeCore<State>,
    readonly setup: FuzzSites,
    readonly environment: Environment,
  ) {
    this.worlds = setup.sites.map((options) => new World(core, options, environment));
  }

  /** Boots the sites, adds the ticket, and waits until one of them runs the service. */
  start(): void {
    const { configuration, leaseMs, preferredSite } = this.setup;
    for (const world of this.worlds) {
      world.clientsRetry = true;
      world.preload(configuration(), "given");
      for (const node of world.options.nodes) world.boot(node);
    }
    this.runFor(5000);
    for (const world of this.worlds)
      new FaultInjector(world).begin({ kind: "command", request: configureTicket(leaseMs, preferredSite) });
    this.converge();
  }

  runFor(duration: Millis): void {
    this.worlds[0]?.runFor(duration);
  }

  /** Returns false if the condition does not hold within `timeoutMs`. */
  runUntil(condition: () => boolean, timeoutMs: Millis): boolean {
    const { queue } = this.environment;
    const deadline = queue.now + timeoutMs;
    while (!condition()) {
      if (queue.now >= deadline) return false;
      this.runFor(Math.min(POLL_MS, deadline - queue.now));
    }
    return true;
  }

  /** Returns the site that has the ticket and really runs all its dependents. */
  holder(): World<State> | undefined {
    return this.worlds.find(
      (world) =>
        isGranted(world) &&
        TICKET_RESOURCES.every((resource) => world.holders(resource).length > 0) &&
        world.machines.some(({ resources }) => resources.promoted.size > 0),
    );
  }

  /** Returns the longest waiting time that a site reports. */
  waitMs(): Millis {
    const states = this.worlds.flatMap((world) => dcStates(world));
    return Math.max(...states.map(({ status }) => status.tickets?.[TICKET]?.arbitration?.waitMs ?? 0));
  }

  /** Throws a Violation unless all sites become idle, with the service at one of them. Calls `repair` repeatedly. */
  converge(repair = () => {}): void {
    const { queue } = this.environment;
    const deadline = queue.now + CONVERGENCE_MS;
    let problems: readonly string[];
    do {
      repair();
      const isIdle = this.worlds[0]?.runUntilIdle(deadline - queue.now);
      problems = [
        ...(isIdle ? [] : ["the sites never become idle"]),
        ...(this.holder() ? [] : ["no site runs the service"]),
        ...this.worlds.flatMap((world) => [...membershipProblems(world), ...convergenceProblems(world)]),
      ];
    } while (problems.length > 0 && queue.now < deadline);
    if (problems.length > 0) throw new Violation("S5: the healed sites did not converge", { problems });
  }
}
