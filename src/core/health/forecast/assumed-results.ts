/** Predictions need the results of checks that have not run yet. */
import { type CheckResults, checkAttributes } from "../../cib/health/check-results.js";
import { NO_CONDITIONS } from "../../cib/health/conditions.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";
import { mapValues } from "../../model/records.js";

/** Returns a copy in which each member also has the results of `assume`, and the attributes that follow from them. */
export function withAssumedResults<Cluster extends { readonly status: ClusterStatus }>(
  cluster: Cluster,
  assume: (known: CheckResults, node: NodeName) => CheckResults,
): Cluster {
  const nodes = mapValues(cluster.status.nodes, (status, node) => {
    if (status.state !== "member") return status;
    const { attributes, conditions = NO_CONDITIONS } = status;
    const results = assume(conditions.checks, node);
    return {
      ...status,
      attributes: { ...attributes, ...checkAttributes(results) },
      conditions: { ...conditions, checks: { ...conditions.checks, ...results } },
    };
  });
  return { ...cluster, status: { ...cluster.status, nodes } };
}
