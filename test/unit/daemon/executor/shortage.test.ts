// Tags: isolated
/** Uses up the descriptors of this process, and of the launcher. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { before, type TestContext, test } from "node:test";
import { runAgent } from "../../../../src/agents/agent-process.js";
import { leaseDeadlineFile } from "../../../../src/agents/lease-deadline.js";
import type { AgentName } from "../../../../src/core/cib/configuration.js";
import { parseCheck } from "../../../../src/core/cib/health/check-settings.js";
import { unlessThrown } from "../../../../src/core/model/invariant.js";
import type { OperationRun } from "../../../../src/core/protocol/host-io.js";
import { KeyFile } from "../../../../src/daemon/config/cluster-key.js";
import { Executor, type ExecutorCallbacks } from "../../../../src/daemon/executor/executor.js";
import { testShortage } from "../../../../src/daemon/executor/shortage.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { Inbox } from "../inbox.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { NO_CALLBACKS, testPaths } from "./executor-fixture.js";

const DUMMY: AgentName = { class: "ocf", provider: "quorate", type: "Dummy" };
const HAPROXY: AgentName = { class: "ocf", provider: "quorate", type: "haproxy" };
const UNIT: AgentName = { class: "systemd", type: "app" };
const LIMIT = 256;

function limitDescriptors(pid: number, limit: number): void {
  execFileSync("prlimit", ["--pid", String(pid), `--nofile=${limit}:`]);
}

async function withoutDescriptors<T>(action: () => Promise<T>): Promise<T> {
  const open = () => unlessThrown(() => openSync("/dev/null", "r"));
  const descriptors: number[] = [];
  const exhaust = () => {
    for (let descriptor = open(); descriptor !== undefined; descriptor = open()) descriptors.push(descriptor);
  };
  exhaust();
  // An attempt that had already begun closes its descriptor later, which would end the shortage for good.
  const timer = setInterval(exhaust, 5);
  try {
    return await action();
  } finally {
    clearInterval(timer);
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

function setUp(context: TestContext, callbacks: Partial<ExecutorCallbacks> = {}) {
  const directory = temporaryDirectory(context);
  const executor = new Executor(testPaths(directory), { ...NO_CALLBACKS, ...callbacks });
  context.after(() => executor.close());
  const operate = async (agent: AgentName, operation: string, change: Partial<OperationRun> = {}) => {
    const run = { resource: "web", agent, operation, interval: 0, timeoutMs: 60_000, params: {}, ...change };
    const { kind, rc, shortage } = await executor.runOperation(run);
    return `${kind} ${shortage ?? rc}`;
  };
  return { executor, operate, directory };
}

before(() => limitDescriptors(process.pid, LIMIT));

// This test comes first, because a descriptor that an earlier one closed late would end the shortage.
test("the watch on the key file reports the shortage, and not the file", async (context) => {
  const path = join(temporaryDirectory(context), "key");
  const key = Buffer.alloc(32, 1);
  writeFileSync(path, key.toString("hex"), { mode: 0o600 });
  const reports = new Inbox<string>();
  const file = new KeyFile(path, key, logLines().logger);
  context.after(() => file.close());
  const expire = holdTimeout(context, 5000);
  file.watch(({ kind }) => reports.put(kind), reports.put);
  await withoutDescriptors(async () => {
    await expire();
    assert.equal(await reports.take(), "descriptors");
  });
});

test("no operation begins without descriptors, and the resource stays watched", async (context) => {
  const unwatched: string[] = [];
  const { executor, operate } = setUp(context, { addressesChanged: async (id) => void unwatched.push(id) });
  await withoutDescriptors(async () => {
    for (const agent of [DUMMY, HAPROXY, UNIT])
      for (const operation of ["start", "monitor", "stop"])
        assert.equal(await operate(agent, operation), "not-run descriptors");
    assert.equal((await executor.checkReadiness(undefined)).exitReason, "not run: the node lacks file descriptors");
    await assert.rejects(executor.inspectServices([]), /lacks file descriptors/);
    assert.equal(await testShortage(), "descriptors");
  });
  assert.deepEqual(unwatched, []);
  assert.equal(await testShortage(), undefined);
});

test("the deadline of a lease is written before the next operation begins", async (context) => {
  const { executor, operate, directory } = setUp(context);
  await withoutDescriptors(async () => executor.setLeaseDeadline("vip", 4711));
  await operate(DUMMY, "monitor");
  assert.equal(readFileSync(leaseDeadlineFile(join(directory, "agents"), "vip"), "utf8"), "4711\n");
});

test("the last attempt of a stop uses the launcher that is running", async (context) => {
  const { operate } = setUp(context);
  assert.equal(await operate(DUMMY, "start"), "exited 0");
  await withoutDescriptors(async () => {
    assert.equal(await operate(HAPROXY, "stop", { isLastAttempt: true }), "not-run descriptors");
    assert.equal(await operate(DUMMY, "stop", { isLastAttempt: true }), "exited 0");
  });
  assert.equal(await operate(DUMMY, "monitor"), "exited 7");
});

test("a shortage in the launcher is reported at once", async (context) => {
  const { operate } = setUp(context);
  const run = { path: "/bin/sh", args: ["-c", "echo $PPID"], environment: {}, input: "", timeoutMs: 60_000 };
  const result = await runAgent(run);
  assert.ok(result.kind === "exited");
  limitDescriptors(Number(result.stdout), 4);
  context.after(() => limitDescriptors(Number(result.stdout), LIMIT));
  assert.equal(await operate(DUMMY, "stop"), "not-run descriptors");
  assert.equal(await testShortage(), "descriptors");
});

test("a passing check keeps its result while it cannot be made", async (context) => {
  const states = new Inbox<string>();
  const shortages = new Inbox<string>();
  const seen: string[] = [];
  const checkChanged: ExecutorCallbacks["checkChanged"] = (_, { state }) => {
    seen.push(state);
    states.put(state);
  };
  const { executor } = setUp(context, { checkChanged, shortageSeen: shortages.put });
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const params = { target: `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`, timeout: "60s", fall: "1" };
  const parsed = parseCheck("check", "app", params);
  assert.ok(parsed.ok);
  const settings = { ...parsed.settings, intervalMs: 20 };
  executor.checks.set("app", { resource: "app", settings, params, secrets: [], isPaused: false }, false);
  assert.equal(await states.take(), "passing");
  await withoutDescriptors(async () => {
    for (let attempt = 0; attempt < 3; attempt++) assert.equal(await shortages.take(), "descriptors");
  });
  assert.deepEqual([...new Set(seen)], ["passing"]);
});
