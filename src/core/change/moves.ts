/** Judges a planned move of a probed address, beforehand and on the new holder. See docs/internals/changes.md. */

import { isAddressAgent } from "../cib/agent-traits.js";
import type { Comparison } from "../cib/health/comparisons.js";
import {
  includesEndpoint,
  includesPort,
  isUdp,
  type ProbedPort,
  type ProbeFailure,
} from "../cib/health/probe-results.js";
import { adviseOnDifference, describeDifference } from "../health/forecast/fault-texts.js";
import { listNames } from "../health/forecast/faults.js";
import { type ProbePlan, planAddressProbes } from "../health/probe/plan.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { getOwn } from "../model/records.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { findServices, type Service } from "../resources/scheduler/services.js";
import type { Consequence } from "./consequence.js";

/** The holder's own probe confirms a failure within about 6 s. */
const CONFIRMATION_MS: Millis = 10_000;
/** The default `start_period` of a unit's check. It also leaves a provider time to redirect the address. */
const SLOW_ARRIVAL_MS: Millis = 30_000;

export interface AddressMove {
  readonly service: Service;
  readonly plan: ProbePlan;
  readonly from: NodeName;
  readonly to: NodeName;
}

/** Returns the services of `view` that have an address to probe, and that the consequences move. */
export function addressMoves(view: ClusterView, consequences: readonly Consequence[]): AddressMove[] {
  const moves = consequences.filter((each) => each.kind === "move");
  if (moves.length === 0) return [];
  const services = findServices(view);
  return planAddressProbes(view.input.configuration, services).flatMap((plan) => {
    const move = moves.find(({ resource }) => plan.addresses.some((each) => each.resource === resource));
    const service = services.find(({ id }) => id === plan.service);
    const from = move?.from[0];
    const to = move?.to[0];
    return service && from && to ? { service, plan, from, to } : [];
  });
}

function conditionsOf({ settings }: ClusterView, node: NodeName) {
  return settings.nodesByName.get(node)?.conditions;
}

function comparisonOn(view: ClusterView, service: ResourceId, node: NodeName): Comparison | undefined {
  return getOwn(conditionsOf(view, node)?.comparisons, service);
}

/**
 * Returns what clients would lose on the node, and the cure, or undefined if nothing is known. A difference counts
 * before it is confirmed, because a planned move can wait until a tool has updated all nodes.
 */
export function describeLosses(view: ClusterView, service: ResourceId, node: NodeName): string | undefined {
  const { differences = [] } = comparisonOn(view, service, node) ?? {};
  if (!differences[0]) return undefined;
  const cure = adviseOnDifference(view.input.configuration, differences[0], node);
  return `${listNames(differences.map(describeDifference), "; ")}; ${cure}`;
}

/** Returns a consequence for each service that moves to a node which would serve less than its holder. */
export function movesToWorseNodes(view: ClusterView, consequences: readonly Consequence[]): Consequence[] {
  return addressMoves(view, consequences).flatMap(({ service: { id }, to }) => {
    const losses = describeLosses(view, id, to);
    return losses ? ({ kind: "worse-node", resource: id, node: to, losses } as const) : [];
  });
}

/** Returns a warning for each move that ARP may not carry out. */
export function describeArpDoubts(view: ClusterView, consequences: readonly Consequence[]): string[] {
  return addressMoves(view, consequences).flatMap(({ service: { id }, to }) => {
    const doubt = comparisonOn(view, id, to)?.arpDoubt;
    return doubt
      ? `clients may not follow ${id} to ${to}: ${doubt}, and no move has been seen to work; if ARP moves nothing here, set the address up with --provider`
      : [];
  });
}

/** Returns the parts that stop or are demoted when the service moves: those that run on one node, except addresses. */
export function restartingParts({ settings }: ClusterView, { parts }: Service): ResourceId[] {
  return parts.flatMap(({ id, mustBePromoted }) => {
    const part = settings.resourcesById.get(id);
    if (part?.kind !== "primitive" || isAddressAgent(part.agent)) return [];
    return mustBePromoted || !(part.clone || part.allowMigrate) ? id : [];
  });
}

/**
 * Returns the ports that must answer after a move from this holder: those that answer there. If none does, the move is
 * meant to repair them all.
 */
export function portsToCarry(view: ClusterView, service: ResourceId, holder: NodeName): readonly ProbedPort[] {
  const { ports = [], failures = [] } = getOwn(conditionsOf(view, holder)?.probes, service) ?? {};
  const sound = ports.filter((port) => !includesEndpoint(failures, port));
  return sound.length > 0 ? sound : ports;
}

/** Returns whether the holder's own probe has reached the ports that it knows. Only then does the DC record that it has served. */
export function isOnRecord(
  view: ClusterView,
  service: ResourceId,
  holder: NodeName,
  ports: readonly ProbedPort[],
): boolean {
  const { ports: known = [], answered = [] } = getOwn(conditionsOf(view, holder)?.probes, service) ?? {};
  return (
    answered.length > 0 &&
    ports.every((port) => isUdp(port) || !includesPort(known, port) || includesPort(answered, port))
  );
}

/** Why the ports of a service may rightly stay closed for a while after a move. */
export interface Delays {
  /** A server has just started, and may not listen yet. */
  readonly startsServer: boolean;
  /** A provider may have to redirect the address. */
  readonly awaitsProvider: boolean;
}

/** Returns the delays that a move to `node` may have. `view` is the cluster before the move. */
export function expectedDelays(view: ClusterView, service: Service, node: NodeName): Delays {
  return {
    startsServer: restartingParts(view, service).length > 0,
    awaitsProvider: comparisonOn(view, service.id, node)?.arpDoubt !== undefined,
  };
}

/** One round of the address probe on the new holder, `elapsedMs` after the service has arrived there. */
interface ArrivalSample {
  readonly required: readonly ProbedPort[];
  readonly passed: readonly ProbedPort[];
  readonly failures: readonly ProbeFailure[];
  /** The failures that the holder's own probe has confirmed. */
  readonly confirmed: readonly ProbeFailure[];
  readonly elapsedMs: Millis;
}

export type ArrivalVerdict =
  | { readonly kind: "passed" | "untested" }
  /** `failure` is absent while a port has not been tried. */
  | { readonly kind: "pending"; readonly failure?: ProbeFailure }
  | { readonly kind: "failed"; readonly failure: ProbeFailure };

/**
 * Returns whether the new holder serves the required ports. A failure waits for the holder's own probe, so that one
 * lost packet fails nothing, and the DC learns that the node has not worked.
 */
export function judgeArrival(sample: ArrivalSample, { startsServer, awaitsProvider }: Delays): ArrivalVerdict {
  const { required, passed, failures, confirmed, elapsedMs } = sample;
  const failure = failures.find((each) => includesEndpoint(required, each));
  if (!failure) {
    if (!required.every((port) => includesPort(passed, port)))
      return { kind: elapsedMs < CONFIRMATION_MS ? "pending" : "untested" };
    return { kind: passed.length > 0 ? "passed" : "untested" };
  }
  const isCertain =
    awaitsProvider || (startsServer && failure.cause !== "blocked")
      ? elapsedMs >= SLOW_ARRIVAL_MS
      : elapsedMs >= CONFIRMATION_MS || includesEndpoint(confirmed, failure);
  return { kind: isCertain ? "failed" : "pending", failure };
}
