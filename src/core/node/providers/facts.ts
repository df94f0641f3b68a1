/** Answers the questions that the reconciler (addresses/providers/reconciler.ts) asks about this node and the cluster. */

import type { Facts } from "../../addresses/providers/state.js";
import { isUnreachable, untestedPorts } from "../../cib/health/probe-results.js";
import { isFailing, newestSighting, providerReport } from "../../cib/health/provider-reports.js";
import { latestRecords, showsRunning } from "../../cib/operations/latest-records.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import { type ClusterStatus, type NodeStatus, type OperationRecord, operationKey } from "../../cib/status.js";
import { primitivesInMaintenance, unmanagedPrimitives } from "../../cib/unmanaged.js";
import { addressState, isLease } from "../../cluster/lease/state.js";
import { actingView } from "../../cluster/membership/membership.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { isAvailabilityMode } from "../../resources/fencing/availability-mode.js";
import { currentQuorum, isInMaintenance, newestRevision } from "../context/queries.js";
import { resourcesBeingAdded } from "../executor/active-resources.js";
import { absentPeer } from "../fencer/absent-peer.js";
import { knownServers, recordedSighting } from "./records.js";
import type { ProviderTarget, StepContext } from "./state.js";

/** For each address of the cluster, so that the standbys together make the same number of calls. */
const TEST_INTERVAL_MS: Millis = 60_000;

export function gatherFacts(context: StepContext, target: ProviderTarget): Facts {
  const { state, self, now } = context;
  const { resource, candidates, switchMs } = target;
  const peers = otherMembers(context).map(([node, status]) => ({ node, report: providerReport(status, resource) }));
  const otherHolders = otherMembers(context).filter(([, status]) => hasAddress(status, resource));
  const rivals = otherHolders.flatMap(([node]) => (isLeaving(state.status, node, resource) ? [] : node));
  const ownStatus = state.status.nodes[self];
  return {
    now: now.mono,
    self,
    candidates,
    servers: knownServers(context, target),
    sighting: newestSighting(Object.values(state.status.nodes), resource) ?? recordedSighting(context, target),
    role: findRole(context, resource),
    wasFound: getOwn(state.executor.execution.active, resource)?.operation === "monitor",
    // The quorum result arrives with the status of a new view, in which another member may have the address.
    mayAssign: currentQuorum(state) !== undefined && isManaged(context, resource) && answers(context, resource),
    rivals,
    rivalDelivery: peers.find(({ node }) => rivals.includes(node))?.report?.delivery,
    company: isSplit(context)
      ? "split"
      : otherHolders.length > 0 || hasRestartingSource(context, resource)
        ? "source"
        : "none",
    probe: probeEvidence(ownStatus, target),
    isProbeDoubted: getOwn(ownStatus?.conditions?.probeDoubts, target.service ?? "") !== undefined,
    hasAlternative: peers.some(({ node, report }) => candidates.includes(node) && report && !isFailing(report.access)),
    isAbandonedElsewhere: peers.some(({ report }) => report?.isOverdue && report.delivery === undefined),
    lastTurn: findLastTurn(context),
    testIntervalMs: TEST_INTERVAL_MS * Math.max(1, countAddresses(context)),
    switchMs,
  };
}

/** Addresses can move together, and the first lost turn then ends the turns of all. So they share one count. */
function findLastTurn(context: StepContext): number {
  const reports = otherMembers(context).flatMap(([, { conditions }]) => Object.values(conditions?.providers ?? {}));
  return Math.max(0, ...reports.map(({ lostTurn = 0 }) => lostTurn));
}

function countAddresses({ state }: StepContext): number {
  return Object.values(state.providers.addresses).flatMap(({ target }) => target.driver.addresses).length;
}

export function findFailingPeers(context: StepContext, resource: ResourceId): NodeName[] {
  return otherMembers(context).flatMap(([node, status]) =>
    isFailing(providerReport(status, resource)?.access) ? node : [],
  );
}

/** A holder whose calls hang finds out too late that they fail, so this is the first sign of such an outage. A contest is not. */
export function isHolderOverdue(context: StepContext, resource: ResourceId): boolean {
  return otherMembers(context).some(([, status]) => {
    const { delivery, isOverdue, isContested } = providerReport(status, resource) ?? {};
    return delivery === "waiting" && isOverdue && !isContested;
  });
}

function otherMembers({ state, self }: StepContext): [NodeName, NodeStatus][] {
  return Object.entries(state.status.nodes).filter(([node, status]) => node !== self && status.state === "member");
}

function hasAddress(status: NodeStatus, resource: ResourceId): boolean {
  const record = latestRecords(status).get(resource);
  return record !== undefined && !isFailedOperation(record) && showsRunning(record, false);
}

/** Returns whether the node is the source of a planned move, and only has to stop the address. */
function isLeaving({ nodes }: ClusterStatus, node: NodeName, resource: ResourceId): boolean {
  const own = lastPlacement(nodes[node], resource);
  if (own) return own.operation === "migrate_to";
  // The node has lost its history. Like the scheduler, take what its probe has found for the old instance.
  return Object.values(nodes).some((target) => {
    const arrival = lastPlacement(target, resource);
    const hasArrived = arrival?.operation === "migrate_from" && arrival.migrateSource === node;
    return hasArrived && target.state === "member" && hasAddress(target, resource);
  });
}

/** Returns the record of the latest operation that has brought the address to the node, or has sent it away. */
function lastPlacement(status: NodeStatus | undefined, resource: ResourceId): OperationRecord | undefined {
  return ["start", "migrate_from", "migrate_to"]
    .flatMap((operation) => status?.operations[operationKey(resource, operation, 0)] ?? [])
    .sort((a, b) => b.callId - a.callId)[0];
}

/** Returns whether the address has come from a node whose daemon is restarting, and which may therefore still answer. */
function hasRestartingSource({ state, self }: StepContext, resource: ResourceId): boolean {
  const { nodes } = state.status;
  const source = getOwn(nodes, nodes[self]?.operations[operationKey(resource, "migrate_from", 0)]?.migrateSource ?? "");
  if (!source || (source.state !== "member" && !source.awaited)) return false;
  return !latestRecords(source).has(resource) || hasAddress(source, resource);
}

function findRole({ state, self }: StepContext, resource: ResourceId): Facts["role"] {
  const { active, calls } = state.executor.execution;
  const { holder } = state.leases;
  if (resourcesBeingAdded(calls).has(resource)) return "starting";
  if (!getOwn(active, resource)) return "none";
  if (holder.leased.includes(resource) && !isLease(addressState(holder, resource))) return "none";
  return isLeaving(state.status, self, resource) ? "leaving" : "holder";
}

/** Returns whether the address answers here, and is not about to be stopped. */
function answers({ state, self }: StepContext, resource: ResourceId): boolean {
  const { holder, answering } = state.leases;
  if (state.fenced || (holder.leased.includes(resource) && !answering.includes(resource))) return false;
  const status = state.status.nodes[self];
  const isStopping = status?.operations[operationKey(resource, "stop", 0)]?.outcome === "pending";
  return status !== undefined && !isStopping && hasAddress(status, resource);
}

function isManaged({ state, self }: StepContext, resource: ResourceId): boolean {
  const { configuration } = newestRevision(state);
  if (isInMaintenance(state, self)) return false;
  return !unmanagedPrimitives(configuration).has(resource) && !primitivesInMaintenance(configuration).has(resource);
}

function isSplit(context: StepContext): boolean {
  const { state } = context;
  if (!isAvailabilityMode(newestRevision(state).configuration, state.membershipConfig)) return false;
  return actingView(state.membership)?.members.length === 1 && absentPeer(context) !== undefined;
}

function probeEvidence(status: NodeStatus | undefined, { service, driver }: ProviderTarget): Facts["probe"] {
  const result = service === undefined ? undefined : getOwn(status?.conditions?.probes, service);
  if (!result?.isProbed) return "unknown";
  // Each address may be delivered elsewhere while the others of the service are not.
  const perAddress = driver.addresses.map((address) => {
    const isOwn = (port: { readonly address?: string }) => port.address === address;
    const failures = result.failures.filter(isOwn);
    const ports = result.ports.filter((port) => isOwn(port) && !untestedPorts(result).includes(port));
    if (!isUnreachable({ ...result, ports, failures })) return result.answered.some(isOwn) ? "passing" : "unknown";
    return failures.some(({ cause }) => cause === "blocked" || cause === "check") ? "silent" : "unknown";
  });
  if (perAddress.includes("silent")) return "silent";
  return perAddress.every((each) => each === "passing") ? "passing" : "unknown";
}
