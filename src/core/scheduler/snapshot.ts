/** Converts a snapshot of a live cluster, with its status (cib/status.ts), to the scheduler's input. */

import { type Configuration, isSameAgent, primitivesOf } from "../cib/configuration.js";
import type { MembershipConfig } from "../cib/membership-config.js";
import { usesWatchdogFencing } from "../cib/options/registry.js";
import { lockedResources } from "../cib/shutdown-locks.js";
import {
  type ClusterStatus,
  type NodeState,
  type NodeStatus,
  type OperationRecord,
  operationKey,
} from "../cib/status.js";
import { schedulingState } from "../cib/tickets.js";
import { parseBoolean } from "../model/boolean.js";
import { type NodeName, type ResourceId, sortedKeys } from "../model/names.js";
import { OcfRc } from "../model/ocf.js";
import { mapValues } from "../model/records.js";
import {
  ExecutionStatus,
  type LeaseExpiry,
  type NodeStateInput,
  type OperationHistory,
  type RecordedStatus,
  type ResourceHistory,
  type ScheduleInput,
} from "./input.js";

/** The state of a live cluster at one moment. The DC saves it as JSON, so the field names are a stored format. */
export interface ClusterSnapshot {
  readonly configuration: Configuration;
  readonly status: ClusterStatus;
  /** Takes the place of `status` if the cluster was read from a CIB file. Never stored. */
  readonly recorded?: RecordedStatus;
  /** All nodes of the cluster with their numeric ids. */
  readonly nodeIds: Readonly<Record<NodeName, number>>;
  readonly quorate: boolean;
  readonly leases?: LeaseExpiry;
  readonly twoNode?: boolean;
  /** Not needed for a view of the current state. */
  readonly dc?: NodeName;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/**
 * The state of the leases as the DC reports it. Leases are unusable with `two_node`, where both partitions can have
 * quorum.
 */
export function leaseInput(
  { leases }: ClusterStatus,
  { quorum }: MembershipConfig,
): Pick<ClusterSnapshot, "leases" | "twoNode"> {
  if (quorum.twoNode) return { twoNode: true };
  return { leases: leases ? (leases.expired ? "over" : "running") : "none" };
}

export function snapshotToInput({
  configuration,
  status,
  recorded,
  nodeIds,
  quorate,
  leases,
  twoNode,
  dc,
  now,
}: ClusterSnapshot): ScheduleInput {
  const names = sortedKeys({ ...nodeIds, ...status.nodes });
  return {
    configuration,
    nodes: names.map((name) => ({ name, id: String(nodeIds[name] ?? name) })),
    states: names.flatMap((name) => {
      const node = status.nodes[name];
      if (!node || node.state === "unseen") return [];
      const state = toNodeState(name, String(nodeIds[name] ?? name), node);
      return [{ ...state, histories: withShutdownLocks(state.histories, node, configuration) }];
    }),
    tickets: mapValues(status.tickets ?? {}, schedulingState),
    oneShotRequests: status.oneShotRequests,
    quorate,
    ...(dc === undefined ? {} : { dc }),
    haveWatchdog: hasWatchdog(configuration),
    globalCallIds: true,
    ...(leases ? { leases } : {}),
    ...(twoNode ? { twoNode } : {}),
    ...(recorded && { ...recorded, globalCallIds: false }),
    now,
  };
}

/** Setting `stonith-watchdog-timeout` enables watchdog fencing. Imported configurations may have `have-watchdog`. */
function hasWatchdog(configuration: Configuration): boolean {
  return usesWatchdogFencing(configuration) || (parseBoolean(configuration.properties["have-watchdog"] ?? "") ?? false);
}

type MembershipFields = Pick<NodeStateInput, "inCluster" | "peerOnline" | "join" | "expected">;

const MEMBERSHIP_FIELDS: Readonly<Record<Exclude<NodeState, "unseen">, MembershipFields>> = {
  member: { inCluster: true, peerOnline: true, join: "member", expected: "member" },
  lost: { inCluster: false, peerOnline: false, join: "down", expected: "member" },
  fenced: { inCluster: false, peerOnline: false, join: "down", expected: "down" },
  left: { inCluster: false, peerOnline: false, join: "down", expected: "down" },
};

function toNodeState(name: NodeName, id: string, nodeStatus: NodeStatus): NodeStateInput {
  const { state, awaited, wasQuorate, attributes } = nodeStatus;
  // A node that is lost during its shutdown has not shut down cleanly.
  const { shutdown: _shutdown, ...withoutShutdown } = attributes;
  const isDown = state === "fenced" || state === "left";
  return {
    name,
    id,
    ...MEMBERSHIP_FIELDS[state === "unseen" ? "left" : state],
    ...(awaited && state === "lost" ? { awaited: true } : {}),
    hadQuorum: wasQuorate ?? false,
    attributes: state === "lost" ? withoutShutdown : attributes,
    histories: isDown ? [] : toHistories(name, nodeStatus),
  };
}

/** A node that was lost before it completed its shutdown holds no locks. */
function withShutdownLocks(
  histories: readonly ResourceHistory[],
  { state, attributes }: NodeStatus,
  { resources }: Configuration,
): readonly ResourceHistory[] {
  const locks = lockedResources(attributes);
  if (locks.size === 0 || state === "lost") return histories;
  const byResource = new Map(histories.map((history) => [history.resource, history]));
  for (const { id, agent } of resources.flatMap(primitivesOf)) {
    const shutdownLock = locks.get(id);
    if (shutdownLock !== undefined)
      byResource.set(id, { resource: id, agent, operations: [], ...byResource.get(id), shutdownLock });
  }
  return [...byResource.values()];
}

function toHistories(node: NodeName, { operations }: NodeStatus): readonly ResourceHistory[] {
  const records = new Map<ResourceId, [string, OperationRecord][]>();
  for (const key of sortedKeys(operations)) {
    const record = operations[key];
    if (!record) continue;
    const existing = records.get(record.resource);
    if (existing) existing.push([key, record]);
    else records.set(record.resource, [[key, record]]);
  }
  return [...records].map(([resource, entries]) => {
    const { agent, callId } = entries.reduce((latest, entry) =>
      agentRank(entry) > agentRank(latest) ? entry : latest,
    )[1];
    // After a change of agent, the records of the previous one are obsolete.
    const current = entries.filter(([, record]) => record.callId > callId || isSameAgent(record.agent, agent));
    return { resource, agent, operations: current.map(([id, record]) => toOperationHistory(node, id, record)) };
  });
}

/** The agent in use is that of the latest non-recurring operation. */
function agentRank([, { interval, callId }]: [string, OperationRecord]): number {
  return interval > 0 ? -1 : callId;
}

const STATUS_BY_OUTCOME: Readonly<Record<OperationRecord["outcome"], number>> = {
  pending: ExecutionStatus.pending,
  complete: ExecutionStatus.done,
  "timed-out": ExecutionStatus.timedOut,
  "not-run": ExecutionStatus.error,
};

/** The record's execution status (see `ExecutionStatus`). */
export function executionStatus({ outcome, rc }: OperationRecord): number {
  return outcome === "not-run" && rc === OcfRc.notInstalled ? ExecutionStatus.notInstalled : STATUS_BY_OUTCOME[outcome];
}

function toOperationHistory(onNode: NodeName, id: string, record: OperationRecord): OperationHistory {
  const { resource, operation, interval, callId, exitReason, execMs, queueMs, digest } = record;
  const { restartDigest, restartNames, migrateSource, migrateTarget } = record;
  return {
    id,
    key: operationKey(resource, operation, interval),
    operation,
    interval,
    callId,
    rc: record.rc,
    status: executionStatus(record),
    expectedRc: record.expectedRc,
    exitReason,
    lastRcChange: Math.floor(record.lastRcChange / 1000),
    execMs,
    queueMs,
    ...(digest === "" ? {} : { digest }),
    ...(restartDigest !== undefined && restartNames ? { restartDigest, restartNames } : {}),
    ...(migrateSource === undefined ? {} : { migrateSource }),
    ...(migrateTarget === undefined ? {} : { migrateTarget }),
    ...(record.notReady && { notReady: true }),
    onNode,
  };
}
