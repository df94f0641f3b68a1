import { clusterProperty } from "../cib/option-tables.js";
import type { NodeStatus } from "../cib/status.js";
import type { NodeName } from "../model/names.js";
import { scheduleInput } from "./schedule-input.js";
import { newestRevision, type Turn } from "./turn.js";

type NodeTable = Readonly<Record<NodeName, NodeStatus>>;

export function withDoubts(turn: Turn, nodes: NodeTable): NodeTable {
  const noQuorumPolicy = clusterProperty(newestRevision(turn.state).configuration, "no-quorum-policy");
  const outOfSight = Object.values(nodes).some(({ state }) => state === "lost" || state === "unseen");
  if (noQuorumPolicy !== "ignore" || !outOfSight || scheduleInput(turn).quorate) return nodes;
  return Object.fromEntries(Object.entries(nodes).map(([node, status]) => [node, doubted(status)]));
}

function doubted(status: NodeStatus): NodeStatus {
  return status.state === "fenced" || status.state === "left" ? { ...status, state: "lost" } : status;
}
