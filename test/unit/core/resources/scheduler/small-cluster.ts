/**
 * Builders for small test clusters, and helpers that format the scheduler's result as short lines.
 *
 * Tests get realistic operation histories from `converged` (run-transitions.ts), which runs transitions until the
 * cluster is idle. They then change one thing and check the next transition.
 */

import {
  type Clone,
  type Configuration,
  type Constraint,
  EMPTY_CONFIGURATION,
  type Group,
  type OperationConfig,
  type Primitive,
  type Values,
} from "../../../../../src/core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import {
  type ClusterStatus,
  NEW_NODE_STATUS,
  type NodeState,
  type NodeStatus,
  type OneShotRequest,
  type OperationRecord,
  operationKey,
} from "../../../../../src/core/cib/status.js";
import { INFINITY, type Score } from "../../../../../src/core/model/score.js";
import type { Action, SummaryLine } from "../../../../../src/core/resources/scheduler/graph.js";
import type { ScheduleInput } from "../../../../../src/core/resources/scheduler/input.js";
import { type Schedule, schedule } from "../../../../../src/core/resources/scheduler/schedule.js";

export const NOW = 1_800_000_000_000;

export function primitive(
  id: string,
  overrides: Partial<Pick<Primitive, "agent" | "meta" | "params" | "operations">> = {},
): Primitive {
  return {
    kind: "primitive",
    id,
    agent: { class: "ocf", provider: "heartbeat", type: "Dummy" },
    params: [],
    meta: [],
    operations: [],
    ...overrides,
  };
}

export function fenceDevice(id = "fence"): Primitive {
  return { ...primitive(id), agent: { class: "stonith", type: "fence_lab" } };
}

export function monitor(interval: number, options: Values = {}): OperationConfig {
  return { name: "monitor", interval, options };
}

export function operation(name: string, options: Values): OperationConfig {
  return { name, interval: 0, options };
}

export function group(id: string, members: readonly Primitive[], meta: Values = {}): Group {
  return { kind: "group", id, members, meta: optionsOf(meta) };
}

export function clone(id: string, child: Primitive | Group, meta: Values = {}): Clone {
  return { kind: "clone", id, child, meta: optionsOf(meta) };
}

export function location(resource: string, node: string, score: Score, until?: string): Constraint {
  return { kind: "location", id: `l-${resource}-${node}`, resource, node, score, until };
}

export function colocation(resource: string, withResource: string, score: Score = INFINITY): Constraint {
  return { kind: "colocation", id: `c-${resource}-${withResource}`, resource, with: withResource, score };
}

export function order(
  first: string,
  then: string,
  overrides: Partial<Omit<Extract<Constraint, { kind: "order" }>, "kind">> = {},
): Constraint {
  return {
    kind: "order",
    id: `o-${first}-${then}`,
    orderKind: "Mandatory",
    first,
    firstAction: "start",
    then,
    thenAction: "start",
    symmetrical: true,
    ...overrides,
  };
}

export function configure(overrides: Partial<Configuration>): Configuration {
  return { ...EMPTY_CONFIGURATION, ...overrides };
}

/** A cluster at one moment. The `with...` functions return modified copies. */
export interface Cluster {
  readonly configuration: Configuration;
  readonly status: ClusterStatus;
  readonly quorate: boolean;
  readonly now: number;
  readonly dc: string;
}

export function cluster(nodes: readonly string[], configuration: Partial<Configuration>): Cluster {
  const member: NodeStatus = { ...NEW_NODE_STATUS, state: "member", incarnation: 1 };
  return {
    configuration: configure(configuration),
    status: { nodes: Object.fromEntries(nodes.map((node) => [node, member])), fencing: [], oneShotRequests: [] },
    quorate: true,
    now: NOW,
    dc: nodes[0] ?? "",
  };
}

export function withConfiguration(before: Cluster, change: Partial<Configuration>): Cluster {
  return { ...before, configuration: { ...before.configuration, ...change } };
}

export function withProperty(before: Cluster, properties: Values): Cluster {
  return withConfiguration(before, {
    properties: optionsOf({ ...effectiveValues(before.configuration.properties), ...properties }),
  });
}

export function withNodeAttribute(before: Cluster, node: string, attributes: Values): Cluster {
  return withConfiguration(before, {
    nodes: { ...before.configuration.nodes, [node]: { attributes: optionsOf(attributes) } },
  });
}

export function withMeta(before: Cluster, id: string, meta: Values): Cluster {
  const resources = before.configuration.resources.map((resource) =>
    resource.id === id ? { ...resource, meta: optionsOf({ ...effectiveValues(resource.meta), ...meta }) } : resource,
  );
  return withConfiguration(before, { resources });
}

export function withNode(before: Cluster, node: string, change: Partial<NodeStatus>): Cluster {
  const status = before.status.nodes[node] ?? NEW_NODE_STATUS;
  const nodes = { ...before.status.nodes, [node]: { ...status, ...change } };
  return { ...before, status: { ...before.status, nodes } };
}

export function withState(before: Cluster, node: string, state: NodeState): Cluster {
  return withNode(before, node, { state });
}

/** Marks the node as lost because its daemon exited. The daemon may still return. */
export function withAwaited(before: Cluster, node: string): Cluster {
  return withNode(before, node, { state: "lost", awaited: { since: before.now - 1000, until: before.now + 2000 } });
}

export function withStatusAttributes(before: Cluster, node: string, attributes: Values): Cluster {
  return withNode(before, node, { attributes: { ...before.status.nodes[node]?.attributes, ...attributes } });
}

export function withRequest(before: Cluster, request: OneShotRequest): Cluster {
  return { ...before, status: { ...before.status, oneShotRequests: [...before.status.oneShotRequests, request] } };
}

/** Records an operation as the latest on its node. */
export function withOperation(
  before: Cluster,
  node: string,
  resource: string,
  name: string,
  overrides: Partial<OperationRecord> = {},
): Cluster {
  const operations = before.status.nodes[node]?.operations ?? {};
  const callId = Math.max(0, ...Object.values(operations).map((record) => record.callId)) + 1;
  const record: OperationRecord = {
    resource,
    agent: { class: "ocf", provider: "heartbeat", type: "Dummy" },
    operation: name,
    interval: 0,
    callId,
    outcome: "complete",
    rc: 0,
    expectedRc: 0,
    exitReason: "",
    lastRcChange: before.now,
    execMs: 0,
    queueMs: 0,
    digest: "",
    ...overrides,
  };
  const key = operationKey(record.resource, record.operation, record.interval);
  return withNode(before, node, { operations: { ...operations, [key]: record } });
}

export function toSnapshot({ configuration, status, quorate, now, dc }: Cluster): ScheduleInput {
  const nodeIds = Object.fromEntries(Object.keys(status.nodes).map((node, index) => [node, index + 1]));
  return { configuration, status, nodeIds, quorate, dc, now };
}

export function scheduleFor(before: Cluster): Schedule {
  const result = schedule(toSnapshot(before));
  if (result.error) throw new Error(result.error);
  return result;
}

/** `move vip lb1 -> lb2`, `stop api:0 lb1`, `fence lb1`. */
export function summary(result: Schedule): string[] {
  return result.summary.map(summaryLine);
}

function summaryLine({ change, subject, from, to }: SummaryLine): string {
  if (change === "fence") return `fence ${subject}`;
  const nodes = from !== undefined && to !== undefined && from !== to ? `${from} -> ${to}` : (to ?? from);
  return `${change} ${subject} ${nodes}`;
}

/** `start vip on lb2`, `monitor_10000 vip on lb2`, `fence lb1`, or the label of a pseudo-action. */
export function actionName(action: Action): string {
  switch (action.kind) {
    case "resource": {
      const name = action.interval > 0 ? `${action.operation}_${action.interval}` : action.operation;
      return `${name} ${action.instance} on ${action.node}`;
    }
    case "pseudo":
      return action.task;
    case "clear":
      return `clear ${action.scope} of ${action.resource} on ${action.node}`;
    case "fence":
      return `fence ${action.node}`;
  }
}

export function actionNames(result: Schedule): string[] {
  return result.graph.actions.map(actionName);
}

/** Whether the graph makes `then` wait for `first`, directly or not. Both must be in it. */
export function waitsFor(result: Schedule, then: string, first: string): boolean {
  const byId = new Map(result.graph.actions.map((action) => [action.id, action]));
  const find = (name: string) => {
    const action = result.graph.actions.find((other) => actionName(other) === name);
    if (!action) throw new Error(`no action "${name}" among: ${actionNames(result).join(", ")}`);
    return action;
  };
  const firstId = find(first).id;
  const seen = new Set<number>();
  const unvisited = [...find(then).after];
  for (let id = unvisited.pop(); id !== undefined; id = unvisited.pop()) {
    if (id === firstId) return true;
    if (seen.has(id)) continue;
    seen.add(id);
    unvisited.push(...(byId.get(id)?.after ?? []));
  }
  return false;
}
