import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { it } from "node:test";
import { catchesSignal, isRunning } from "../../../../src/daemon/system/process-status.js";

it("Node.js catches SIGUSR2 only with a handler, which tells a new daemon from an old one", () => {
  assert.equal(catchesSignal(process.pid, "SIGUSR2"), false);
  process.once("SIGUSR2", () => undefined);
  assert.equal(catchesSignal(process.pid, "SIGUSR2"), true);
});

it("a process is running until it exits", () => {
  assert.equal(isRunning(process.pid), true);
  assert.equal(isRunning(spawnSync("true").pid), false);
});
