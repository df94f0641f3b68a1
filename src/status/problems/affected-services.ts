/** Decides which of the cluster's problems affect a service. */

import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { primitivesIn } from "../../core/scheduler/resolve/settings.js";
import { isImpaired } from "../../core/services/assessment.js";
import { isFatalLoss } from "../../core/services/node-loss.js";
import type { Assessment } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import type { HealthProblem } from "./problem.js";

/** Returns the primitives that a problem concerns. Undefined if it is a problem of a whole node, or of the cluster. */
export function primitivesWith({ view }: StatusModel, { resources, subject }: HealthProblem): ResourceId[] | undefined {
  const ids = resources ?? (subject?.kind === "resource" ? [subject.id] : undefined);
  return ids?.map(primitiveId).flatMap((id) => {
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
  problem: HealthProblem,
  services: Assessment,
  ids: readonly ResourceId[],
): boolean {
  const primitives = primitivesWith(model, problem);
  if (primitives) return primitives.some((id) => ids.includes(id));
  const { subject } = problem;
  return subject === undefined || services.some((service) => dependsOn(service, subject.id));
}

/** Returns whether the node serves or would take over. Any node may be the one that an impaired or endangered service lacks. */
function dependsOn(service: Assessment[number], node: NodeName): boolean {
  const { nodes, losses } = service;
  if (nodes.includes(node) || isImpaired(service) || losses.some(isFatalLoss)) return true;
  return losses.some((loss) => "nodes" in loss && loss.nodes?.includes(node));
}
