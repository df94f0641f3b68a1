/** This node's replica of the status section. Every write to it is in this file. */

import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import {
  type ClusterStatus,
  NEW_NODE_STATUS,
  type NodeStatus,
  type OneShotRequest,
  type OperationRecord,
} from "../../cib/status.js";
import { applyChanges, type StatusChange } from "../../cib/status-changes.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import { EMPTY_STATUS } from "../context/state.js";
import type { StepContext } from "./state.js";
import { setReplicationState, setSharedState } from "./writer.js";

/**
 * Applies the DC's status changes. A pending record replaces the previous result of the same operation. On this node,
 * that result remains true until the new operation has run, so it is kept in `supersededResults`.
 */
export function applyStatusChanges(context: StepContext, changes: readonly StatusChange[]): void {
  const { status } = context.state;
  const { supersededResults } = context.state.replication;
  const ownRecords = status.nodes[context.self]?.operations ?? {};
  const pendingKeys = changes.flatMap((change) => {
    const isPending =
      change.kind === "operation" && change.node === context.self && change.record.outcome === "pending";
    return isPending && ownRecords[change.key]?.outcome !== "pending" ? [change.key] : [];
  });
  if (pendingKeys.length > 0) {
    const others = Object.entries(supersededResults).filter(([key]) => !pendingKeys.includes(key));
    const replaced = pendingKeys.flatMap((key) => (ownRecords[key] ? [[key, ownRecords[key]] as const] : []));
    setReplicationState(context, { supersededResults: Object.fromEntries([...others, ...replaced]) });
  }
  setSharedState(context, { status: applyChanges(status, changes, context.self) });
}

export function recordOwnResult(context: StepContext, key: string, record: OperationRecord): void {
  const currentRecord = context.state.status.nodes[context.self]?.operations[key];
  if (currentRecord && currentRecord.callId > record.callId) keepSupersededResult(context, key, record);
  else storeOwnResult(context, key, record);
}

/** Keeps a result that a newer pending record hides. It remains true until the newer operation has run. */
function keepSupersededResult(context: StepContext, key: string, record: OperationRecord): void {
  setReplicationState(context, {
    supersededResults: { ...context.state.replication.supersededResults, [key]: record },
  });
}

/** Stores a result directly in the replica, so that the next join report has it even if there is no DC now. */
function storeOwnResult(context: StepContext, key: string, record: OperationRecord): void {
  const { status } = context.state;
  const change = { kind: "operation" as const, node: context.self, key, record };
  setSharedState(context, { status: applyChanges(status, [change], "") });
}

export function setOwnStatus(context: StepContext, nodeStatus: NodeStatus): void {
  const { status } = context.state;
  setSharedState(context, { status: { ...status, nodes: { ...status.nodes, [context.self]: nodeStatus } } });
}

/** Replaces the replica but keeps this node's operation records, which may be newer than its join report. */
export function installSnapshot(context: StepContext, snapshot: ClusterStatus): void {
  const reported = snapshot.nodes[context.self] ?? NEW_NODE_STATUS;
  const operations = context.state.status.nodes[context.self]?.operations ?? {};
  setSharedState(context, {
    status: { ...snapshot, nodes: { ...snapshot.nodes, [context.self]: { ...reported, operations } } },
  });
}

/** Records the last broadcast applied in a quorate view. The next DC uses it to choose the newest replica. */
export function setReplicaPosition(context: StepContext, view: ViewId, sequence: number): void {
  setReplicationState(context, { statusView: view, statusSequence: sequence });
}

/** Forgets the status of a view that had no configuration, and so ran nothing. */
export function clearReplica(context: StepContext): void {
  setSharedState(context, { status: EMPTY_STATUS });
  setReplicationState(context, { statusView: undefined, statusSequence: 0 });
}

/** Adds and removes node entries after a change of the membership configuration. */
export function updateNodeList(context: StepContext, before: MembershipConfig, after: MembershipConfig): void {
  setSharedState(context, { status: withNodeList(context.state.status, before, after) });
}

/**
 * Returns the status adjusted to the node list of `after`. An added node has never run a resource of this cluster, so
 * it starts as `left` and is not fenced.
 */
function withNodeList(status: ClusterStatus, before: MembershipConfig, after: MembershipConfig): ClusterStatus {
  const added = sortedKeys(after.nodes).filter((node) => !before.nodes[node] && !status.nodes[node]);
  const addedEntries = added.map((node) => [node, { ...NEW_NODE_STATUS, state: "left" }] as const);
  const keptEntries = Object.entries(status.nodes).filter(([node]) => after.nodes[node]);
  const oneShotRequests = status.oneShotRequests.filter(
    (request) => !involvesNode(request, (node) => !after.nodes[node]),
  );
  return { ...status, nodes: Object.fromEntries([...keptEntries, ...addedEntries]), oneShotRequests };
}

function involvesNode(request: OneShotRequest, isRemoved: (node: NodeName) => boolean): boolean {
  switch (request.kind) {
    case "fence":
      return isRemoved(request.node);
    case "move":
      return (
        (request.to !== undefined && isRemoved(request.to)) || (request.from !== undefined && isRemoved(request.from))
      );
    case "restart":
      return false;
  }
}
