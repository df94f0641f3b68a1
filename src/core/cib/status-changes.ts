/**
 * Applies changes to the cluster status.
 *
 * Never: a node's record of its own operation is overwritten by an older record from the DC.
 * Never: the result of an earlier call, delayed by a view change, replaces the record of a newer call.
 */

import type { Millis } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import { withEntry } from "../model/records.js";
import type { AddressHolder } from "./addresses/address-holders.js";
import type { Values } from "./configuration.js";
import { NO_CONDITIONS, type NodeConditions } from "./health/conditions.js";
import { applyReload, isReload } from "./operations/reload-digests.js";
import {
  type ClusterStatus,
  type FencingRecord,
  type LeaseStatus,
  NEW_NODE_STATUS,
  type NodeStatus,
  type OneShotRequest,
  type OperationRecord,
  operationKey,
  type QuorumStatus,
} from "./status.js";
import type { TicketStatus } from "./tickets.js";

/** The number of fencing records that are kept. */
export const MAX_FENCING_RECORDS = 100;

/** A retried request is recognised as a duplicate only while its id is among this many recent ones. */
const KEPT_REQUEST_IDS = 100;

/** Applies the changes in order. `self` is the local node, whose own operation records take precedence. */
export function applyChanges(status: ClusterStatus, changes: readonly StatusChange[], self: NodeName): ClusterStatus {
  const copies: Copies = new Set();
  return changes.reduce((before, change) => applyChange(before, change, self, copies), status);
}

/** The tables of records that one call of `applyChanges` has copied. Nobody else has seen them, so it may modify them. */
type Copies = Set<NodeStatus["operations"]>;

function applyChange(status: ClusterStatus, change: StatusChange, self: NodeName, copies: Copies): ClusterStatus {
  switch (change.kind) {
    case "operation":
      return changeNode(status, change.node, (node) => withOperation(node, change, change.node === self, copies));
    case "clear-operations":
      // Nothing can probe a node that has left, so its records are the only evidence of what it left running.
      if (status.nodes[change.node]?.state === "left") return status;
      return changeNode(status, change.node, (node) => ({
        ...node,
        operations: Object.fromEntries(Object.entries(node.operations).filter(([key]) => !change.keys.includes(key))),
      }));
    case "attributes":
      return changeNode(status, change.node, (node) => ({
        ...node,
        attributes: withAttributes(node.attributes, change.set, change.remove),
      }));
    case "conditions":
      return changeNode(status, change.node, (node) => ({ ...node, conditions: change.conditions }));
    case "node":
      return changeNode(status, change.node, () => change.status);
    case "fencing":
      return { ...status, fencing: withFencing(status.fencing, change.record) };
    case "one-shot-requests":
      return { ...status, oneShotRequests: change.oneShotRequests };
    case "request-applied":
      if (change.node === undefined) return withRequestId(status, change.id);
      return changeNode(status, change.node, (node) => withRequestId(node, change.id));
    case "quorum":
      return { ...status, quorum: change.status };
    case "startup-wait": {
      const { startupWaitUntil: _previous, ...rest } = status;
      return change.until === undefined ? rest : { ...rest, startupWaitUntil: change.until };
    }
    case "scheduler": {
      const { schedulerError: _previous, ...rest } = status;
      return change.error === undefined ? rest : { ...rest, schedulerError: change.error };
    }
    case "leases": {
      const { leases: _previous, ...rest } = status;
      return change.status ? { ...rest, leases: change.status } : rest;
    }
    case "address-holders":
      return { ...status, addressHolders: change.holders };
    case "ticket": {
      const { tickets: { [change.name]: _previous, ...others } = {}, ...rest } = status;
      const tickets = change.status ? { ...others, [change.name]: change.status } : others;
      return Object.keys(tickets).length > 0 ? { ...rest, tickets } : rest;
    }
    case "watchdog":
      return changeNode(status, change.node, (node) => ({ ...node, watchdogMs: change.watchdogMs }));
  }
}

function withRequestId<T extends ClusterStatus | NodeStatus>(status: T, id: string): T {
  return { ...status, requestIds: [...(status.requestIds ?? []), id].slice(-KEPT_REQUEST_IDS) };
}

function changeNode(status: ClusterStatus, name: NodeName, change: (node: NodeStatus) => NodeStatus): ClusterStatus {
  return { ...status, nodes: { ...status.nodes, [name]: change(status.nodes[name] ?? NEW_NODE_STATUS) } };
}

function withOperation(
  node: NodeStatus,
  change: Extract<StatusChange, { kind: "operation" }>,
  isLocalNode: boolean,
  copies: Copies,
): NodeStatus {
  const { key, record } = change;
  const existing = node.operations[key];
  const isRegularKey = key === operationKey(record.resource, record.operation, record.interval);
  const isOutdated = existing && (isLocalNode ? existing.callId >= record.callId : existing.callId > record.callId);
  if (isRegularKey && isOutdated) return node;
  const operations = copies.has(node.operations)
    ? Object.assign(node.operations, { [key]: record })
    : withEntry(node.operations, key, record);
  copies.add(operations);
  return { ...node, operations: isRegularKey && isReload(record) ? applyReload(operations, record) : operations };
}

function withAttributes(
  before: NodeStatus["attributes"],
  set: NodeStatus["attributes"],
  remove: readonly string[],
): NodeStatus["attributes"] {
  const removed = new Set(remove);
  const kept = Object.entries(before).filter(([name]) => !removed.has(name));
  return { ...Object.fromEntries(kept), ...set };
}

function withFencing(before: readonly FencingRecord[], record: FencingRecord): readonly FencingRecord[] {
  const others = before.filter((other) => other.id !== record.id);
  const firstLaterIndex = others.findIndex((other) => other.time > record.time);
  const insertIndex = firstLaterIndex < 0 ? others.length : firstLaterIndex;
  return [...others.slice(0, insertIndex), record, ...others.slice(insertIndex)].slice(-MAX_FENCING_RECORDS);
}

/** One change to the status. Changes carry absolute values, so applying one twice is harmless. */
export type StatusChange =
  | { readonly kind: "operation"; readonly node: NodeName; readonly key: string; readonly record: OperationRecord }
  | {
      readonly kind: "clear-operations";
      readonly node: NodeName;
      readonly keys: readonly string[];
      /** An administrator has requested the cleanup or refresh, which waives an owed stop (node/executor/owed-stops.ts). */
      readonly isRequested?: boolean;
    }
  | { readonly kind: "attributes"; readonly node: NodeName; readonly set: Values; readonly remove: readonly string[] }
  | { readonly kind: "conditions"; readonly node: NodeName; readonly conditions: NodeConditions }
  | { readonly kind: "node"; readonly node: NodeName; readonly status: NodeStatus }
  | { readonly kind: "fencing"; readonly record: FencingRecord }
  | { readonly kind: "request-applied"; readonly id: string; readonly node?: NodeName }
  | { readonly kind: "one-shot-requests"; readonly oneShotRequests: readonly OneShotRequest[] }
  | { readonly kind: "quorum"; readonly status: QuorumStatus }
  | { readonly kind: "startup-wait"; readonly until?: number }
  | { readonly kind: "scheduler"; readonly error?: string }
  | { readonly kind: "leases"; readonly status?: LeaseStatus }
  | { readonly kind: "address-holders"; readonly holders: readonly AddressHolder[] }
  | { readonly kind: "ticket"; readonly name: string; readonly status?: TicketStatus }
  | { readonly kind: "watchdog"; readonly node: NodeName; readonly watchdogMs: Millis };

/** Returns the change that replaces some of a node's conditions. An optional one is removed by `undefined`. */
export function conditionsChange(
  status: ClusterStatus,
  node: NodeName,
  changes: Partial<NodeConditions>,
): StatusChange {
  const {
    files,
    installing,
    isExecutorHung,
    slowness,
    lateVoters,
    backends = {},
    retried = {},
    comparisons = {},
    certificates = {},
    probeDoubts = {},
    restarts = {},
    providers = {},
    ...others
  } = { ...(status.nodes[node]?.conditions ?? NO_CONDITIONS), ...changes };
  const conditions = {
    ...others,
    ...(files && { files }),
    ...(isExecutorHung && { isExecutorHung }),
    ...(slowness && { slowness }),
    ...(lateVoters && { lateVoters }),
    ...(installing !== undefined && { installing }),
    ...(Object.keys(backends).length > 0 && { backends }),
    ...(Object.keys(retried).length > 0 && { retried }),
    ...(Object.keys(comparisons).length > 0 && { comparisons }),
    ...(Object.keys(certificates).length > 0 && { certificates }),
    ...(Object.keys(probeDoubts).length > 0 && { probeDoubts }),
    ...(Object.keys(restarts).length > 0 && { restarts }),
    ...(Object.keys(providers).length > 0 && { providers }),
  };
  return { kind: "conditions", node, conditions };
}

/** Returns the changes that remove these attributes and operation records from a node's status. */
export function clearingChanges(node: NodeName, records: RecordsToClear): readonly StatusChange[] {
  const { attributes, operations: keys, isRequested } = records;
  return [
    ...(attributes.length > 0 ? [{ kind: "attributes" as const, node, set: {}, remove: attributes }] : []),
    ...(keys.length > 0
      ? [{ kind: "clear-operations" as const, node, keys, ...(isRequested && { isRequested }) }]
      : []),
  ];
}

/** The attribute names and operation keys to remove from a node's status. */
export interface RecordsToClear {
  readonly attributes: readonly string[];
  readonly operations: readonly string[];
  readonly isRequested?: boolean;
}
