/** The observations of one round, and the queries about one service. */

import type { Configuration } from "../../cib/configuration.js";
import type { ClientPort } from "../../cib/health/client-ports.js";
import type { Comparison } from "../../cib/health/comparisons.js";
import type { ProbeResult } from "../../cib/health/probe-results.js";
import { latestRecords, showsRunning } from "../../cib/operations/latest-records.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import type { ClusterStatus } from "../../cib/status.js";
import { type Name, type NodeName, type ResourceId, sortedKeys } from "../../model/names.js";
import { getOwn, memoize } from "../../model/records.js";
import type { Protocol } from "../../model/subject.js";
import type { FirewallResult, NodeSurvey, SurveyedInterface } from "../survey/node-survey.js";
import type { Endpoint, Offer } from "../survey/survey.js";
import type { StandbyPlan } from "./plan.js";

/** A port of a holder's own address that an earlier round has found blocked. */
export interface ClosedPort extends Endpoint {
  /** Two rounds in a row have found that, so the cause was no passing one, and the port is not tried again. */
  readonly isConfirmed: boolean;
}

export interface Observations {
  readonly configuration: Configuration;
  /** The status before the surveys, and now. A resource counts as running only if both say so. */
  readonly initialStatus: ClusterStatus;
  readonly status: ClusterStatus;
  /** Omits the nodes that have not answered. */
  readonly surveys: Readonly<Record<NodeName, NodeSurvey>>;
  /** By the node that has sent the packets. */
  readonly firewalls: Readonly<Record<NodeName, readonly FirewallResult[]>>;
  readonly closed: readonly ClosedPort[];
  /** In milliseconds since 1970. */
  readonly now: number;
}

const recordsOf = memoize(latestRecords);

export function runsOn({ initialStatus, status }: Observations, node: NodeName, id: ResourceId): boolean {
  return [initialStatus, status].every(({ nodes }) => {
    const own = getOwn(nodes, node);
    const record = own?.state === "member" ? recordsOf(own).get(id) : undefined;
    return record !== undefined && !isFailedOperation(record) && showsRunning(record, false);
  });
}

/** Returns the only node that runs all parts of the service, or else undefined. */
export function findHolder(seen: Observations, { parts }: StandbyPlan): NodeName | undefined {
  const holders = sortedKeys(seen.status.nodes).filter((node) => parts.every(({ id }) => runsOn(seen, node, id)));
  return holders.length === 1 ? holders[0] : undefined;
}

export function probeOn({ status }: Observations, node: NodeName, service: ResourceId): ProbeResult | undefined {
  return getOwn(getOwn(status.nodes, node)?.conditions?.probes, service);
}

export function earlierComparison(
  { status }: Observations,
  { service }: StandbyPlan,
  node: NodeName,
): Comparison | undefined {
  return getOwn(getOwn(status.nodes, node)?.conditions?.comparisons, service);
}

/** Returns what the node offers at the addresses and the stated ports of the service, or undefined if it has not been surveyed. */
export function offerOf({ surveys }: Observations, node: NodeName, plan: StandbyPlan): Offer | undefined {
  const offer = getOwn(surveys, node)?.groups.find(({ services }) => services.includes(plan.service))?.offer;
  if (!offer) return undefined;
  const isUsed = (protocol: Protocol, { address, port }: Endpoint) => {
    const isMeant = (stated: ClientPort) => stated.port === port && (stated.protocol ?? protocol) === protocol;
    return plan.addresses.some((each) => each.address === address && (each.statedPorts?.some(isMeant) ?? true));
  };
  const isOwn = (each: Endpoint) => isUsed("tcp", each);
  return {
    ...offer,
    listeners: offer.listeners.filter(isOwn),
    udpListeners: offer.udpListeners.flatMap((each) => (isUsed("udp", each) ? { ...each, protocol: "udp" } : [])),
    replies: offer.replies.filter(isOwn),
    certificates: offer.certificates.filter(isOwn),
  };
}

export function interfaceOf({ surveys }: Observations, node: NodeName, address: Name): SurveyedInterface | undefined {
  return getOwn(surveys, node)?.interfaces.find(({ addresses }) => addresses.includes(address));
}
