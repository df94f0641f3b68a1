/** An index of the status: for each node, the attributes and the operation histories that still apply. */

import { type AgentName, isSameAgent, primitivesOf } from "../../cib/configuration.js";
import { lockedResources } from "../../cib/shutdown-locks.js";
import { executionStatus, type NodeStatus, type OperationRecord } from "../../cib/status.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { ScheduleInput } from "./input.js";

export interface NodeReport extends Omit<NodeStatus, "operations"> {
  readonly histories: readonly ResourceHistory[];
}

/** The recorded operations of one resource on one node, in any order. */
export interface ResourceHistory {
  /** The instances of an anonymous clone share the id of the primitive. */
  readonly resource: ResourceId;
  readonly agent: AgentName;
  /** When (seconds since the epoch) a clean shutdown locked the resource to this node. */
  readonly shutdownLock?: number;
  readonly operations: readonly OperationHistory[];
}

export interface OperationHistory extends OperationRecord {
  /** The key in `NodeStatus.operations`. */
  readonly id: string;
  /** See `ExecutionStatus`. */
  readonly status: number;
  /** `lastRcChange` in whole seconds, the precision of a CIB and of the failure attributes. 0 if it is unknown. */
  readonly changedAt: number;
}

/**
 * Returns each node's state and resource histories. A node that has never been seen has no entry. The reports of a CIB
 * file are complete and in document order.
 */
export const nodeReports = memoize((input: ScheduleInput): ReadonlyMap<NodeName, NodeReport> => {
  const { nodes, imported } = input.status;
  const reports = new Map<NodeName, NodeReport>();
  for (const name of imported ? Object.keys(nodes) : sortedKeys(nodes)) {
    const { operations, ...node } = nodes[name] as NodeStatus;
    if (node.state === "unseen" && !node.imported) continue;
    const isForgotten = node.state === "fenced" && !imported;
    const histories = isForgotten ? [] : (imported ? historiesInOrder : sortedHistories)(operations);
    // A node that is lost during its shutdown has not shut down cleanly, and holds no locks unless a CIB says so.
    const isLost = node.state === "lost";
    const { shutdown: _, ...withoutShutdown } = node.attributes;
    reports.set(name, {
      ...node,
      attributes: isLost ? withoutShutdown : node.attributes,
      histories: isLost && !imported ? histories : withShutdownLocks(histories, node, input),
    });
  }
  return reports;
});

function historiesInOrder(operations: NodeStatus["operations"], keys = Object.keys(operations)) {
  return groupByResource(keys.map((key) => toHistory(key, operations[key] as OperationRecord)));
}

const sortedHistories = memoize((operations: NodeStatus["operations"]) =>
  historiesInOrder(operations, sortedKeys(operations)),
);

function toHistory(id: string, record: OperationRecord): OperationHistory {
  return { id, status: executionStatus(record), changedAt: Math.floor(record.lastRcChange / 1000), ...record };
}

function groupByResource(records: readonly OperationHistory[]): readonly ResourceHistory[] {
  return [...Map.groupBy(records, ({ resource }) => resource)].map(([resource, all]) => {
    const { agent, callId } = all.reduce((latest, each) => (agentRank(each) > agentRank(latest) ? each : latest));
    // After a change of agent, the records of the previous one are obsolete.
    const operations = all.filter((record) => record.callId > callId || isSameAgent(record.agent, agent));
    return { resource, agent, operations };
  });
}

/**
 * Returns a rank that is highest for the record that names the current agent. The agent in use is that of the latest
 * non-recurring operation.
 */
function agentRank({ interval, callId }: OperationRecord): number {
  return interval > 0 ? -1 : callId;
}

function withShutdownLocks(
  histories: readonly ResourceHistory[],
  { attributes }: Pick<NodeStatus, "attributes">,
  { configuration }: ScheduleInput,
): readonly ResourceHistory[] {
  const locks = lockedResources(attributes);
  if (locks.size === 0) return histories;
  const byResource = new Map(histories.map((history) => [history.resource, history]));
  for (const { id, agent } of configuration.resources.flatMap(primitivesOf)) {
    const shutdownLock = locks.get(id);
    if (shutdownLock !== undefined)
      byResource.set(id, { resource: id, agent, operations: [], ...byResource.get(id), shutdownLock });
  }
  return [...byResource.values()];
}
