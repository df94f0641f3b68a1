import assert from "node:assert/strict";
import { existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { AGENTS, AgentUnderTest, runAgent } from "./agent-under-test.js";

let dummy: AgentUnderTest;
beforeEach(() => {
  dummy = new AgentUnderTest("Dummy");
});
afterEach(() => dummy.dispose());

test("start and stop are idempotent", async () => {
  const actions = ["monitor", "start", "monitor", "start", "monitor", "reload", "stop", "monitor", "stop", "monitor"];
  const codes: number[] = [];
  for (const action of actions) codes.push((await dummy.run(action)).rc);
  assert.deepEqual(codes, [7, 0, 0, 0, 0, 0, 0, 7, 0, 7]);
});

test("start creates HA_RSCTMP and the state file in it", async () => {
  await dummy.run("start");
  assert.ok(existsSync(join(dummy.directory, "state", "Dummy-web:0.state")));
});

test("fail_start fails the start and leaves the resource stopped", async () => {
  const { rc, reason } = await dummy.run("start", { fail_start: "yes" });
  assert.deepEqual([rc, reason], [1, "start fails because fail_start is set"]);
  assert.equal((await dummy.run("monitor")).rc, 7);
});

test("fail_stop fails the stop and leaves the resource running", async () => {
  await dummy.run("start");
  assert.equal((await dummy.run("stop", { fail_stop: "1" })).rc, 1);
  assert.equal((await dummy.run("monitor")).rc, 0);
});

test("op_sleep delays the action", async () => {
  const before = process.hrtime.bigint();
  await dummy.run("start", { op_sleep: "0.15" });
  assert.ok(process.hrtime.bigint() - before >= 150_000_000n);
});

test("reports the path of an unwritable state file", async () => {
  const { rc, reason } = await dummy.run("start", { state: "/proc/nowhere/state" });
  assert.equal(rc, 4);
  assert.match(reason, /\/proc\/nowhere\/state/);
});

test("stop succeeds even if a parameter has become invalid", async () => {
  await dummy.run("start");
  assert.equal((await dummy.run("stop", { op_sleep: "soon" })).rc, 0);
  assert.equal((await dummy.run("monitor")).rc, 7);
});

test("finds its library through a symbolic link", async () => {
  const link = join(dummy.directory, "linked");
  symlinkSync(join(AGENTS, "Dummy"), link);
  assert.equal((await runAgent([link, "monitor"], dummy.environment())).rc, 7);
});
