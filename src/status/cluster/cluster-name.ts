import { clusterProperty } from "../../core/cib/options/registry.js";
import type { ClusterState } from "../../core/protocol/client-api.js";

/**
 * Returns the name shown to users: the `cluster-name` property, or the name in quorate.yaml if the property is not set.
 */
export function clusterName({ revision, cluster }: Pick<ClusterState, "revision" | "cluster">): string {
  return clusterProperty(revision.configuration, "cluster-name") || cluster;
}
