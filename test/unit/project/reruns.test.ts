/** The runner's second run of a failed file. runner.test.ts has the rarer cases. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { FAILS_ONCE, runProject } from "./small-project.js";

test("a lab that fails once runs again at the end, and is listed as flaky with its first output", (context) => {
  const timed = '// Tags: timed\ntest("b", () => { record("b") })';
  const { status, stdout, events } = runProject(context, { "lab/a": FAILS_ONCE, "lab/b": timed });
  assert.deepEqual(events, ["a", "b", "a"]);
  assert.match(stdout, /^FLAKY test\/lab\/a.test.ts .*the first run stalled.*# flaky 1\n# tests 2\n# pass 2\n/ms);
  assert.equal(status, 0);
});

test("a violation of safety fails without a rerun, even if no test reports it", (context) => {
  const code = `test("a", async () => {
    const { recordViolation } = await load("lab/common/safety.js");
    if (record("a") === 1) recordViolation("two nodes have the address");
  })`;
  const { status, stdout, events } = runProject(context, { "lab/a": code });
  assert.deepEqual(events, ["a"]);
  assert.match(stdout, /violation of safety\n +two nodes have the address/);
  assert.equal(status, 1);
});
