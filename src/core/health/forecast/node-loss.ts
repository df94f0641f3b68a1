/**
 * Predicts what the loss of one node would do to a service. Obstacles that the present state shows come first. Only
 * without one does the scheduler simulate the recovery, once for all services.
 */

import { isDrbdBan } from "../../cib/constraints/drbd-bans.js";
import { backendId } from "../../cib/health/backend-states.js";
import { type ConfiguredCheck, listChecks } from "../../cib/health/checks.js";
import type { Lack } from "../../cib/health/comparisons.js";
import { obstacleToStart } from "../../cib/health/node-faults.js";
import { usesWatchdogFencing } from "../../cib/options/registry.js";
import { at, reachable } from "../../model/collections.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn, pick } from "../../model/records.js";
import type { ClusterState } from "../../protocol/client-api.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import type { ObservedInstance, ObservedNode } from "../../resources/scheduler/observe/observation.js";
import { allowsFailover, protectionOf } from "../../resources/scheduler/protection.js";
import { directDependencies } from "../../resources/scheduler/readiness-plan.js";
import { type PrimitiveSettings, rootId } from "../../resources/scheduler/resolve/settings.js";
import { isHelper, type Service } from "../../resources/scheduler/services.js";
import { withAssumedResults } from "./assumed-results.js";
import { describeFaults } from "./fault-texts.js";
import { checksOf, type Fault, faultsOn, isAbsence, listNames } from "./faults.js";
import { isFencingUntested, whyFencingFails } from "./fence-devices.js";
import { activeNodes, afterLoss, locations, type TrialFailure } from "./forecast.js";
import { hasQuorumAfter } from "./node-events.js";
import { isProviderUntested, whyProviderWouldNotSwitch } from "./providers.js";
import { locateService, type ServiceLocation } from "./service-location.js";
import {
  backendLack,
  type Caveat,
  caveatsOf,
  comparedServices,
  comparisonOf,
  confirmedDifferences,
  describeLacks,
  mergeCaveats,
} from "./standbys.js";

type LocatedService = Service & ServiceLocation;

type LossOutcome =
  | { readonly outcome: "survives"; readonly nodes: readonly NodeName[]; readonly caveat?: Caveat }
  /** The service moves to `nodes`, which are known to serve less than the holder. It may do so only on a `condition`. */
  | {
      readonly outcome: "impaired";
      readonly nodes: readonly NodeName[];
      readonly lacking: readonly Lack[];
      readonly servesNobody: boolean;
      readonly condition?: string;
    }
  /** `unmanaged`: the service is in maintenance, whose purpose is that the cluster does not react. */
  | { readonly outcome: "fails"; readonly reason: string; readonly unmanaged?: true }
  /** It depends on the service's own failover, its agent, a retry or the network. `reason` completes "only if". */
  | { readonly outcome: "conditional"; readonly reason: string; readonly caveat?: Caveat }
  /** The loss was not simulated. */
  | { readonly outcome: "unknown"; readonly reason: string };

export type NodeLoss = { readonly node: NodeName } & LossOutcome;

/** The cluster after it has reacted to the loss. */
type Recovery = ReturnType<typeof afterLoss>;

interface LossInput {
  readonly state: ClusterState;
  readonly view: ClusterView;
  /** Has the results of the fence devices. */
  readonly observed: ClusterView;
  /** Starts that are expected to fail. */
  readonly checks: readonly TrialFailure[];
  readonly maySimulate: boolean;
}

/** The facts about a loss that are the same for every service. */
interface LossContext extends LossInput {
  readonly lost: ObservedNode;
  readonly keepsQuorum: boolean;
  /** The other nodes that can run resources. */
  readonly survivors: readonly ObservedNode[];
  /** The checks that pass on one node by design, and now do so on the lost one. */
  readonly primaryChecks: readonly ConfiguredCheck[];
}

const ARP_WORKS = "ARP works here (untested)";
const UNMANAGED: LossOutcome = { outcome: "fails", reason: "it is not managed", unmanaged: true };
const QUORUM_LOST: LossOutcome = { outcome: "fails", reason: "quorum would be lost" };

/**
 * Returns whether the loss of the node could affect a service. A loss cannot matter if quorum remains, and the node
 * runs only replicas that no other node depends on.
 */
export function lossMayMatter(
  lost: ObservedNode,
  served: readonly LocatedService[],
  state: ClusterState,
  view: ClusterView,
): boolean {
  if (!hasQuorumAfter(state, { fail: [lost.name] })) return true;
  if (served.some((service) => isServedOnlyBy(service, lost))) return true;
  return view.observation.instances.some((instance) => isNeededOn(instance, lost, view));
}

function isServedOnlyBy({ nodes }: LocatedService, { name }: ObservedNode): boolean {
  return nodes.every((node) => node === name);
}

/** Returns whether the instance runs on the node, and the instances on other nodes cannot stand in for it. */
function isNeededOn({ resource, active }: ObservedInstance, { index }: ObservedNode, view: ClusterView): boolean {
  const local = active.find(({ node }) => node === index);
  if (!local || isHelper(resource)) return false;
  if (!resource.clone || local.role === "Promoted") return true;
  const replicas = view.observation.instancesOf.get(resource.id) ?? [];
  const elsewhere = replicas.filter((replica) => replica.active.some(({ node }) => node !== index));
  return elsewhere.length < Math.max(1, resource.clone.cloneMin);
}

/** Returns the prediction for a loss that cannot matter. */
export function harmlessLoss({ nodes }: LocatedService, node: NodeName): NodeLoss {
  return { node, outcome: "survives", nodes: nodes.filter((each) => each !== node) };
}

/**
 * Returns a function that predicts what the loss of the node does to a service. That function simulates the loss when
 * it first needs to. It does not throw if the scheduler does.
 */
export function lossPredictor(lost: ObservedNode, input: LossInput): (service: LocatedService) => NodeLoss {
  const context: LossContext = {
    ...input,
    lost,
    keepsQuorum: hasQuorumAfter(input.state, { fail: [lost.name] }),
    survivors: input.view.observation.nodes.filter((node) => node !== lost && node.available),
    primaryChecks: primaryChecksOn(lost, input.view),
  };
  let simulation: Recovery | LossOutcome | undefined;
  return (service) => {
    const failure = evidentFailure(service, context);
    if (failure) return { node: lost.name, ...failure };
    simulation ??= simulate(context);
    const outcome = "outcome" in simulation ? simulation : outcomeOfRecovery(service, simulation, context);
    return { node: lost.name, ...outcome };
  };
}

function primaryChecksOn({ index }: ObservedNode, view: ClusterView): ConfiguredCheck[] {
  const results = at(view.settings.nodes, index).conditions.checks;
  return listChecks(view.input.configuration).filter(
    ({ id, passesOn }) => passesOn === "one" && getOwn(results, id)?.state === "passing",
  );
}

/**
 * Returns the outcome of the loss if it is evident without a simulation that the service does not recover, or else
 * undefined.
 */
function evidentFailure(service: LocatedService, context: LossContext): LossOutcome | undefined {
  const { view, lost, keepsQuorum, survivors } = context;
  if (isServedOnlyBy(service, lost)) {
    const moving = movingPrimitives(service, lost, view);
    if (moving.some(({ managed }) => !managed)) return UNMANAGED;
    if (survivors.length === 0) return { outcome: "fails", reason: "no other node is available" };
    if (keepsQuorum && moving.some((primitive) => !allowsFailover(protectionOf(view, primitive, lost.name))))
      return { outcome: "fails", reason: `${lost.name} cannot be fenced` };
    const problem = needsFenceDevice(service, context) && whyFencingFails(view, lost.name, context.observed);
    if (problem) return { outcome: "fails", reason: problem };
  }
  // Whatever `no-quorum-policy` says, the watchdog resets a node that runs resources without quorum.
  return !keepsQuorum && usesWatchdogFencing(view.input.configuration) ? QUORUM_LOST : undefined;
}

function needsFenceDevice(service: LocatedService, { view, lost, keepsQuorum }: LossContext): boolean {
  const needsDevice = (primitive: PrimitiveSettings) =>
    protectionOf(view, primitive, lost.name).kind === "fence-device";
  return keepsQuorum && isServedOnlyBy(service, lost) && movingPrimitives(service, lost, view).some(needsDevice);
}

/** Returns the parts that another node would have to start or promote. */
function movingPrimitives({ parts }: Service, lost: ObservedNode, view: ClusterView): PrimitiveSettings[] {
  return parts.flatMap(({ id, mustBePromoted }) => {
    const primitive = view.settings.resourcesById.get(id) as PrimitiveSettings;
    const replicas = view.observation.instancesOf.get(id) ?? [];
    const runsElsewhere = replicas.some(({ active }) => active.some(({ node }) => node !== lost.index));
    return !primitive.clone || mustBePromoted || !runsElsewhere ? primitive : [];
  });
}

/** Returns the recovery, or else the outcome for all services. */
function simulate({ state, view, checks, maySimulate, lost, primaryChecks }: LossContext): Recovery | LossOutcome {
  if (!maySimulate) return { outcome: "unknown", reason: "the losses of nodes were not simulated" };
  try {
    return afterLoss(withPassingChecks(state, lost.name, primaryChecks), lost.name, checks, view.input.now);
  } catch {
    return { outcome: "fails", reason: "the scheduler fails" };
  }
}

/**
 * Returns the state in which the other nodes have the lost node's results for `checks`. Assumes that the services
 * behind these checks fail over by themselves, so that other obstacles show.
 */
function withPassingChecks(state: ClusterState, lost: NodeName, checks: readonly ConfiguredCheck[]): ClusterState {
  if (checks.length === 0) return state;
  const passing = state.status.nodes[lost]?.conditions?.checks ?? {};
  return withAssumedResults(state, (known) =>
    pick(passing, ...checks.flatMap(({ id }) => (getOwn(known, id) ? id : []))),
  );
}

function outcomeOfRecovery(service: LocatedService, recovery: Recovery, context: LossContext): LossOutcome {
  const { view, lost, keepsQuorum } = context;
  const { nodes, faults } = locateService(service, recovery.view);
  const awaited = faults.find(
    ({ kind, resource }) => kind === "unpromoted" && hasNewInstance(resource, view, recovery.view),
  );
  if (awaited) return awaitingPromotion(awaited.resource);
  if (nodes.length === 0) {
    if (!keepsQuorum) return QUORUM_LOST;
    // A node in maintenance is recovered from like any other, but only once it is known to run nothing.
    if (lost.maintenance) return UNMANAGED;
    const obstacle = findObstacle(service, faults, recovery, context);
    if (obstacle) return { outcome: "fails", reason: obstacle };
    const primary = findUnpromotedPrimary(service, recovery, view);
    return primary ? awaitingPromotion(primary) : { outcome: "fails", reason: "constraints allow no other node" };
  }
  const impaired = service.faults.flatMap((fault) => ("backend" in fault ? backendId(fault) : []));
  const lostBackends = faults
    .filter((fault) => "backend" in fault)
    .filter((fault) => !impaired.includes(backendId(fault)));
  if (lostBackends.length === 0) return outcomeOfTakeover(service, nodes, context);
  // A backup server may be only a maintenance page.
  if (lostBackends.some(({ kind, effect }) => kind === "backup-only" || effect === "serves-nobody"))
    return { outcome: "fails", reason: describeFaults(lostBackends) };
  const lacking = [
    ...lostBackends.map(({ backend }) => backendLack(backend, false)),
    ...nodes.flatMap((node) => confirmedDifferences(comparisonOf(view, service.id, node))),
  ];
  const servesNobody = nodes.every((node) => comparisonOf(view, service.id, node)?.servesNobody);
  return { outcome: "impaired", nodes, lacking, servesNobody };
}

/** Returns the outcome for a service that the scheduler would then run on `nodes`. */
function outcomeOfTakeover(service: LocatedService, nodes: readonly NodeName[], context: LossContext): LossOutcome {
  const { view, observed, lost, survivors, primaryChecks } = context;
  const compare = (node: NodeName) => comparisonOf(view, service.id, node);
  const isSound = (node: NodeName) => confirmedDifferences(compare(node)).length === 0;
  const primary = checksOf(view, service.parts).find((check) => primaryChecks.includes(check));
  const targets = nodes.filter((node) => !service.nodes.includes(node));
  const [obstacle] = targets.flatMap((node) => whyProviderWouldNotSwitch(observed, service, node) ?? []);
  if (obstacle) return { outcome: "fails", reason: obstacle };
  // The address follows the primary to whichever standby the service elects.
  const electable = primary && targets.length > 0 ? survivors.map(({ name }) => name).filter(compare) : [];
  const candidates = [...new Set([...targets, ...electable])];
  const sound = candidates.filter(isSound);
  const elected = sound.length > 0 && sound.length < candidates.length ? listNames(sound, " or ") : "another node";
  const condition = [
    ...(primary ? [`${primary.id} then passes on ${elected}`] : []),
    ...sharedCondition(nodes, view, (node) => retryCondition(service, node, view)),
    ...sharedCondition(nodes, view, (node) => ignoredFailureCondition(service, node, view)),
    ...readinessConditions(service, targets, view),
    ...(candidates.some((node) => compare(node)?.arpDoubt) ? [ARP_WORKS] : []),
  ].join(", and ");
  if (candidates.length > 0 && sound.length === 0)
    return {
      outcome: "impaired",
      nodes,
      lacking: targets.map(compare).flatMap(confirmedDifferences),
      servesNobody: nodes.every((node) => compare(node)?.servesNobody),
      ...(condition && { condition }),
    };
  const caveatsOn = (node: NodeName): Caveat[] => [
    ...caveatsOf(compare(node)),
    ...(isProviderUntested(view, service, node) ? [{ kind: "provider-untested" } as const] : []),
  ];
  const caveats = comparedServices(view).has(service.id) ? sound.flatMap(caveatsOn) : [];
  if (needsFenceDevice(service, context) && isFencingUntested(view, lost.name))
    caveats.push({ kind: "fencing-untested" });
  // A forecast lacks the results that would follow its moves and starts.
  const caveat = view === observed && mergeCaveats(caveats);
  if (condition) return { outcome: "conditional", reason: condition, ...(caveat && { caveat }) };
  return { outcome: "survives", nodes, ...(caveat && { caveat }) };
}

/** Returns the condition of the first of `nodes`, provided that each of them has one. */
function sharedCondition(
  nodes: readonly NodeName[],
  { observation }: ClusterView,
  conditionOn: (node: ObservedNode) => string | undefined,
): string[] {
  const conditions = observation.nodes.flatMap((node) => (nodes.includes(node.name) && conditionOn(node)) || []);
  return conditions.length === nodes.length ? conditions.slice(0, 1) : [];
}

/**
 * Returns a condition if failures now ban the service from the node. A passing readiness test does not show that
 * a retry would succeed: if it could see the cause of the failure, the node would not be banned.
 */
function retryCondition({ parts }: Service, node: ObservedNode, view: ClusterView): string | undefined {
  const banned = parts.flatMap(({ id }) => (isBanned(id, node, view) ? id : []));
  return banned.length > 0 ? `a retry of ${listNames(banned)} succeeds on ${node.name}` : undefined;
}

/**
 * Returns a condition if the node runs a part whose monitor fails with `on-fail=ignore`. A simulated promotion
 * replaces that monitor with one that passes, but nothing has repaired the part.
 */
function ignoredFailureCondition({ parts }: Service, node: ObservedNode, view: ClusterView): string | undefined {
  const isIgnored = (id: ResourceId) => activitiesOn(node, id, view).some(({ failureIgnored }) => failureIgnored);
  const failed = faultsOn(view, parts, node.index).find(
    ({ kind, resource }) => kind === "failed" && isIgnored(resource),
  );
  return failed && `${failed.resource} works on ${node.name}, where its monitor fails`;
}

function activitiesOn({ index }: ObservedNode, id: ResourceId, view: ClusterView): ObservedInstance["active"] {
  const instances = view.observation.instancesOf.get(id) ?? [];
  return instances.flatMap(({ active }) => active).filter(({ node }) => node === index);
}

/** Returns a condition for the first part whose readiness test fails on one of `nodes` while its dependencies are absent. */
function readinessConditions({ parts }: Service, nodes: readonly NodeName[], { settings }: ClusterView): string[] {
  const conditions = nodes.flatMap((node) =>
    parts.flatMap(({ id }) => {
      const awaits = getOwn(settings.nodesByName.get(node)?.conditions.readiness, id)?.awaits;
      return awaits ? `${listNames(awaits, " or ")} provides what ${id} lacks on ${node}` : [];
    }),
  );
  return conditions.slice(0, 1);
}

/**
 * Returns whether the primitive runs on a node on which it did not run before. An agent sets a promotion score only
 * where it runs, so the scheduler cannot foresee the promotion of a new instance.
 */
function hasNewInstance(id: ResourceId, before: ClusterView, after: ClusterView): boolean {
  return activeNodes(after, id).some((node) => !activeNodes(before, id).includes(node));
}

/** Returns the likeliest reason why no survivor would provide the service. `faults` are those after the loss. */
function findObstacle(
  { parts }: Service,
  faults: readonly Fault[],
  recovery: Recovery,
  { view, survivors }: LossContext,
): string | undefined {
  if (!faults.some(isAbsence)) return describeFaults(faults);
  const failing = survivors
    .flatMap(({ index }) => faultsOn(recovery.view, parts, index))
    .filter(({ kind }) => kind === "check");
  if (failing.length > 0) return describeFaults(failing);
  const [obstacle] = survivors.flatMap((node) => parts.flatMap(({ id }) => whyCannotStart(id, node, view) ?? []));
  if (obstacle) return obstacle;
  const [failure] = recovery.failures;
  if (failure) return `${failure.resource} cannot start on ${failure.node}: ${failure.reason}`;
  const [stop] = survivors.flatMap((node) => parts.flatMap(({ id }) => describePendingStop(id, node, view) ?? []));
  if (stop) return stop;
  const unpromoted = faults.find(({ kind }) => kind === "unpromoted");
  if (!unpromoted) return undefined;
  const clone = rootId(view.settings, unpromoted.resource);
  const ban = view.input.configuration.constraints.filter(isDrbdBan).find(({ of }) => of.id === clone);
  return ban
    ? `DRBD has banned its peer from promotion, because its data may be old (constraint ${ban.id})`
    : `no other node can promote ${unpromoted.resource}`;
}

/** A new instance sets its promotion score only when it runs, so the simulation cannot know it. */
function awaitingPromotion(id: ResourceId): LossOutcome {
  return { outcome: "conditional", reason: `a new instance of ${id} can then be promoted` };
}

/** Returns a primitive that the service is ordered after, and that has a new instance but no promoted one. */
function findUnpromotedPrimary({ parts }: Service, recovery: Recovery, before: ClusterView): ResourceId | undefined {
  const primaries = new Map([...directDependencies(recovery.model)].map(([{ id }, ids]) => [id, ids]));
  const roots = parts.map(({ id }) => id);
  const needed = reachable(roots, (id) => primaries.get(id) ?? []);
  const isUnpromoted = (id: ResourceId) => locations(recovery.view).get(id)?.serving.length === 0;
  return [...needed].find((id) => isUnpromoted(id) && hasNewInstance(id, before, recovery.view));
}

/** Returns a clause if the primitive is being stopped on the node. A proxy's stop lasts until its connections have drained. */
function describePendingStop(id: ResourceId, node: ObservedNode, view: ClusterView): string | undefined {
  const isStopping = activitiesOn(node, id, view).some(({ pending }) => pending === "stop");
  return isStopping ? `${id} is still stopping on ${node.name}` : undefined;
}

function whyCannotStart(id: ResourceId, node: ObservedNode, view: ClusterView): string | undefined {
  const problem = obstacleToStart(view.input.configuration, at(view.settings.nodes, node.index), id);
  if (problem) return `${node.name} is not ready: ${problem.reason}`;
  return isBanned(id, node, view) ? `${id} has failed on ${node.name}` : undefined;
}

/** Returns whether its failures keep the primitive from the node. */
function isBanned(id: ResourceId, { index }: ObservedNode, view: ClusterView): boolean {
  const instances = view.observation.instancesOf.get(id) ?? [];
  return instances.some(({ bans }) => bans.some(({ node }) => node === index));
}

/** Returns whether the service would serve no client after the loss. */
export function isFatalLoss(loss: NodeLoss): boolean {
  return loss.outcome === "fails" || (loss.outcome === "impaired" && loss.servesNobody);
}

/** A loss that the service is not certain to survive in full. */
export type RiskyLoss = Exclude<NodeLoss, { readonly outcome: "survives" }>;

/** Returns the reason of the outcome as a clause that can stand alone. */
export function describeRisk(loss: RiskyLoss): string {
  if (loss.outcome !== "impaired") return loss.reason;
  return `${listNames(loss.nodes)} would not serve ${describeLacks(loss.lacking)}`;
}
