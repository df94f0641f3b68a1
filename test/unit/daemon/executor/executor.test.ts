/** Runs operations with the bundled Dummy and process agents. */
import assert from "node:assert/strict";
import fs, { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { AGENT_TOOLS, SEARCH_PATH } from "../../../../src/agents/agent-files.js";
import type { AgentName } from "../../../../src/core/cib/configuration.js";
import type { OperationSpec } from "../../../../src/core/cib/operations/operation-spec.js";
import type { OperationResult } from "../../../../src/core/protocol/host-io.js";
import { Executor } from "../../../../src/daemon/executor/executor.js";
import { ocfEnvironment } from "../../../../src/daemon/executor/ocf-environment.js";
import { Inbox } from "../inbox.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { testPaths } from "./executor-fixture.js";

const DUMMY: AgentName = { class: "ocf", provider: "quorate", type: "Dummy" };
const PROCESS: AgentName = { class: "ocf", provider: "quorate", type: "process" };
const HEARTBEAT_DUMMY: AgentName = { class: "ocf", provider: "heartbeat", type: "Dummy" };

function setUpExecutor(context: TestContext) {
  const run = temporaryDirectory(context);
  mkdirSync(testPaths(run).stateDirectory);
  const events = new Inbox<string>();
  const callbacks = { processGone: events.put, addressGone: events.put, handoverData: events.put, warn: events.put };
  const pausedLeases: string[] = [];
  const addressesChanged = async (resource: string, addresses: readonly unknown[]) => {
    if (addresses.length === 0) pausedLeases.push(resource);
  };
  const subject = new Executor(testPaths(run), { ...callbacks, addressesChanged });
  context.after(() => subject.close());
  const operate = async (agent: AgentName, operation: string, change: Partial<OperationSpec> = {}) => {
    const common = { resource: "web", agent, operation, interval: 0, timeoutMs: 20_000, params: {} };
    return subject.runOperation({ ...common, ...change });
  };
  return { subject, events, run, operate, pausedLeases };
}

function summarize({ kind, rc, exitReason }: OperationResult): string {
  return `${kind} ${rc}${exitReason ? `: ${exitReason}` : ""}`;
}

test("Dummy starts, is monitored and stops", async (context) => {
  const { operate } = setUpExecutor(context);
  const expected = { monitor: "exited 7", start: "exited 0", stop: "exited 0" };
  assert.equal(summarize(await operate(DUMMY, "monitor")), expected.monitor);
  assert.equal(summarize(await operate(DUMMY, "start")), expected.start);
  assert.equal(summarize(await operate(DUMMY, "monitor", { interval: 10_000 })), "exited 0");
  assert.equal(summarize(await operate(DUMMY, "stop")), expected.stop);
  assert.equal(summarize(await operate(DUMMY, "monitor")), expected.monitor);
});

test("after a restart, only the node that runs a resource publishes the handover data that it finds", async (context) => {
  const { operate, events, run } = setUpExecutor(context);
  await operate(DUMMY, "start", { resource: "held" });
  for (const resource of ["elsewhere", "held"]) {
    writeFileSync(join(run, "handover-data", resource), "data");
    await operate(DUMMY, "monitor", { resource });
  }
  assert.equal(await events.take(), "held");
});

test("a process crash is reported immediately, and a stop is not", async (context) => {
  const { operate, events, run } = setUpExecutor(context);
  const params = { command: "sleep 1000" };
  assert.equal(summarize(await operate(PROCESS, "start", { params })), "exited 0");
  const [pid] = readFileSync(join(run, "watch", "web"), "utf8")
    .split(/\s/)
    .map(Number);
  process.kill(pid as number, "SIGKILL");
  assert.equal(await events.take(), "web");
  assert.equal(summarize(await operate(PROCESS, "start", { params, resource: "other" })), "exited 0");
  assert.equal(summarize(await operate(PROCESS, "stop", { params, resource: "other" })), "exited 0");
  assert.equal(existsSync(join(run, "watch", "other")), false);
  assert.equal(events.size, 0);
});

test("the lease of a routed address is renewed throughout migrate_to", async (context) => {
  const { operate, run, pausedLeases } = setUpExecutor(context);
  const params = { ip: "198.19.0.100" };
  writeFileSync(join(run, "watch", "web"), "");
  assert.equal(summarize(await operate({ ...DUMMY, type: "routed-vip" }, "migrate_to", { params })), "exited 0");
  assert.deepEqual([pausedLeases, existsSync(join(run, "watch", "web"))], [[], true]);
  await operate(DUMMY, "migrate_to");
  assert.deepEqual([pausedLeases, existsSync(join(run, "watch", "web"))], [["web"], false]);
});

test("operations are serialised per resource only", async (context) => {
  const { operate, run } = setUpExecutor(context);
  const signal = join(run, "signal");
  const params = { command: "sleep 1000" };
  const check = `until [ -e ${signal} ]; do sleep 0.05; done`;
  const order: string[] = [];
  const record = async (name: string, operation: Promise<OperationResult>) => {
    const result = await operation;
    order.push(name);
    return result;
  };
  await operate(PROCESS, "start", { params });
  // The monitor of web blocks until the other resource's operation has finished.
  const results = await Promise.all([
    record("web monitor", operate(PROCESS, "monitor", { params: { ...params, check } })),
    record("web stop", operate(PROCESS, "stop", { params })),
    record("other", operate(DUMMY, "monitor", { resource: "other" })).finally(() => writeFileSync(signal, "")),
  ]);
  assert.deepEqual(order, ["other", "web monitor", "web stop"]);
  assert.deepEqual(results.map(summarize), ["exited 0", "exited 0", "exited 7"]);
  assert.ok(results[1].queueMs > 0);
});

test("an operation that cannot run has an exit reason", async (context) => {
  const { operate } = setUpExecutor(context);
  const cases: readonly [AgentName, Partial<OperationSpec>, RegExp][] = [
    [{ ...DUMMY, type: "NoSuchAgent" }, {}, /^not-run 5: agent .*NoSuchAgent is not installed$/],
    [{ ...DUMMY, type: "../../../bin/true" }, {}, /^not-run 1: .* is not a valid agent name$/],
    [{ ...DUMMY, type: "lib" }, {}, /^not-run 4: .*EACCES/],
    [DUMMY, { resource: "../escape" }, /^not-run 1: "..\/escape" is not a valid resource id$/],
    [
      DUMMY,
      { params: { "a b": "c" } },
      /^not-run 1: parameter "a b" has a name or value that is invalid in an environment variable$/,
    ],
    [
      DUMMY,
      { params: { name: "nul\0" } },
      /^not-run 1: parameter "name" has a name or value that is invalid in an environment variable$/,
    ],
  ];
  for (const [agent, change, expected] of cases)
    assert.match(summarize(await operate(agent, "monitor", change)), expected);
});

test("the environment of an agent", () => {
  const directories = {
    temporary: "/run/q/agents",
    watch: "/run/q/watch",
    handoverData: "/run/q/handover-data",
    sbin: "/run/q/sbin",
    socket: "/run/q/quorated.sock",
    persistent: "/var/lib/q/agents",
  };
  const params = { ip: "192.0.2.1", CRM_meta_timeout: "20000", OCF_CHECK_LEVEL: "10" };
  const spec = { resource: "vip", agent: HEARTBEAT_DUMMY, operation: "start", interval: 0, timeoutMs: 1, params };
  const environment = ocfEnvironment(spec, directories);
  const node = dirname(process.execPath);
  assert.deepEqual(environment.ok && environment.variables, {
    OCF_RESKEY_ip: "192.0.2.1",
    OCF_RESKEY_CRM_meta_timeout: "20000",
    OCF_CHECK_LEVEL: "10",
    OCF_RESKEY_crm_feature_set: "3.19.0",
    PATH: [AGENT_TOOLS, SEARCH_PATH, ...(SEARCH_PATH.split(":").includes(node) ? [] : [node])].join(":"),
    HA_SBIN_DIR: "/run/q/sbin",
    LC_ALL: "C",
    OCF_ROOT: process.env.OCF_ROOT ?? "/usr/lib/ocf",
    OCF_RA_VERSION_MAJOR: "1",
    OCF_RA_VERSION_MINOR: "1",
    OCF_RESOURCE_INSTANCE: "vip",
    OCF_RESOURCE_TYPE: "Dummy",
    OCF_RESOURCE_PROVIDER: "heartbeat",
    OCF_EXIT_REASON_PREFIX: "ocf-exit-reason:",
    HA_RSCTMP: "/run/q/agents",
    HA_LOGFACILITY: "none",
    HA_debug: "0",
    QUORATE_WATCH: "/run/q/watch/vip",
    QUORATE_HANDOVER_DATA: "/run/q/handover-data/vip",
    QUORATE_SOCKET: "/run/q/quorated.sock",
    QUORATE_KEEP: "/var/lib/q/agents",
  });

  const signalsOf = (params: Record<string, string>) => {
    const unmount = ocfEnvironment({ ...spec, params: { CRM_meta_hangs_up: "true", ...params } }, directories);
    return unmount.ok && unmount.variables.OCF_RESKEY_term_signals;
  };
  assert.deepEqual([signalsOf({}), signalsOf({ term_signals: "INT" })], ["TERM HUP", "INT"]);
});

test("the result for an active resource lists the parameters that need a restart", async (context) => {
  const { operate } = setUpExecutor(context);
  const restartNames = async (agent: AgentName, operation: string) => (await operate(agent, operation)).restartNames;
  assert.equal(await restartNames(DUMMY, "monitor"), undefined);
  assert.deepEqual(await restartNames(DUMMY, "start"), ["state", "fail_start"]);
  assert.deepEqual(await restartNames(DUMMY, "monitor"), ["state", "fail_start"]);
  assert.deepEqual(await restartNames(DUMMY, "reload-agent"), ["state", "fail_start"]);
  assert.equal(await restartNames(DUMMY, "stop"), undefined);
  assert.equal(await restartNames(PROCESS, "monitor"), undefined);
});

test("a readiness test uses the best action that the agent has", async (context) => {
  const { subject } = setUpExecutor(context);
  const check = async (type: string, params = {}) => {
    const spec = { resource: "web", agent: { ...DUMMY, type }, operation: "ready", interval: 0, timeoutMs: 20_000 };
    const { method, rc, exitReason } = await subject.checkReadiness({ ...spec, params });
    return `${method} ${rc} ${exitReason}`;
  };
  assert.equal(await check("Dummy"), "validate-all 0 ");
  assert.match(await check("Absent"), /^none 5 agent .*Absent is not installed$/);
  const onInterface = (nic: string) => check("vip", { ip: "198.18.0.100", nic });
  assert.match(await onInterface("lo"), /^ready 6 .*cannot reach an address on lo/);
  assert.match(await onInterface("absent0"), /^ready 5 .*no interface absent0/);
});

test("the readiness test of a built-in agent does not wait for a slot for processes", async (context) => {
  const { subject } = setUpExecutor(context);
  Reflect.set(subject, "throttle", { acquire: () => assert.fail("the test has asked for a slot") });
  const agent = { ...DUMMY, type: "vip" };
  const params = { ip: "198.18.0.100", nic: "absent0" };
  const spec = { resource: "web", agent, operation: "ready", interval: 0, timeoutMs: 20_000, params };
  assert.match((await subject.checkReadiness(spec)).exitReason, /no interface absent0/);
});

test("the check of the whole node warns of a program that other users can create", async (context) => {
  const { subject } = setUpExecutor(context);
  const { rc, exitReason } = await subject.checkReadiness(undefined, [{ owner: "web", path: "/tmp/absent/check" }]);
  assert.match(`${rc} ${exitReason}`, /^190 web gives root access to whoever can change \/tmp\/absent\/check/);
  assert.equal((await subject.checkReadiness(undefined, [{ owner: "web", path: "/bin/sh" }])).rc, 0);
});

test("operations make no synchronous call on the state directory, whose disk may hang", async (context) => {
  const { subject, run, operate } = setUpExecutor(context);
  const functions = Object.keys(fs).filter((name) => name.endsWith("Sync") && Reflect.get(fs, name)) as "statSync"[];
  const mocks = functions.map((name) => context.mock.method(fs, name));
  syncBuiltinESMExports();
  context.after(() => {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  });
  subject.setLeaseDeadline("web", 1);
  for (const operation of ["start", "monitor", "stop"]) await operate(DUMMY, operation);
  await subject.checkReadiness(undefined);
  const paths = mocks.flatMap(({ mock }) => mock.calls.map((call) => String(call.arguments[0])));
  assert.ok(paths.some((path) => path.startsWith(run)));
  assert.deepEqual(
    paths.filter((path) => path.startsWith(testPaths(run).stateDirectory)),
    [],
  );
});
