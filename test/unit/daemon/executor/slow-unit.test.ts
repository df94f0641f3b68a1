/** While systemd works on a unit, a default timeout is extended up to a limit, and so is the daemon's own stop. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import type { OperationSpec } from "../../../../src/core/cib/operations/operation-spec.js";
import type { NodeInput } from "../../../../src/core/protocol/host-io.js";
import { Daemon } from "../../../../src/daemon/daemon.js";
import type { ExecutorProxy } from "../../../../src/daemon/executor/executor-proxy.js";
import { SystemdExecutor } from "../../../../src/daemon/executor/systemd-unit.js";
import { ServiceNotifier } from "../../../../src/daemon/system/service-notifier.js";
import { bind, close, receive, SOCK_CLOEXEC, SOCK_DGRAM, socket } from "../../../../src/linux/libc.js";
import { useVirtualTime } from "../../../virtual-time.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { type SlowUnit, STARTING, slowUnitReplies } from "./slow-unit.js";

const START: OperationSpec = {
  resource: "web",
  agent: { class: "systemd", type: "web" },
  operation: "start",
  interval: 0,
  timeoutMs: 5000,
  params: {},
};
/** One each second, so the job outlasts the timeout. */
const POLLS = 20;
const NO_TIMEOUT = { TimeoutStartUSec: 2n ** 64n - 1n };
const ONESHOT = { ...STARTING, Type: "oneshot" };
const QUEUED = { ...STARTING, ActiveState: "inactive", SubState: "dead" };
const STOPPING = { ...STARTING, ActiveState: "deactivating", SubState: "stop-sigterm" };
const STOP = { during: STOPPING, after: { ActiveState: "inactive" }, spec: { operation: "stop" } };

type Case = SlowUnit & { readonly spec?: Partial<OperationSpec> };

const EXTENDED: Readonly<Record<string, Case>> = {
  "a start": { during: STARTING },
  "a start whose timeout is shorter than a poll": { during: STARTING, spec: { timeoutMs: 500 } },
  "a start with TimeoutStartSec=infinity": { during: { ...STARTING, ...NO_TIMEOUT } },
  "a start of Type=oneshot with a timeout": { during: ONESHOT },
  "a start that waits for a slow unit": { during: QUEUED, awaited: STARTING },
  "a reload": { during: { ...STARTING, ActiveState: "reloading" }, spec: { operation: "reload" } },
  "a stop": STOP,
};

const NOT_EXTENDED: Readonly<Record<string, Case>> = {
  "a start that systemd repeats": { during: { ...STARTING, SubState: "auto-restart" } },
  "a start that has lost its job": { during: { ...STARTING, Job: [0, "/"] } },
  "a stop that has reached SIGKILL": { ...STOP, during: { ...STOPPING, SubState: "stop-sigkill" } },
};

async function runSlowOperation(context: TestContext, unit: Case, polls = POLLS) {
  process.env.QUORATE_SYSTEMD_RUN = temporaryDirectory(context);
  const clock = useVirtualTime(context);
  context.mock.method(globalThis, "setTimeout", (callback: () => void, ms: number) => {
    clock.elapsedMs += ms;
    setImmediate(callback);
  });
  context.mock.method(SystemdBus.prototype, "call", slowUnitReplies(unit, polls));
  let extensions = 0;
  const { result } = await new SystemdExecutor().run({ ...START, ...unit.spec }, () => extensions++);
  return {
    outcome: result.kind === "exited" ? result.rc : result.kind,
    extensions,
    seconds: Math.round(clock.elapsedMs / 1000),
  };
}

for (const [title, unit] of Object.entries(EXTENDED)) {
  test(`${title} lasts as long as systemd works on it`, async (context) => {
    assert.deepEqual(await runSlowOperation(context, unit), { outcome: 0, extensions: POLLS, seconds: POLLS });
  });
}

for (const [title, unit] of Object.entries(NOT_EXTENDED)) {
  test(`${title} times out`, async (context) => {
    assert.deepEqual(await runSlowOperation(context, unit), { outcome: "timed-out", extensions: 0, seconds: 5 });
  });
}

const CONFIGURED = { params: { CRM_meta_timeout_configured: "true" } };
const ENDLESS_STOP = { ...STOP, during: { ...STOPPING, TimeoutStopUSec: 2n ** 64n - 1n } };
const LIMITS: readonly (readonly [title: string, Case, seconds: number])[] = [
  ["a start with a configured timeout", { during: STARTING, spec: CONFIGURED }, 5],
  ["a stop with a configured timeout", { ...ENDLESS_STOP, spec: { ...STOP.spec, ...CONFIGURED } }, 5],
  ["a stop with TimeoutStopSec=infinity", ENDLESS_STOP, 600],
  ["a start that keeps extending its TimeoutStartSec=900", { during: STARTING }, 2700],
  ["a start of Type=oneshot without a timeout", { during: { ...ONESHOT, ...NO_TIMEOUT } }, 100],
  ["a start that waits for such a unit", { during: QUEUED, awaited: { ...ONESHOT, ...NO_TIMEOUT } }, 100],
];

for (const [title, unit, expectedSeconds] of LIMITS) {
  test(`${title} times out after ${expectedSeconds} s`, async (context) => {
    const { outcome, seconds } = await runSlowOperation(context, unit, 3000);
    assert.deepEqual([outcome, seconds], ["timed-out", expectedSeconds]);
  });
}

const AF_UNIX = 1;

/** Returns a function that takes the next datagram from a new socket at `path`. The text is empty if there is none. */
function listenForDatagrams(context: TestContext, path: string): () => string {
  const descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  context.after(() => close(descriptor));
  const address = Buffer.concat([Buffer.of(AF_UNIX, 0), Buffer.from(path)]);
  bind(descriptor, address, address.length);
  const buffer = Buffer.alloc(256);
  return () => buffer.toString("utf8", 0, receive(descriptor, buffer) ?? 0);
}

test("an extension in the worker reaches the core, and extends the stop timeout of the daemon's unit", async (context) => {
  const directory = temporaryDirectory(context);
  process.env.QUORATE_SYSTEMD_RUN = directory;
  process.env.NOTIFY_SOCKET = join(directory, "notify");
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ""} --import ${new URL("./slow-unit-worker.js", import.meta.url)}`;
  const takeNotification = listenForDatagrams(context, process.env.NOTIFY_SOCKET);
  const { logger } = logLines();
  const inputs: NodeInput[] = [];
  const loop = { input: (input: NodeInput) => inputs.push(input) };
  const config = { runDir: directory, stateDir: directory, keyFile: join(directory, "key") };
  const settings = { config, file: { path: join(directory, "quorate.yaml") } };
  const leases = { gate: { track: () => undefined }, lifetimes: { track: () => undefined } };
  // A whole daemon would cost several seconds, so this starts only its executor.
  const daemon = Reflect.construct(Daemon, [settings, logger, { onFatal: assert.ifError }]);
  const executor: ExecutorProxy = daemon.startExecutor(loop, new ServiceNotifier(logger), leases, async () => true);
  context.after(() => executor.close());
  await executor.open();

  await executor.runOperation(1, { ...START, timeoutMs: 60_000 });
  // On a busy machine, the worker may also be reported as silent while it starts.
  const aboutOperations = inputs.filter(({ kind }) => kind !== "executor-silence");
  assert.deepEqual(aboutOperations, [{ kind: "operation-extended", resource: "web" }]);
  assert.equal(takeNotification(), "EXTEND_TIMEOUT_USEC=600000000\n");
});
