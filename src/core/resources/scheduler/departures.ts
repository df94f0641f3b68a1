/**
 * When a stopping node may leave. The DC, the prediction and the status share these rules.
 *
 * Never: a node leaves on request while another stopping node is not empty. That node may need its vote, or a fencer.
 */

import { stopPhaseOf, stoppingMembers } from "../../cib/node-stops.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";
import { type ClusterView, type InstanceView, instanceViews } from "./current.js";

/** Returns the stopping members that may leave once the cluster is idle. */
export function findDepartures(status: ClusterStatus, isEmpty: (node: NodeName) => boolean): NodeName[] {
  const stopping = stoppingMembers(status);
  const empty = stopping.filter(isEmpty);
  // A machine that shuts down cannot wait for an administrator.
  return empty.filter((node) => empty.length === stopping.length || stopPhaseOf(status, node) === "signalled");
}

/** Returns the instances that must stop before the node may leave. Unmanaged ones may keep running. */
export function remainingInstances(view: ClusterView, node: NodeName): InstanceView[] {
  return [...activeInstancesOn(view, node), ...awaitingCleanupOn(view, node)].filter(
    ({ managed, blocked }) => managed || blocked,
  );
}

export function activeInstancesOn({ resources }: ClusterView, node: NodeName): InstanceView[] {
  return resources
    .flatMap(instanceViews)
    .filter(({ agent, on }) => agent.class !== "stonith" && on.some((active) => active.node === node));
}

/** Returns the instances that have migrated away from the node, and still need their stop there. */
function awaitingCleanupOn(
  { resources, observation: { instances, nodes } }: ClusterView,
  node: NodeName,
): InstanceView[] {
  const dangling = instances.filter(({ danglingSources }) =>
    danglingSources.some((each) => nodes[each]?.name === node),
  );
  return resources
    .flatMap(instanceViews)
    .filter(({ historyId }) => dangling.some((each) => each.historyId === historyId));
}
