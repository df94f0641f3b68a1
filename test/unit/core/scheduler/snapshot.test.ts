/** Conversion of a live cluster's status to the scheduler's input. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import {
  type ClusterStatus,
  NEW_NODE_STATUS,
  type NodeStatus,
  type OperationRecord,
} from "../../../../src/core/cib/status.js";
import { inputView } from "../../../../src/core/scheduler/current.js";
import type { NodeStateInput, ScheduleInput } from "../../../../src/core/scheduler/input.js";
import { snapshotToInput } from "../../../../src/core/scheduler/snapshot.js";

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
  return snapshotToInput({ configuration: EMPTY_CONFIGURATION, status, nodeIds, quorate: true, now: NOW });
}

function convertNodeStatus(nodeStatus: Partial<NodeStatus>): NodeStateInput | undefined {
  return buildInput({ n1: nodeStatus }).states[0];
}

const operations = { vip_start_0: STARTED };

test("each membership state maps to a presence and a reason for being unclean", () => {
  const observeNode = (nodeStatus: Partial<NodeStatus>) => {
    const [node] = inputView(buildInput({ n1: nodeStatus })).observation.nodes;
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

test("the history of a node that was fenced or has left is dropped", () => {
  assert.equal(convertNodeStatus({ state: "member", operations })?.histories.length, 1);
  assert.equal(convertNodeStatus({ state: "lost", operations })?.histories.length, 1);
  assert.equal(convertNodeStatus({ state: "fenced", operations })?.histories.length, 0);
  assert.equal(convertNodeStatus({ state: "left", operations })?.histories.length, 0);
});

test("a record keeps its key, call id and execution status; times are whole seconds", () => {
  const lastFailure = { ...STARTED, outcome: "timed-out", rc: 1 } as const;
  const [history] =
    convertNodeStatus({ state: "member", operations: { vip_last_failure_0: lastFailure, ...operations } })?.histories ??
    [];
  const converted = history?.operations.map(({ id, key, callId, status, lastRcChange }) => [
    id,
    key,
    callId,
    status,
    lastRcChange,
  ]);
  assert.deepEqual(converted, [
    ["vip_last_failure_0", "vip_start_0", 4, 2, 1_699_999_994],
    ["vip_start_0", "vip_start_0", 4, 0, 1_699_999_994],
  ]);
});

test("the records of a replaced agent are dropped", () => {
  const failed = { ...STARTED, callId: 2, rc: 5, agent: { ...STARTED.agent, type: "IPadr2" } };
  const [history] =
    convertNodeStatus({ state: "member", operations: { vip_last_failure_0: failed, ...operations } })?.histories ?? [];
  assert.deepEqual([history?.agent.type, history?.operations.map(({ id }) => id)], ["IPaddr2", ["vip_start_0"]]);
});
