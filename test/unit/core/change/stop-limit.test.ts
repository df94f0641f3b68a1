// Tags: computation
/** The plan and the status give a proxy's own limit if it ends a drain early. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stopLimitAttribute } from "../../../../src/core/addresses/handover/stop-limit.js";
import { describeImpact } from "../../../../src/core/change/consequence.js";
import { predictImpact } from "../../../../src/core/change/predict.js";
import type { OperationRecord } from "../../../../src/core/cib/status.js";
import { applyChanges } from "../../../../src/core/cib/status-changes.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { listDrains } from "../../../../src/status/resources/drains.js";
import { HAPROXY, NOW, record } from "../../status/cluster-states.js";
import { type NodeSituation, stateOf } from "./watch-states.js";

const CONFIGURATION = `primitive vip ocf:quorate:vip params ip=198.18.0.100
  primitive haproxy ocf:quorate:haproxy
  group web vip haproxy`;

/** Returns a cluster in which lb1 is in this situation, and reports the limit of its proxy. */
function stateWith(limitMs: number, lb1: NodeSituation, attributes = {}): ClusterState {
  const state = stateOf(CONFIGURATION, { lb1 });
  const set = { ...attributes, ...stopLimitAttribute("haproxy", limitMs) };
  return {
    ...state,
    status: applyChanges(state.status, [{ kind: "attributes", node: "lb1", set, remove: [] }], "lb1"),
  };
}

test("a plan names the proxy's limit only if it is shorter than the drain", () => {
  const limitsIn = (limitMs: number) =>
    predictImpact(
      stateWith(limitMs, { runs: ["vip", "haproxy"] }),
      [{ kind: "stop-nodes", nodes: ["lb1"] }],
      [],
      NOW,
    ).flatMap((each) => (each.kind === "move" && each.resource === "vip" ? [each.stopLimit] : []));
  assert.deepEqual(limitsIn(10_000), [{ owner: "haproxy", directive: "hard-stop-after", limitMs: 10_000 }]);
  assert.deepEqual(limitsIn(3_600_000), [undefined]);
});

test("a move is reported if the limit ends its sessions", () => {
  const severitiesWith = (limitMs: number) =>
    predictImpact(
      stateWith(limitMs, { runs: ["vip", "haproxy"] }),
      [{ kind: "stop-nodes", nodes: ["lb1"] }],
      [],
      NOW,
    ).flatMap((each) => (each.kind === "move" && each.resource === "vip" ? each.severity : []));
  assert.deepEqual(severitiesWith(10_000), ["expected"]);
  assert.deepEqual(severitiesWith(3_600_000), ["harmless"]);
});

test("the limit shortens a drain only while the proxy of that address stops", () => {
  const drains = ["other", "vip"].flatMap((id) => [
    [`held-connections.${id}`, "1"],
    [`drain-deadline.${id}`, String(NOW / 1000 + 300)],
  ]);
  const remainingMs = (records: readonly OperationRecord[]) =>
    listDrains(stateWith(10_000, { runs: ["haproxy"], records }, Object.fromEntries(drains))).map(
      ({ deadline }) => deadline - NOW,
    );
  assert.deepEqual(remainingMs([]), [300_000, 300_000]);
  assert.deepEqual(
    remainingMs([record(HAPROXY, "stop", { outcome: "pending", lastRcChange: NOW })]),
    [300_000, 10_000],
  );
});

test("a reload warns if the limit would end a drain before its deadline", () => {
  const drain = { "held-connections.vip": "1", "drain-deadline.vip": String(NOW / 1000 + 300) };
  const warningsOf = (limitMs: number, attributes: object) => {
    const state = stateWith(limitMs, { runs: ["haproxy"] }, attributes);
    const impact = predictImpact(state, [{ kind: "reload", resource: "haproxy", node: "lb1" }], [], NOW);
    return describeImpact(impact.filter(({ severity }) => severity === "harmful"));
  };
  assert.deepEqual(warningsOf(8000, drain), [
    "the reload will end the drain of vip on lb1 early: sessions will end after 8s (hard-stop-after of haproxy)",
  ]);
  assert.deepEqual(warningsOf(3_600_000, drain), []);
  assert.deepEqual(warningsOf(8000, {}), []);
});
