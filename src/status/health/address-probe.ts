/** The results of the address probe, and the services that it does not test. */

import { formatStatedPort } from "../../core/cib/health/client-ports.js";
import { type ProbedPort, type ProbeResult, untestedPorts } from "../../core/cib/health/probe-results.js";
import type { ServiceAssessment } from "../../core/health/forecast/assessment.js";
import { listNames } from "../../core/health/forecast/faults.js";
import { planAddressProbes } from "../../core/health/probe/plan.js";
import type { ResourceId } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";
import type { ClusterView } from "../../core/resources/scheduler/current.js";
import type { Assessment } from "./assessment.js";

/** Returns the result that the holder of a service has reported, if any. */
export function probeResultOf({ settings }: ClusterView, { id, nodes }: ServiceAssessment): ProbeResult | undefined {
  return nodes.map((node) => getOwn(settings.nodesByName.get(node)?.conditions.probes, id)).find(Boolean);
}

/** Returns a phrase such as `ports 80, 514/udp of 192.0.2.10`. */
export function describePorts(ports: readonly ProbedPort[]): string {
  const phrases = [...Map.groupBy(ports, ({ address }) => address)].map(([address, own]) => {
    const names = [...new Set(own.map(({ address: _, ...port }) => formatStatedPort(port)))];
    return `${names.length > 1 ? "ports" : "port"} ${names.join(", ")} of ${address}`;
  });
  return listNames(phrases, "; ");
}

/** Returns the UDP ports of a service that no node can try. That is no problem. */
export function untestedPortsOf(view: ClusterView, service: ServiceAssessment): ProbedPort[] {
  const result = probeResultOf(view, service);
  return result ? untestedPorts(result) : [];
}

/** Returns the ids of the services that count as up, although no other node tries their addresses. That is no problem. */
export function unprobedServices(view: ClusterView, services: Assessment): ResourceId[] {
  const planned = new Set(planAddressProbes(view.input.configuration, services).map(({ service }) => service));
  return services
    .filter((each) => each.state === "up" && planned.has(each.id) && !probeResultOf(view, each)?.isProbed)
    .map(({ id }) => id);
}
