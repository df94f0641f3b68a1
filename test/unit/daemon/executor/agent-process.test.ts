/** Real programs, each of which misbehaves in one way (test/fixtures/agents). */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type AgentResult, runAgent } from "../../../../src/agents/agent-process.js";
import { BoundedOutput, HEAD_BYTES, TAIL_BYTES } from "../../../../src/agents/bounded-output.js";
import { exitReason } from "../../../../src/daemon/executor/exit-reason.js";
import { toOutcome } from "../../../../src/daemon/executor/outcome.js";
import { processStartTime } from "../../../../src/linux/process-start-time.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { eventually, lineWritten } from "../../../lab/support/eventually.js";
import { agentFixture } from "../fixture.js";
import { temporaryDirectory } from "../temporary-directory.js";

interface Options {
  readonly args?: readonly string[];
  readonly input?: string;
  readonly timeoutMs?: number;
}

function run(name: string, { args = [], input = "", timeoutMs = 20_000 }: Options = {}): Promise<AgentResult> {
  const environment = { PATH: "/usr/bin:/bin" };
  return runAgent({ path: agentFixture(name), args, environment, input, timeoutMs });
}

function summarize(result: AgentResult): string {
  const { kind, rc } = toOutcome(result);
  return `${kind} ${rc}: ${exitReason(result, 300)}`;
}

function stdout(result: AgentResult): string {
  return result.kind === "not-run" ? "" : result.stdout;
}

test("exit codes and exit reasons are reported", async () => {
  assert.equal(summarize(await run("exits", { args: ["0"] })), "exited 0: asked to exit with 0");
  assert.equal(summarize(await run("exits", { args: ["7"] })), "exited 7: asked to exit with 7");
  assert.equal(summarize(await run("exits", { args: ["255"] })), "exited 255: asked to exit with 255");
});

test("a death by signal is an error that names the signal", async () => {
  assert.equal(summarize(await run("kills-itself")), "exited 1: killed by SIGSEGV");
});

test("a missing or non-executable agent is reported as not run", async () => {
  assert.match(summarize(await run("no-such-agent")), /^not-run 5: .*ENOENT/);
  assert.match(summarize(await run("../../fixtures/agents")), /^not-run 4: .*EACCES/);
});

test("a hanging agent times out and is killed with its children", async (context) => {
  const expire = holdTimeout(context, 300);
  for (const name of ["never-ends", "ignores-term", "child-ignores-term"]) {
    const pidFile = join(temporaryDirectory(context), "pid");
    const result = run(name, { args: [pidFile], timeoutMs: 300 });
    await lineWritten(pidFile);
    await expire();
    assert.equal(summarize(await result), "timed-out 1: killed after 300 ms");
    const child = Number(readFileSync(pidFile, "utf8"));
    assert.ok(child > 1);
    await eventually(`${name}: child ${child} is gone`, () => assert.equal(processStartTime(child), undefined));
  }
});

test("excessive output is read completely and truncated", async () => {
  const result = await run("floods");
  assert.equal(summarize(result), "exited 1: the last error");
  assert.ok(stdout(result).startsWith("first\n"));
  assert.ok(stdout(result).endsWith("last\n"));
  assert.ok(stdout(result).length < HEAD_BYTES + TAIL_BYTES + 100);
});

test("a server that inherits the pipes keeps running and does not delay the result", async () => {
  const result = await run("leaves-a-server");
  assert.equal(summarize(result), "exited 0: ");
  const server = Number(stdout(result));
  assert.notEqual(processStartTime(server), undefined);
  process.kill(server, "SIGKILL");
});

test("an agent gets its input and its own process group, but not the daemon's environment", async () => {
  process.env.QUORATE_TEST_SECRET = "x";
  assert.equal(stdout(await run("repeats-input", { input: "action=off\n" })), "action=off\n");
  const lines = stdout(await run("shows-environment")).split("\n");
  const value = (name: string) => lines.find((line) => line.startsWith(`${name}=`))?.slice(name.length + 1);
  assert.equal(value("GROUP"), value("PID"));
  assert.equal(value("QUORATE_TEST_SECRET"), undefined);
});

test("an agent may ignore a large input", async () => {
  const result = await run("exits", { args: ["0"], input: "x".repeat(1_000_000) });
  assert.equal(toOutcome(result).rc, 0);
});

test("truncation keeps the start and end of the output for any chunk size", () => {
  for (const size of [1, 100, 5000, 40_000]) {
    const output = new BoundedOutput();
    const data = Buffer.from(Array.from({ length: 60_000 }, (_, index) => 97 + (index % 26)));
    for (let at = 0; at < data.length; at += size) output.add(data.subarray(at, at + size));
    const omittedBytes = 60_000 - HEAD_BYTES - TAIL_BYTES;
    const expected = `${data.subarray(0, HEAD_BYTES)}\n[${omittedBytes} bytes left out]\n${data.subarray(-TAIL_BYTES)}`;
    assert.equal(output.text(), expected, `chunks of ${size}`);
  }
});

test("a reason is one line, bounded, without control characters", () => {
  const result: AgentResult = {
    kind: "exited",
    rc: 1,
    stdout: "",
    stderr: `a\nbad \u001b[31m${"x".repeat(999)}\t\u202e\n`,
  };
  const reason = exitReason(result, 0);
  assert.equal(reason.length, 300);
  assert.ok(reason.startsWith("bad [31mxxx"));
});
