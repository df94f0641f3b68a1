import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { AgentUnderTest } from "../../unit/resource-agents/agent-under-test.js";

let stateful: AgentUnderTest;
beforeEach(() => {
  stateful = new AgentUnderTest("Stateful");
});
afterEach(() => stateful.dispose());

async function runActions(actions: readonly string[]): Promise<readonly number[]> {
  const codes: number[] = [];
  for (const action of actions) codes.push((await stateful.run(action)).rc);
  return codes;
}

test("starts unpromoted, is promoted and demoted, and stops from either role", async () => {
  const actions = [
    "monitor",
    "start",
    "monitor",
    "promote",
    "promote",
    "monitor",
    "demote",
    "demote",
    "monitor",
    "stop",
  ];
  assert.deepEqual(await runActions(actions), [7, 0, 0, 0, 0, 8, 0, 0, 0, 0]);
  assert.deepEqual(await runActions(["start", "promote", "start", "monitor", "stop", "monitor"]), [0, 0, 0, 8, 0, 7]);
});

test("promote and demote return 7 while the resource is stopped", async () => {
  assert.deepEqual(await runActions(["promote", "demote", "monitor"]), [7, 7, 7]);
});

test("appends actions and notifications to the log file", async () => {
  const log = join(stateful.directory, "log");
  await stateful.run("start", { log });
  await stateful.run("notify", { log, CRM_meta_notify_type: "post", CRM_meta_notify_operation: "promote" });
  assert.equal(readFileSync(log, "utf8"), "web:0 start\nweb:0 notify post-promote\n");
});
