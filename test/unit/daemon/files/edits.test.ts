import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { LoadState, UnloadedChange } from "../../../../src/core/cib/files/unloaded-files.js";
import type { InstallationPurpose } from "../../../../src/core/protocol/file-tasks.js";
import { FileTasks } from "../../../../src/daemon/files/file-tasks.js";
import { chunkOf } from "../../../../src/formats/managed-files/content.js";
import { rejectedCopyPath } from "../../../../src/formats/managed-files/rejected-edits.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { managedFile } from "./local-file.js";

const AGENT = { class: "ocf", provider: "quorate", type: "haproxy" } as const;
const SPEC = { resource: "web", agent: AGENT, operation: "ready", interval: 0, timeoutMs: 1000, params: {} };
const CANDIDATES: InstallationPurpose = { kind: "candidates", rollout: "second" };

/** The managed files are `cfg` and `map`. The rollout changes `map` from "old" to "new". */
async function setUp(context: TestContext) {
  const directory = temporaryDirectory(context);
  const own = temporaryDirectory(context);
  const at = (name: string) => join(directory, name);
  const proxy: { state: LoadState } = { state: { kind: "known", loaded: [], changes: [] } };
  const open = () =>
    new FileTasks({
      ...{ runDirectory: join(own, "run"), stateDirectory: own, reserved: [] },
      validate: async () => ({ kind: "no-objection" }),
      loadState: async () => proxy.state,
      listInputs: () => assert.fail("no task lists the inputs"),
      warn: () => undefined,
    });
  let tasks = open();
  const cfg = managedFile(at("cfg"), "good");
  const old = managedFile(at("map"), "old");
  const candidate = { ...managedFile(at("map"), "new"), rollout: "second" };
  const chunks = [cfg, old, candidate].map((file) => chunkOf(Buffer.from(file.text), { ...file, offset: 0 }));
  await tasks.run({ kind: "store-chunks", chunks });
  const task = { kind: "write", preserve: [], record: {}, restore: [] } as const;
  await tasks.run({ ...task, files: [cfg, old] });
  const scope = { readers: [{ spec: SPEC, isActive: true }], others: [cfg] };
  return {
    at,
    proxy,
    read: (name: string) => readFileSync(at(name), "utf8"),
    edit(name: string, text: string, details: Partial<UnloadedChange> = {}) {
      writeFileSync(at(name), text);
      const change = { path: at(name), kind: "changed", type: "configuration", ...details } as const;
      proxy.state = { kind: "known", loaded: [], changes: [change] };
    },
    restart() {
      tasks = open();
    },
    /** Without `replaced`, the rollout registers `map`. */
    validate: async (replaced = [old]) =>
      (await tasks.run({ kind: "validate", files: [candidate], operations: [], scope, replaced })).error ?? "",
    write: (purpose: InstallationPurpose, fields = {}) =>
      tasks.run({ ...task, files: [purpose.kind === "undo" ? old : candidate], reload: { scope, purpose }, ...fields }),
    inspect: (isSettled = true, fields = {}) => tasks.run({ kind: "inspect", files: [cfg, old], isSettled, ...fields }),
    cfg,
    candidate,
    /** Returns the rejected edit of `map`, or undefined. */
    rejected() {
      const copy = rejectedCopyPath(own, at("map"));
      return existsSync(copy) ? readFileSync(copy, "utf8") : undefined;
    },
    replaced: () =>
      readdirSync(join(own, "files/replaced", at("map"))).map((name) =>
        readFileSync(join(own, "files/replaced", at("map"), name), "utf8"),
      ),
    commit: () => tasks.run({ kind: "sweep", committed: [cfg, candidate] }),
    countSaved: () => readdirSync(join(own, "files/edits")).length,
  };
}

test("an unloaded edit is set aside, and returns even after a crash, but not over a newer one", async (context) => {
  const { edit, read, validate, write, inspect, restart } = await setUp(context);
  edit("cfg", "typo");
  assert.equal(await validate(), "");
  assert.deepEqual(await write(CANDIDATES), { hasEditsAside: true });
  assert.equal(read("cfg"), "good");
  restart();
  await inspect(false);
  assert.equal(read("cfg"), "typo");
  await write({ kind: "undo" });
  assert.equal(read("cfg"), "good");
  edit("cfg", "newer");
  await inspect();
  assert.equal(read("cfg"), "newer");
});

test("an edit stays if it is loaded or the proxy is stopped, and rejects the rollout if nobody knows", async (context) => {
  const { at, edit, read, validate, write, proxy } = await setUp(context);
  edit("cfg", "hotfix");
  for (const state of [{ kind: "known", loaded: [at("cfg")], changes: [] }, { kind: "stopped" }] as const) {
    proxy.state = state;
    assert.equal(await validate(), "");
    await write(CANDIDATES);
    assert.equal(read("cfg"), "hotfix");
  }
  proxy.state = { kind: "unknown" };
  assert.match(await validate(), /would also load the edit of .*cfg/);
});

test("a changed unmanaged file rejects a rollout and is kept out of a catch-up, unless it is a renewal", async (context) => {
  const { at, edit, read, validate, write, inspect } = await setUp(context);
  edit("pem", "renewed", { type: "certificate" });
  assert.equal(await validate(), "");
  edit("pem.bak", "older", { type: "certificate", kind: "added" });
  assert.match(await validate(), /the unmanaged .*pem.bak/);
  edit("site", "draft");
  assert.match(await validate(), /the unmanaged .*site: undo/);
  assert.match((await write({ kind: "catch-up" })).blocked?.web ?? "", /the unmanaged .*site/);
  edit("site", "draft", { kind: "added" });
  assert.deepEqual(await write({ kind: "catch-up" }), { hasEditsAside: true });
  assert.ok(!existsSync(at("site")));
  await inspect();
  assert.equal(read("site"), "draft");
});

test("an edit that a rollout has overwritten returns once the rollback is loaded, and a commit erases its copy", async (context) => {
  const { edit, read, write, inspect, restart, commit, countSaved } = await setUp(context);
  edit("map", "draft");
  await write(CANDIDATES);
  restart();
  await write({ kind: "undo" });
  await inspect(false);
  assert.equal(read("map"), "old");
  await inspect();
  assert.equal(read("map"), "draft");
  await write(CANDIDATES);
  assert.equal(countSaved(), 1);
  await commit();
  assert.equal(countSaved(), 0);
});

test("an edit that is saved during a rollout outlasts its commit", async (context) => {
  const { edit, read, validate, write, inspect, commit } = await setUp(context);
  edit("map", "new");
  await validate();
  edit("map", "newer");
  assert.deepEqual(await write(CANDIDATES), { hasEditsAside: true });
  assert.equal(read("map"), "new");
  await commit();
  await inspect(false);
  assert.equal(read("map"), "newer");
});

test("a pushed edit leaves its file at the validation, and only a commit brings it back", async (context) => {
  const { edit, read, validate, write, inspect, restart, rejected, cfg, candidate } = await setUp(context);
  edit("map", "new");
  await validate();
  assert.deepEqual([read("map"), rejected()], ["old", "new"]);
  await write(CANDIDATES);
  restart();
  await write({ kind: "undo" });
  await inspect();
  assert.deepEqual([read("map"), rejected()], ["old", "new"]);
  await write(CANDIDATES);
  await inspect(true, { files: [cfg, candidate] });
  assert.deepEqual([read("map"), rejected()], ["new", undefined]);
});

test("a pushed edit that may be in service stays until its rollout has failed", async (context) => {
  const { edit, read, validate, inspect, rejected, proxy } = await setUp(context);
  edit("map", "new");
  proxy.state = { kind: "unknown" };
  await validate();
  await inspect(true, { rollout: "second" });
  assert.equal(read("map"), "new");
  await inspect();
  assert.deepEqual([read("map"), rejected()], ["old", "new"]);
  edit("map", "new");
  await inspect();
  assert.equal(read("map"), "new", "the administrator has put it back");
});

test("an edit that the proxy had loaded leaves only if the rollback has replaced it", async (context) => {
  const { at, edit, read, validate, write, inspect, rejected, proxy } = await setUp(context);
  edit("map", "new");
  proxy.state = { kind: "known", loaded: [at("map")], changes: [] };
  await validate();
  await inspect();
  assert.deepEqual([read("map"), rejected()], ["new", undefined]);
  await validate();
  await write(CANDIDATES);
  await write({ kind: "undo" });
  await inspect();
  assert.deepEqual([read("map"), rejected()], ["old", "new"]);
});

test("a later version keeps the text of a rejected edit among the replaced copies", async (context) => {
  const { at, edit, validate, inspect, rejected, replaced, cfg } = await setUp(context);
  edit("map", "new");
  await validate();
  await inspect(true, { files: [cfg, { ...cfg, path: at("map"), rollout: "third" }] });
  assert.deepEqual([rejected(), replaced()], [undefined, ["new"]]);
});

test("the registration of an edited file returns to what the proxy had loaded, or is refused", async (context) => {
  const { at, edit, read, validate, inspect, rejected, cfg } = await setUp(context);
  edit("map", "new");
  assert.match(await validate([]), /map has changed since it was loaded.*crm resource reload web/);
  assert.equal(read("map"), "new");
  writeFileSync(at("copy"), "loaded");
  edit("map", "new", { loadedCopy: at("copy") });
  assert.equal(await validate([]), "");
  await inspect(true, { files: [cfg] });
  assert.deepEqual([read("map"), rejected()], ["loaded", "new"]);
  edit("map", "new", { kind: "added" });
  await validate([]);
  assert.ok(!existsSync(at("map")));
});

test("an unmanaged file is not replaced if another user may have chosen it", async (context) => {
  const { edit, read, write, proxy } = await setUp(context);
  edit("victim", "precious", { kind: "added" });
  assert.ok(proxy.state.kind === "known");
  proxy.state = { ...proxy.state, isExposed: true };
  assert.match((await write({ kind: "catch-up" })).blocked?.web ?? "", /victim/);
  assert.equal(read("victim"), "precious");
});
