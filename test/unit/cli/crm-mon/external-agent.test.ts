// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { eventsBetween } from "../../../../src/cli/crm-mon/external-agent.js";
import type { FencingRecord, OperationRecord } from "../../../../src/core/cib/status.js";
import { clusterState, FENCING_TESTS, member, record, VIP } from "../../status/cluster-states.js";

test("each new result is reported once, except for notifications and monitors that pass", () => {
  const stateWith = (fields: Partial<OperationRecord>) =>
    clusterState({ nodes: { lb3: member([record(VIP, "start", { callId: 1, ...fields })]) } });
  const monitor = { operation: "monitor", interval: 10_000, callId: 2 };
  const cases: readonly [before: Partial<OperationRecord>, after: Partial<OperationRecord>, count: number][] = [
    [{}, {}, 0],
    [{}, { callId: 2 }, 1],
    [{}, { callId: 2, rc: 1 }, 1],
    [{}, { callId: 2, outcome: "pending" }, 0],
    [{ outcome: "pending" }, {}, 1],
    [{}, { callId: 2, operation: "notify" }, 0],
    [{}, monitor, 0],
    [{}, { ...monitor, rc: 7 }, 1],
    [{ ...monitor, rc: 7 }, monitor, 1],
  ];
  for (const [before, after, count] of cases)
    assert.equal(eventsBetween(stateWith(before), stateWith(after)).length, count, JSON.stringify([before, after]));
});

test("a fencing action is reported when it ends", () => {
  const stateWith = (state: FencingRecord["state"]) =>
    clusterState({ status: { fencing: FENCING_TESTS.map((each) => ({ ...each, state })) } });
  assert.deepEqual(eventsBetween(clusterState({ status: { fencing: [] } }), stateWith("pending")), []);
  assert.equal(eventsBetween(stateWith("pending"), stateWith("succeeded")).length, FENCING_TESTS.length);
  assert.deepEqual(eventsBetween(stateWith("succeeded"), stateWith("succeeded")), []);
});
