/** Liveness after agent faults (S9): once one node can run every service, they all run again within a bounded time. */
import type { Configuration } from "../../src/core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { changeOptions } from "../../src/core/cib/options/changes.js";
import { NEW_CLUSTER_PROPERTIES } from "../../src/core/cluster/joining/initial-configuration.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import { INFINITY } from "../../src/core/model/score.js";
import { Random } from "../random.js";
import type { AgentFault } from "../world/resources.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { hasFenceDevice, isTrue, primitivesBelow, valuesOf } from "./documented-rules.js";
import { expectedServices, removeRestrictions, servicesDown } from "./recovery.js";
import { checkStaleReplicas } from "./stale-replica.js";
import { Violation } from "./violation.js";

/** The longest delay of a retry that moves running resources, and time for the attempts on the other nodes. */
const RECOVERY_MS: Millis = 420_000;
/** Longer than a monitor interval, so that a resource between two failures does not count as running. */
const STEADY_MS: Millis = 7000;
const POLL_MS: Millis = 500;
const EXIT_CODES = [OcfRc.error, OcfRc.error, OcfRc.notInstalled, OcfRc.insufficientPrivileges];

/** Makes agents fail on all nodes of a new world, then repairs one node or all. Throws a `Violation`. */
export function checkServiceRecovery<State>(world: World<State>): undefined {
  const { seed, nodes } = world.options;
  const random = new Random(seed, "service recovery");
  world.runFor(4000);
  removeRestrictions(world, withRetries);
  world.runUntilIdle(RECOVERY_MS);
  const services = expectedServices(world);
  if (services.length === 0) return world.skip("service-recovery", "no service can run");
  const promotable = services.find(({ isPromotable }) => isPromotable);
  if (promotable) {
    if (new Random(seed, "stale replicas").chance(0.5)) checkStaleReplicas(world, promotable.resource);
    allowPromotions(world);
  }
  const broken = new Set([random.pick(services), random.pick(services)]);
  const faults = [...broken].flatMap(({ resource, isPromotable }) => {
    const operation = random.pick(isPromotable ? ["start", "monitor", "promote"] : ["start", "monitor"]);
    return nodes.map((node): AgentFault => {
      const failure = { kind: "fails", rc: random.pick(EXIT_CODES), leavesRunning: false } as const;
      return { resource, operation, node, times: Number.POSITIVE_INFINITY, failure };
    });
  });
  world.agentFaults.push(...faults);
  for (const { resource } of broken)
    for (const node of world.holders(resource)) world.killResource(node, resource, "silent");
  world.runFor(random.between(5000, 30_000));
  const [dc] = dcStates(world);
  if (dc && nodes.length > 2 && hasFenceDevice(dc.revision.configuration) && random.chance(0.3)) world.crash(dc.self);

  const survivors = nodes.filter((node) => world.machine(node).powered);
  const candidates = survivors.filter((node) => hasConfinedInstances(world, node));
  if (candidates.length === 0) world.skip("service-recovery", "no single node has the instances to promote");
  const repaired = random.chance(0.5) || candidates.length === 0 ? nodes : [random.pick(candidates)];
  for (const fault of faults) if (repaired.some((node) => node === fault.node)) fault.times = 0;
  const deadline = world.now + RECOVERY_MS;
  for (let downAt = world.now; world.now - downAt < STEADY_MS; world.runFor(POLL_MS)) {
    const down = servicesDown(world, services);
    if (down.length === 0) continue;
    downAt = world.now;
    if (world.now > deadline)
      throw new Violation("a service stayed down although a node can run it", { down, repaired });
  }
}

/**
 * Returns the configuration with the default properties of a new cluster and a migration threshold of 2. Failures never
 * expire in it, so only a retry can bring a resource back.
 */
function withRetries(configuration: Configuration): Configuration {
  const properties = optionsOf({ ...NEW_CLUSTER_PROPERTIES, ...effectiveValues(configuration.properties) });
  return { ...configuration, properties, rscDefaults: optionsOf({ "migration-threshold": "2" }) };
}

/** Lets retries promote every promotable clone, and clears the failures so far. */
function allowPromotions<State>(world: World<State>): void {
  const change = { set: { "failure-retry-promote": "true" }, remove: [] };
  removeRestrictions(world, (configuration) => ({
    ...configuration,
    resources: configuration.resources.map((each) =>
      isTrue(valuesOf(each.meta).promotable) ? { ...each, meta: changeOptions(each.meta, change) } : each,
    ),
  }));
  for (const { self } of dcStates(world)) world.request(self, "cleanup", { kind: "cleanup" });
  world.runUntilIdle(RECOVERY_MS);
}

/**
 * Returns whether the node has an instance of each running clone that a service needs promoted, and that does not run
 * on every node. An agent sets promotion scores only where it runs, so the scheduler cannot know that another node
 * would do.
 */
function hasConfinedInstances<State>(world: World<State>, node: NodeName): boolean {
  const { configuration } = world.invariants;
  const colocations = configuration.constraints
    .filter((each) => each.kind === "colocation")
    .filter((each) => each.score === INFINITY);
  return colocations
    .flatMap((each) => (each.withRole === "Promoted" ? primitivesBelow(configuration, each.with) : []))
    .filter(
      ({ path, meta }) =>
        colocations.some(({ resource }) => path.includes(resource)) ||
        Number(meta["clone-max"]) < world.options.nodes.length,
    )
    .map(({ id }) => world.holders(id))
    .every((holders) => holders.length === 0 || holders.includes(node));
}
