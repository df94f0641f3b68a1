/** Runs Debian's fence_dummy, which keeps its power state in a file. */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { OperationSpec } from "../../../../src/core/cib/operations/operation-spec.js";
import type { FenceAgentSpec } from "../../../../src/core/resources/fencing/agent-call.js";
import { Executor } from "../../../../src/daemon/executor/executor.js";
import { runFenceAgent } from "../../../../src/daemon/executor/fence-agent.js";
import { NO_CALLBACKS, testPaths } from "../../../unit/daemon/executor/executor-fixture.js";
import { temporaryDirectory } from "../../../unit/daemon/temporary-directory.js";

const skip = existsSync("/usr/sbin/fence_dummy") ? false : "the package fence-agents is not installed";

function spec(overrides: Partial<FenceAgentSpec>): FenceAgentSpec {
  return { device: "fence-all", agent: "fence_dummy", action: "status", timeoutMs: 20_000, params: {}, ...overrides };
}

test("status reports off after a node is powered off", { skip }, async (context) => {
  const file = join(temporaryDirectory(context), "power");
  const params = { type: "file", status_file: file, port: "lb1", plug: "lb1", nodename: "lb1" };
  const on = await runFenceAgent(spec({ action: "on", params }));
  assert.deepEqual([on.kind, on.rc], ["exited", 0], on.exitReason);
  assert.match(readFileSync(file, "utf8"), /on/);
  const off = await runFenceAgent(spec({ action: "off", params }));
  assert.deepEqual([off.kind, off.rc], ["exited", 0], off.exitReason);
  assert.match(readFileSync(file, "utf8"), /off/);
  const status = await runFenceAgent(spec({ action: "status", params }));
  assert.deepEqual([status.rc, /OFF/i.test(status.output)], [2, true], status.output);
});

test("a fence device is active between start and stop", { skip }, async (context) => {
  const runDirectory = temporaryDirectory(context);
  const executor = new Executor(testPaths(runDirectory), NO_CALLBACKS);
  context.after(() => executor.close());
  const params = {
    type: "file",
    status_file: join(runDirectory, "power"),
    pcmk_host_list: "lb1",
    CRM_meta_timeout: "20000",
  };
  const operate = async (operation: string, overrides: Partial<OperationSpec> = {}) => {
    const agent = { class: "stonith", type: "fence_dummy" } as const;
    const common = { resource: "fence-all", agent, operation, interval: 0, timeoutMs: 20_000, params };
    const { kind, rc } = await executor.runOperation({ ...common, ...overrides });
    return `${kind} ${rc}`;
  };
  assert.equal(await operate("monitor"), "exited 7");
  assert.equal(await operate("start"), "exited 0");
  assert.equal(await operate("monitor", { interval: 60_000 }), "exited 0");
  assert.equal(await operate("stop"), "exited 0");
  assert.equal(await operate("monitor"), "exited 7");
  assert.equal(await operate("start", { agent: { class: "stonith", type: "fence_none" } }), "not-run 5");
  assert.equal(await operate("promote"), "exited 3");
});
