import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { test } from "node:test";
import { readProcessFile } from "../../../../../src/agents/builtin/processes.js";
import type { Inspection } from "../../../../../src/agents/builtin/servers/server.js";
import { areWorkersRunning, eventLoops } from "../../../../../src/agents/builtin/servers/worker-threads.js";
import { eventually } from "../../../../lab/support/eventually.js";

function areRunning(...threads: number[]): Promise<boolean> {
  return areWorkersRunning({
    call: {},
    kind: { listThreadGroups: () => [eventLoops(threads)] },
  } as unknown as Inspection);
}

test("a server hangs if one of its threads is blocked outside its event loop, or if it has no worker", async (context) => {
  const blocked = spawn("sleep", ["60"]);
  context.after(() => blocked.kill());
  const pid = Number(blocked.pid);
  // The state changes before the wait channel shows, and a thread that has only just gone to sleep counts as working.
  await eventually("it sleeps", () => assert.match(readProcessFile(pid, "wchan"), /nanosleep/));
  assert.equal(await areRunning(process.pid), true);
  assert.equal(await areRunning(process.pid, pid), false);
  assert.equal(await areRunning(), false);
});
