/**
 * The assessment of each service: its state as its clients see it, and what the loss of each node would do to it.
 * Every screen, exit code, metric and endpoint shows this answer, and so does the review of a change.
 *
 * Never: a service is `up` while no node would answer a client, or `survives` a loss that would stop it.
 * The simulator checks both (sim/checks/assessment.ts).
 */

import { checkAttributes } from "../cib/check-results.js";
import { type ConfiguredCheck, listChecks } from "../cib/checks.js";
import { NO_CONDITIONS } from "../cib/conditions.js";
import { usesWatchdogFencing } from "../cib/options/registry.js";
import { preventsStart, readinessProblem } from "../cib/readiness.js";
import { isAvailabilityMode } from "../fencing/availability-mode.js";
import { at } from "../model/collections.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { getOwn, mapValues, pick } from "../model/records.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { ClusterView } from "../scheduler/current.js";
import type { ObservedNode } from "../scheduler/observe/observation.js";
import { allowsFailover, protectionOf } from "../scheduler/protection.js";
import type { PrimitiveSettings } from "../scheduler/resolve/settings.js";
import { findServices, isHelper, type Service } from "../scheduler/services.js";
import { ABSENCES, checkFaults, checksOf, describeFaults, type Fault, faultsOn, isAbsence, isFatal } from "./faults.js";
import { afterLoss, type FailedCheck, locations } from "./forecast.js";
import { hasQuorumAfter } from "./node-events.js";
import { passiveResources } from "./passive-resources.js";

/** Plain data, so that a thread can send it. */
export interface ServiceAssessment extends Service {
  /**
   * `degraded`: some clients are not served. `unknown`: the service may run where this partition cannot see it.
   * `passive`: it only lacks a ticket, so it belongs to another site.
   */
  readonly state: "up" | "degraded" | "down" | "unknown" | "passive";
  /** The nodes that serve clients. */
  readonly nodes: readonly NodeName[];
  /** Why the service is not up. The problems of standbys are not among these. */
  readonly faults: readonly Fault[];
  /** Both are present unless the service is up or passive. */
  readonly cause?: string;
  readonly nextStep?: string;
  /** One for each online node, if the service is up or degraded. */
  readonly losses: readonly NodeLoss[];
}

type NodeLoss = { readonly node: NodeName } & (
  | { readonly outcome: "survives"; readonly nodes: readonly NodeName[] }
  /** `conditional`: it depends on the service's own failover or agent. `unknown`: the loss was not simulated. */
  | { readonly outcome: "fails" | "conditional" | "unknown"; readonly reason: string }
);

export interface AssessmentOptions {
  /** Starts that are expected to fail, besides those that the nodes' readiness checks predict. */
  readonly checks?: readonly FailedCheck[];
  /** Bounds primitives × nodes × simulated losses. Beyond it, only the obstacles that need no simulation are found. */
  readonly maxSize?: number;
}

const MAX_SIMULATION_SIZE = 50_000;

/** The reason for a service in maintenance, whose purpose is that the cluster does not react. */
export const NOT_MANAGED = "it is not managed";

/**
 * `view` is the view of `state`. Runs the scheduler once for each node whose loss may matter, which is once for an address
 * in front of a clone. Does not throw if the scheduler does.
 */
export function assessServices(
  state: ClusterState,
  view: ClusterView,
  { checks = [], maxSize = MAX_SIMULATION_SIZE }: AssessmentOptions = {},
): ServiceAssessment[] {
  const services = findServices(view).map((service) => assessState(service, state, view));
  const served = services.filter(({ nodes }) => nodes.length > 0);
  const online = served.length > 0 ? view.observation.nodes.filter(({ presence }) => presence === "online") : [];
  const relevant = online.filter((node) => mayMatter(node, served, state, view));
  const isAffordable = view.settings.primitives.length * view.nodes.length * relevant.length <= maxSize;
  const predictors = online.map((node) =>
    relevant.includes(node)
      ? lossPredictor(node, state, view, checks, isAffordable)
      : (service: ServiceAssessment) => survivesOnOthers(service, node.name),
  );
  return services.map((service) =>
    service.nodes.length > 0 ? { ...service, losses: predictors.map((predict) => predict(service)) } : service,
  );
}

function assessState(service: Service, state: ClusterState, view: ClusterView): ServiceAssessment {
  const { nodes, faults } = locate(service, view);
  const assessment = { ...service, nodes, faults, losses: [] };
  const [first] = faults;
  if (!first) return { ...assessment, state: "up" };
  const explained = { ...assessment, cause: describeFaults(faults), nextStep: nextStep(first, service) };
  if (nodes.length > 0) return { ...explained, state: "degraded" };
  const { stopped, unpromoted } = passiveResources(state, view.input.now);
  if (service.parts.some(({ id, mustBePromoted }) => stopped.has(id) || (mustBePromoted && unpromoted.has(id))))
    return { ...assessment, faults: [], state: "passive" };
  const absent = faults.filter(isAbsence).map(({ resource }) => resource);
  if (absent.length > 0 && !state.quorate && !isAvailabilityMode(state.revision.configuration, state.membership))
    return { ...explained, state: "unknown", cause: `${state.self} has no quorum` };
  // The absent node of a pair may still serve the clients.
  const findings = getOwn(state.status.nodes, state.self)?.conditions?.addresses;
  if (absent.length > 0 && absent.every((id) => getOwn(findings, id)?.use === "in-use"))
    return {
      ...explained,
      state: "unknown",
      cause: `the other node, or another host, answers for ${absent.join(", ")}`,
    };
  return { ...explained, state: first.kind === "unobserved" ? "unknown" : "down" };
}

/** Clients reach the nodes that run all parts, so only the faults of those nodes count. */
function locate({ parts }: Service, view: ClusterView): Pick<ServiceAssessment, "nodes" | "faults"> {
  const all = view.observation.nodes.map((node) => ({ node, faults: faultsOn(view, parts, node.index) }));
  const reached = all.filter(({ faults }) => !faults.some(isAbsence));
  if (reached.length > 0) {
    const nodes = reached.flatMap(({ node, faults }) => (faults.some(isFatal) ? [] : node.name));
    return { nodes, faults: reached.flatMap(({ faults }) => faults) };
  }
  const absences = (id: ResourceId, faults: readonly Fault[]) =>
    faults.filter((fault) => fault.resource === id && isAbsence(fault));
  const nowhere = parts.flatMap(({ id }): Fault[] => {
    const own = all.flatMap(({ faults }) => absences(id, faults));
    const kind = ABSENCES.find((each) => own.some((fault) => fault.kind === each)) ?? "stopped";
    return own.length === all.length ? [{ kind, resource: id }] : [];
  });
  if (nowhere.length === 0) {
    const entry = all.find(({ faults }) => absences(at(parts, 0).id, faults).length === 0);
    return { nodes: [], faults: entry?.faults.filter(isAbsence) ?? [] };
  }
  const failing = all.flatMap(({ node, faults }) =>
    node.available ? [faults.filter(({ kind }) => kind === "check")] : [],
  );
  return { nodes: [], faults: [...nowhere, ...(failing.every(({ length }) => length > 0) ? failing.flat() : [])] };
}

function nextStep(fault: Fault, { id }: Service): string {
  if (fault.kind === "check") return `repair the service that it tests; \`crm why ${id}\` shows the results`;
  if ("backend" in fault) return "`crm backend list` shows which servers to repair or enable";
  return `\`crm why ${fault.resource}\` says what to do`;
}

/** A loss cannot matter if quorum remains, and the node runs only replicas that no other node depends on. */
function mayMatter(lost: ObservedNode, served: readonly ServiceAssessment[], state: ClusterState, view: ClusterView) {
  if (!hasQuorumAfter(state, { fail: [lost.name] })) return true;
  if (served.some(({ nodes }) => nodes.every((node) => node === lost.name))) return true;
  const { instances, instancesOf } = view.observation;
  return instances.some(({ resource, active }) => {
    const local = active.find(({ node }) => node === lost.index);
    if (!local || isHelper(resource)) return false;
    const others = instancesOf.get(resource.id)?.filter((each) => each.active.some(({ node }) => node !== lost.index));
    return !resource.clone || local.role === "Promoted" || (others?.length ?? 0) < Math.max(1, resource.clone.cloneMin);
  });
}

function survivesOnOthers({ nodes }: ServiceAssessment, node: NodeName): NodeLoss {
  return { node, outcome: "survives", nodes: nodes.filter((each) => each !== node) };
}

/** The returned function simulates the loss when it first needs to. */
function lossPredictor(
  lost: ObservedNode,
  state: ClusterState,
  view: ClusterView,
  checks: readonly FailedCheck[],
  isAffordable: boolean,
): (service: ServiceAssessment) => NodeLoss {
  const node = lost.name;
  const fails = (reason: string) => ({ node, outcome: "fails", reason }) as const;
  const hasQuorum = hasQuorumAfter(state, { fail: [node] });
  const others = view.observation.nodes.filter((each) => each !== lost && each.available);
  const primaries = listChecks(view.input.configuration).filter(
    ({ id, passesOn }) =>
      passesOn === "one" && getOwn(at(view.settings.nodes, lost.index).conditions.checks, id)?.state === "passing",
  );
  let future: ReturnType<typeof afterLoss> | undefined;
  let hasThrown = false;
  return (service) => {
    const primitives = service.parts.map(({ id }) => view.settings.resourcesById.get(id) as PrimitiveSettings);
    if (service.nodes.every((each) => each === node)) {
      const moving = primitives.filter(({ clone }, index) => !clone || at(service.parts, index).mustBePromoted);
      if (moving.some(({ managed }) => !managed)) return fails(NOT_MANAGED);
      if (others.length === 0) return fails("no other node is available");
      if (hasQuorum && moving.some((each) => !allowsFailover(protectionOf(view, each, node))))
        return fails(`${node} cannot be fenced`);
    }
    // Whatever `no-quorum-policy` says, the watchdog resets a node that runs resources without quorum.
    if (!hasQuorum && usesWatchdogFencing(view.input.configuration)) return fails("quorum would be lost");
    if (!isAffordable) return { node, outcome: "unknown", reason: "the losses of nodes were not simulated" };
    try {
      if (!hasThrown) future ??= afterLoss(withPassingChecks(state, node, primaries), node, checks, view.input.now);
    } catch {
      hasThrown = true;
    }
    if (!future) return fails("the scheduler fails");
    const { nodes, faults } = locate(service, future.view);
    const awaited = faults.find(
      ({ kind, resource }) => kind === "unpromoted" && hasNewInstance(resource, view, future?.view),
    );
    if (awaited)
      return { node, outcome: "conditional", reason: `a new instance of ${awaited.resource} can then be promoted` };
    // A node in maintenance is recovered from like any other, but only once it is known to run nothing.
    if (nodes.length === 0 && hasQuorum && lost.maintenance) return fails(NOT_MANAGED);
    if (nodes.length === 0)
      return fails(hasQuorum ? findObstacle(service, faults, future, others, view) : "quorum would be lost");
    const primary = checksOf(view, service.parts).find((check) => primaries.includes(check));
    if (primary) return { node, outcome: "conditional", reason: `${primary.id} then passes on another node` };
    return { node, outcome: "survives", nodes };
  };
}

/** An agent sets a promotion score only where it runs, so the scheduler cannot foresee the promotion of a new instance. */
function hasNewInstance(id: ResourceId, before: ClusterView, after = before): boolean {
  const [earlier = [], later = []] = [before, after].map((view) => locations(view).get(id)?.active);
  return later.some((node) => !earlier.includes(node));
}

/** Assumes that the services behind these checks fail over by themselves, so that other obstacles show. */
function withPassingChecks(state: ClusterState, lost: NodeName, checks: readonly ConfiguredCheck[]): ClusterState {
  if (checks.length === 0) return state;
  const passing = state.status.nodes[lost]?.conditions?.checks ?? {};
  const nodes = mapValues(state.status.nodes, (node) => {
    const { conditions = NO_CONDITIONS } = node;
    const results = pick(passing, ...checks.flatMap(({ id }) => (getOwn(conditions.checks, id) ? id : [])));
    const attributes = { ...node.attributes, ...checkAttributes(results) };
    return { ...node, attributes, conditions: { ...conditions, checks: { ...conditions.checks, ...results } } };
  });
  return { ...state, status: { ...state.status, nodes } };
}

/** The likeliest reason why none of `others` would provide the service. `faults` are those after the loss. */
function findObstacle(
  { parts }: Service,
  faults: readonly Fault[],
  future: ReturnType<typeof afterLoss>,
  others: readonly ObservedNode[],
  view: ClusterView,
): string {
  if (!faults.some(isAbsence)) return describeFaults(faults);
  const failing = others.flatMap(({ index }) => checkFaults(future.view, checksOf(view, parts), index));
  if (failing.length > 0) return describeFaults(failing);
  for (const { index, name } of others) {
    for (const { id } of parts) {
      const problem = readinessProblem(at(view.settings.nodes, index).conditions, id);
      if (preventsStart(problem)) return `${name} is not ready: ${problem.reason}`;
      const isBanned = view.observation.instancesOf
        .get(id)
        ?.some(({ bans }) => bans.some(({ node }) => node === index));
      if (isBanned) return `${id} has failed on ${name}`;
    }
  }
  const [failure] = future.failures;
  if (failure) return `${failure.resource} cannot start on ${failure.node}: ${failure.reason}`;
  const unpromoted = faults.find(({ kind }) => kind === "unpromoted");
  return unpromoted ? `no other node can promote ${unpromoted.resource}` : "constraints allow no other node";
}
