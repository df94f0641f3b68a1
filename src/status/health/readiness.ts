/** The problems that the nodes' readiness tests have found (core/cib/health/readiness.ts). */
import { type ReadinessProblem, WHOLE_NODE } from "../../core/cib/health/readiness.js";
import { nameInStatement } from "../../core/cib/setups/resource-names.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import type { ClusterView } from "../../core/scheduler/current.js";
import { type FaultOf, listFaults } from "./faults.js";

export interface NodeReadinessProblem extends ReadinessProblem {
  readonly node: NodeName;
  /** The primitive, and the top-level resource that contains it. Both are empty for the node as a whole. */
  readonly resource: ResourceId;
  readonly service: ResourceId;
}

/** Returns the problems of the online nodes, sorted by node and resource. */
export function readinessProblems(view: ClusterView): NodeReadinessProblem[] {
  return listFaults(view, "readiness").flatMap((fault) => readinessOf(view, fault) ?? []);
}

/** Returns undefined if the primitive has been deleted since the test. */
export function readinessOf(view: ClusterView, fault: FaultOf<"readiness">): NodeReadinessProblem | undefined {
  const { node, resource, state, reason, since = 0 } = fault;
  const problem = { state, since: since / 1000, reason, node, resource };
  if (resource === WHOLE_NODE) return { ...problem, service: resource };
  const primitive = view.settings.resourcesById.get(resource);
  if (primitive?.kind !== "primitive") return undefined;
  return { ...problem, service: (primitive.clone ?? primitive.group ?? primitive).id };
}

/** Returns the problem as one line, such as `lb2 cannot take over web: eth1 has no carrier (vip)`. */
export function describeReadinessProblem(
  { input }: ClusterView,
  { node, resource, service, state, reason }: NodeReadinessProblem,
): string {
  if (resource === WHOLE_NODE) return `${node}: ${reason}`;
  if (state === "warning") return `${resource} on ${node}: ${reason}`;
  const name = nameInStatement(input.configuration, service);
  return `${node} cannot take over ${name}: ${reason}${name === resource ? "" : ` (${resource})`}`;
}
