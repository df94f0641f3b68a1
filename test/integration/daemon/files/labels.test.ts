/**
 * Managed files keep their SELinux labels. Root can store a label even if the kernel does not use SELinux, but a new file
 * then inherits none.
 */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { isRealRoot } from "../../../../lab/common/debian-package.js";
import type { ManagedFile } from "../../../../src/core/cib/files/managed-files.js";
import type { UnloadedChange } from "../../../../src/core/cib/files/unloaded-files.js";
import type { InstallationPurpose } from "../../../../src/core/protocol/file-tasks.js";
import { withCandidates } from "../../../../src/daemon/files/candidate-view.js";
import { FileTasks } from "../../../../src/daemon/files/file-tasks.js";
import { installFiles } from "../../../../src/daemon/files/install.js";
import { chunkOf } from "../../../../src/formats/managed-files/content.js";
import { localFile, managedFile } from "../../../unit/daemon/files/local-file.js";
import { temporaryDirectory } from "../../../unit/daemon/temporary-directory.js";

const CERTIFICATE = "system_u:object_r:cert_t:s0";
const CONFIGURATION = "system_u:object_r:httpd_config_t:s0";
const AGENT = { class: "ocf", provider: "quorate", type: "haproxy" } as const;
const SPEC = { resource: "web", agent: AGENT, operation: "ready", interval: 0, timeoutMs: 1000, params: {} };
const CANDIDATES: InstallationPurpose = { kind: "candidates", rollout: "second" };

const skip = !isRealRoot() && "needs root";

const setLabel = (path: string, label: string) => execFileSync("chcon", ["--no-dereference", label, path]);
const labelOf = (path: string) => spawnSync("stat", ["--format=%C", path], { encoding: "utf8" }).stdout.trim();
const contentAndLabel = (path: string) => `${readFileSync(path, "utf8")} ${labelOf(path)}`;

/** The managed file at `path` has the content "old" and the label of a certificate. */
async function setUp(context: TestContext) {
  const directory = temporaryDirectory(context);
  const own = temporaryDirectory(context);
  const path = join(directory, "site.pem");
  const changes: UnloadedChange[] = [];
  const open = () =>
    new FileTasks({
      runDirectory: join(own, "run"),
      stateDirectory: own,
      reserved: [],
      validate: async () => ({ kind: "no-objection" }),
      loadState: async () => ({ kind: "known", loaded: [], changes }),
      listInputs: () => assert.fail("no task lists the inputs"),
      warn: () => undefined,
    });
  const tasks = open();
  const old = managedFile(path, "old");
  const candidate = { ...managedFile(path, "new"), rollout: "second" };
  const deleted = { ...managedFile(path, ""), rollout: "second", special: { kind: "deleted" } as const };
  const chunks = [old, candidate, deleted].map((file) => chunkOf(Buffer.from(file.text), { ...file, offset: 0 }));
  await tasks.run({ kind: "store-chunks", chunks });
  const scope = { readers: [{ spec: SPEC, isActive: true }], others: [] };
  const write = async (file: ManagedFile, purpose: InstallationPurpose) => {
    const task = { kind: "write", preserve: [], record: {}, restore: [] } as const;
    assert.equal((await tasks.run({ ...task, files: [file], reload: { scope, purpose } })).error, undefined);
  };
  await write(old, { kind: "catch-up" });
  setLabel(path, CERTIFICATE);
  return { directory, path, changes, old, candidate, deleted, write, open };
}

test("a rollout, its rollback and a catch-up keep the label", { skip }, async (context) => {
  const { path, old, candidate, write } = await setUp(context);
  await write(candidate, CANDIDATES);
  assert.equal(contentAndLabel(path), `new ${CERTIFICATE}`);
  await write(old, { kind: "undo" });
  assert.equal(contentAndLabel(path), `old ${CERTIFICATE}`);
  setLabel(path, CONFIGURATION);
  await write(candidate, { kind: "catch-up" });
  assert.equal(contentAndLabel(path), `new ${CONFIGURATION}`);
});

test("the rollback of a deletion restores the label", { skip }, async (context) => {
  const { path, old, deleted, write } = await setUp(context);
  await write(deleted, CANDIDATES);
  assert.ok(!existsSync(path));
  await write(old, { kind: "undo" });
  assert.equal(contentAndLabel(path), `old ${CERTIFICATE}`);
});

test("a file that was set aside returns with its label, even after a crash", { skip }, async (context) => {
  const { directory, changes, candidate, write, open } = await setUp(context);
  const draft = join(directory, "draft");
  writeFileSync(draft, "draft");
  setLabel(draft, CONFIGURATION);
  changes.push({ path: draft, kind: "added", type: "configuration" });
  await write(candidate, { kind: "catch-up" });
  assert.ok(!existsSync(draft));
  await open().run({ kind: "inspect", files: [candidate], isSettled: true });
  assert.equal(contentAndLabel(draft), `draft ${CONFIGURATION}`);
});

test("a link keeps its own label, and a new file is labeled like any other", { skip }, async (context) => {
  const { directory, path } = await setUp(context);
  const at = (name: string) => join(directory, name);
  const link = { ...localFile(at("link"), ""), special: { kind: "link", target: path } as const };
  await installFiles([link], []);
  setLabel(at("link"), CONFIGURATION);
  await installFiles([link, localFile(at("new"), "new")], []);
  assert.deepEqual([at("link"), path].map(labelOf), [CONFIGURATION, CERTIFICATE]);
  writeFileSync(at("by hand"), "");
  assert.equal(labelOf(at("new")), labelOf(at("by hand")));
});

test("a validator sees the labels of the files and directories that are replaced", { skip }, async (context) => {
  const { directory, path } = await setUp(context);
  setLabel(directory, CONFIGURATION);
  const files = [localFile(path, "new"), localFile(join(directory, "added"), "added")];
  const script = 'cat "$0"; echo; stat --format=%C "$0" "$1"';
  const options = { workDirectory: temporaryDirectory(context), reserved: [] };
  const output = await withCandidates(files, options, async (inView) => {
    const args = ["-c", script, path, directory];
    const run = inView({ path: "/bin/sh", args, environment: {}, input: "", timeoutMs: 1000 });
    return spawnSync(run.path, run.args, { encoding: "utf8" }).stdout;
  });
  assert.equal(output, `new\n${CERTIFICATE}\n${CONFIGURATION}\n`);
});
