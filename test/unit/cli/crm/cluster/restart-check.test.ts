import assert from "node:assert/strict";
import { test } from "node:test";
import { findKeyProblem, findRestartObstacle } from "../../../../../src/cli/crm/cluster/restart-check.js";
import { publicText } from "../../../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../../../src/core/protocol/client-api.js";
import { clusterState } from "../../../status/cluster-states.js";

function stateWith(online: readonly string[], watchdogMs: number): ClusterState {
  const state = clusterState();
  const members = online.map((node) => ({ node, incarnation: 1 }));
  const nodes = Object.entries(state.status.nodes).map(([name, node]) => [name, { ...node, watchdogMs }]);
  return {
    ...state,
    view: { id: { epoch: 1, node: "lb1", incarnation: 1 }, members },
    status: { ...state.status, nodes: Object.fromEntries(nodes) },
  };
}

test("a restart is refused only if it would cost an armed peer its quorum", () => {
  assert.match(findRestartObstacle(stateWith(["lb1", "lb2"], 5000)) ?? "", /without lb1, lb2 would lose quorum/);
  assert.equal(findRestartObstacle(stateWith(["lb1", "lb2", "lb3"], 5000)), undefined);
  assert.equal(findRestartObstacle(stateWith(["lb1", "lb2"], 0)), undefined);
});

test("a changed key file prevents the restart of a member, but not of a node that is alone", () => {
  const wrongOn = (node: string) => ({
    mismatches: [{ node, setting: "key-file", message: publicText`wrong` }] as const,
  });
  assert.equal(findKeyProblem({ ...stateWith(["lb1", "lb2"], 0), ...wrongOn("lb1") }), "wrong");
  assert.equal(findKeyProblem({ ...stateWith(["lb1", "lb2"], 0), ...wrongOn("lb2") }), undefined);
  assert.equal(findKeyProblem({ ...stateWith(["lb1"], 0), ...wrongOn("lb1") }), undefined);
});
