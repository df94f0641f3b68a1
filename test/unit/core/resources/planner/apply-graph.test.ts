import assert from "node:assert/strict";
import { test } from "node:test";
import { publicText } from "../../../../../src/core/model/public-text.js";
import { applyGraph } from "../../../../../src/core/resources/planner/apply-graph.js";
import type { Action, ResourceAction } from "../../../../../src/core/resources/scheduler/graph.js";
import type { ScheduleInput } from "../../../../../src/core/resources/scheduler/input.js";
import { nodeReports } from "../../../../../src/core/resources/scheduler/node-reports.js";
import { cluster, primitive, toSnapshot, withRequest, withStatusAttributes } from "../scheduler/small-cluster.js";

const CLUSTER = cluster(["n1"], {});
const EMPTY_INPUT = toSnapshot(CLUSTER);

function action(id: number, operation: string, overrides: Partial<ResourceAction> = {}): ResourceAction {
  const target = { node: "n1", instance: "a", resource: "a", agent: primitive("a").agent };
  const options = { interval: 0, timeoutMs: 1000, expectedRc: 0, params: {}, digest: "old" };
  return { kind: "resource", id, after: [], operation, ...target, ...options, ...overrides };
}

function operationRecords(input: ScheduleInput) {
  return [...nodeReports(input).values()].flatMap(({ histories }) => histories.flatMap(({ operations }) => operations));
}

function ids<Id>(items: readonly { readonly id: Id }[]): Id[] {
  return items.map(({ id }) => id);
}

test("actions run after their prerequisites, in the order that the caller picks", () => {
  const actions = [action(1, "promote", { after: [2] }), action(2, "start"), action(3, "start", { resource: "b" })];
  assert.deepEqual(ids(applyGraph(EMPTY_INPUT, { actions }).executed), [2, 3, 1]);
  assert.deepEqual(ids(applyGraph(EMPTY_INPUT, { actions }, { pick: (count) => count - 1 }).executed), [3, 2, 1]);
  assert.deepEqual(operationRecords(EMPTY_INPUT), []);
});

test("a failure is counted and aborts everything but urgent actions", () => {
  const actions = [action(1, "start"), action(2, "start", { resource: "b" }), action(3, "notify", { urgent: true })];
  const applied = applyGraph(EMPTY_INPUT, { actions }, { execute: () => 1 });
  assert.deepEqual(ids(applied.executed), [1, 3]);
  assert.equal(applied.abortedBy?.action.id, 1);
  assert.deepEqual(ids(operationRecords(applied.input)), ["a_last_failure_0", "a_start_0"]);
  assert.equal(applied.input.status.nodes.n1?.attributes["fail-count-a#start_0"], "INFINITY");
});

test("a probe that finds the resource running aborts the transition but is not a failure", () => {
  const actions = [action(1, "monitor", { expectedRc: 7 }), action(2, "start", { after: [1] })];
  const applied = applyGraph(EMPTY_INPUT, { actions }, { execute: () => 0 });
  assert.deepEqual(ids(operationRecords(applied.input)), ["a_monitor_0"]);
  assert.deepEqual(applied.input.status.nodes.n1?.attributes, {});
});

test("cancel removes the record of one monitor, and a role change removes all monitor records", () => {
  const monitors = [action(1, "monitor", { interval: 5 }), action(2, "monitor", { interval: 6 })];
  const after = (last: Action) =>
    ids(operationRecords(applyGraph(EMPTY_INPUT, { actions: [...monitors, last] }).input));
  assert.deepEqual(after(action(3, "cancel", { interval: 5 })), ["a_monitor_6"]);
  assert.deepEqual(after(action(3, "promote")), ["a_promote_0"]);
});

test("a reload updates the digest of the start", () => {
  const actions = [action(1, "start"), action(2, "reload-agent", { digest: "new" })];
  assert.equal(operationRecords(applyGraph(EMPTY_INPUT, { actions }).input)[0]?.digest, "new");
});

test("fencing clears the node's history and fulfils the request to fence it", () => {
  const requested = toSnapshot(withRequest(CLUSTER, { kind: "fence", node: "n1" }));
  const fence: Action = { kind: "fence", id: 2, after: [], node: "n1", action: "off", reason: publicText`` };
  const after = applyGraph(requested, { actions: [action(1, "start"), fence] }).input;
  assert.deepEqual(
    [operationRecords(after), after.status.oneShotRequests, after.status.nodes.n1?.state],
    [[], [], "fenced"],
  );
});

test("clearing the failures of a unique clone instance keeps those of the others", () => {
  const otherFailCount = { "fail-count-a:11#start_0": "1" };
  const failed = toSnapshot(withStatusAttributes(CLUSTER, "n1", { "fail-count-a:1#start_0": "1", ...otherFailCount }));
  const clear: Action = { kind: "clear", id: 1, after: [], node: "n1", resource: "a:1", scope: "failures" };
  assert.deepEqual(applyGraph(failed, { actions: [clear] }).input.status.nodes.n1?.attributes, otherFailCount);
});
