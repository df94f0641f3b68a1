/** Learns from the address probe which nodes have served clients, and which have held an address without doing so. */

import type { HolderRecord, OutagePort } from "../../cib/health/comparisons.js";
import { includesEndpoint, isSamePort, isUnreachable, type ProbeResult } from "../../cib/health/probe-results.js";
import { isFailing, providerReport } from "../../cib/health/provider-reports.js";
import { at } from "../../model/collections.js";
import type { Name, NodeName } from "../../model/names.js";
import { ADDRESS_FAMILIES } from "../../model/subject.js";
import type { Endpoint } from "../survey/survey.js";
import { type Observations, probeOn } from "./observations.js";
import { explainPort, hasCauseEnded } from "./outage-causes.js";
import type { StandbyPlan } from "./plan.js";
import { defaultRoutesOf } from "./routes.js";

/**
 * Returns the TCP ports that no connection reaches. Returns none if overload, a second host or errors of the servers may
 * be the cause, because those would follow the address.
 */
export function unreachablePorts({ failures }: ProbeResult): Endpoint[] {
  if (failures.some(({ cause }) => cause === "duplicate" || cause === "limit" || cause === "not-accepting")) return [];
  return failures.flatMap(({ cause, address, port, protocol }) =>
    (cause === "blocked" || cause === "no-listener") && !protocol && address && port ? { address, port } : [],
  );
}

function reachablePorts({ answered, failures, isProbed }: ProbeResult): Endpoint[] {
  return isProbed ? answered.filter((port) => !includesEndpoint(failures, port)) : [];
}

/** Returns the records of one service after a round. `holder` is undefined while the service does not run. */
export function updateRecords(
  before: readonly HolderRecord[],
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName | undefined,
): HolderRecord[] {
  const probe = holder === undefined ? undefined : probeOn(seen, holder, plan.service);
  const reachable = probe ? reachablePorts(probe) : [];
  const current = before.filter(({ address }) => address === firstAddress(plan));
  const isMoving = holder === undefined || seen.status.oneShotRequests.some(({ kind }) => kind === "move");
  const own = current.find(({ node }) => node === holder);
  const recovered = own?.outage?.ports.filter((port) => includesEndpoint(reachable, port)) ?? [];
  const others = current
    .filter(({ node }) => node !== holder)
    .map((record) => withoutSharedOutage(record, recovered))
    .map((record) => withoutPorts(record, (port) => hasCauseEnded(seen, plan, record.node, port)))
    .map((record) => afterHandover(isMoving ? record : withoutRequest(record), reachable, seen.now));
  if (holder === undefined) return others;
  // A lost default route stays in the record.
  const routes = defaultRoutesOf(seen, plan, holder);
  const routedFamilies = ADDRESS_FAMILIES.filter((each) => routes.get(each) || own?.routedFamilies?.includes(each));
  const routed = routedFamilies.length > 0 ? { ...(own ?? newRecord(plan, holder)), routedFamilies } : own;
  const updated = probe ? whileHolding(routed ?? newRecord(plan, holder), seen, plan, probe) : routed;
  if (!updated) return others;
  const isExcused = !updated.outage?.isBlamed && mayBeUndelivered(seen, plan, holder);
  return [...others, isExcused ? withoutOutage(updated) : updated];
}

/** Returns whether a provider, and not the holder, may be the reason why no client arrives. */
function mayBeUndelivered({ status }: Observations, { addresses }: StandbyPlan, holder: NodeName): boolean {
  return addresses.some(({ resource }) => {
    const report = providerReport(status.nodes[holder], resource);
    return report !== undefined && (report.delivery !== "delivered" || report.isBlind || isFailing(report.access));
  });
}

function firstAddress({ addresses }: StandbyPlan): Name {
  return at(addresses, 0).address;
}

export function newRecord(plan: StandbyPlan, node: NodeName): HolderRecord {
  return { service: plan.service, address: firstAddress(plan), node };
}

function withoutOutage({ outage: _, ...record }: HolderRecord): HolderRecord {
  return record;
}

/** Returns the record without all that can count against its node. */
export function afterCleanup({ routedFamilies: _, ...record }: HolderRecord): HolderRecord {
  return withoutOutage(record);
}

function withoutRequest({ isRequested: _, ...record }: HolderRecord): HolderRecord {
  return record;
}

/**
 * Returns the record without the ports that have failed on the successor too, and have `recovered` there. Their cause
 * may have lain outside both nodes.
 */
function withoutSharedOutage(record: HolderRecord, recovered: readonly Endpoint[]): HolderRecord {
  return record.outage?.isBlamed ? record : withoutPorts(record, (port) => includesEndpoint(recovered, port));
}

/** Returns the port with what the outage says about its cause. */
function withCause(outage: HolderRecord["outage"], port: Endpoint): OutagePort {
  if (!outage || !includesEndpoint(outage.ports, port)) return port;
  return outage.causes?.find((each) => isSamePort(each, port)) ?? port;
}

/** Returns the record without the ports of its outage that no longer count against the node. */
export function withoutPorts(record: HolderRecord, isCleared: (port: OutagePort) => boolean): HolderRecord {
  const { outage } = record;
  if (!outage) return record;
  const ports = outage.ports.filter((port) => !isCleared(withCause(outage, port)));
  if (ports.length === outage.ports.length) return record;
  return ports.length > 0 ? { ...record, outage: { ...outage, ports, isWhole: false } } : withoutOutage(record);
}

/** Returns the record of a node that no longer holds the service. It is at fault for the ports that its successor serves. */
function afterHandover(record: HolderRecord, reachable: readonly Endpoint[], now: number): HolderRecord {
  const { isServing, wasLeft, outage, ...rest } = record;
  const blamed = outage?.isBlamed === false ? outage.ports.filter((port) => includesEndpoint(reachable, port)) : [];
  const isWhole = outage?.isWhole === true && blamed.length === outage.ports.length;
  return {
    ...rest,
    ...(isServing && { servedAt: now }),
    ...(wasLeft && reachable.length === 0 && { wasLeft }),
    ...(outage && { outage: blamed.length > 0 ? { ...outage, ports: blamed, isWhole, isBlamed: true } : outage }),
  };
}

function whileHolding(record: HolderRecord, seen: Observations, plan: StandbyPlan, probe: ProbeResult): HolderRecord {
  const { now } = seen;
  const { isServing: wasServing = false, wasLeft, isRequested, outage: earlier, ...rest } = record;
  const reachable = reachablePorts(probe);
  const unreachable = unreachablePorts(probe);
  const causes = unreachable.map((port) => explainPort(seen, plan, record.node, probe, withCause(earlier, port)));
  const isServing = reachable.length > 0;
  const remaining = earlier?.ports.filter((port) => !includesEndpoint(reachable, port)) ?? [];
  const since = Math.min(now, ...probe.failures.map((failure) => failure.since));
  const outage =
    unreachable.length > 0
      ? { ports: unreachable, causes, since, isWhole: isUnreachable(probe), isBlamed: earlier?.isBlamed ?? false }
      : earlier && remaining.length > 0 && { ...earlier, ports: remaining, isWhole: earlier.isWhole && !isServing };
  return {
    ...rest,
    ...(isServing !== wasServing && { servedAt: now }),
    ...(isServing && { isServing }),
    ...(wasLeft && !isServing && { wasLeft }),
    ...(isRequested && !isServing && { isRequested }),
    ...(outage && { outage }),
  };
}
