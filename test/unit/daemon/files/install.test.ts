import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createPrivateDirectory, installFiles } from "../../../../src/daemon/files/install.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { localFile } from "./local-file.js";

test("installs files with their mode, creates directories, and leaves nothing else behind", async (context) => {
  const root = temporaryDirectory(context);
  writeFileSync(join(root, "old.cfg"), "old", { mode: 0o666 });
  mkdirSync(join(root, ".quorate-new"));
  writeFileSync(join(root, ".quorate-new/old.cfg"), "half-written before a power cut");
  const key = { ...localFile(join(root, "tls/site/key.pem"), "key"), mode: 0o600 };
  await installFiles([localFile(join(root, "old.cfg"), "new"), key], []);
  const describe = (name: string) => `${name} ${(statSync(join(root, name)).mode & 0o777).toString(8)}`;
  const entries = readdirSync(root, { recursive: true, encoding: "utf8" }).sort().map(describe);
  assert.deepEqual(entries, ["old.cfg 644", "tls 755", "tls/site 755", "tls/site/key.pem 600"]);
  assert.equal(readFileSync(join(root, "old.cfg"), "utf8"), "new");
});

test("refuses unsafe destinations before it writes any file", async (context) => {
  const root = temporaryDirectory(context);
  const at = (name: string) => join(root, name);
  for (const name of ["real", "shared", "shared/inner", "sticky", "state"]) mkdirSync(at(name), { mode: 0o755 });
  chmodSync(at("shared"), 0o775);
  chmodSync(at("sticky"), 0o1777);
  writeFileSync(at("real/file"), "untouched");
  symlinkSync("real", at("linked-directory"));
  symlinkSync("state", at("state-link"));
  execFileSync("mkfifo", [at("fifo")]);
  const cases: readonly [string, RegExp][] = [
    [at("linked-directory/file"), /linked-directory is a symbolic link/],
    [at("fifo"), /fifo is not a regular file/],
    [at("real"), /real is not a regular file/],
    [at("real/file/below"), /real\/file is not a directory/],
    [at("shared/file"), /users other than root can write to .*shared:/],
    [at("shared/inner/file"), /users other than root can write to .*shared:/],
    [at("sticky/file"), /users other than root can write to .*sticky:/],
    [at("sticky/new/file"), /users other than root can write to .*sticky:/],
    [at("state/history"), /belongs to Quorate/],
    ["/proc/sysrq-trigger", /belongs to the kernel/],
    [`${root}/real/../state/history`, /not the absolute, normalized path/],
    ["relative", /not the absolute, normalized path/],
  ];
  for (const [path, message] of cases) {
    const files = [localFile(at("real/file"), "changed"), localFile(path, "x")];
    await assert.rejects(installFiles(files, [at("state-link")]), message);
    assert.equal(readFileSync(at("real/file"), "utf8"), "untouched");
  }
});

test("sets the owner, and refuses a directory of another user", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (context) => {
  const root = temporaryDirectory(context);
  await installFiles([{ ...localFile(join(root, "file"), "x"), uid: 1, gid: 2 }], []);
  const { uid, gid } = statSync(join(root, "file"));
  assert.deepEqual([uid, gid], [1, 2]);
  chownSync(root, 1, 1);
  await assert.rejects(installFiles([localFile(join(root, "file"), "y")], []), /users other than root can write/);
});

test("creates a missing directory for root only, and leaves an existing one alone", async (context) => {
  const root = temporaryDirectory(context);
  mkdirSync(join(root, "open"));
  chmodSync(join(root, "open"), 0o755);
  for (const name of ["open/keys", "new/private/keys"]) await createPrivateDirectory(join(root, name), []);
  const modes = ["open", "new", "new/private"].map((name) => statSync(join(root, name)).mode & 0o777);
  assert.deepEqual(modes, [0o755, 0o755, 0o700]);
});

test("a file stays if the caller objects just before its change", async (context) => {
  const root = temporaryDirectory(context);
  const files = ["a", "b"].map((name) => localFile(join(root, name), "new"));
  for (const { path } of files) writeFileSync(path, "old");
  const object = async (path: string) => assert.notEqual(path, join(root, "b"));
  await assert.rejects(installFiles(files, [], object), assert.AssertionError);
  const texts = readdirSync(root).map((name) => readFileSync(join(root, name), "utf8"));
  assert.deepEqual(texts, ["new", "old"]);
});
