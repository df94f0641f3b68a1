import assert from "node:assert/strict";
import { existsSync, readFileSync, readlinkSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { CorosyncConfFile } from "../../../../src/daemon/config/corosync-conf-file.js";
import { membershipConfig } from "../../core/cluster/quorum/membership-configs.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

/** Runs as a new daemon would, with these nodes. */
async function generate(directory: string, nodes: string): Promise<void> {
  const file = new CorosyncConfFile(directory, "web", logLines().logger);
  file.update(membershipConfig(nodes));
  await file.close();
}

test("a generated corosync.conf is readable and follows the membership", async (context) => {
  const directory = temporaryDirectory(context);
  const path = join(directory, "corosync.conf");
  await generate(directory, "lb1 lb2");
  await generate(directory, "lb1 lb3");
  assert.deepEqual(readFileSync(path, "utf8").match(/name: .*/g), ["name: web", "name: lb1", "name: lb3"]);
  assert.equal(statSync(path).mode & 0o777, 0o644);
  assert.ok(statSync(join(directory, "uidgid.d")).isDirectory());
});

test("an administrator's corosync.conf is never replaced", async (context) => {
  for (const text of ["totem {\n  version: 2\n}\n", ""]) {
    const directory = temporaryDirectory(context);
    writeFileSync(join(directory, "corosync.conf"), text);
    await generate(directory, "lb1");
    assert.equal(readFileSync(join(directory, "corosync.conf"), "utf8"), text);
  }
});

test("a symbolic link is kept even if its target is missing", async (context) => {
  const directory = temporaryDirectory(context);
  symlinkSync("elsewhere.conf", join(directory, "corosync.conf"));
  await generate(directory, "lb1");
  assert.equal(readlinkSync(join(directory, "corosync.conf")), "elsewhere.conf");
});

test("nothing is written on a machine without the directory", async (context) => {
  const directory = join(temporaryDirectory(context), "corosync");
  await generate(directory, "lb1");
  assert.equal(existsSync(directory), false);
});
