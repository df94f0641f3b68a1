import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { it } from "node:test";
import { isRunning } from "../../../../src/daemon/system/process-status.js";

it("a process is running until it exits", () => {
  assert.equal(isRunning(process.pid), true);
  assert.equal(isRunning(spawnSync("true").pid), false);
});
