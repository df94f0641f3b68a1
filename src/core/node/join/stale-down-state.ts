/**
 * Distrusts the node states `fenced` and `left` where the node may have returned unnoticed.
 *
 * These states describe a past moment. In a quorate partition they remain true, because a returning node would join
 * that partition. There are two exceptions. The node is then treated as lost, and is fenced before any resource that it
 * could be running is started.
 *
 * - An inquorate partition with `no-quorum-policy: ignore` has lost contact with other nodes, which may have readmitted
 *   the node since.
 * - With two_node, the returning node is quorate alone once it has installed a view with its peer, even if the network
 *   splits before the peer has its report.
 *
 * Never: a partition that has lost no node distrusts these states, so a clean shutdown alone does not lead to fencing.
 */
import { clusterProperty } from "../../cib/options/registry.js";
import type { NodeStatus } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";
import { newestRevision } from "../context/queries.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import type { StepContext } from "./state.js";

type NodeStatuses = Readonly<Record<NodeName, NodeStatus>>;

export function distrustStaleDownStates(context: StepContext, nodes: NodeStatuses): NodeStatuses {
  return distrustWithoutQuorum(context, distrustReturnedPeer(context, nodes));
}

function distrustReturnedPeer({ state }: StepContext, nodes: NodeStatuses): NodeStatuses {
  if (!state.membershipConfig.quorum.twoNode) return nodes;
  const entries = Object.entries(nodes).map(([node, status]) => {
    const incarnation = state.membership.admitted[node] ?? 0;
    const lost = incarnation > status.incarnation ? markLostIfDown(status) : status;
    // With the new incarnation, the status counts again once that daemon has been fenced.
    return [node, lost === status ? status : { ...lost, incarnation }];
  });
  return Object.fromEntries(entries);
}

function distrustWithoutQuorum(context: StepContext, nodes: NodeStatuses): NodeStatuses {
  const noQuorumPolicy = clusterProperty(newestRevision(context.state).configuration, "no-quorum-policy");
  const hasUnreachableNodes = Object.values(nodes).some(({ state }) => state === "lost" || state === "unseen");
  if (noQuorumPolicy !== "ignore" || !hasUnreachableNodes || currentSchedulerInput(context).quorate) return nodes;
  return Object.fromEntries(Object.entries(nodes).map(([node, status]) => [node, markLostIfDown(status)]));
}

function markLostIfDown(status: NodeStatus): NodeStatus {
  return status.state === "fenced" || status.state === "left" ? { ...status, state: "lost" } : status;
}
