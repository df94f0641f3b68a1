import assert from "node:assert/strict";
import { test } from "node:test";
import { wayBack } from "../../../../../src/core/cib/constraints/drill-constraints.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";
import { converged } from "./run-transitions.js";
import { cluster, fenceDevice, location, primitive, toSnapshot } from "./small-cluster.js";

test("a way back takes effect when it expires, and lapses ten minutes later", () => {
  const resources = [fenceDevice(), primitive("vip")];
  const input = toSnapshot(converged(cluster(["lb1", "lb2"], { resources, constraints: [location("vip", "lb2", 1)] })));
  const startsAfter = (seconds: number) => {
    const until = new Date(input.now - seconds * 1000).toISOString();
    const configuration = { ...input.configuration, constraints: [{ ...wayBack("vip", "lb1"), until }] };
    const { actions } = runScheduler({ ...input, configuration }).graph;
    return actions.flatMap((each) => (each.kind === "resource" && each.operation === "start" ? each.node : []));
  };
  assert.deepEqual([-1, 1, 601].map(startsAfter), [[], ["lb1"], []]);
});
