/** The files that guard units. The lab test of this name shows their effect under real systemd. */
import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { BusFailure, SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import type { StartGuard } from "../../../../src/core/protocol/host-io.js";
import { exitReason } from "../../../../src/daemon/executor/exit-reason.js";
import { GUARD_DROP_IN, GuardFiles } from "../../../../src/daemon/executor/guard-files.js";
import { StartGuards } from "../../../../src/daemon/executor/start-guards.js";
import { SystemdExecutor } from "../../../../src/daemon/executor/systemd-unit.js";
import { unitOfPath } from "../../agents/systemd/unit-path.js";
import { temporaryDirectory } from "../temporary-directory.js";

const DEFAULTS = { LoadState: "loaded", ActiveState: "inactive", TimeoutStartUSec: 90e6, TimeoutStopUSec: 90e6 };
const UNITS: Readonly<Record<string, object>> = {
  "db.service": { Wants: ["db@a.service", "shared.service"], ConsistsOf: ["db@a.service"] },
  "app.service": { TriggeredBy: ["app.socket"], Requires: ["db@a.service"] },
  "app.socket": { Triggers: ["app.service"] },
  "data.mount": { RequiredBy: ["local-fs.target"] },
  "local-fs.target": { Documentation: ["man:systemd.special(7)"] },
};
const DB_GUARDED = { "db.service": ["db.service"], "db@a.service": ["db.service"] };

function guard(type: string, dropIn: StartGuard["dropIn"] = "install", isPermitted = false): StartGuard {
  return { agent: { class: "systemd", type }, dropIn, isPermitted };
}

function openHost(context: TestContext, units = UNITS) {
  const directory = temporaryDirectory(context);
  process.env.QUORATE_SYSTEMD_RUN = directory;
  let reloads = 0;
  const reply: SystemdBus["call"] = async ({ member, path = "", body = [] }) => {
    if (member === "Reload") reloads++;
    const DropInPaths = reloads > 0 ? [GUARD_DROP_IN] : [];
    if (member !== "GetAll") return body[0];
    const name = unitOfPath(path);
    const owners = (reloads > 0 && files.readDropIns().get(name)) || [];
    const Asserts = owners.map((owner) => ["AssertPathExists", false, false, join(directory, "may-start", owner), 0]);
    return { ...DEFAULTS, Names: [name], DropInPaths, Asserts, ...units[name] };
  };
  const { mock: bus } = context.mock.method(SystemdBus.prototype, "call", reply);
  const guards = new StartGuards(directory, () => undefined);
  context.after(() => guards.close());
  const files = new GuardFiles(directory);
  return {
    bus,
    directory,
    guards,
    files,
    reloads: () => reloads,
    /** Returns the owners of each guarded unit. */
    async set(...list: StartGuard[]) {
      guards.set(list);
      await guards.settled;
      return Object.fromEntries(files.readDropIns());
    },
    async run(operation: string, type: string, params: Values = {}) {
      const spec = { resource: "r", agent: guard(type).agent, operation, interval: 0, timeoutMs: 60_000, params };
      const { result } = await new SystemdExecutor(guards).run(spec);
      return `${result.kind === "exited" && result.rc} ${exitReason(result, 1)}`;
    },
  };
}

test("a unit and its parts are guarded before the probe answers", async (context) => {
  const { guards, files, run, directory } = openHost(context);
  guards.set([guard("db")]);
  await run("monitor", "db");
  assert.deepEqual(Object.fromEntries(files.readDropIns()), DB_GUARDED);
  const file = join(directory, "db@a.service.d", GUARD_DROP_IN);
  assert.ok(readFileSync(file, "utf8").endsWith(`[Unit]\nAssertPathExists=${directory}/may-start/db.service\n`));
  assert.equal(statSync(file).mode & 0o777, 0o644);
});

test("a permit changes at once, and without a reload", async (context) => {
  const { guards, files, set, reloads } = openHost(context);
  await set(guard("db"));
  guards.set([guard("db", "install", true)]);
  assert.deepEqual(files.listPermits(), ["db.service"]);
  guards.set([guard("db")]);
  assert.deepEqual(files.listPermits(), []);
  await guards.refresh();
  assert.equal(reloads(), 1);
});

test("a deleted unit may start at once, and leaves no files", async (context) => {
  const { guards, files, set, directory } = openHost(context);
  await set(guard("db"));
  guards.set([]);
  assert.deepEqual(files.listPermits(), ["db.service"]);
  await guards.settled;
  assert.deepEqual(files.listPermits(), []);
  assert.ok(!existsSync(join(directory, "db@a.service.d")));
});

test("maintenance neither installs nor removes a guard", async (context) => {
  const { set } = openHost(context);
  await set(guard("db"));
  assert.deepEqual(await set(guard("db", "keep"), guard("app", "keep")), DB_GUARDED);
});

test("a refresh undoes changes by hand", async (context) => {
  const { guards, files, set } = openHost(context);
  await set(guard("db"));
  await files.removeDropIn("db@a.service");
  files.grant("db.service");
  await guards.refresh();
  assert.deepEqual([Object.fromEntries(files.readDropIns()), files.listPermits()], [DB_GUARDED, []]);
});

test("a drop-in that an earlier executor has only written is loaded", async (context) => {
  const { files, set, reloads } = openHost(context);
  await files.writeDropIn("web.service", ["web.service"]);
  await set(guard("web"));
  assert.equal(reloads(), 1);
});

test("the guards of a deleted resource are removed at a start, but not those of another daemon", async (context) => {
  const { files, set } = openHost(context);
  const foreign = new GuardFiles("/run/other");
  await files.writeDropIn("old.service", ["old.service"]);
  await foreign.writeDropIn("web.service", ["web.service"]);
  assert.deepEqual(await set(), {});
  assert.deepEqual([...foreign.readDropIns().keys()], ["web.service"]);
});

test("a socket that is a resource may activate its service", async (context) => {
  assert.deepEqual(await openHost(context).set(guard("app.socket"), guard("app")), {
    "app.socket": ["app.socket"],
    "app.service": ["app.service", "app.socket"],
  });
});

test("of two resources with one unit, either permits it", async (context) => {
  const { files, set } = openHost(context);
  await set(guard("db", "install", true), guard("db.service"));
  assert.deepEqual(files.listPermits(), ["db.service"]);
});

test("a guard skips its unit for as long as the boot requires that", async (context) => {
  const units = { ...UNITS };
  const { guards, files, set, run, directory } = openHost(context, units);
  const readGuard = () => readFileSync(join(directory, "data.mount.d", GUARD_DROP_IN), "utf8");
  await files.writeDropIn("data.mount", ["data.mount"]);
  assert.deepEqual(await set(guard("data.mount")), { "data.mount": ["data.mount"] });
  assert.ok(readGuard().includes(`\nConditionPathExists=${directory}/may-start/data.mount\n`));
  assert.match(await run("ready", "data.mount"), /^190 local-fs.target requires data.mount/);
  units["data.mount"] = { DropInPaths: [GUARD_DROP_IN, "quorate-withholds-data-cache.mount.conf"] };
  await guards.refresh();
  assert.doesNotMatch(readGuard(), /Condition/);
  assert.match(await run("ready", "data.mount"), /^190 the boot leaves out data-cache.mount, .*noauto in .etc.fstab/);
});

test("a guard that cannot be written is a warning until it can", async (context) => {
  const { guards, set, run, directory } = openHost(context);
  writeFileSync(join(directory, "web.service.d"), "");
  assert.deepEqual(await set(guard("web"), guard("db")), DB_GUARDED);
  assert.match(await run("ready", "web"), /^190 other units can start web.service/);
  rmSync(join(directory, "web.service.d"));
  await guards.refresh();
  assert.match(await run("ready", "web"), /^0 /);
});

test("a required unit must start earlier and on the same node", async (context) => {
  const { set, run } = openHost(context);
  await set(guard("db"), guard("app"));
  const unordered = { CRM_meta_other_units: "db" };
  const ordered = { ...unordered, CRM_meta_earlier_units: "db" };
  assert.match(await run("ready", "app", ordered), /^0 /);
  for (const params of [unordered, { ...ordered, CRM_meta_separate_units: "db" }])
    assert.match(await run("ready", "app", params), /^190 app.service requires db@a.service/);
});

const SEPARATE = { CRM_meta_other_units: "db", CRM_meta_separate_units: "db" };
const WANTS_DB = { Wants: ["db.service"] };
const REFUSED = /^1 web.service would start db.service, which/;
const DEPENDENCIES: readonly (readonly [title: string, web: object, others: typeof UNITS, outcome: RegExp])[] = [
  ["wants it", WANTS_DB, {}, /^0 /],
  ["wants a unit that requires it", { Wants: ["a.service"] }, { "a.service": { Requires: ["db.service"] } }, /^0 /],
  [
    "wants its socket",
    { Wants: ["db.socket"] },
    { "db.socket": { Triggers: ["db.service"] }, "db.service": { TriggeredBy: ["db.socket"] } },
    /^0 /,
  ],
  ["wants it where it is not installed", WANTS_DB, { "db.service": { LoadState: "not-found", Asserts: [] } }, /^0 /],
  ["wants it where it is exempt from the guard", WANTS_DB, { "db.service": { Asserts: [] } }, REFUSED],
  ["wants it where the boot requires it", WANTS_DB, { "db.service": { RequiredBy: ["local-fs.target"] } }, /^0 /],
  ["requires it", { Requires: ["db.service"] }, {}, REFUSED],
  ["is bound to it", { BindsTo: ["db.service"] }, {}, REFUSED],
  ["upholds it", { Upholds: ["db.service"] }, { "db.service": { UpheldBy: ["web.service"] } }, REFUSED],
  ["activates it", { Triggers: ["db.service"] }, { "db.service": { TriggeredBy: ["web.service"] } }, REFUSED],
  [
    "wants it, and so its mount",
    WANTS_DB,
    { "db.service": { Requires: ["srv.mount"] } },
    /^1 web.service would start srv.mount for db.service/,
  ],
  [
    "wants it, and a mount that both need",
    { ...WANTS_DB, Requires: ["srv.mount"] },
    { "db.service": { Requires: ["srv.mount"] } },
    /^0 /,
  ],
  [
    "wants it, and so its slice and a running unit",
    WANTS_DB,
    { "db.service": { Requires: ["db.slice", "a.service"] }, "a.service": { ActiveState: "active" } },
    /^0 /,
  ],
];

for (const [title, web, others, outcome] of DEPENDENCIES) {
  test(`beside a separate resource, the readiness of a unit that ${title}`, async (context) => {
    const special = { "local-fs.target": UNITS["local-fs.target"] ?? {} };
    const { guards, run } = openHost(context, { ...special, "web.service": web, ...others });
    // Right after an upgrade, the guard is still being written.
    guards.set([guard("db"), guard("web", "remove")]);
    assert.match(await run("ready", "web", SEPARATE), outcome);
  });
}

test("a cloned trigger does not permit its service", async (context) => {
  assert.deepEqual(await openHost(context).set(guard("app.socket", "remove"), guard("app")), {
    "app.service": ["app.service"],
  });
});

test("an operation does not wait for the guard of another unit", async (context) => {
  const { guards, set, run } = openHost(context);
  await set(guard("db"));
  guards.set([guard("db"), guard("web")]);
  await run("monitor", "db");
  assert.ok(guards.isOutdated("web.service"));
  await guards.settled;
});

test("a lost connection does not leave a unit unguarded", async (context) => {
  const { set, bus } = openHost(context);
  bus.mockImplementationOnce(() => Promise.reject(new BusFailure("unreachable", "the bus has closed")));
  assert.deepEqual(await set(guard("db")), DB_GUARDED);
});

test("a probe reports a stopped unit only without its permit, and a start restores that", async (context) => {
  const { files, set, run } = openHost(context);
  await set(guard("web", "install", true));
  assert.match(await run("monitor", "web"), /^7 /);
  assert.deepEqual(files.listPermits(), []);
  await run("start", "web");
  assert.deepEqual(files.listPermits(), ["web.service"]);
});

test("a start says why its permit is missing", async (context) => {
  const { set, run, directory } = openHost(context);
  writeFileSync(join(directory, "may-start"), "");
  await set(guard("web", "install", true));
  assert.match(await run("start", "web"), /^1 could not grant the start permit of web.service/);
});
