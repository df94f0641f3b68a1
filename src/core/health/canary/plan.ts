/** Derives what a canary test looks at on one node. See docs/internals/managed-files.md. */

import { traitsOf } from "../../cib/agent-traits.js";
import type { Configuration } from "../../cib/configuration.js";
import type { CheckSettings } from "../../cib/health/check-settings.js";
import { clientFaults } from "../../cib/health/node-faults.js";
import { isUnreachable, type ProbedPort, type ProbeResult } from "../../cib/health/probe-results.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { Service } from "../../resources/scheduler/services.js";
import { addressesWithPorts, describeService, type ServiceCheck, toSurveyed } from "../probe/service.js";
import { ATTEMPT_TIMEOUT_MS } from "../probe/tasks.js";
import type { SurveyRequest } from "../survey/survey.js";

/** A health check that asks a port of its own node for a reply. */
export interface PortCheck {
  readonly id: ResourceId;
  readonly port: number;
  readonly isUdp: boolean;
  readonly host?: string | undefined;
  /** Empty unless it asks by HTTP. */
  readonly path: string;
}

export interface CanaryPlan extends Pick<SurveyRequest, "servers" | "addresses"> {
  /** The primitives that run on the node, and load the files. */
  readonly resources: readonly ResourceId[];
  readonly services: readonly ResourceId[];
  /** The primitives of the addresses. */
  readonly addressResources: readonly ResourceId[];
  /** The ports that the address probe expects to answer. */
  readonly probedPorts: readonly Omit<ProbedPort, "method">[];
  readonly checks: readonly ResourceId[];
  readonly portChecks: readonly PortCheck[];
  readonly commandChecks: readonly ResourceId[];
  /** The longest time that one of the checks takes to change its result. */
  readonly checkDelayMs: Millis;
}

interface Cluster {
  readonly configuration: Configuration;
  readonly status: ClusterStatus;
  readonly services: readonly Service[];
}

/**
 * Returns the plan for the services that need one of `resources`, or undefined if nothing can be measured. A service that is
 * down is left out, because the files may be its repair.
 */
export function planCanary(cluster: Cluster, node: NodeName, resources: readonly ResourceId[]): CanaryPlan | undefined {
  const { configuration, status } = cluster;
  const services = cluster.services.filter(
    (service) => service.parts.some(({ id }) => resources.includes(id)) && !isDown(cluster, service, node),
  );
  const parts = services.flatMap((service) => service.parts);
  const { vips, servers: allServers, checks: allChecks } = describeService(configuration, parts);
  const servers = allServers.flatMap(({ id, agent }) => (resources.includes(id) ? { resource: id, agent } : []));
  const probedPorts = services.flatMap(({ id }) => probeResultsOf(status, id)).flatMap(({ ports }) => ports);
  // No file of a server can break a check of the network.
  const checks = allChecks.filter(({ settings }) => settings && !["ping", "interface"].includes(settings.target.kind));
  if (servers.length + checks.length + probedPorts.length === 0) return undefined;
  return {
    resources,
    services: services.map(({ id }) => id),
    servers,
    addresses: vips.flatMap((vip) => addressesWithPorts(configuration, vip)).map(toSurveyed),
    addressResources: vips.map(({ id }) => id),
    probedPorts,
    checks: checks.map(({ id }) => id),
    portChecks: checks.flatMap((check) => toPortCheck(check) ?? []),
    commandChecks: checks.flatMap(({ id, settings }) => (settings?.target.kind === "command" ? id : [])),
    checkDelayMs: Math.max(0, ...checks.map(({ settings }) => (settings ? delayOf(settings) : 0))),
  };
}

/** Returns whether none of the plan's servers is an application in a plain unit. */
export function hasOnlyProxies({ servers }: CanaryPlan): boolean {
  return servers.every(({ agent }) => traitsOf(agent).role === "proxy");
}

/**
 * Returns whether the service serves no client. Only a node that serves reports a result of the address probe. Without
 * one, this node stands for all.
 */
function isDown({ configuration, status }: Cluster, { id, parts }: Service, node: NodeName): boolean {
  const results = probeResultsOf(status, id);
  if (results.length > 0) return results.every(isUnreachable);
  const facts = getOwn(status.nodes, node);
  return (
    facts !== undefined && clientFaults(configuration, facts, parts).some(({ effect }) => effect === "serves-nobody")
  );
}

function probeResultsOf({ nodes }: ClusterStatus, service: ResourceId): ProbeResult[] {
  return Object.values(nodes)
    .filter(({ state }) => state === "member")
    .flatMap(({ conditions }) => getOwn(conditions?.probes, service) ?? []);
}

/** A TCP check is none, because a proxy accepts a connection whatever its servers do. */
function toPortCheck({ id, settings, localPort }: ServiceCheck): PortCheck | undefined {
  const target = settings?.target;
  if (!localPort || !target || target.kind === "tcp") return undefined;
  const check = { id, port: localPort.port, isUdp: localPort.protocol === "udp", path: "" };
  if (target.kind !== "http") return check;
  return { ...check, host: target.host?.toLowerCase().replace(/:\d+$/, ""), path: new URL(target.url).pathname };
}

/**
 * Returns the time to allow for a check to change its result. A generous timeout counts only in part, because it would
 * slow down every rollout.
 */
function delayOf({ rise, fall, intervalMs, timeoutMs }: CheckSettings): Millis {
  const attemptMs = Math.max(intervalMs, Math.min(timeoutMs, ATTEMPT_TIMEOUT_MS));
  return intervalMs + Math.max(rise, fall) * attemptMs;
}
