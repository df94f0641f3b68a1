import assert from "node:assert/strict";
import { test } from "node:test";
import { INFINITY } from "../../../../../src/core/model/score.js";
import { runSchedulerJob } from "../../../../../src/core/resources/planner/scheduler-job.js";
import { converged } from "../scheduler/run-transitions.js";
import { cluster, fenceDevice, location, primitive, toSnapshot } from "../scheduler/small-cluster.js";

test("a move that an infinite preference prevents is refused with that constraint as the reason", () => {
  const configuration = {
    resources: [fenceDevice(), primitive("vip")],
    constraints: [location("vip", "lb2", INFINITY)],
  };
  const input = toSnapshot(converged(cluster(["lb1", "lb2", "lb3"], configuration)));
  const move = { kind: "move", resource: "vip", to: "lb3" } as const;
  const result = runSchedulerJob({ kind: "check-move", input, move });
  const message = (result.kind === "move-checked" && result.refusal?.message) || "";
  assert.match(message, /l-vip-lb2.*crm why vip lb3$/);
  assert.doesNotMatch(message, /ties with/);
});
