/** The order of the service table: the worst problems first. */

import { listChecks } from "../../core/cib/health/checks.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import type { ServiceAssessment } from "../../core/services/assessment.js";
import { isFatalLoss } from "../../core/services/node-loss.js";
import { DEFAULT_DISPLAY } from "../display-options.js";
import type { Assessment } from "../health/assessment.js";
import { clusterFaults } from "../health/faults.js";
import type { HealthProblem } from "../health/problem.js";
import type { StatusModel } from "../model.js";
import { failedActions } from "../resources/history.js";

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
export function serviceRanker(
  model: StatusModel,
  problems: readonly HealthProblem[],
): (services: Assessment) => number {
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
function troubledResources(model: StatusModel, problems: readonly HealthProblem[]): Set<ResourceId> {
  const failures = failedActions(model, DEFAULT_DISPLAY).filter(({ record }) => !record.isAddressConflict);
  const own = new Set([
    ...problems.flatMap(({ subject }) => (subject?.kind === "resource" ? primitiveId(subject.id) : [])),
    // The problems that report these name a node, or nothing.
    ...clusterFaults(model.view).map(({ resource }) => resource),
    ...failures.map(({ record }) => primitiveId(record.resource)),
  ]);
  const checks = listChecks(model.view.input.configuration).filter(({ id }) => own.has(id));
  return new Set([...own, ...checks.flatMap(({ dependents }) => dependents.map(({ resource }) => resource))]);
}
