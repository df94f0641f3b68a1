/**
 * Plans a drill: which service goes to which standby in each round. See docs/internals/changes.md.
 *
 * Never: a round is predicted to stop a service, or to put one on a node that is known to be worse than its holder.
 */

import { clientFaults, obstacleToStart } from "../cib/health/node-faults.js";
import { cleanupCommand, whyCommand } from "../cib/setups/resource-names.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { assessServices, type ServiceAssessment, seemsDown } from "../health/forecast/assessment.js";
import { describeFaults } from "../health/forecast/fault-texts.js";
import { checksOf, type Fault, faultsOn, isAbsence } from "../health/forecast/faults.js";
import type { Forecast } from "../health/forecast/forecast.js";
import { at } from "../model/collections.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { INFINITY } from "../model/score.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { Source, Term } from "../resources/scheduler/compile/source.js";
import { type ClusterView, observedView } from "../resources/scheduler/current.js";
import type { ObservedNode } from "../resources/scheduler/observe/observation.js";
import { runScheduler, type SchedulerRun } from "../resources/scheduler/pipeline.js";
import type { Service } from "../resources/scheduler/services.js";
import { describeSuspension } from "../resources/scheduler/suspension.js";
import { withConfiguration } from "./change.js";
import { holderOf, type Placement, steer, withDrillConstraints } from "./drill-constraints.js";
import { describeLosses, restartingParts } from "./moves.js";
import { describeLackOfAccess } from "./provider-moves.js";
import { isNoWorse } from "./verdict.js";

/** The bans that say where the administrator wants a resource. */
const LOCATION_BANS: readonly Source["kind"][] = ["constraint", "opt-in", "exclusive-discovery"];

/** The result for one service on one standby. Without `node`, it applies to all standbys. */
export interface DrillResult {
  readonly service: Service;
  readonly node?: NodeName;
  /** `skipped`: the node would not get the service in a failover either. */
  readonly outcome: "passed" | "failed" | "untested" | "skipped";
  readonly reason: string;
}

export interface DrillPlan {
  /** The services that the drill is about. */
  readonly subjects: readonly ServiceAssessment[];
  /** The holder of every service that has just one, because a move can take other services along. */
  readonly homes: Placement;
  /** The moves of each round. A service that a round does not name stays where it is. */
  readonly rounds: readonly Placement[];
  /** The results that need no move. */
  readonly results: readonly DrillResult[];
  /** How often each service that cannot move without a restart is restarted, if all standbys work. */
  readonly restarts: ReadonlyMap<Service, number>;
}

type Obstacle = Pick<DrillResult, "outcome" | "reason">;

/**
 * Returns the plan for the services on `node`, or for all. In round k, each service goes to the k-th node after its
 * holder, so services that run together stay together, and those that avoid each other stay apart. `now` is in
 * milliseconds since 1970. `isForced` also tries the nodes whose calls to a provider fail. Throws if the scheduler does.
 */
export function planDrill(
  original: ClusterState,
  node: NodeName | undefined,
  now: number,
  isForced = false,
): DrillPlan {
  const state = withConfiguration(original, withDrillConstraints(original.revision.configuration, [], now));
  const run = runScheduler(inputWithSecrets(state, now));
  const view = observedView(run);
  const services = assessServices(state, view, { maxSize: 0 });
  const single = services.filter((each) => each.state !== "passive" && hasOneHolder(view, each));
  const homes = new Map(single.flatMap((each) => each.nodes.map((home) => [each as Service, home] as const)));
  const subjects = single.filter(({ nodes }) => node === undefined || nodes.includes(node));

  const results: DrillResult[] = [];
  const standbys = new Map<Service, NodeName[]>();
  for (const service of subjects) {
    const lackOfAccess = (name: NodeName) => (isForced ? undefined : obstacleAtProvider(view, service, name));
    // The service has to return to its holder.
    const obstacle = obstacleToDrill(view, service) ?? lackOfAccess(at(service.nodes, 0));
    if (obstacle) {
      results.push({ service, ...obstacle });
      continue;
    }
    const others = view.observation.nodes.filter(({ name }) => name !== homes.get(service));
    const judged = others.map((each) => ({
      node: each.name,
      found: obstacleOn(run, service, each) ?? lackOfAccess(each.name),
    }));
    results.push(...judged.flatMap(({ node, found }) => (found ? { service, node, ...found } : [])));
    if (judged.every(({ found }) => found?.outcome === "skipped"))
      results.push({ service, outcome: "untested", reason: "it has no standby" });
    const candidates = judged.flatMap(({ node, found }) => (found ? [] : node));
    standbys.set(service, candidates);
  }

  const isHarmed = (service: ServiceAssessment, future: Forecast) => {
    if (service.nodes.length === 0 || service.kind === "optional") return false;
    const holder = view.observation.nodes.find(({ name }) => name === holderOf(service, future.view));
    if (!holder) return true;
    return homes.has(service) && holder.name !== homes.get(service) && whyWorse(run, service, holder) !== undefined;
  };
  const ring = view.observation.nodes.flatMap(({ name, available }) => (available ? name : []));
  const rounds: Placement[] = [];
  const futures: Forecast[] = [];
  for (let distance = 1; distance < ring.length; distance++) {
    const wanted = [...standbys].flatMap(([service, nodes]) => {
      const target = at(ring, (ring.indexOf(homes.get(service) ?? "") + distance) % ring.length);
      return nodes.includes(target) ? [[service, target] as const] : [];
    });
    const earlier = rounds.flatMap((round) => [...round]);
    const simulate = (moves: typeof wanted) => {
      const { future } = steer(futures.at(-1)?.state ?? state, view, new Map([...earlier, ...moves]), now);
      const victim = services.find((each) => isHarmed(each, future));
      const isSound = !victim && moves.every(([service, target]) => holderOf(service, future.view) === target);
      return { future, victim, isSound };
    };
    if (wanted.length === 0) continue;
    const moves = simulate(wanted).isSound ? wanted : [];
    for (const [service, target] of moves === wanted ? [] : wanted) {
      const { isSound, victim } = simulate([...moves, [service, target]]);
      const reason =
        victim && victim.id !== service.id
          ? `the move would stop ${victim.id}, or take it to a node that serves less`
          : `the cluster would not move it there; for the reason, run: ${whyCommand(view.input.configuration, service.id, target)}`;
      if (isSound) moves.push([service, target]);
      else results.push({ service, node: target, outcome: "untested", reason });
    }
    if (moves.length === 0) continue;
    futures.push(simulate(moves).future);
    rounds.push(new Map(moves));
  }
  return { subjects, homes, rounds, results, restarts: countRestarts(view, homes, futures) };
}

/** Returns false for a clone that serves on several nodes, because it has no standby. */
function hasOneHolder({ settings }: ClusterView, { id, nodes }: ServiceAssessment): boolean {
  const top = settings.resourcesById.get(id);
  return nodes.length <= 1 && (top?.kind !== "clone" || top.promotable || top.cloneMax === 1);
}

function countRestarts(view: ClusterView, homes: Placement, futures: readonly Forecast[]): Map<Service, number> {
  const counts = [...homes].flatMap(([service, home]) => {
    if (restartingParts(view, service).length === 0) return [];
    const stops = [home, ...futures.map((future) => holderOf(service, future.view)), home];
    const count = stops.filter((each, index) => index > 0 && each !== undefined && each !== stops[index - 1]).length;
    return count > 0 ? [[service, count] as const] : [];
  });
  return new Map(counts);
}

/** Returns why the service cannot go to any standby. */
function obstacleToDrill(view: ClusterView, service: ServiceAssessment): Obstacle | undefined {
  const suspension = service.parts.map(({ id }) => describeSuspension(view, id)).find(Boolean);
  if (suspension) return { outcome: "untested", reason: suspension };
  if (service.nodes.length === 0 || seemsDown(service))
    return { outcome: "failed", reason: `it is ${service.state} before the drill: ${service.cause}` };
  const primary = checksOf(view, service.parts).find(({ passesOn }) => passesOn === "one");
  const reason = `it follows the primary check ${primary?.id}, so only a switchover of the primary moves it`;
  return primary && { outcome: "untested", reason };
}

function obstacleAtProvider(view: ClusterView, { parts }: Service, node: NodeName): Obstacle | undefined {
  const problem = parts.map(({ id }) => describeLackOfAccess(view, id, node)).find(Boolean);
  if (problem === undefined) return undefined;
  return { outcome: "failed", reason: `it was not moved, because ${problem}; to try it anyway, add --force` };
}

/** Returns why the service must not go to this node. */
function obstacleOn(run: SchedulerRun, service: ServiceAssessment, node: ObservedNode): Obstacle | undefined {
  const skipped = (reason: string) => ({ outcome: "skipped", reason }) as const;
  if (node.presence !== "online") return skipped("the node is offline");
  if (node.standby) return skipped("the node is in standby");
  if (node.maintenance) return skipped("the node is in maintenance");
  if (!node.available) return skipped("the node is leaving the cluster");
  // The rule of a check bans a node where that fails, which is a fault and no decision.
  const rules = checksOf(run, service.parts).flatMap(({ dependents }) => dependents.map((each) => each.constraint));
  const ban = termsOn(run, service, node).find(
    ({ score, source }) =>
      score <= -INFINITY && LOCATION_BANS.includes(source.kind) && !("id" in source && rules.includes(source.id)),
  )?.source;
  if (ban) return skipped("id" in ban ? `it is banned by the constraint ${ban.id}` : "no constraint allows it there");
  const reason = whyWorse(run, service, node);
  return reason === undefined ? undefined : { outcome: "failed", reason: `it was not moved, because ${reason}` };
}

/** Returns the scores and bans of the service's parts on a node. */
function termsOn({ model }: SchedulerRun, { parts }: Service, { index }: ObservedNode): Term[] {
  return parts.flatMap(({ id, mustBePromoted }) =>
    model
      .instancesOf(id)
      .filter((instance) => (at(model.observation.instances, instance).node ?? index) === index)
      .flatMap((instance) => model.termsOf(instance, index, mustBePromoted)),
  );
}

/** Returns a clause if the node is known to serve less than the holder. */
function whyWorse(run: SchedulerRun, service: ServiceAssessment, node: ObservedNode): string | undefined {
  const { configuration } = run.input;
  const facts = at(run.settings.nodes, node.index);
  const isNew = (fault: Fault) => !service.faults.some((old) => isNoWorse(fault, old));
  // A replica that should run there, such as the proxy. Any other part starts with the move.
  const isReplica = (id: ResourceId) => run.model.instancesOf(id).length > 1;
  const faults = [
    ...service.parts.flatMap(({ id }) => obstacleToStart(configuration, facts, id) ?? []),
    ...clientFaults(configuration, facts, service.parts),
  ].map((fault): Fault => ({ ...fault, node: node.name }));
  const absent = faultsOn(observedView(run), service.parts, node.index).filter(
    (fault) => isAbsence(fault) && fault.kind !== "unpromoted" && isReplica(fault.resource),
  );
  const known = [...faults.filter(isNew), ...absent];
  if (known.length > 0) return describeFaults(known);
  const losses = describeLosses(observedView(run), service.id, node.name);
  if (losses) return `it would lose ${losses}`;
  for (const { score, source } of termsOn(run, service, node)) {
    // A pin would outweigh a negative score, with which the agent says that this replica must not be promoted.
    if (source.kind === "promotion-score" && score < 0) return `its replica on ${node.name} cannot be promoted`;
    if (score <= -INFINITY && (source.kind === "fail-count" || source.kind === "failure"))
      return `it has failed on ${node.name}; after the repair, run: ${cleanupCommand(configuration, service.id, node.name)}`;
  }
  return undefined;
}
