/**
 * Runs the scheduler's verifier on random clusters. A reported violation is either a scheduler bug or a false alarm,
 * and both would block a recovery.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { toSchedule } from "../../../../../src/core/resources/scheduler/schedule.js";
import { randomHistory } from "../../../../unit/core/resources/scheduler/verify/random-history.js";

test("the verifier reports no violation during random failures and configuration changes", () => {
  for (let seed = 1; seed <= Number(process.env.SCHEDULER_RUNS ?? 60); seed++) {
    for (const { run, text } of randomHistory(seed)) {
      const { error } = toSchedule(run);
      assert.ok(error === undefined, `seed ${seed}: ${error}\n${text}`);
    }
  }
});
