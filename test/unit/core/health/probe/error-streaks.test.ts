import assert from "node:assert/strict";
import { test } from "node:test";
import { type ErrorStreak, extendStreaks, judgeStreaks } from "../../../../../src/core/health/probe/error-streaks.js";

/** Each round is `ERRORS/OTHERS`, as HAProxy's counters show them. */
function failsAfter(rounds: string, optionalBackends: readonly string[] = []): boolean {
  let streaks: ErrorStreak[] = [];
  for (const round of rounds.split(" ")) {
    const [errors = 0, others = 0] = round.split("/").map(Number);
    streaks = extendStreaks(streaks, [{ resource: "proxy", backend: "app", errors, others }]);
  }
  const plan = { service: "vip", addresses: [], servers: [], checks: [], digest: "", optionalBackends };
  return judgeStreaks(plan, streaks, 0).length > 0;
}

test("a backend fails while its clients get nothing but errors", () => {
  assert.ok(failsAfter("1/9 3/9 3/9 6/9"));
  assert.ok(!failsAfter("1/9 5/9"), "too few errors");
  assert.ok(!failsAfter("500/9 500/9"), "old errors");
  assert.ok(!failsAfter("1/9 50/9 99/10"), "one good reply");
  assert.ok(!failsAfter("1/0 50/0 2/0"), "a reload");
  assert.ok(!failsAfter("1/9 8/9 8/9 8/9 8/9 8/9 8/9"), "no more requests");
  assert.ok(!failsAfter("1/9 50/9", ["proxy.app"]), "an optional backend");
});
