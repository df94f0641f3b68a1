/** Operations on a service of several units. The lab test of this name runs real systemd. */
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { exitReason } from "../../../../src/daemon/executor/exit-reason.js";
import { SystemdExecutor } from "../../../../src/daemon/executor/systemd-unit.js";
import { unitOfPath } from "../../agents/systemd/unit-path.js";
import { temporaryDirectory } from "../temporary-directory.js";

/** The properties of each unit, by their names in org.freedesktop.systemd1(5). The first unit is the resource's. */
type Units = Record<string, object>;

const DEFAULTS = {
  LoadState: "loaded",
  ActiveState: "active",
  ConditionResult: true,
  TimeoutStartUSec: 90e6,
  TimeoutStopUSec: 90e6,
};
const DOWN = { ActiveState: "inactive" };
const FAILED = { ActiveState: "failed" };
const HUNG = { ActiveState: "deactivating", SubState: "stop-sigkill" };
const SPECIAL = { Documentation: ["man:systemd.special(7)"] };
const ENABLED = { ...DOWN, UnitFileState: "enabled", WantedBy: ["multi-user.target"] };
const EMPTY = { Type: "oneshot", RemainAfterExit: true, ExecStart: [["/bin/true"]] };

const database = (instance = {}, umbrella = {}): Units => ({
  "db.service": { ...EMPTY, Wants: ["db@a.service", "shared.service"], ConsistsOf: ["db@a.service"], ...umbrella },
  "db@a.service": { WantedBy: ["db.service"], ...instance },
});
const activated = (service = {}, socket = {}): Units => ({
  "app.service": { TriggeredBy: ["app.socket"], ...service },
  "app.socket": { Triggers: ["app.service"], ...socket },
});
const wrapping = (server = {}, wrapper = {}): Units => ({
  "app.service": { Wants: ["server.service"], ...wrapper },
  "server.service": { WantedBy: ["app.service"], ...server },
});
const EXCLUSIVE = { CRM_meta_exclusive: "true" };
const managing = (unit: string) => ({ CRM_meta_other_units: unit });
const separate = (unit: string) => ({ ...managing(unit), CRM_meta_separate_units: unit });
const replacing = (unit: string) => ({ CRM_meta_proposed: "true", CRM_meta_replaces: unit });
const wanting = (database: object): Units => ({
  "app.service": { ...DOWN, Wants: ["helper.service"] },
  "helper.service": { Requires: ["db.service"] },
  "db.service": database,
});

/** Jobs finish at once and affect only their own unit. With `isStuck`, a unit keeps its state. */
function host(context: TestContext, initial: Units) {
  const directory = temporaryDirectory(context);
  process.env.QUORATE_SYSTEMD_RUN = directory;
  const units: Units = { ...initial, "multi-user.target": SPECIAL };
  const jobs: string[] = [];
  const reply: SystemdBus["call"] = async ({ member, path = "", body = [] }) => {
    const name = member === "GetAll" ? unitOfPath(path) : String(body[0]);
    const unit = units[name] ?? {};
    if (member === "GetAll") return { ...DEFAULTS, Names: [name], ...unit };
    if (member === "ListUnitsByPatterns") return [["app@0.service"]];
    if (member !== "StartUnit" && member !== "StopUnit") return [];
    jobs.push(name);
    if (!("isStuck" in unit)) units[name] = { ...unit, ActiveState: member === "StartUnit" ? "active" : "inactive" };
    return "/";
  };
  context.mock.method(SystemdBus.prototype, "call", reply);
  const agent = { class: "systemd", type: Object.keys(initial)[0] ?? "" } as const;
  const executor = new SystemdExecutor();
  const execute = async (operation: string, params: Values = {}, timing = { interval: 0, timeoutMs: 1 }) => {
    const { result, pids } = await executor.run({ resource: "r", agent, operation, params, ...timing });
    const outcome = `${result.kind === "exited" ? result.rc : result.kind} ${exitReason(result, 1)}`.trim();
    const leftover = result.kind === "exited" ? result.details?.leftover : undefined;
    return { outcome, leftover, jobs: [...new Set(jobs)].join(" "), pids, directory };
  };
  return { units, directory, execute };
}

function run(context: TestContext, operation: string, initial: Units, params: Values = {}) {
  return host(context, initial).execute(operation, params);
}

/** In both tables, the first word of the title is the operation. */
const JOBS: readonly (readonly [title: string, Units, jobs: string, params?: Values])[] = [
  ["stop includes a part, but no shared unit", database(), "db.service db@a.service"],
  ["stop includes an instance that is only wanted", database({}, { ConsistsOf: [] }), "db.service db@a.service"],
  [
    "stop includes nested parts, in order",
    database({ Wants: ["b.service"], PropagatesStopTo: ["b.service"], Before: ["b.service"] }),
    "db.service b.service db@a.service",
  ],
  ["stop spares another resource", database(), "db.service", managing("db@a")],
  ["stop begins with the trigger", activated(), "app.socket app.service"],
  [
    "stop tolerates an activation by another resource",
    activated({ isStuck: true }),
    "app.service",
    managing("app.socket"),
  ],
  ["stop of a socket includes its service", { "app.socket": {}, ...activated() }, "app.socket app.service"],
  ["stop of a socket includes its connections", { "app.socket": { Accept: true } }, "app.socket app@0.service"],
  [
    "stop of a timer spares a unit of the host",
    { "a.timer": { Triggers: ["b.service"] }, "b.service": { WantedBy: ["multi-user.target"] } },
    "a.timer",
  ],
  ["start restores an enabled socket", activated(DOWN, ENABLED), "app.socket app.service"],
  ["start before a wanted resource that runs with it", wanting(DOWN), "app.service", managing("db")],
  ["start leaves a disabled socket closed", activated(DOWN, DOWN), "app.service"],
];

for (const [title, units, expected, params] of JOBS) {
  test(title, async (context) => {
    const { outcome, jobs } = await run(context, title.split(" ")[0] ?? "", units, params);
    assert.deepEqual([outcome, jobs], ["0", expected]);
  });
}

const UNTRIED = { ...DOWN, ConditionResult: false };
const OUTCOMES: readonly (readonly [title: string, Units, RegExp, params?: Values])[] = [
  ["stop with a hung part", database({ ...HUNG, isStuck: true }), /^timed-out db@a.service is still/],
  [
    "stop with a hung unit that is only bound",
    { "a.service": { BoundBy: ["b.service"] }, "b.service": HUNG },
    /^timed-out b/,
  ],
  ["stop with a part that comes back", database({ isStuck: true }), /^1 db@a.service is active after stop/],
  ["start with a part that is never tried", database(UNTRIED), /^1 db@a.service is inactive/],
  ["start of an umbrella that stops nothing", { "a.target": { Wants: ["b.service"] } }, /^1 a.target starts b.service/],
  ["start with a socket that refuses to stop", activated({}, { RefuseManualStop: true }), /^1 app.socket has Refuse/],
  ["start of a unit that refuses to stop", activated({ RefuseManualStop: true }), /^1 app.service has Refuse/],
  [
    "start that would start a separate resource",
    wanting(DOWN),
    /^1 app.service would start db.service/,
    separate("db"),
  ],
  ["start beside a separate resource that may move", wanting({}), /^1 app.service would start db/, separate("db")],
  ["ready with a wanted separate resource", wanting({}), /^1 app.service would start db.service/, separate("db")],
  [
    "ready with a wanted separate resource, and a cause for a warning",
    { ...wanting({}), "app.service": { ...ENABLED, Wants: ["helper.service"] } },
    /^1 app.service would start db.service/,
    separate("db"),
  ],
  [
    "ready for a proposal, which may group the wanted resource",
    wanting({}),
    /^190 app.service would start db.service/,
    { ...separate("db"), CRM_meta_proposed: "true" },
  ],
  ["monitor with a failed instance", database(FAILED), /^1 db@a.service is failed/],
  ["monitor with a stopped instance", database(DOWN), /^1 db@a.service is inactive/],
  ["monitor with a new instance", database(UNTRIED), /^0$/],
  ["monitor with a finished task", database({ ...DOWN, Type: "oneshot" }), /^0$/],
  ["monitor of a daemon with a failed helper", database(FAILED, { Type: "simple", RemainAfterExit: false }), /^0$/],
  ["monitor with only the instance active", database({}, DOWN), /^1 .* but db@a.service is active/],
  ["monitor with only the socket active", activated(DOWN), /^1 .* but app.socket is active/],
  ["monitor with a socket that is a resource", activated(DOWN), /^7$/, managing("app.socket")],
  ["ready with a unit that upholds it", { "a.service": { UpheldBy: ["b.service"] } }, /^190 b.service would start a/],
  [
    "ready with an umbrella that upholds its part",
    database({ UpheldBy: ["db.service"] }),
    /^190 db.service restarts db@a.service through Upholds=/,
  ],
  ["ready with a stopped upholder", { "a.service": { UpheldBy: ["b.service"] }, "b.service": DOWN }, /^0 /],
  ["ready with KillMode=process", { "a.service": { KillMode: "process" } }, /^0 .*child processes outlast a stop/],
  [
    "ready with KillMode=process in a part of a service that must not run twice",
    database({ KillMode: "process" }),
    /^190 the KillMode of db@a.service .* could run on two nodes/,
    EXCLUSIVE,
  ],
  ["ready with a wanted daemon", wrapping(), /^190 server.service outlasts a stop of app.service/, EXCLUSIVE],
  ["ready with a wanted daemon of a service that may run twice", wrapping(), /^0 /],
  ["ready with a wanted daemon that is a resource", wrapping(), /^0 /, { ...EXCLUSIVE, ...managing("server") }],
  ["ready with a wanted daemon that is a part", wrapping({}, { ConsistsOf: ["server.service"] }), /^0 /, EXCLUSIVE],
  ["ready with a wanted daemon of the boot", wrapping({ WantedBy: ["multi-user.target"] }), /^0 /, EXCLUSIVE],
  ["ready with a wanted daemon of a socket", wrapping({ TriggeredBy: ["server.socket"] }), /^0 /, EXCLUSIVE],
  ["ready with a wanted daemon that stops when unneeded", wrapping({ StopWhenUnneeded: true }), /^0 /, EXCLUSIVE],
  [
    "ready with a wanted daemon that the same change makes a resource",
    wrapping(),
    /^0 /,
    { ...EXCLUSIVE, CRM_meta_proposed_units: "server" },
  ],
  [
    "ready with the helper of Debian's NFS server",
    { "nfs-server.service": { Requires: ["fsidd.service"] }, "fsidd.service": { RequiredBy: ["nfs-server.service"] } },
    /^0 /,
    EXCLUSIVE,
  ],
  ["ready with a wanted task", wrapping({ Type: "oneshot" }), /^0 /, EXCLUSIVE],
  [
    "ready with a daemon that a wanted task requires",
    { ...wrapping({ Type: "oneshot", Requires: ["b.service"] }), "b.service": { RequiredBy: ["server.service"] } },
    /^190 b.service outlasts a stop/,
    EXCLUSIVE,
  ],
  ["ready with an enabled socket", activated(DOWN, ENABLED), /^190 app.socket is enabled/],
  [
    "ready with an instance on a standby",
    database({}, DOWN),
    /^190 db@a.service is running/,
    { CRM_meta_standby: "true" },
  ],
  [
    "ready for an instance of an enabled umbrella",
    { "db@a.service": {}, ...database(DOWN, ENABLED) },
    /^190 db.service is/,
  ],
  [
    "ready for an instance that replaces its umbrella",
    { "db@a.service": {}, ...database() },
    /^1 db@a.service is running as a part of the service that this one replaces: .*crm resource stop/,
    replacing("db"),
  ],
  ["ready for an umbrella that replaces its instance", database({}, DOWN), /^1 .*crm resource stop/, replacing("db@a")],
  [
    "ready for a running instance of a stopped umbrella that it replaces",
    { "db@a.service": {}, ...database({}, DOWN) },
    /^1 .*systemctl stop/,
    replacing("db"),
  ],
  ["ready for a running unit that replaces another", { "a.service": {} }, /^1 .*systemctl stop/, replacing("b")],
  ["ready for an umbrella that starts nothing", database({}, { Wants: [] }), /^1 .*manage db@a.service instead/],
  [
    "ready with a slow part that is enabled for its umbrella",
    database({ UnitFileState: "enabled", TimeoutStopUSec: 3600e6 }),
    /^0 db.service \(with db@a.service\).*TimeoutStopSec=(1h|3600s).*leaves shared.service running/,
  ],
];

for (const [title, units, expected, params] of OUTCOMES) {
  test(title, async (context) => {
    assert.match((await run(context, title.split(" ")[0] ?? "", units, params)).outcome, expected);
  });
}

const ORDERED = { Before: ["quorate-resources.target"] };
const RECURRING = { interval: 10_000, timeoutMs: 5000 };

for (const [setting, properties, expected] of [
  ["nothing", { ...ORDERED, Restart: "no", RestartForceExitStatus: [[], []] }, /^0 /],
  ["Restart=", { ...ORDERED, Restart: "always" }, /^190 db@a.service still has Restart=always/],
  ["RestartForceExitStatus=", { ...ORDERED, RestartForceExitStatus: [[], [9]] }, /^190 .* has RestartForceExitStatus=/],
  ["the order", {}, /^190 db@a.service lacks Before=quorate-resources.target/],
] as const) {
  test(`after a start, the readiness test reports that another file overrides ${setting}`, async (context) => {
    const { execute } = host(context, database(properties, ORDERED));
    assert.match((await execute("ready")).outcome, /^0 /);
    await execute("start");
    assert.match((await execute("ready")).outcome, expected);
  });
}

test("only the monitor of a managed unit overrides Restart=, and it replaces the file of 0.9.0", async (context) => {
  const { directory, execute } = host(context, { "app.service": {} });
  const dropIns = join(directory, "app.service.d");
  mkdirSync(dropIns);
  writeFileSync(join(dropIns, "50-quorate.conf"), "[Service]\nRestart=no\n");
  await execute("monitor");
  await execute("monitor", { CRM_meta_is_managed: "false" }, RECURRING);
  assert.deepEqual(readdirSync(dropIns), ["50-quorate-shutdown.conf", "50-quorate.conf"]);
  await execute("monitor", {}, RECURRING);
  assert.deepEqual(readdirSync(dropIns), ["50-quorate-shutdown.conf", "~quorate-restart.conf"]);
  assert.match(readFileSync(join(dropIns, "~quorate-restart.conf"), "utf8"), /^RestartForceExitStatus=$/m);
  writeFileSync(join(dropIns, "50-quorate.conf"), "");
  await execute("stop");
  assert.deepEqual(readdirSync(directory), []);
});

test("a monitor does not wait a second for the end of the cleanup after a crash", async (context) => {
  const { units, execute } = host(context, { "db.service": { ActiveState: "deactivating", SubState: "stop" } });
  const monitor = execute("monitor", {}, { ...RECURRING, timeoutMs: 900 });
  setImmediate(() => Object.assign(units, { "db.service": FAILED }));
  assert.match((await monitor).outcome, /^7 db.service is failed/);
});

test("a more urgent warning does not hide that a stop leaves processes running", async (context) => {
  const { outcome, leftover } = await run(context, "ready", wrapping({}, ENABLED), EXCLUSIVE);
  assert.match(outcome, /^190 app.service is enabled/);
  assert.match(leftover ?? "", /^server.service outlasts a stop of app.service.*add PartOf=app.service/);
});

test("an umbrella's instance is watched, and gets both drop-ins", async (context) => {
  const { pids, directory } = await run(context, "start", database({ MainPID: process.pid }));
  assert.deepEqual(pids, [process.pid]);
  assert.equal(readdirSync(`${directory}/db@a.service.d`).length, 2);
});

test("a stopped unit whose pid file names a process is not ready, and is not started", async (context) => {
  const directory = temporaryDirectory(context);
  const PIDFile = join(directory, "db.pid");
  const ready = async (units: Units) => (await run(context, "ready", units)).outcome;
  const stopped = database({ ...DOWN, PIDFile }, DOWN);
  const STRAY = /^1 db@a.service is stopped, but its program runs outside the cluster's control/;
  assert.match(await ready(stopped), /^0 /);
  writeFileSync(PIDFile, `${process.pid}\n/var/lib/db\n`);
  assert.match(await ready(stopped), STRAY);
  const start = await run(context, "start", stopped);
  assert.match(start.outcome, STRAY);
  assert.equal(start.jobs, "");
  assert.match(await ready(database({ PIDFile })), /^0 /);

  chmodSync(directory, 0o1777);
  assert.match(await ready(stopped), /^0 /, "any user can write the file");
  chmodSync(directory, 0o700);
  for (const seconds of [1, Date.now() / 1000 + 3600]) {
    utimesSync(PIDFile, seconds, seconds);
    assert.match(await ready(stopped), /^0 /, "the pid may have been reused");
  }
});
