/** Turns the observations of an address probe into failures with a cause. The daemon, `crm setup` and `crm why` share it. */

import type { Configuration } from "../../cib/configuration.js";
import { obstacleToStart } from "../../cib/health/node-faults.js";
import {
  includesEndpoint,
  isSamePort,
  isUdp,
  type ProbedPort,
  type ProbeFailure,
} from "../../cib/health/probe-results.js";
import type { ClusterStatus } from "../../cib/status.js";
import { type Name, type NodeName, type ResourceId, sortedKeys } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { getOwn } from "../../model/records.js";
import { expectedPorts, isTestable, type ProbePlan } from "./plan.js";
import type { Inspection, PortAttempt } from "./tasks.js";

/** Returns the members that can stand in for a client. One that is cut off from the clients' network would blame the holder. */
export function possibleProbers(
  configuration: Configuration,
  { nodes }: ClusterStatus,
  plan: { readonly addresses: readonly { readonly resource: ResourceId }[] },
  holder: NodeName,
): NodeName[] {
  return sortedKeys(nodes).filter((name) => {
    const node = nodes[name];
    if (name === holder || node?.state !== "member") return false;
    return plan.addresses.every(
      ({ resource }) =>
        !obstacleToStart(configuration, node, resource) &&
        getOwn(node.conditions?.addresses, resource)?.gateway !== "unreachable",
    );
  });
}

/** Returns the failures that the holder sees by itself. `since` is the present time, in milliseconds since 1970. */
export function judgeInspection(
  plan: ProbePlan,
  inspection: Inspection,
  learned: readonly ProbedPort[],
  since: number,
): ProbeFailure[] {
  const { duplicates, limits, listeners } = inspection;
  const stalled = listeners.filter((each) => each.isStalled && includesEndpoint(expectedPorts(plan, learned), each));
  // A UDP port that has never had a listener proves nothing, because the kernel may forward it.
  const closed = learned.filter((port) => !isTestable(plan, port) && lacksUdpListener(inspection, port));
  return [
    ...duplicates.map(({ address, hardwareAddress }): ProbeFailure => {
      const reason = publicText`another host (${hardwareAddress}) also answers for ${address}`;
      return { cause: "duplicate", resource: ownerOf(plan, address), address, reason, since };
    }),
    ...limits.slice(0, 1).map(({ resource, section, limit }): ProbeFailure => {
      const reason = describeLimit({ section, limit });
      return { cause: "limit", resource, reason, since };
    }),
    ...stalled.map((each) => {
      const reason = publicText`the server does not accept the connections to ${describePort(each)}`;
      return failureOf(plan, each, "not-accepting", reason, since);
    }),
    ...closed.map((each) => failureOf(plan, each, "no-listener", describeMissingListener(each), since)),
  ];
}

export function lacksUdpListener({ udpListeners }: Inspection, { address, port }: Port): boolean {
  return udpListeners !== undefined && !includesEndpoint(udpListeners, { address, port });
}

/**
 * Returns the attempts, with the failures turned into `untried` if the prober is cut off from a network that the holder
 * reaches. If neither reaches another host, it is unknown which of them is cut off, and the failures stand.
 */
export function withoutIsolatedFailures({ connected }: Inspection, attempts: readonly PortAttempt[]): PortAttempt[] {
  return attempts.map((each) =>
    each.isIsolated && connected.includes(each.address) ? { ...each, outcome: "untried" } : each,
  );
}

/** Returns one failure for each port with a failed attempt. The holder's `listeners` tell a firewall from a wrong `bind`. */
export function judgeAttempts(
  plan: ProbePlan,
  { listeners }: Inspection,
  attempts: readonly PortAttempt[],
  since: number,
): ProbeFailure[] {
  const failed = attempts.filter(({ outcome }) => outcome === "failed");
  return failed.flatMap((attempt): ProbeFailure | [] => {
    const { method, reason } = attempt;
    const place = describePort(attempt);
    if (method === "check") {
      if (failed.some((each) => each.method === "handshake" && isSamePort(each, attempt))) return [];
      return failureOf(plan, attempt, "check", publicText`the check fails through ${place}: ${reason}`, since);
    }
    return includesEndpoint(listeners, attempt)
      ? failureOf(plan, attempt, "blocked", publicText`${place} cannot be reached: ${reason}`, since)
      : failureOf(plan, attempt, "no-listener", describeMissingListener(attempt), since);
  });
}

type Port = Omit<ProbedPort, "method">;

function failureOf(plan: ProbePlan, place: Port, cause: ProbeFailure["cause"], reason: PublicText, since: number) {
  const { address, port, protocol } = place;
  return { cause, resource: ownerOf(plan, address), address, port, ...(protocol && { protocol }), reason, since };
}

function ownerOf({ addresses, service }: ProbePlan, address: Name) {
  return addresses.find((each) => each.address === address)?.resource ?? service;
}

export function describeLimit({ section, limit }: Omit<Inspection["limits"][number], "resource">): PublicText {
  return publicText`maxconn ${limit} (${section}) is reached, so new clients wait`;
}

function describePort(each: Port): PublicText {
  return publicText`${isUdp(each) ? "UDP port" : "port"} ${each.port} of ${each.address}`;
}

export function describeMissingListener(port: Port): PublicText {
  return publicText`nothing listens on ${describePort(port)}`;
}
