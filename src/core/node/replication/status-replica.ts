/** This node's replica of the status section. Every write to it is in this file. */

import type { MembershipConfig } from "../../cib/membership-config.js";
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
import type { StepContext } from "../context/step-context.js";
import { setReplicationState } from "./writer.js";

/**
 * Applies the DC's status changes. A pending record replaces the previous result of the same operation. On this node,
 * that result remains true until the new operation has run, so it is kept in `supersededResults`.
 */
export function followChanges(context: StepContext, changes: readonly StatusChange[]): void {
  const { status, supersededResults } = context.state;
  const own = status.nodes[context.self]?.operations ?? {};
  const meant = changes.flatMap((change) => {
    const isIntent = change.kind === "operation" && change.node === context.self && change.record.outcome === "pending";
    return isIntent && own[change.key]?.outcome !== "pending" ? [change.key] : [];
  });
  if (meant.length > 0) {
    const others = Object.entries(supersededResults).filter(([key]) => !meant.includes(key));
    const replaced = meant.flatMap((key) => (own[key] ? [[key, own[key]] as const] : []));
    setReplicationState(context, { supersededResults: Object.fromEntries([...others, ...replaced]) });
  }
  setReplicationState(context, { status: applyChanges(status, changes, context.self) });
}

export function recordOwnResult(context: StepContext, key: string, record: OperationRecord): void {
  const known = context.state.status.nodes[context.self]?.operations[key];
  if (known && known.callId > record.callId) overtake(context, key, record);
  else rememberOwn(context, key, record);
}

/** Keeps a result that a newer pending record hides. It remains true until the newer operation has run. */
function overtake(context: StepContext, key: string, record: OperationRecord): void {
  setReplicationState(context, { supersededResults: { ...context.state.supersededResults, [key]: record } });
}

/** Stores a result directly in the replica, so that the next join report has it even if there is no DC now. */
function rememberOwn(context: StepContext, key: string, record: OperationRecord): void {
  const { status } = context.state;
  const change = { kind: "operation" as const, node: context.self, key, record };
  setReplicationState(context, { status: applyChanges(status, [change], "") });
}

export function setOwnStatus(context: StepContext, own: NodeStatus): void {
  const { status } = context.state;
  setReplicationState(context, { status: { ...status, nodes: { ...status.nodes, [context.self]: own } } });
}

/** Replaces the replica but keeps this node's operation records, which may be newer than its join report. */
export function installSnapshot(context: StepContext, snapshot: ClusterStatus): void {
  const reported = snapshot.nodes[context.self] ?? NEW_NODE_STATUS;
  const operations = context.state.status.nodes[context.self]?.operations ?? {};
  setReplicationState(context, {
    status: { ...snapshot, nodes: { ...snapshot.nodes, [context.self]: { ...reported, operations } } },
  });
}

/** Records the last broadcast applied in a quorate view. The next DC uses it to choose the newest replica. */
export function setReplicaPosition(context: StepContext, view: ViewId, sequence: number): void {
  setReplicationState(context, { statusView: view, statusSequence: sequence });
}

/** Adds and removes node entries after a change of the membership configuration. */
export function updateNodeList(context: StepContext, before: MembershipConfig, after: MembershipConfig): void {
  setReplicationState(context, { status: rowsFor(context.state.status, before, after) });
}

/** An added node has never run a resource of this cluster, so it starts as `left` and is not fenced. */
function rowsFor(table: ClusterStatus, before: MembershipConfig, now: MembershipConfig): ClusterStatus {
  const added = sortedKeys(now.nodes).filter((node) => !before.nodes[node] && !table.nodes[node]);
  const rows = added.map((node) => [node, { ...NEW_NODE_STATUS, state: "left" }] as const);
  const known = Object.entries(table.nodes).filter(([node]) => now.nodes[node]);
  const wishes = table.oneShotRequests.filter((wish) => !concerns(wish, (node) => !now.nodes[node]));
  return { ...table, nodes: Object.fromEntries([...known, ...rows]), oneShotRequests: wishes };
}

function concerns(wish: OneShotRequest, removed: (node: NodeName) => boolean): boolean {
  switch (wish.kind) {
    case "fence":
      return removed(wish.node);
    case "move":
      return (wish.to !== undefined && removed(wish.to)) || (wish.from !== undefined && removed(wish.from));
    case "restart":
      return false;
  }
}
