import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { PACKAGE_ROOT } from "../../../src/agents/agent-files.js";
import { removeFile, replaceFile, withPinnedPath, writePrivateFile } from "../../../src/agents/safe-path.js";
import { rewriteFile } from "../../../src/cli/operations/backends/rewrite-file.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };
const OTHER_USER = 4321;

/** `home` belongs to another user, and `secrets/file` to root. */
function setUp(context: TestContext) {
  const top = temporaryDirectory(context);
  const home = join(top, "home");
  const secrets = join(top, "secrets");
  for (const directory of [home, secrets]) fs.mkdirSync(directory);
  fs.chownSync(home, OTHER_USER, OTHER_USER);
  const file = join(secrets, "file");
  fs.writeFileSync(file, "precious");
  const assertIntact = () => {
    assert.deepEqual(fs.readdirSync(secrets), ["file"]);
    assert.equal(fs.readFileSync(file, "utf8"), "precious");
  };
  return { top, home, secrets, file, assertIntact };
}

test("root does not write through a link in another user's directory", AS_ROOT, (context) => {
  const { home, secrets, file, assertIntact } = setUp(context);
  fs.symlinkSync(secrets, join(home, "directory"));
  fs.symlinkSync(file, join(home, "link"));
  const path = join(home, "directory", "file");
  for (const attempt of [
    () => writePrivateFile(path, "x"),
    () => writePrivateFile(join(home, "link"), "x", "append"),
    () => replaceFile(path, "x"),
    () => replaceFile(join(home, "directory", "new", "file"), "x", { directoryMode: 0o700 }),
    () => removeFile(path),
    () => rewriteFile(join(home, "link"), "x", "precious"),
    () => execFileSync(join(PACKAGE_ROOT, "resource-agents/lib/safe-file"), ["mkdir", `${path}2`], { stdio: "pipe" }),
  ])
    assert.throws(attempt, /symbolic link that another user controls/);
  fs.linkSync(file, join(home, "hard"));
  assert.throws(() => writePrivateFile(join(home, "hard"), "x"), /several hard links/);
  execFileSync("mkfifo", [join(home, "fifo")]);
  assert.throws(() => writePrivateFile(join(home, "fifo"), "x"), /is a FIFO/);
  assertIntact();
});

test("a directory that is swapped for a link after the check does not redirect the write", AS_ROOT, (context) => {
  const { home, secrets, assertIntact } = setUp(context);
  fs.mkdirSync(join(home, "out"));
  withPinnedPath(join(home, "out", "file"), {}, (pinned) => {
    fs.renameSync(join(home, "out"), join(home, "old"));
    fs.symlinkSync(secrets, join(home, "out"));
    fs.writeFileSync(pinned, "x");
  });
  assertIntact();
});

test("root does not write into a file that another user has planted in a shared directory", AS_ROOT, (context) => {
  const { top } = setUp(context);
  fs.chmodSync(top, 0o1777);
  fs.writeFileSync(join(top, "planted"), "");
  fs.chownSync(join(top, "planted"), OTHER_USER, OTHER_USER);
  assert.throws(() => writePrivateFile(join(top, "planted"), "password"), /belongs to another user/);
});

test("one's own links and /dev/stdout are followed, and errors name the given path", (context) => {
  const top = temporaryDirectory(context);
  fs.mkdirSync(join(top, "real"));
  fs.symlinkSync("real/../real", join(top, "link"));
  writePrivateFile(join(top, "link", "new", "file"), "text", "truncate", 0o700);
  assert.equal(fs.readFileSync(join(top, "real", "new", "file"), "utf8"), "text");
  const missing = join(top, "missing", "file");
  assert.throws(() => writePrivateFile(missing, ""), {
    message: `ENOENT: no such file or directory, open '${missing}'`,
  });
  const module = join(PACKAGE_ROOT, "dist/src/agents/safe-path.js");
  const script = `import("${module}").then((m) => m.writePrivateFile("/dev/stdout", "piped"))`;
  const { stdout } = spawnSync("sh", ["-c", '"$0" -e "$1" | cat', process.execPath, script], { encoding: "utf8" });
  assert.equal(stdout, "piped");
});
