/**
 * What the status says about a service is what its clients see, now and after the loss that it has assessed.
 *
 * The truth comes from the machines: a node serves if the resources run there, and the services that their checks test
 * are sound. Those resources and checks are read from the configuration as written, not from the product's derivation.
 */

import { inputWithoutSecrets } from "../../src/core/client/scheduler-input.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { currentView } from "../../src/core/scheduler/current.js";
import { assessServices, type ServiceAssessment } from "../../src/core/services/assessment.js";
import { faultsOn } from "../../src/core/services/faults.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { servingNodes } from "./client-service.js";
import { dcStates } from "./convergence.js";
import { Violation } from "./violation.js";

/** Enough for fencing, and for every monitor to run. */
const SETTLE_MS: Millis = 30_000;
/** A program that disappears causes no event, and is noticed within a minute (docs/concepts/resources.md, "Readiness"). */
const READINESS_MS: Millis = 60_000;
const IDLE_MS: Millis = 120_000;

export function assess<State>(world: World<State>, state: ClusterState): ServiceAssessment[] {
  return assessServices(state, currentView(inputWithoutSecrets(state, world.machine(state.self).wall)));
}

/** Returns how the assessment of each DC differs from the truth. Call this when the cluster is idle. */
export function assessmentProblems<State>(world: World<State>): string[] {
  return dcStates(world).flatMap((state) =>
    assess(world, state).flatMap((service) => {
      const served = servingNodes(world, state.revision.configuration, service.id, service.parts);
      // A holder that waits for its provider is listed, and the service is down (providers/outside-server.scn).
      const isUndelivered = (node: NodeName) =>
        service.state === "down" && service.faults.some((each) => each.kind === "undelivered" && each.node === node);
      const claimed = service.nodes.filter((node) => !served.includes(node) && !isUndelivered(node));
      if (claimed.length > 0)
        return `${service.id} counts as ${service.state} on ${claimed}, but serves no client there`;
      // A resource that has failed may still answer, and so may one whose migration is stuck.
      const isDenied =
        service.state === "down" && service.faults.every(({ kind }) => kind !== "failed" && kind !== "migrating");
      const clean = served.filter((node) => isClean(world, state, node));
      return isDenied && clean.length > 0 ? `${service.id} counts as down, but serves clients on ${clean}` : [];
    }),
  );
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
  if (!state || services.length === 0) return world.skip("assessment", "no service is up, so no loss is predicted");
  const random = new Random(world.options.seed, "assessment");
  const { nodes, losses } = random.pick(services);
  const lost = victim ?? (random.chance(0.7) ? random.pick(nodes) : random.pick(losses).node);
  const failing = new Map(services.map((service) => [service, nodesServingDespiteFailure(world, state, service)]));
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
      return loss?.outcome === "fails" && serving.some((node) => node !== lost && !failing.get(service)?.includes(node))
        ? `${service.id} has survived the loss of ${lost}, although ${loss.reason}`
        : [];
    }),
  ]);
}

/**
 * Returns the nodes that serve although the cluster has found a part failed there, and has left it alone. The forecast
 * must not count on them (readiness/ignored-failure-is-no-standby.scn).
 */
function nodesServingDespiteFailure<State>(
  world: World<State>,
  state: ClusterState,
  { id, parts }: ServiceAssessment,
): NodeName[] {
  const view = currentView(inputWithoutSecrets(state, world.machine(state.self).wall));
  const failed = view.observation.nodes
    .filter(({ index }) => faultsOn(view, parts, index).some(({ kind }) => kind === "failed"))
    .map(({ name }) => name);
  return servingNodes(world, state.revision.configuration, id, parts).filter((node) => failed.includes(node));
}

function settle<State>(world: World<State>): void {
  world.runFor(SETTLE_MS);
  world.runUntilIdle(IDLE_MS);
}

/**
 * Returns whether the status shows the node as online and not unclean. The status makes no claim about a node that
 * waits to be fenced.
 */
function isClean<State>(world: World<State>, state: ClusterState, node: NodeName): boolean {
  const { nodes } = currentView(inputWithoutSecrets(state, world.machine(state.self).wall));
  return nodes.some(({ name, online, unclean }) => name === node && online && unclean === undefined);
}
