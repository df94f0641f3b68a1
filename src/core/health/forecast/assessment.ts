/**
 * The assessment of each service: its state as its clients see it, and what the loss of each node would do to it.
 * Every screen, exit code, metric and endpoint shows this answer, and so does the review of a change.
 *
 * Never: a service is `up` while no node would answer a client, or `survives` a loss that would stop it.
 * The simulator checks both (sim/checks/assessment.ts).
 */

import { findCheck } from "../../cib/health/checks.js";
import { probeFaultsOf } from "../../cib/health/node-faults.js";
import { cleanupCommand } from "../../cib/setups/resource-names.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { ClusterState } from "../../protocol/client-api.js";
import { isAvailabilityMode } from "../../resources/fencing/availability-mode.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import { findServices, type Service } from "../../resources/scheduler/services.js";
import { untestedDifferences } from "../probe/untested-holder.js";
import { listExpiringCertificates } from "./certificates.js";
import { adviseOnFaults, describeFaults } from "./fault-texts.js";
import { type Fault, isAbsence, isFatal, type LocatedFault, listNames } from "./faults.js";
import type { TrialFailure } from "./forecast.js";
import { harmlessLoss, lossMayMatter, lossPredictor, type NodeLoss } from "./node-loss.js";
import { passiveResources } from "./passive-resources.js";
import { locateByProvider } from "./providers.js";
import { locateService, type ServiceLocation } from "./service-location.js";
import { describeLacks } from "./standbys.js";

/** Plain data, so that a thread can send it. */
export interface ServiceAssessment extends Service, ServiceLocation {
  /**
   * `degraded`: some clients are not served. `unknown`: the service may run where this partition cannot see it. If it
   * has `nodes`, it runs there, but may serve nobody, and too few nodes are left to find out.
   * `passive`: it only lacks a ticket, so it belongs to another site. `starting`: a part has not passed its check yet.
   * `not monitored`: it has started, but the cluster does not watch one of its parts.
   */
  readonly state: "up" | "degraded" | "down" | "unknown" | "passive" | "starting" | "not monitored";
  /** Both are present unless the service is up or passive. */
  readonly cause?: string;
  readonly nextStep?: string;
  /** One for each online node, unless `nodes` is empty. */
  readonly losses: readonly NodeLoss[];
}

export interface AssessmentOptions {
  /** Starts that are expected to fail, besides those that the nodes' readiness tests predict. */
  readonly checks?: readonly TrialFailure[];
  /** The cluster as it is, if `view` is a forecast. A forecast assumes that a failed fence device starts again. */
  readonly observed?: ClusterView;
  /** Bounds primitives × nodes × simulated losses. Beyond it, only the obstacles that need no simulation are found. */
  readonly maxSize?: number;
}

export const MAX_SIMULATION_SIZE = 50_000;

/**
 * Returns the state of each service and, if it is served, what the loss of each online node would do to it. `view` is
 * the view of `state`. Runs the scheduler once for each node whose loss may matter, which is once for an address in
 * front of a clone. Does not throw if the scheduler does.
 */
export function assessServices(
  state: ClusterState,
  view: ClusterView,
  { checks = [], observed = view, maxSize = MAX_SIMULATION_SIZE }: AssessmentOptions = {},
): ServiceAssessment[] {
  const services = findServices(view).map((service) => assessState(service, state, view));
  const served = services.filter(isServed);
  if (served.length === 0) return services;
  const online = view.observation.nodes.filter(({ presence }) => presence === "online");
  const relevant = online.filter((node) => lossMayMatter(node, served, state, view));
  const simulationSize = view.settings.primitives.length * view.nodes.length * relevant.length;
  const input = { state, view, observed, checks, maySimulate: simulationSize <= maxSize };
  const predictors = new Map(relevant.map((node) => [node, lossPredictor(node, input)]));
  return services.map((service) => {
    if (!isServed(service)) return service;
    const losses = online.map((node) => predictors.get(node)?.(service) ?? harmlessLoss(service, node.name));
    return { ...service, losses };
  });
}

/**
 * Returns the assessment for the screens, in which a service that shows an expired certificate is degraded. The review of a
 * change omits this, so that the passing of time undoes no change. `now` is in milliseconds since 1970.
 */
export function withExpiredCertificates(
  services: readonly ServiceAssessment[],
  state: ClusterState,
  now: number,
): readonly ServiceAssessment[] {
  const expired = listExpiringCertificates(state, services, now).filter(({ expiresAt }) => expiresAt < now);
  if (expired.length === 0) return services;
  return services.map((service) => {
    const fault = { kind: "expired-certificate", resource: service.id, effect: "serves-some" } as const;
    const own = expired.filter((each) => each.services.includes(service.id));
    if (own.length === 0 || !isServed(service)) return service;
    const faults = [...service.faults, ...own.map((certificate): Fault => ({ ...fault, certificate }))];
    if (isImpaired(service)) return { ...service, faults };
    const nextStep = adviseOnFaults(state.revision.configuration, faults);
    return { ...service, faults, state: "degraded", cause: describeFaults(faults), nextStep };
  });
}

/** Returns whether some clients are not served, or this partition cannot tell. */
export function isImpaired({ state }: Pick<ServiceAssessment, "state">): boolean {
  return state !== "up" && state !== "not monitored" && state !== "passive";
}

/**
 * Returns whether the service is down, or would be if a failure of the address probe were confirmed. A command must not
 * take such a service for one that works.
 */
export function seemsDown({ state, faults }: Pick<ServiceAssessment, "state" | "faults">): boolean {
  return state === "down" || (state === "unknown" && faults.some(isDoubted));
}

/** Returns whether no node of this partition provides the service, and the partition cannot tell whether another does. */
export function isOutOfSight({ state, nodes }: Pick<ServiceAssessment, "state" | "nodes">): boolean {
  return state === "unknown" && nodes.length === 0;
}

function isDoubted(fault: Fault): boolean {
  return fault.kind === "address-probe" && fault.doubt !== undefined;
}

function isServed({ nodes }: ServiceLocation): boolean {
  return nodes.length > 0;
}

function assessState(service: Service, state: ClusterState, view: ClusterView): ServiceAssessment {
  const { nodes, faults: local, undelivered } = locateByProvider(service, locateService(service, view), view);
  const probed = undelivered.length > 0 ? undelivered : findProbeFaults(service, nodes, view);
  const faults = [...probed, ...local];
  const located = { ...service, nodes, faults, losses: [] };
  const [firstFault] = faults;
  if (!firstFault)
    return { ...located, ...(stateOfUntestedHolder(located, view) ?? stateWithoutFaults(located, view)) };
  const explained = {
    ...located,
    cause: describeFaults(faults),
    nextStep: adviseOnFaults(view.input.configuration, [firstFault]),
  };
  if (isServed(located)) {
    if (!isUnreachable(nodes, probed)) return { ...explained, state: "degraded" };
    return { ...explained, state: probed.some(isDoubted) ? "unknown" : "down" };
  }
  if (faults.every(({ kind }) => kind === "starting")) return { ...explained, state: "starting" };
  if (lacksTicket(service, state, view)) return { ...located, faults: [], state: "passive" };
  const doubt = whyPeerIsHidden(service, state, view) ?? whyItMayRunElsewhere(faults, state);
  if (doubt) return { ...explained, state: "unknown", cause: doubt };
  const isUnseen = firstFault.kind === "unobserved" || firstFault.kind === "unprobed";
  return { ...explained, state: isUnseen ? "unknown" : "down" };
}

/**
 * Returns the faults that the address probe has found on `nodes`. Those nodes still count as serving: the probe may be
 * wrong, so a change that stops the service must still count as harmful.
 */
function findProbeFaults(
  { id }: Service,
  nodes: readonly NodeName[],
  { input, settings }: ClusterView,
): LocatedFault[] {
  return settings.nodes
    .filter(({ name }) => nodes.includes(name))
    .flatMap((facts) => probeFaultsOf(input.configuration, facts, id).map((fault) => ({ ...fault, node: facts.name })));
}

function isUnreachable(nodes: readonly NodeName[], faults: readonly LocatedFault[]): boolean {
  return nodes.every((node) => faults.some((fault) => fault.node === node && isFatal(fault)));
}

type ExplainedState = Pick<ServiceAssessment, "state" | "cause" | "nextStep">;

/** Returns the state `unknown` if the only holder probably serves nobody, and otherwise undefined. */
function stateOfUntestedHolder(
  { id, nodes }: Service & ServiceLocation,
  view: ClusterView,
): ExplainedState | undefined {
  const { configuration, status } = view.input;
  const [holder] = nodes;
  if (holder === undefined || nodes.length > 1) return undefined;
  const differences = untestedDifferences(configuration, status, id, holder);
  if (differences.length === 0) return undefined;
  return {
    state: "unknown",
    cause: `${holder} has taken over, but probably does not serve ${describeLacks(differences)}; no other node has tested it since`,
    nextStep: `try the address from a client; if that works, run \`${cleanupCommand(configuration, id)}\``,
  };
}

function stateWithoutFaults({ parts, nodes }: Service & ServiceLocation, view: ClusterView): ExplainedState {
  const unwatched = parts.flatMap(({ id }) => (nodes.some((node) => isWatched(id, node, view)) ? [] : id));
  if (unwatched.length === 0) return { state: "up" };
  return {
    state: "not monitored",
    cause: `a failure of ${listNames(unwatched)} on ${listNames(nodes)} would not be noticed`,
    nextStep: "end the maintenance, or add or enable a monitor",
  };
}

/**
 * Returns whether a monitor or a check would notice a failure of the primitive on this node. Maintenance suspends the
 * monitors of a primitive, but not its own check.
 */
function isWatched(id: ResourceId, node: NodeName, { input, settings, observation }: ClusterView): boolean {
  const primitive = settings.resourcesById.get(id);
  if (primitive?.kind !== "primitive" || findCheck(input.configuration, id)) return true;
  if (primitive.maintenance || observation.nodes.some(({ name, maintenance }) => name === node && maintenance))
    return false;
  return primitive.recurring.length > 0;
}

function lacksTicket({ parts }: Service, state: ClusterState, view: ClusterView): boolean {
  const { stopped, unpromoted } = passiveResources(state, view.input.now);
  return parts.some(({ id, mustBePromoted }) => stopped.has(id) || (mustBePromoted && unpromoted.has(id)));
}

/**
 * Returns why a node that has lost the other node of its pair cannot tell whether that one provides the service. Undefined
 * unless this node is cut off from the clients' network. Its own faults then say nothing about the clients.
 */
function whyPeerIsHidden({ parts }: Service, { self, status }: ClusterState, view: ClusterView): string | undefined {
  const peer = view.nodes.find(({ state }) => state === "lost" || state === "unseen")?.name;
  if (peer === undefined) return undefined;
  // Only a pair in availability mode has findings.
  const addresses = getOwn(status.nodes, self)?.conditions?.addresses;
  const findings = parts.flatMap(({ id }) => getOwn(addresses, id) ?? []);
  const describe = (evidence: string) => `${self} ${evidence}, and cannot tell whether ${peer} serves the clients`;
  if (findings.some(({ isLinkDown }) => isLinkDown)) return describe("has lost its network link");
  return findings.some(({ gateway }) => gateway === "unreachable") ? describe("cannot ping its gateway") : undefined;
}

/** Returns why the parts that this partition lacks may run outside it. Undefined if nothing suggests that. */
function whyItMayRunElsewhere(faults: readonly Fault[], state: ClusterState): string | undefined {
  const absent = faults.filter(isAbsence).map(({ resource }) => resource);
  if (absent.length === 0) return undefined;
  if (!state.quorate && !isAvailabilityMode(state.revision.configuration, state.membership))
    return `${state.self} has no quorum`;
  // The absent node of a pair may still serve the clients. If it has the address, it may have the other parts too.
  const findings = getOwn(state.status.nodes, state.self)?.conditions?.addresses;
  const inUse = absent.filter((id) => getOwn(findings, id)?.use === "in-use");
  return inUse.length > 0 ? `the other node, or another host, answers for ${inUse.join(", ")}` : undefined;
}
