/** Failures of fence agents. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { constants, openSync, readFileSync, writeFile, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { describe, it, type TestContext, test } from "node:test";
import type { FenceAgentSpec } from "../../../../src/core/resources/fencing/agent-call.js";
import { Executor } from "../../../../src/daemon/executor/executor.js";
import { runFenceAgent } from "../../../../src/daemon/executor/fence-agent.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { lineWritten } from "../../../lab/support/eventually.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { NO_CALLBACKS, testPaths } from "./executor-fixture.js";

function spec(change: Partial<FenceAgentSpec>): FenceAgentSpec {
  return { device: "fence-all", agent: "fence_dummy", action: "status", timeoutMs: 20_000, params: {}, ...change };
}

test("a device that cannot be reached is a failure with a reason", async (context) => {
  const params = { switch: join(temporaryDirectory(context), "none"), port: "lb1" };
  const result = await runFenceAgent(spec({ agent: "fence_lab", action: "off", params }));
  assert.deepEqual([result.kind, result.rc], ["exited", 1]);
  assert.match(result.exitReason, /none/);
});

test("a fence agent that cannot run has an exit reason", async () => {
  const missing = await runFenceAgent(spec({ agent: "fence_no_such_thing" }));
  assert.deepEqual([missing.kind, missing.rc], ["not-run", 5]);
  const path = await runFenceAgent(spec({ agent: "../bin/true" }));
  assert.match(path.exitReason, /is not a valid fence agent name/);
  const injection = await runFenceAgent(spec({ params: { port: "lb1\naction=on" } }));
  assert.deepEqual(
    [injection.kind, injection.exitReason],
    ["not-run", "a parameter of fence_dummy contains a line break"],
  );
});

function writeAgent(context: TestContext, script: string): string {
  const path = join(temporaryDirectory(context), "agent");
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return path;
}

test("the exit reason is the agent's error, without its time and the hint at the usage", async (context) => {
  const log = (text: string) => `printf '2027-01-06 05:51:32,635 ERROR: %s\\n\\n' "${text}" >&2`;
  const path = writeAgent(context, `${log("Failed: no such disk")}; ${log("Please use '-h' for usage")}; exit 1`);
  assert.equal((await runFenceAgent(spec({}), path)).exitReason, "Failed: no such disk");
});

test("fence_scsi finds Quorate's corosync-cmapctl, unless the device names another", async (context) => {
  const path = writeAgent(
    context,
    "sed -n 's/^corosync.cmap.path=//p' | while read tool rest; do echo $(command -v $tool) $rest; done",
  );
  const toolOf = async (change: Partial<FenceAgentSpec>) => (await runFenceAgent(spec(change), path)).output;
  assert.equal(await toolOf({ agent: "fence_scsi" }), `${resolve("bin/agent/corosync-cmapctl")} --stable\n`);
  assert.equal(await toolOf({ agent: "fence_scsi", params: { "corosync-cmap-path": "/bin/sh" } }), "/bin/sh\n");
  assert.equal(await toolOf({ agent: "fence_mpath" }), "");
});

describe("a misbehaving fence agent", () => {
  const path = resolve("test/fixtures/fence-agents/fence_bad");
  const run = (params: Readonly<Record<string, string>>, timeoutMs = 20_000) =>
    runFenceAgent(spec({ agent: "fence_bad", action: "off", timeoutMs, params }), path);

  it("reports an unusual exit code and its error output", async () => {
    const { kind, rc, exitReason } = await run({ fault: "exits-255" });
    assert.deepEqual([kind, rc, exitReason], ["exited", 255, "Connection timed out"]);
  });

  it("fails if it is killed by a signal", async () => {
    const { kind, rc, exitReason } = await run({ fault: "dies" });
    assert.deepEqual([kind, rc, exitReason], ["exited", 1, "killed by SIGSEGV"]);
  });

  it("has 100 MB of output truncated", async () => {
    const { kind, rc, output } = await run({ fault: "floods" });
    assert.deepEqual([kind, rc], ["exited", 0]);
    assert.ok(output.length <= 600 * 1024, `${output.length} characters are kept`);
  });

  it("can leave a daemon holding its pipes without delaying the result", async (context) => {
    const pidfile = join(temporaryDirectory(context), "pid");
    const { kind, rc } = await run({ fault: "leaves-a-daemon", pidfile });
    assert.deepEqual([kind, rc], ["exited", 0]);
    const pid = Number(readFileSync(pidfile, "utf8"));
    assert.ok(process.kill(pid, 0));
    process.kill(pid, "SIGKILL");
  });

  it("is killed if it ignores SIGTERM", async (context) => {
    const pidfile = join(temporaryDirectory(context), "pid");
    const expire = holdTimeout(context, 300);
    const result = run({ fault: "ignores-term", pidfile }, 300);
    await lineWritten(pidfile);
    await expire();
    const { kind, exitReason } = await result;
    assert.deepEqual([kind, exitReason], ["timed-out", "killed after 300 ms"]);
    const pid = Number(readFileSync(pidfile, "utf8"));
    assert.throws(() => process.kill(pid, 0), { code: "ESRCH" });
  });
});

test("starting a busy device makes up to pcmk_monitor_retries attempts", async (context) => {
  const directory = temporaryDirectory(context);
  const executor = new Executor(testPaths(directory), NO_CALLBACKS);
  context.after(() => executor.close());
  const startDevice = async (failures: number, retries: string) => {
    const power = flakySwitch(context, failures);
    const params = { switch: power.directory, pcmk_monitor_retries: retries };
    const agent = { class: "stonith", type: "fence_lab" } as const;
    const common = { resource: "power", agent, operation: "start", interval: 0, timeoutMs: 20_000, params };
    const { rc, exitReason } = await executor.runOperation(common);
    return [rc, exitReason, power.requestCount()];
  };
  assert.deepEqual(await startDevice(1, "2"), [0, "", 2]);
  assert.deepEqual(await startDevice(2, "3"), [0, "", 3]);
  const [rc, reason, requestCount] = await startDevice(2, "2");
  assert.deepEqual([rc, requestCount], [1, 2]);
  assert.match(String(reason), /device is busy/);
});

/** A power switch for `fence_lab` (lab/devices/power-switch.ts) whose first replies are errors. */
function flakySwitch(context: TestContext, failures: number) {
  const directory = temporaryDirectory(context);
  const fifo = join(directory, "requests");
  execFileSync("mkfifo", [fifo]);
  const requests = new Socket({ fd: openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK), writable: false });
  context.after(() => requests.destroy());
  let requestCount = 0;
  createInterface({ input: requests }).on("line", (line) => {
    const answer = requestCount++ < failures ? "error device is busy" : "ok";
    writeFile(join(directory, `reply.${line.split(" ")[0]}`), `${answer}\n`, () => undefined);
  });
  return { directory, requestCount: () => requestCount };
}
