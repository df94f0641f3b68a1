/**
 * What the status says about a service is what its clients see, now and after the loss that it has assessed.
 *
 * The truth comes from the machines: a node serves if the resources run there, and the services that their checks test
 * are sound. Those resources and checks are read from the configuration as written, not from the product's derivation.
 */

import { inputWithoutSecrets } from "../../src/core/client/scheduler-input.js";
import { assessServices, type ServiceAssessment } from "../../src/core/health/forecast/assessment.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { currentView } from "../../src/core/resources/scheduler/current.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { servingNodes } from "./client-service.js";
import { dcStates } from "./convergence.js";
import { haveMajority, isMigrating, sideOf, unlessExcused, whyNodeIsSuspect } from "./excuses.js";
import { Violation } from "./violation.js";

/** Enough for fencing, and for every monitor to run. */
const SETTLE_MS: Millis = 30_000;
/** A program that disappears causes no event, and is noticed within a minute (docs/concepts/resources.md, "Readiness"). */
const READINESS_MS: Millis = 60_000;
const IDLE_MS: Millis = 120_000;
const FAILED_PART = "a resource serves although it has failed";

export function assess<State>(world: World<State>, state: ClusterState): ServiceAssessment[] {
  return assessServices(state, currentView(inputWithoutSecrets(state, world.machine(state.self).wall)));
}

/** Returns how the assessment of each DC differs from the truth. Call this when the cluster is idle. */
export function assessmentProblems<State>(world: World<State>): string[] {
  return dcStates(world).flatMap((state) =>
    assess(world, state).flatMap((service) => {
      const served = servingNodes(world, state.revision.configuration, service.id, service.parts);
      return [
        ...service.nodes.filter((node) => !served.includes(node)).flatMap((node) => falseClaim(world, service, node)),
        ...(service.state === "down" ? served : []).flatMap((node) => falseDenial(world, state.self, service, node)),
      ];
    }),
  );
}

function falseClaim<State>(world: World<State>, { id, parts, state }: ServiceAssessment, node: NodeName) {
  // A holder that waits for its provider is listed, and the service is down (providers/outside-server.scn).
  const isUndelivered = state === "down" && parts.some((part) => !world.segment.isDeliveredTo(node, part.id));
  const excuse = isUndelivered ? "the provider does not deliver to the holder" : undefined;
  return unlessExcused(world, "assessment", excuse, [
    `${id} counts as ${state} on ${node}, but serves no client there`,
  ]);
}

/** The status makes no claim about a node that waits to be fenced. */
function falseDenial<State>(world: World<State>, dc: NodeName, service: ServiceAssessment, node: NodeName) {
  const isMoving = service.parts.some(({ id }) => isMigrating(world, id));
  const excuse = hasFailedOn(world, service, node)
    ? FAILED_PART
    : isMoving
      ? "a migration is stuck"
      : whyNodeIsSuspect(world, dc, node);
  return unlessExcused(world, "assessment", excuse, [`${service.id} counts as down, but serves clients on ${node}`]);
}

function hasFailedOn<State>(world: World<State>, { parts }: ServiceAssessment, node: NodeName): boolean {
  return parts.some(({ id }) => world.machine(node).resources.failures.operationsOf(id).size > 0);
}

/**
 * Compares the assessment with the truth, cuts the power of `victim`, and compares the outcome with the prediction.
 * By default the victim is drawn from the seed. Throws a `Violation`.
 */
export function checkAssessment<State>(world: World<State>, victim?: NodeName): undefined {
  if (Number.isFinite(world.options.bootMs)) throw new RangeError("the lost node must stay off: set boot=never");
  const check = (problems: readonly string[]) => {
    if (problems.length > 0) throw new Violation("the assessment differs from what clients see", { problems });
  };
  if (world.machines.some(({ resources }) => resources.unmetPreconditions.length > 0)) world.runFor(READINESS_MS);
  settle(world);
  check(assessmentProblems(world));
  const [state] = dcStates(world);
  const services = state ? assess(world, state).filter(({ losses }) => losses.length > 0) : [];
  if (!state || services.length === 0) {
    // Only the machines can tell that there is nothing to predict.
    check(dcStates(world).flatMap((dc) => unpredictedServices(world, dc)));
    return world.skip("assessment", "no service is up, so no loss is predicted");
  }
  const random = new Random(world.options.seed, "assessment");
  const { nodes, losses } = random.pick(services);
  const lost = victim ?? (random.chance(0.7) ? random.pick(nodes) : random.pick(losses).node);
  // The forecast must not count on these nodes (readiness/ignored-failure-is-no-standby.scn).
  const failing = new Map(
    services.map((service) => [service, world.options.nodes.filter((node) => hasFailedOn(world, service, node))]),
  );
  world.crash(lost);
  settle(world);
  check([
    ...assessmentProblems(world),
    ...services.flatMap((service) => {
      const loss = service.losses.find(({ node }) => node === lost);
      const serving = servingNodes(world, state.revision.configuration, service.id, service.parts);
      if (loss?.outcome === "survives" && serving.length === 0)
        return `${service.id} was to survive the loss of ${lost}, but is down`;
      // A fencing level with several devices turns the lost node on again.
      const survivors = serving.filter((node) => node !== lost);
      if (loss?.outcome !== "fails" || survivors.length === 0) return [];
      const excuse = survivors.every((node) => failing.get(service)?.includes(node)) ? FAILED_PART : undefined;
      const problem = `${service.id} has survived the loss of ${lost}, although ${loss.reason}`;
      return unlessExcused(world, "assessment", excuse, [problem]);
    }),
  ]);
}

/** Returns one problem for each service that a sound node of a majority provides. */
function unpredictedServices<State>(world: World<State>, state: ClusterState): string[] {
  if (!haveMajority(world, sideOf(world, state.self))) return [];
  return assess(world, state).flatMap((service) =>
    servingNodes(world, state.revision.configuration, service.id, service.parts)
      .filter((node) => whyNodeIsSuspect(world, state.self, node) === undefined)
      .map((node) => `${service.id} serves clients on ${node}, but has no forecast`),
  );
}

function settle<State>(world: World<State>): void {
  world.runFor(SETTLE_MS);
  world.runUntilIdle(IDLE_MS);
}
