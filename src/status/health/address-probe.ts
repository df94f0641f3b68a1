/** The words for the address probe: what to do about a failure, and which services are not probed. */

import { planAddressProbes } from "../../core/address-probe/plan.js";
import { allResources, type Configuration } from "../../core/cib/configuration.js";
import { CLIENT_PORTS } from "../../core/cib/health/client-ports.js";
import type { ProbeFailure, ProbeResult } from "../../core/cib/health/probe-results.js";
import { setupOf } from "../../core/cib/setups/setups.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";
import type { ClusterView } from "../../core/scheduler/current.js";
import type { ServiceAssessment } from "../../core/services/assessment.js";
import type { Assessment } from "./assessment.js";

/** Returns the result that the holder of a service has reported, if any. */
export function probeResultOf({ settings }: ClusterView, { id, nodes }: ServiceAssessment): ProbeResult | undefined {
  return nodes.map((node) => getOwn(settings.nodesByName.get(node)?.conditions.probes, id)).find(Boolean);
}

/** Returns the cure for a failure, and the setting that ends a false alarm. */
export function adviseOnProbe(
  configuration: Configuration,
  { cause, resource, backendName }: ProbeFailure,
  holder: NodeName,
): string {
  const command = (ports: string) => `\`${portCommand(configuration, resource, ports)}\``;
  switch (cause) {
    case "duplicate":
      return `remove the address from that host; if it is a router with proxy ARP, run \`crm resource param ${resource} set conflict_wait 0\``;
    case "limit":
      return `raise maxconn, or find the clients that hold the connections with \`ss -tn\` on ${holder}`;
    case "not-accepting":
      return `the server on ${holder} hangs, or has reached its connection limit: restart it, or raise the limit`;
    case "server-errors":
      return `read the logs of its servers, which still pass their checks; if the errors are intended, run \`crm backend expect ${backendName} optional --resource ${resource}\``;
    case "no-listener":
      return `make the server on ${holder} listen on that address; if clients use other ports, run ${command("PORT")}`;
    case "blocked":
      return `check the firewall and the routes of ${holder}; if only clients may connect, run ${command("none")}`;
    case "check":
      return `check the firewall of ${holder}, and that the server answers on that address; if only clients may ask, run ${command("none")}`;
  }
}

/** Returns the command that states the ports of an address resource. */
export function portCommand(configuration: Configuration, resource: ResourceId, ports: string): string {
  const setup = findOwner(configuration, resource);
  return setup
    ? `crm setup ${setup.kind} --name ${setup.name} --port ${ports}`
    : `crm resource meta ${resource} set ${CLIENT_PORTS} ${ports}`;
}

function findOwner(configuration: Configuration, id: ResourceId) {
  const resource = allResources(configuration).find((each) => each.id === id);
  return resource && setupOf(resource);
}

/** Returns the ids of the services that count as up, although no other node tries their addresses. That is no problem. */
export function unprobedServices(view: ClusterView, services: Assessment): ResourceId[] {
  const planned = new Set(planAddressProbes(view.input.configuration, services).map(({ service }) => service));
  return services
    .filter((each) => each.state === "up" && planned.has(each.id) && !probeResultOf(view, each)?.isProbed)
    .map(({ id }) => id);
}
