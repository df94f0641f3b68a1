import assert from "node:assert/strict";
import { test } from "node:test";
import { runSchedulerJob } from "../../../../src/core/resources/planner/scheduler-job.js";
import { WARM_UP_JOBS } from "../../../../src/daemon/scheduler/warm-up.js";

test("the warm-up jobs are a failover, a move away from a crashed proxy, and a migration", () => {
  const changes = WARM_UP_JOBS.map((job) => {
    const result = runSchedulerJob(job);
    assert.ok(result.kind === "decided");
    assert.equal(result.decision.error, undefined);
    return result.decision.summary.filter(({ subject }) => subject === "vip").map(({ change, to }) => [change, to]);
  });
  assert.deepEqual(changes, [[["start", "b"]], [["move", "b"]], [["migrate", "b"]]]);
});
