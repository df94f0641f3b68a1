/** The results of the address probe, and the services that it does not test. */

import { planAddressProbes } from "../../core/address-probe/plan.js";
import type { ProbeResult } from "../../core/cib/health/probe-results.js";
import type { ResourceId } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";
import type { ClusterView } from "../../core/scheduler/current.js";
import type { ServiceAssessment } from "../../core/services/assessment.js";
import type { Assessment } from "./assessment.js";

/** Returns the result that the holder of a service has reported, if any. */
export function probeResultOf({ settings }: ClusterView, { id, nodes }: ServiceAssessment): ProbeResult | undefined {
  return nodes.map((node) => getOwn(settings.nodesByName.get(node)?.conditions.probes, id)).find(Boolean);
}

/** Returns the ids of the services that count as up, although no other node tries their addresses. That is no problem. */
export function unprobedServices(view: ClusterView, services: Assessment): ResourceId[] {
  const planned = new Set(planAddressProbes(view.input.configuration, services).map(({ service }) => service));
  return services
    .filter((each) => each.state === "up" && planned.has(each.id) && !probeResultOf(view, each)?.isProbed)
    .map(({ id }) => id);
}
