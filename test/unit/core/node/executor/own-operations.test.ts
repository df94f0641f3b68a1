/**
 * The operations that a node reports when it joins a view. An operation is undispatched if the previous DC recorded it
 * as pending, but its view ended before the node received it.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { type OperationRecord, operationKey } from "../../../../../src/core/cib/status.js";
import { ownOperations } from "../../../../../src/core/node/executor/operations.js";
import { setExecutorState } from "../../../../../src/core/node/executor/writer.js";
import { beginStep, createNode } from "../../../../../src/core/node/node.js";
import { applyStatusChanges } from "../../../../../src/core/node/replication/status-replica.js";
import { setReplicationState, setSharedState } from "../../../../../src/core/node/replication/writer.js";

const NOW = { mono: 0, wall: 0 };
const SETTINGS = {
  cluster: "web",
  self: "lb1",
  version: "1",
  membership: { nodes: { lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM },
  incarnation: 1,
  tokenMs: 1000,
};
const AGENT = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;
const START_KEY = operationKey("db", "start", 0);

function record(callId: number, outcome: OperationRecord["outcome"]): OperationRecord {
  const result = { rc: 0, expectedRc: 0, exitReason: "", lastRcChange: 0, execMs: 0, queueMs: 0, digest: "" };
  return { resource: "db", agent: AGENT, operation: "start", interval: 0, callId, outcome, ...result };
}

function contextWith(
  recorded: OperationRecord,
  runningCallIds: readonly number[],
  superseded: Record<string, OperationRecord> = {},
) {
  const context = beginStep(createNode(SETTINGS, { epoch: 0, revisions: [] }, NOW).state, NOW);
  const spec = { resource: "db", agent: AGENT, operation: "start", interval: 0, timeoutMs: 20_000, params: {} };
  const calls = Object.fromEntries(
    runningCallIds.map((callId) => [callId, { callId, spec, expectedRc: 0, digest: "", isRepeat: false }]),
  );
  const nodeStatus = {
    state: "member" as const,
    incarnation: 1,
    epoch: 1,
    attributes: {},
    operations: { [START_KEY]: recorded },
  };
  setSharedState(context, {
    status: { ...context.state.status, nodes: { lb1: nodeStatus } },
  });
  setReplicationState(context, { supersededResults: superseded });
  setExecutorState(context, { execution: { calls, active: {}, recurring: {}, repairs: {} } });
  return context;
}

test("a running operation is reported as pending", () => {
  assert.equal(ownOperations(contextWith(record(15, "pending"), [15]))[START_KEY]?.callId, 15);
});

test("an undispatched operation is omitted if there was no earlier call", () => {
  assert.deepEqual(ownOperations(contextWith(record(17, "pending"), [])), {});
});

test("an undispatched operation is replaced by the earlier call that is still running", () => {
  const reported = ownOperations(contextWith(record(17, "pending"), [15, 16]))[START_KEY];
  assert.deepEqual([reported?.callId, reported?.outcome], [16, "pending"]);
});

test("an undispatched operation is replaced by the earlier call that has finished since", () => {
  const reported = ownOperations(contextWith(record(17, "pending"), [], { [START_KEY]: record(15, "complete") }))[
    START_KEY
  ];
  assert.deepEqual([reported?.callId, reported?.outcome], [15, "complete"]);
});

test("an undispatched operation is replaced by the latest finished call, not an older one", () => {
  const context = contextWith(record(15, "complete"), [], { [START_KEY]: record(3, "complete") });
  applyStatusChanges(context, [{ kind: "operation", node: "lb1", key: START_KEY, record: record(17, "pending") }]);
  applyStatusChanges(context, [{ kind: "operation", node: "lb1", key: START_KEY, record: record(18, "pending") }]);
  assert.equal(context.state.status.nodes.lb1?.operations[START_KEY]?.callId, 18);
  assert.equal(ownOperations(context)[START_KEY]?.callId, 15);
});

test("an undispatched start is not replaced by an address repair, which reports no result", () => {
  const context = contextWith(record(17, "pending"), [0]);
  const { execution } = context.state.executor;
  const call = execution.calls[0];
  assert.ok(call);
  const repair = { description: "removed", startedAt: 0 };
  setExecutorState(context, { execution: { ...execution, calls: { 0: { ...call, repair } } } });
  assert.deepEqual(ownOperations(context), {});
});

test("a cleared record is not restored", () => {
  const context = contextWith(record(15, "complete"), [], { [START_KEY]: record(3, "complete") });
  applyStatusChanges(context, [{ kind: "clear-operations", node: "lb1", keys: [START_KEY] }]);
  applyStatusChanges(context, [{ kind: "operation", node: "lb1", key: START_KEY, record: record(17, "pending") }]);
  assert.deepEqual(ownOperations(context), {});
});
