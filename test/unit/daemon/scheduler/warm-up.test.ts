import assert from "node:assert/strict";
import { test } from "node:test";
import { runSchedulerJob } from "../../../../src/core/planner/scheduler-job.js";
import { WARM_UP_JOB } from "../../../../src/daemon/scheduler/warm-up.js";

test("the warm-up job is a failover", () => {
  const result = runSchedulerJob(WARM_UP_JOB);
  assert.ok(result.kind === "decided");
  assert.equal(result.decision.error, undefined);
  assert.ok(
    result.decision.summary.some(({ change, subject, to }) => change === "start" && subject === "vip" && to === "b"),
  );
});
