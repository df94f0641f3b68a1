import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import type { ClusterStatus, NodeStatus, OperationRecord } from "../../../../src/core/cib/status.js";
import { applyChanges } from "../../../../src/core/cib/status-changes.js";
import { failureChanges } from "../../../../src/core/node/controller/action-results.js";

function record(changes: Partial<OperationRecord> = {}): OperationRecord {
  return {
    resource: "vip",
    agent: { class: "ocf", provider: "quorate", type: "vip" },
    operation: "monitor",
    interval: 1000,
    callId: 5,
    outcome: "complete",
    rc: 0,
    expectedRc: 0,
    exitReason: "",
    lastRcChange: 90_500,
    execMs: 1,
    queueMs: 0,
    digest: "d",
    ...changes,
  };
}

function clusterStatus(node: Partial<NodeStatus> = {}): ClusterStatus {
  const status: NodeStatus = { state: "member", incarnation: 1, epoch: 1, attributes: {}, operations: {}, ...node };
  return { nodes: { a: status }, fencing: [], oneShotRequests: [] };
}

const KEY = "vip_monitor_1000";

test("status: an older record from the DC does not overwrite a node's own record", () => {
  const before = clusterStatus({ operations: { [KEY]: record({ rc: 7 }) } });
  const changeFromDc = { kind: "operation" as const, node: "a", key: KEY, record: record({ rc: 0 }) };
  assert.equal(applyChanges(before, [changeFromDc], "a").nodes.a?.operations[KEY]?.rc, 7);
  assert.equal(applyChanges(before, [changeFromDc], "b").nodes.a?.operations[KEY]?.rc, 0);
  const newerChange = { ...changeFromDc, record: record({ rc: 0, callId: 6 }) };
  assert.equal(applyChanges(before, [newerChange], "a").nodes.a?.operations[KEY]?.rc, 0);
});

test("status: a late result does not replace the pending record of a newer call", () => {
  const before = clusterStatus({ operations: { [KEY]: record({ outcome: "pending", callId: 6 }) } });
  const lateResult = { kind: "operation" as const, node: "a", key: KEY, record: record({ callId: 5 }) };
  assert.equal(applyChanges(before, [lateResult], "b").nodes.a?.operations[KEY]?.outcome, "pending");
  const currentResult = { ...lateResult, record: record({ callId: 6 }) };
  assert.equal(applyChanges(before, [currentResult], "b").nodes.a?.operations[KEY]?.outcome, "complete");
});

test("status: changes are idempotent", () => {
  const changes = [
    { kind: "attributes" as const, node: "a", set: { x: "1" }, remove: ["y"] },
    { kind: "operation" as const, node: "a", key: KEY, record: record() },
    { kind: "clear-operations" as const, node: "a", keys: ["other"] },
    { kind: "one-shot-requests" as const, oneShotRequests: [] },
  ];
  const appliedOnce = applyChanges(clusterStatus({ attributes: { y: "2" } }), changes, "b");
  assert.deepEqual(applyChanges(appliedOnce, changes, "b"), appliedOnce);
  assert.deepEqual(appliedOnce.nodes.a?.attributes, { x: "1" });
});

const FAILURES: readonly {
  why: string;
  record: Partial<OperationRecord>;
  options?: Record<string, string>;
  count?: string;
}[] = [
  { why: "a monitor that finds the resource stopped counts as one failure", record: { rc: 7 }, count: "1" },
  { why: "a timeout counts as one failure", record: { outcome: "timed-out", rc: 1 }, count: "1" },
  { why: "a success is not counted", record: {} },
  { why: "degraded is a success", record: { rc: 190 } },
  { why: "a failed probe is not counted", record: { interval: 0, rc: 1, expectedRc: 7 } },
  { why: "a failed start is fatal", record: { operation: "start", interval: 0, rc: 1 }, count: "INFINITY" },
  {
    why: "a failed start counts as one failure if start-failure-is-fatal is off",
    record: { operation: "start", interval: 0, rc: 1 },
    options: { "start-failure-is-fatal": "false" },
    count: "1",
  },
  { why: "a failed stop is fatal", record: { operation: "stop", interval: 0, rc: 1 }, count: "INFINITY" },
];

for (const { why: title, record: changes, options = {}, count } of FAILURES) {
  test(`fail counts: ${title}`, () => {
    const result = record(changes);
    const statusChanges = failureChanges(
      { ...EMPTY_CONFIGURATION, properties: optionsOf(options) },
      "a",
      clusterStatus().nodes.a,
      result,
      0,
      120_000,
    );
    const attributes = statusChanges.flatMap((change) => (change.kind === "attributes" ? [change.set] : []));
    const suffix = `vip#${result.operation}_${result.interval}`;
    const expected =
      count === undefined ? [] : [{ [`fail-count-${suffix}`]: count, [`last-failure-${suffix}`]: "120" }];
    assert.deepEqual(attributes, expected);
  });
}

test("fail counts: failures accumulate", () => {
  const status = clusterStatus({ attributes: { "fail-count-vip#monitor_1000": "2" } }).nodes.a;
  const [change] = failureChanges(EMPTY_CONFIGURATION, "a", status, record({ rc: 7 }), 0, 120_000);
  assert.equal(change?.kind === "attributes" && change.set["fail-count-vip#monitor_1000"], "3");
});

test("fail counts: with a failure-timeout, only unexpired failures accumulate", () => {
  let attributes = {};
  const counts = [100, 160, 199, 201, 261].map((seconds) => {
    const status = clusterStatus({ attributes }).nodes.a;
    const [change] = failureChanges(EMPTY_CONFIGURATION, "a", status, record({ rc: 7 }), 100_000, seconds * 1000);
    attributes = change?.kind === "attributes" ? { ...attributes, ...change.set } : attributes;
    return attributes["fail-count-vip#monitor_1000" as keyof typeof attributes];
  });
  assert.deepEqual(counts, ["1", "2", "3", "3", "3"]);
});

test("fail counts: a manually set count is kept despite a failure-timeout", () => {
  const status = clusterStatus({ attributes: { "fail-count-vip#monitor_1000": "2" } }).nodes.a;
  const [change] = failureChanges(EMPTY_CONFIGURATION, "a", status, record({ rc: 7 }), 100_000, 120_000);
  assert.equal(change?.kind === "attributes" && change.set["fail-count-vip#monitor_1000"], "3");
});
