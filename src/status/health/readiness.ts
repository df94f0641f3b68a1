/** The problems that the nodes' readiness tests have found (core/cib/health/readiness.ts). */
import {
  type ReadinessProblem,
  readinessProblem,
  resourcesWithProblems,
  WHOLE_NODE,
} from "../../core/cib/health/readiness.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import type { ClusterView } from "../../core/scheduler/current.js";

export interface NodeReadinessProblem extends ReadinessProblem {
  readonly node: NodeName;
  /** The primitive, and the top-level resource that contains it. Both are empty for the node as a whole. */
  readonly resource: ResourceId;
  readonly service: ResourceId;
}

/** The problems of the online nodes, sorted by node and resource. */
export function readinessProblems({
  nodes,
  settings,
}: Pick<ClusterView, "nodes" | "settings">): NodeReadinessProblem[] {
  return nodes.flatMap(({ name: node, online }) => {
    const conditions = online ? settings.nodesByName.get(node)?.conditions : undefined;
    return resourcesWithProblems(conditions).flatMap((resource) => {
      const problem = readinessProblem(conditions, resource);
      if (!problem) return [];
      if (resource === WHOLE_NODE) return { ...problem, node, resource, service: resource };
      const primitive = settings.resourcesById.get(resource);
      if (primitive?.kind !== "primitive") return [];
      return { ...problem, node, resource, service: (primitive.clone ?? primitive.group ?? primitive).id };
    });
  });
}

/** For example `lb2 cannot take over web: eth1 has no carrier (vip)`. */
export function describeReadinessProblem({ node, resource, service, state, reason }: NodeReadinessProblem): string {
  if (resource === WHOLE_NODE) return `${node}: ${reason}`;
  if (state === "warning") return `${resource} on ${node}: ${reason}`;
  return `${node} cannot take over ${service}: ${reason}${service === resource ? "" : ` (${resource})`}`;
}
