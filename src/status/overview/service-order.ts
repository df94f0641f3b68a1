/** The order of the service table: the worst problems first. */

import { listChecks } from "../../core/cib/health/checks.js";
import type { ServiceAssessment } from "../../core/health/forecast/assessment.js";
import { isFatalLoss } from "../../core/health/forecast/node-loss.js";
import type { ResourceId } from "../../core/model/names.js";
import type { Assessment } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import { primitivesWith } from "../problems/list.js";
import type { Problem } from "../problems/problem.js";

/**
 * Worst first. The last three are up or passive. `no failover`: it would not survive the loss of its node. `warning`:
 * a part or a check has a problem that clients do not notice, for example on a standby.
 */
const SEVERITIES = [
  "down",
  "unknown",
  "degraded",
  "starting",
  "not monitored",
  "no failover",
  "warning",
  "none",
] as const;
type Severity = (typeof SEVERITIES)[number];

/** Returns a function that gives the rank of a row from its services. A lower rank comes first. */
export function serviceRanker(model: StatusModel, problems: readonly Problem[]): (services: Assessment) => number {
  const troubled = troubledResources(model, problems);
  return (services) => {
    const isPartlyUp = services.some(({ state }) => state === "up");
    const severities = services
      .map((service) => severityOf(service, troubled))
      .map((severity) => (severity === "down" && isPartlyUp ? "degraded" : severity));
    return SEVERITIES.findIndex((severity) => severity === "none" || severities.includes(severity));
  };
}

function severityOf(
  { id, state, nodes, losses, parts }: ServiceAssessment,
  troubled: ReadonlySet<ResourceId>,
): Severity {
  if (state !== "up" && state !== "passive") return state;
  if (losses.some((loss) => isFatalLoss(loss) && nodes.includes(loss.node))) return "no failover";
  return troubled.has(id) || parts.some((part) => troubled.has(part.id)) ? "warning" : "none";
}

/** Returns the resources that have a problem, or depend on a check that has one. */
function troubledResources(model: StatusModel, problems: readonly Problem[]): Set<ResourceId> {
  const own = new Set(problems.flatMap((problem) => primitivesWith(model, problem) ?? []));
  const checks = listChecks(model.view.input.configuration).filter(({ id }) => own.has(id));
  return new Set([...own, ...checks.flatMap(({ dependents }) => dependents.map(({ resource }) => resource))]);
}
