/** systemd resources, tested with the real executor, a real D-Bus daemon and a fake systemd. */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { readAgentMetadata } from "../../../../src/agents/metadata-run.js";
import { type Method, SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import type { AgentClass, Values } from "../../../../src/core/cib/configuration.js";
import { Executor } from "../../../../src/daemon/executor/executor.js";
import { eventually } from "../../../lab/support/eventually.js";
import { FakeSystemd, type UnitPlan } from "../../../unit/agents/systemd/fake-systemd.js";
import { busSkipReason, PrivateBus } from "../../../unit/agents/systemd/message-bus.js";
import { NO_CALLBACKS, testPaths } from "../../../unit/daemon/executor/executor-fixture.js";
import { temporaryDirectory } from "../../../unit/daemon/temporary-directory.js";

const skip = busSkipReason;

interface Fixture {
  bus: PrivateBus;
  systemd: FakeSystemd;
  readonly exitedResources: string[];
  readonly extensions: string[];
  readonly runtimeUnits: string;
  readonly run: (
    operation: string,
    type?: string,
    more?: { timeoutMs?: number; name?: AgentClass; params?: Values },
  ) => Promise<string>;
  /** Restart the bus or the fake systemd after it has exited. */
  readonly openBus: () => Promise<void>;
  readonly openSystemd: () => Promise<void>;
}

async function setUp(context: TestContext, units: Readonly<Record<string, UnitPlan>>): Promise<Fixture> {
  const directory = temporaryDirectory(context);
  const socket = join(directory, "bus");
  const runtimeUnits = join(directory, "units");
  mkdirSync(runtimeUnits);
  const address = `unix:path=${socket}`;
  setVariables(context, {
    DBUS_SYSTEM_BUS_ADDRESS: address,
    QUORATE_SYSTEMD_RUN: runtimeUnits,
    QUORATE_INIT_D: directory,
  });
  const exitedResources: string[] = [];
  const extensions: string[] = [];
  const executor = new Executor(testPaths(join(directory, "run")), {
    ...NO_CALLBACKS,
    processGone: (resource) => exitedResources.push(resource),
    operationExtended: (resource) => extensions.push(resource),
  });
  const openBus = async () => {
    fixture.bus = await PrivateBus.open(socket);
  };
  const openSystemd = async () => {
    fixture.systemd = await FakeSystemd.open({ address, units, runtimeUnits });
  };
  const fixture: Fixture = {
    bus: await PrivateBus.open(socket),
    systemd: await FakeSystemd.open({ address, units, runtimeUnits }),
    ...{ exitedResources, extensions, runtimeUnits, openBus, openSystemd },
    run: async (operation, type = "web", { timeoutMs = 60_000, name = "systemd", params = {} } = {}) => {
      const spec = { resource: type, agent: { class: name, type }, operation, interval: 0, timeoutMs, params };
      const { kind, rc, exitReason } = await executor.runOperation(spec);
      return `${kind} ${rc}${exitReason && `: ${exitReason}`}`;
    },
  };
  context.after(async () => {
    executor.close();
    await fixture.systemd.close();
    await fixture.bus.kill();
  });
  return fixture;
}

/** Freezes the clock, so that slow bus calls do not count against an operation's timeout. Waiting for the unit does. */
function freezeClock(context: TestContext): void {
  context.mock.method(performance, "now", () => 0);
  const { call } = SystemdBus.prototype;
  context.mock.method(SystemdBus.prototype, "call", function (this: SystemdBus, method: Method) {
    return call.call(this, method, 60_000);
  });
}

function setVariables(context: TestContext, variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) {
    const before = process.env[name];
    process.env[name] = value;
    context.after(() => {
      if (before === undefined) delete process.env[name];
      else process.env[name] = before;
    });
  }
}

test("starts, monitors and stops a unit given by short name, full name or instance name", {
  skip,
}, async (context) => {
  const { run } = await setUp(context, { "web.service": {}, "web@one.service": {}, "web.socket": {} });
  for (const type of ["web", "web.service", "web@one", "web.socket"]) {
    const results: string[] = [];
    for (const operation of ["monitor", "start", "monitor", "stop", "stop", "monitor"])
      results.push(await run(operation, type));
    assert.deepEqual(results, ["exited 7", "exited 0", "exited 0", "exited 0", "exited 0", "exited 7"], type);
  }
});

test("class service uses a unit if no init script has that name", { skip }, async (context) => {
  const { run } = await setUp(context, { "web.service": {} });
  assert.equal(await run("start", "web", { name: "service" }), "exited 0");
  assert.equal(await run("start", "other", { name: "service" }), "not-run 5: unit other.service not found");
});

test("a missing unit is not installed, but stopping it succeeds", { skip }, async (context) => {
  const { run, systemd } = await setUp(context, {});
  assert.equal(await run("monitor"), "not-run 5: unit web.service not found");
  assert.equal(await run("start"), "not-run 5: unit web.service not found");
  assert.equal(await run("stop"), "exited 0");
  assert.equal(await run("start", "web@"), "exited 1: web@.service: web@.service has no instance name");
  assert.equal(await run("start", "../web"), 'not-run 1: "../web" is not a valid unit name');
  assert.equal(await run("promote"), "exited 3: systemd units do not support promote");
  assert.deepEqual(systemd.calls, []);
});

test("a start that fails or leaves the unit inactive is an error with a reason", { skip }, async (context) => {
  const { run } = await setUp(context, {
    "web.service": { start: "fails" },
    "once.service": { start: "runs-nothing" },
  });
  assert.equal(await run("start"), "exited 1: web.service is failed (exit-code) after start; job result: failed");
  assert.equal(await run("monitor"), "exited 7: web.service is failed (exit-code)");
  assert.equal(await run("stop"), "exited 0");
  assert.equal(await run("start", "once"), "exited 1: once.service is inactive after start");
});

test("a hanging start times out, monitors wait for it, and a stop replaces it", {
  skip,
}, async (context) => {
  const { run, systemd } = await setUp(context, { "web.service": { start: "never-done" } });
  freezeClock(context);
  const timedOut = "timed-out 1: web.service is still activating (start); its job is still running";
  const configured = { timeoutMs: 900, params: { CRM_meta_timeout_configured: "true" } };
  assert.equal(await run("start", "web", configured), timedOut);
  assert.equal(await run("monitor", "web", configured), timedOut);
  assert.equal(await run("stop"), "exited 0");
  assert.deepEqual(systemd.calls, ["reload", "start web.service", "stop web.service", "reload"]);
  assert.equal(systemd.unit("web.service").ActiveState, "inactive");

  const started = run("start");
  await eventually("the unit is activating", () => assert.equal(systemd.unit("web.service").ActiveState, "activating"));
  systemd.unit("web.service").finishStart();
  assert.equal(await started, "exited 0");
});

test("a hanging stop times out", { skip }, async (context) => {
  const { run } = await setUp(context, { "web.service": { stop: "never-done" } });
  await run("start");
  freezeClock(context);
  assert.match(await run("stop", "web", { timeoutMs: 900 }), /^timed-out 1: web\.service is still deactivating/);
});

test("a start and a stop outlast their timeout while systemd works on the unit", { skip }, async (context) => {
  const { run, systemd, extensions } = await setUp(context, { "web.service": { start: "slow", stop: "slow" } });
  assert.match(
    await run("ready"),
    /^exited 0: .* 600s to start .*TimeoutStartSec=infinity.* 2700s to stop .*TimeoutStopSec=900s/,
  );
  freezeClock(context);
  const unit = systemd.unit("web.service");
  const endings = { start: () => unit.finishStart(), stop: () => unit.kill("SIGTERM") };
  for (const [operation, finish] of Object.entries(endings)) {
    extensions.length = 0;
    const result = run(operation, "web", { timeoutMs: 900 });
    await eventually("the second poll", () => assert.ok(extensions.length >= 2));
    finish();
    assert.equal(await result, "exited 0");
  }
});

test("a stop fails if systemd gives up and leaves a process running", { skip }, async (context) => {
  const { run } = await setUp(context, { "web.service": { stop: "gives-up" } });
  await run("start");
  freezeClock(context);
  assert.match(await run("stop", "web", { timeoutMs: 900 }), /^timed-out 1: .* process \d+ is still running/);
});

test("a monitor waits for a unit that is inactive halfway through a restart", { skip }, async (context) => {
  const { run, systemd } = await setUp(context, { "web.service": {} });
  await run("start");
  const unit = systemd.unit("web.service");
  unit.beginRestart(100);
  const reads = context.mock.getter(unit, "Job");
  const monitored = run("monitor");
  await eventually("the monitor has seen the job", () => assert.ok(reads.mock.callCount() > 0));
  unit.finishStart();
  assert.equal(await monitored, "exited 0");
});

test("a crashed unit is detected immediately, is not restarted by systemd, and can be started again", {
  skip,
}, async (context) => {
  const { run, systemd, exitedResources } = await setUp(context, { "web.service": { restarts: true } });
  assert.equal(await run("start"), "exited 0");
  systemd.unit("web.service").kill("SIGKILL");
  await eventually("the exit is reported", () => assert.equal(exitedResources.length, 1));
  assert.equal(await run("monitor"), "exited 7: web.service is failed (signal)");
  assert.equal(await run("start"), "exited 0");
});

test("a monitor reports a crash that systemd has not noticed yet", { skip }, async (context) => {
  const { run, systemd, exitedResources } = await setUp(context, { "web.service": { exitNoticeDelayMs: 300 } });
  await run("start");
  systemd.unit("web.service").kill("SIGKILL");
  await eventually("the exit is reported", () => assert.equal(exitedResources.length, 1));
  assert.equal(await run("monitor"), "exited 7: web.service is failed (signal)");
});

test("start installs and loads the Restart=no drop-in, and stop removes it", {
  skip,
}, async (context) => {
  const { run, systemd, runtimeUnits } = await setUp(context, { "web.service": {}, "web.socket": {} });
  const dropIn = join(runtimeUnits, "web.service.d/~quorate-restart.conf");
  await run("start");
  assert.ok(existsSync(dropIn));
  await run("start");
  assert.deepEqual(systemd.calls, ["reload", "start web.service", "start web.service"]);
  await run("stop");
  assert.deepEqual(readdirSync(runtimeUnits), []);
  assert.equal(systemd.calls.at(-1), "reload");
  await run("start", "web.socket");
  assert.deepEqual(readdirSync(join(runtimeUnits, "web.socket.d")), ["50-quorate-shutdown.conf"]);
});

test("concurrent starts share reloads", { skip }, async (context) => {
  const types = Array.from({ length: 20 }, (_, index) => `web@${index}`);
  const { run, systemd } = await setUp(context, Object.fromEntries(types.map((type) => [`${type}.service`, {}])));
  const results = await Promise.all(types.map((type) => run("start", type)));
  assert.deepEqual(new Set(results), new Set(["exited 0"]));
  const reloads = systemd.calls.filter((call) => call === "reload").length;
  assert.ok(reloads < types.length / 2, `${reloads} reloads`);
});

test("losing the bus fails running operations, and later ones reconnect", {
  skip,
}, async (context) => {
  const fixture = await setUp(context, { "web.service": { start: "never-done" }, "db.service": {} });
  const { run, bus, openBus, openSystemd } = fixture;
  const started = run("start");
  await eventually("the unit is activating", () =>
    assert.equal(fixture.systemd.unit("web.service").ActiveState, "activating"),
  );
  await bus.kill();
  for (const result of await Promise.all([started, run("monitor", "db")])) {
    assert.match(result, /^exited 1: (web|db)\.service: systemd cannot be reached over D-Bus: /);
  }
  await openBus();
  await openSystemd();
  assert.equal(await run("start", "db"), "exited 0");
});

test("an operation survives a quick restart of the bus or of systemd", { skip }, async (context) => {
  const fixture = await setUp(context, { "web.service": {} });
  const { run, bus, openBus, openSystemd } = fixture;
  await run("monitor");
  await bus.kill();
  const monitored = run("monitor");
  await openBus();
  await openSystemd();
  assert.equal(await monitored, "exited 7");

  await fixture.systemd.leave();
  const monitoredAgain = run("monitor");
  await openSystemd();
  assert.equal(await monitoredAgain, "exited 7");
});

test("an operation times out if the bus hangs", { skip }, async (context) => {
  const { run, bus } = await setUp(context, { "web.service": {} });
  await run("start");
  bus.signal("SIGSTOP");
  const timedOut = "timed-out 1: web.service: no reply from systemd or the system bus within 300 ms";
  assert.equal(await run("monitor", "web", { timeoutMs: 300 }), timedOut);
  bus.signal("SIGCONT");
  assert.equal(await run("monitor"), "exited 0");
});

test("an operation times out if the bus hangs while connecting", { skip }, async (context) => {
  const { run, bus } = await setUp(context, { "web.service": {} });
  bus.signal("SIGSTOP");
  assert.match(
    await run("monitor", "web", { timeoutMs: 300 }),
    /^timed-out 1: .* no reply from systemd or the system bus within 300 ms$/,
  );
  bus.signal("SIGCONT");
  assert.equal(await run("monitor"), "exited 7");
});

test("an invalid bus address fails the operation", { skip }, async (context) => {
  const { run } = await setUp(context, { "web.service": {} });
  setVariables(context, { DBUS_SYSTEM_BUS_ADDRESS: "pigeon:loft=1" });
  assert.match(await run("start"), /^exited 1: web\.service: systemd cannot be reached .*pigeon/);
});

test("units are not installed if systemd is not running", async (context) => {
  setVariables(context, { QUORATE_SYSTEMD_RUN: join(temporaryDirectory(context), "none") });
  const executor = new Executor(testPaths(temporaryDirectory(context)), {
    ...NO_CALLBACKS,
    processGone: () => undefined,
  });
  context.after(() => executor.close());
  const spec = {
    resource: "r",
    agent: { class: "systemd", type: "web" } as const,
    interval: 0,
    timeoutMs: 1000,
    params: {},
  };
  const monitored = await executor.runOperation({ ...spec, operation: "monitor" });
  assert.deepEqual([monitored.rc, monitored.exitReason], [5, "systemd is not running on this machine"]);
  assert.equal((await executor.runOperation({ ...spec, operation: "stop" })).rc, 0);
});

test("a unit's metadata has its description and no parameters", { skip }, async (context) => {
  const fixture = await setUp(context, { "web.service": {} });
  const result = await readAgentMetadata({ class: "systemd", type: "web" });
  assert.ok(result.kind === "metadata");
  assert.equal(result.metadata.shortDescription, "The unit web.service");
  assert.deepEqual(result.metadata.parameters, []);
  assert.equal((await readAgentMetadata({ class: "systemd", type: "other" })).kind, "not-installed");
  assert.equal((await readAgentMetadata({ class: "service", type: "other" })).kind, "not-installed");
  await fixture.bus.kill();
  const unreadable = await readAgentMetadata({ class: "systemd", type: "web" });
  assert.ok(unreadable.kind === "unreadable");
  assert.match(unreadable.reason, /^systemd cannot be reached over D-Bus: /);
});

test("reload reports the job's result, and never starts a stopped unit", { skip }, async (context) => {
  const { run, systemd } = await setUp(context, { "web.service": {}, "bad.service": { reload: "fails" } });
  assert.equal(await run("reload"), "exited 7: web.service is inactive");
  for (const unit of ["web", "bad"]) await run("start", unit);
  assert.equal(await run("reload"), "exited 0");
  assert.equal(await run("reload", "bad"), "exited 1: bad.service failed to reload: see 'journalctl -u bad.service'");
  assert.deepEqual(systemd.calls.slice(-2), ["reload web.service", "reload bad.service"]);
});
