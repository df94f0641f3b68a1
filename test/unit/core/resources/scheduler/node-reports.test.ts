/** How the scheduler reads a live cluster's status. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import {
  type ClusterStatus,
  NEW_NODE_STATUS,
  type NodeStatus,
  type OperationRecord,
} from "../../../../../src/core/cib/status.js";
import { currentView } from "../../../../../src/core/resources/scheduler/current.js";
import type { ScheduleInput } from "../../../../../src/core/resources/scheduler/input.js";
import { type NodeReport, nodeReports } from "../../../../../src/core/resources/scheduler/node-reports.js";

const NOW = 1_700_000_000_000;

const STARTED: OperationRecord = {
  resource: "vip",
  agent: { class: "ocf", provider: "heartbeat", type: "IPaddr2" },
  operation: "start",
  interval: 0,
  callId: 4,
  outcome: "complete",
  rc: 0,
  expectedRc: 0,
  exitReason: "",
  lastRcChange: NOW - 5500,
  execMs: 20,
  queueMs: 1,
  digest: "",
};

function buildInput(statuses: Readonly<Record<string, Partial<NodeStatus>>>): ScheduleInput {
  const nodes = Object.fromEntries(
    Object.entries(statuses).map(([name, nodeStatus]) => [name, { ...NEW_NODE_STATUS, ...nodeStatus }]),
  );
  const status: ClusterStatus = { nodes, fencing: [], oneShotRequests: [] };
  const nodeIds = Object.fromEntries(Object.keys(statuses).map((name, index) => [name, index + 1]));
  return { configuration: EMPTY_CONFIGURATION, status, nodeIds, quorate: true, now: NOW };
}

function reportOf(nodeStatus: Partial<NodeStatus>): NodeReport | undefined {
  return nodeReports(buildInput({ n1: nodeStatus })).get("n1");
}

const operations = { vip_start_0: STARTED };

test("each membership state maps to a presence and a reason for being unclean", () => {
  const observeNode = (nodeStatus: Partial<NodeStatus>) => {
    const [node] = currentView(buildInput({ n1: nodeStatus })).observation.nodes;
    return [node?.presence, node?.unclean?.kind];
  };
  assert.deepEqual(observeNode({ state: "unseen" }), ["offline", "unseen"]);
  assert.deepEqual(observeNode({ state: "member" }), ["online", undefined]);
  assert.deepEqual(observeNode({ state: "lost" }), ["offline", "lost"]);
  assert.deepEqual(observeNode({ state: "lost", attributes: { shutdown: "1" } }), ["offline", "lost"]);
  assert.deepEqual(observeNode({ state: "lost", awaited: { since: 0, until: NOW } }), ["awaited", undefined]);
  assert.deepEqual(observeNode({ state: "fenced" }), ["offline", undefined]);
  assert.deepEqual(observeNode({ state: "left" }), ["offline", undefined]);
});

test("the history of a node is dropped only if it was fenced", () => {
  assert.equal(reportOf({ state: "member", operations })?.histories.length, 1);
  assert.equal(reportOf({ state: "lost", operations })?.histories.length, 1);
  assert.equal(reportOf({ state: "fenced", operations })?.histories.length, 0);
  assert.equal(reportOf({ state: "left", operations })?.histories.length, 1);
});

test("a record keeps its key, call id and execution status; times are whole seconds", () => {
  const lastFailure = { ...STARTED, outcome: "timed-out", rc: 1 } as const;
  const [history] =
    reportOf({ state: "member", operations: { vip_last_failure_0: lastFailure, ...operations } })?.histories ?? [];
  const converted = history?.operations.map(({ id, callId, status, changedAt }) => [id, callId, status, changedAt]);
  assert.deepEqual(converted, [
    ["vip_last_failure_0", 4, 2, 1_699_999_994],
    ["vip_start_0", 4, 0, 1_699_999_994],
  ]);
});

test("the records of a replaced agent are dropped", () => {
  const failed = { ...STARTED, callId: 2, rc: 5, agent: { ...STARTED.agent, type: "IPadr2" } };
  const [history] =
    reportOf({ state: "member", operations: { vip_last_failure_0: failed, ...operations } })?.histories ?? [];
  assert.deepEqual([history?.agent.type, history?.operations.map(({ id }) => id)], ["IPaddr2", ["vip_start_0"]]);
});
