import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { it } from "node:test";
import { catchesSignal, isRunning } from "../../../../src/daemon/system/process-status.js";

// In a child process, because the test runner of Node.js 24 handles SIGUSR2 in its own.
it("Node.js catches SIGUSR2 only with a handler, which tells a new daemon from an old one", async (context) => {
  for (const [setup, expected] of [
    ["", false],
    ['process.on("SIGUSR2", () => {});', true],
  ] as const) {
    const child = spawn(process.execPath, ["-e", `${setup} console.log("ready"); process.stdin.resume()`]);
    context.after(() => child.kill());
    await once(child.stdout, "data");
    assert.equal(catchesSignal(child.pid ?? 0, "SIGUSR2"), expected);
  }
});

it("a process is running until it exits", () => {
  assert.equal(isRunning(process.pid), true);
  assert.equal(isRunning(spawnSync("true").pid), false);
});
