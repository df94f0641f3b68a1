/** The one list of problems, which the status, `crm why`, the alerts and the dashboard filter. */

import { isImpaired } from "../../core/health/forecast/assessment.js";
import { isFatalLoss } from "../../core/health/forecast/node-loss.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { primitivesIn } from "../../core/resources/scheduler/resolve/settings.js";
import { type Assessment, assessmentOf } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import { clusterProblems } from "./cluster-problems.js";
import { failureProblems, operationProblems } from "./operation-problems.js";
import type { Problem, ProblemKind } from "./problem.js";
import { serviceProblems } from "./service-problems.js";

/** These say that a resource does not work now, so its past failures are details. */
const PRESENT_FAILURES: readonly ProblemKind[] = ["service", "failed-resource", "blocked-resource", "stopped-resource"];

export function listProblems(model: StatusModel, services = assessmentOf(model)): Problem[] {
  const ofServices = serviceProblems(model, services);
  const failing = ofServices.filter(({ kind, isDetail }) => !isDetail && PRESENT_FAILURES.includes(kind));
  const failures = failureProblems(model, new Set(failing.flatMap((problem) => primitivesWith(model, problem) ?? [])));
  return [...failures, ...ofServices, ...operationProblems(model), ...clusterProblems(model)];
}

/** Returns the primitives that a problem concerns. Undefined if it is a problem of a whole node, or of the cluster. */
export function primitivesWith({ view }: StatusModel, { resources }: Problem): ResourceId[] | undefined {
  return resources?.map(primitiveId).flatMap((id) => {
    const resource = view.settings.resourcesById.get(id);
    return resource ? primitivesIn(resource).map((each) => each.id) : id;
  });
}

/**
 * Returns whether the problem affects `services`, whose primitives and checks are `ids`. A problem of the cluster affects
 * all services, and that of a node those that depend on the node.
 */
export function affects(
  model: StatusModel,
  problem: Problem,
  services: Assessment,
  ids: readonly ResourceId[],
): boolean {
  const primitives = primitivesWith(model, problem);
  if (primitives) return primitives.some((id) => ids.includes(id));
  const { subject, node } = problem;
  return subject.kind !== "node" || node === undefined || services.some((service) => dependsOn(service, node));
}

/** Returns whether the node serves or would take over. Any node may be the one that an impaired or endangered service lacks. */
function dependsOn(service: Assessment[number], node: NodeName): boolean {
  const { nodes, losses } = service;
  if (nodes.includes(node) || isImpaired(service) || losses.some(isFatalLoss)) return true;
  return losses.some((loss) => "nodes" in loss && loss.nodes?.includes(node));
}
