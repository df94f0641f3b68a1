/** Presents a CIB document as the state that a daemon would report, so that commands need not know the difference. */
import { hostname } from "node:os";
import { DEFAULT_QUORUM } from "../../../core/cib/membership-config.js";
import { plainProperties } from "../../../core/cib/options/plain-values.js";
import { NEW_NODE_STATUS, type NodeState, type NodeStatus, type OperationRecord } from "../../../core/cib/status.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import {
  ExecutionStatus,
  type NodeStateInput,
  type OperationHistory,
  onlineNodeState,
  type ResourceHistory,
} from "../../../core/scheduler/input.js";
import { type CibDocument, EMPTY_DOCUMENT, toSchedulerInput } from "../../../formats/cib-xml/reader.js";
import { defined } from "../../../formats/common/defined.js";
import { versionOf, withoutEmptyNodes } from "./conversion.js";

export function documentState(document: CibDocument): ClusterState {
  const { attributes, configuration, nodes, states, quorate, dc } = document;
  const { tickets, haveWatchdog, hadQuorum = false } = toSchedulerInput(document, 0);
  const statusOf = (node: string) => nodeStatus(states.find(({ name }) => name === node));
  const statuses = Object.fromEntries(nodes.map(({ name }) => [name, statusOf(name)]));
  const members = sortedKeys(statuses).filter((name) => statuses[name]?.state === "member");
  const properties = plainProperties(configuration);
  return {
    cluster: properties["cluster-name"] ?? "",
    self: nodes.find(({ name }) => name === hostname().split(".")[0])?.name ?? hostname(),
    version: properties["dc-version"] ?? "unknown",
    membership: {
      // Heartbeat clusters used UUIDs as node ids.
      nodes: Object.fromEntries(
        nodes.map(({ name, id }, index) => [name, { id: Number(id) || index + 1, addresses: [], votes: 1 }]),
      ),
      quorum: DEFAULT_QUORUM,
    },
    view: {
      id: { epoch: 0, node: dc ?? "", incarnation: 0 },
      members: members.map((node) => ({ node, incarnation: 0 })),
    },
    ...defined({ dc }),
    quorate,
    quorumNote: "according to the CIB",
    revision: {
      version: versionOf(attributes),
      author: attributes["update-user"] ?? "unknown",
      time: Date.parse(attributes["cib-last-written"] ?? "") || 0,
      comment: "",
      configuration: withoutEmptyNodes(configuration),
    },
    status: { nodes: statuses, fencing: [], oneShotRequests: [], ...(Object.keys(tickets).length > 0 && { tickets }) },
    recorded: { nodes, states, tickets, haveWatchdog, hadQuorum },
    activity: "",
    links: [],
    stalls: [],
    peers: [],
  };
}

/** A cluster with an empty configuration, in which these nodes are online. */
export function idleState(names: readonly NodeName[]): ClusterState {
  const nodes = names.map((name, index) => ({ name, id: String(index + 1) }));
  return documentState({ ...EMPTY_DOCUMENT, nodes, states: nodes.map(onlineNodeState), quorate: true });
}

function nodeStatus(recorded: NodeStateInput | undefined): NodeStatus {
  if (!recorded) return NEW_NODE_STATUS;
  const operations = recorded.histories.flatMap((history) =>
    history.operations.map((operation) => {
      const key = operation.id.endsWith("_last_failure_0") ? operation.id : operation.key;
      return [key, operationRecord(history, operation)];
    }),
  );
  const { attributes } = recorded;
  return { ...NEW_NODE_STATUS, state: nodeState(recorded), attributes, operations: Object.fromEntries(operations) };
}

function nodeState({ inCluster, peerOnline, expected }: NodeStateInput): NodeState {
  if (inCluster && peerOnline) return "member";
  return expected === "member" ? "lost" : "left";
}

const OUTCOME_BY_STATUS: Readonly<Record<number, OperationRecord["outcome"]>> = {
  [ExecutionStatus.pending]: "pending",
  [ExecutionStatus.done]: "complete",
  [ExecutionStatus.cancelled]: "complete",
  [ExecutionStatus.timedOut]: "timed-out",
};

function operationRecord({ resource, agent }: ResourceHistory, history: OperationHistory): OperationRecord {
  const { operation, interval, callId, rc, exitReason } = history;
  const { expectedRc = 0, lastRcChange = 0, execMs = 0, queueMs = 0, digest = "" } = history;
  const outcome = OUTCOME_BY_STATUS[history.status] ?? "not-run";
  const result = { outcome, rc, expectedRc, exitReason, lastRcChange: lastRcChange * 1000, execMs, queueMs };
  return { resource, agent, operation, interval, callId, digest, ...result };
}
