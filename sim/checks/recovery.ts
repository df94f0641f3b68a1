/**
 * The final check of a run with random faults. After all faults have ended, the cluster reaches the scheduler's
 * placement and has kept every acknowledged write (S5). After the administrator has also removed every restriction, all
 * services run (S9). That second part does not rely on the scheduler's opinion.
 */

import type { Configuration, Constraint, Options } from "../../src/core/cib/configuration.js";
import { mapResources } from "../../src/core/cib/editing/map-resources.js";
import { confirmedOffNodes } from "../../src/core/cib/membership/membership-config.js";
import { changeOptions } from "../../src/core/cib/options/changes.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { ResourceId } from "../../src/core/model/names.js";
import { mapValues } from "../../src/core/model/records.js";
import { INFINITY } from "../../src/core/model/score.js";
import type { FaultInjector } from "../faults/injector.js";
import type { World } from "../world/world.js";
import { assessmentProblems } from "./assessment.js";
import {
  convergenceProblems,
  dcStates,
  differingHistories,
  differingJournals,
  membershipProblems,
} from "./convergence.js";
import { unreportedLosses } from "./displaced-writes.js";
import {
  heldUpBy,
  needingResultOf,
  waitingForDevice,
  waitsForUnfencing,
  writtenPrimitives,
} from "./documented-rules.js";
import { blockedResources, unlessExcused } from "./excuses.js";
import { fileProblems } from "./managed-files.js";
import { Violation } from "./violation.js";

/** The time a healed cluster may take to converge: pending fencing, a boot, and the timeouts of hung agents. */
const CONVERGENCE_MS: Millis = 200_000;

/** Without monitors, the status may rightly differ from the world. */
const MAINTENANCE = ["maintenance-mode", "maintenance", "is-managed"];
const STOPS = ["stop-all-resources", "standby", "target-role"];

export interface Service {
  readonly resource: ResourceId;
  readonly isPromotable: boolean;
}

/** Ends all faults, and throws a `Violation` unless the cluster recovers. */
export function checkRecovery<State>(world: World<State>, faults: FaultInjector<State>): void {
  faults.healEverything();
  converge(world, faults, "S5: the healed cluster did not converge", () => {
    const isChanging = reconfigure(world, "end maintenance", (configuration) => without(configuration, MAINTENANCE));
    return isChanging ? ["maintenance has not ended"] : [];
  });
  const findStopped = () => servicesDown(world, expectedServices(world)).map((resource) => `${resource} is down`);
  if (findStopped().length > 0) {
    let isCleanedUp = false;
    converge(world, faults, "S9: a service stayed down although nothing restricts it", () => {
      if (removeRestrictions(world)) return ["restrictions remain"];
      if (isCleanedUp) return findStopped();
      for (const { self } of dcStates(world)) world.request(self, "cleanup", { kind: "cleanup" });
      isCleanedUp = true;
      return ["failures remain"];
    });
  }
  for (const { self, revision } of dcStates(world)) world.invariants.checkWrites(self, revision);
}

/**
 * Runs the cluster until it has converged, or throws a `Violation` of `rule`. The cluster may be idle before it has
 * converged, for example between two fencing attempts, so the check is repeated. `repair` may send requests, and
 * returns further problems.
 */
function converge<State>(
  world: World<State>,
  faults: FaultInjector<State>,
  rule: string,
  repair: () => readonly string[],
): void {
  // An agent that hangs already is killed only at its timeout, which for the stop of a proxy includes a drain.
  const hangMs = Math.max(...world.machines.map(({ resources }) => resources.longestTimeoutMs));
  const deadline = world.now + CONVERGENCE_MS + hangMs;
  repair();
  let problems: readonly string[];
  do {
    faults.startEverything();
    const isIdle = world.runUntilIdle(deadline - world.now + CONVERGENCE_MS / 10);
    problems = [
      ...(isIdle ? [] : ["the cluster never becomes idle"]),
      ...membershipProblems(world),
      ...dcStates(world).flatMap(({ membership }) =>
        confirmedOffNodes(membership).map((node) => `${node} still counts as off`),
      ),
      ...convergenceProblems(world),
      ...assessmentProblems(world),
      ...misdeliveries(world),
      ...differingHistories(world),
      ...differingJournals(world),
      ...fileProblems(world),
      ...unreportedLosses(world),
      ...repair(),
    ];
  } while (problems.length > 0 && world.now < deadline);
  if (problems.length > 0) throw new Violation(rule, { problems });
}

/**
 * Returns one problem for each running address that its provider delivers elsewhere. The cluster leaves it with an outside
 * server, and does not act for a blocked address (providers/blocked-address.scn).
 */
function misdeliveries<State>(world: World<State>): string[] {
  const { segment } = world;
  const findExcuse = (resource: ResourceId) => {
    if (segment.isDeliveredOutside(resource)) return "an outside server has the address";
    return blockedResources(world).includes(resource) ? "the address is blocked" : undefined;
  };
  return [...new Set(segment.providerAddresses.values())]
    .filter((resource) => world.holders(resource).length > 0 && !segment.server(resource))
    .flatMap((resource) =>
      unlessExcused(world, "delivery", findExcuse(resource), [
        `the provider does not deliver ${resource} to its holder`,
      ]),
    );
}

/**
 * Asks the DC to remove everything that may keep a resource from running on any node, and to apply `change`. Returns
 * false if there is nothing to change.
 */
export function removeRestrictions<State>(
  world: World<State>,
  change = (configuration: Configuration) => configuration,
): boolean {
  return reconfigure(world, "remove restrictions", (configuration) => {
    const constraints = configuration.constraints.filter((constraint) => !isBan(constraint));
    const withoutOnFail = mapResources({ ...without(configuration, STOPS), constraints }, (resource) => {
      if (resource.kind !== "primitive") return resource;
      const operations = resource.operations.map(({ options: { "on-fail": _, ...options }, ...rest }) => ({
        ...rest,
        options,
      }));
      return { ...resource, operations };
    });
    return change(withoutOnFail);
  });
}

function isBan(constraint: Constraint): boolean {
  return "score" in constraint && constraint.score === -INFINITY;
}

/** Returns false if the DC's configuration needs no change, or there is no DC. */
function reconfigure<State>(
  world: World<State>,
  comment: string,
  change: (configuration: Configuration) => Configuration,
): boolean {
  const dc = dcStates(world).find(({ quorate }) => quorate);
  if (!dc) return false;
  const configuration = change(dc.revision.configuration);
  if (deepEqual(configuration, dc.revision.configuration)) return false;
  world.request(dc.self, comment, { kind: "replace-configuration", configuration, base: dc.revision.version, comment });
  return true;
}

/** Removes the properties, node attributes and meta-attributes with these names. */
function without(configuration: Configuration, remove: readonly string[]): Configuration {
  const strip = (options: Options) => changeOptions(options, { set: {}, remove });
  return {
    ...mapResources(configuration, (resource) => ({ ...resource, meta: strip(resource.meta) })),
    properties: strip(configuration.properties),
    nodes: mapValues(configuration.nodes, (node) => ({ ...node, attributes: strip(node.attributes) })),
  };
}

/** Returns the services that an unrestricted cluster must run: all that do not wait for a fence device. */
export function expectedServices<State>(world: World<State>): readonly Service[] {
  return dcStates(world).flatMap(({ revision: { configuration }, membership }) => {
    const all = writtenPrimitives(configuration).filter(({ isFenceDevice }) => !isFenceDevice);
    const waiting = waitsForUnfencing(configuration)
      ? all.map(({ id }) => id)
      : waitingForDevice({ configuration, membership });
    // Such a resource cannot stop either, and a stop by signal cannot be withdrawn (skips/only-node-waits-to-stop.scn).
    const blocksStopOf = (node: string) => waiting.some((id) => world.holders(id).includes(node));
    if (world.machines.every(({ name, daemon }) => daemon?.shutdownRequested && blocksStopOf(name))) {
      world.skip("services run", "every node waits to stop");
      return [];
    }
    const isActive = (id: ResourceId) => world.holders(id).length > 0;
    const withoutResult = needingResultOf(
      configuration,
      waiting.filter((id) => !isActive(id)),
    );
    const heldUp = heldUpBy(configuration, [...waiting, ...withoutResult], isActive);
    const expected = all.filter(({ id }) => !heldUp.has(id));
    if (heldUp.size > 0) world.skip("services run", `${expected.length > 0 ? "some" : "all"} wait for a fence device`);
    return expected.map(({ id, isPromotable }) => ({ resource: id, isPromotable }));
  });
}

export function servicesDown<State>(world: World<State>, services: readonly Service[]): readonly ResourceId[] {
  const isUp = ({ resource, isPromotable }: Service) =>
    world.machines.some(({ resources }) =>
      isPromotable ? resources.promoted.has(resource) : resources.serves(resource),
    );
  return services.filter((service) => !isUp(service)).map(({ resource }) => resource);
}
