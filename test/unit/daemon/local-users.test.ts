// Tags: isolated
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PACKAGE_ROOT } from "../../../src/agents/agent-files.js";
import { listenAt, READERS } from "../../../src/daemon/ipc/ipc-sockets.js";
import { groupId, userName } from "../../../src/daemon/system/accounts.js";
import { ensurePrivateDirectory } from "../../../src/daemon/system/private-directory.js";
import { temporaryDirectory } from "./temporary-directory.js";

const fileMode = (path: string) => statSync(path).mode & 0o7777;

test("accounts come from NSS, and a failed lookup does not make the socket public", async (context) => {
  const directory = temporaryDirectory(context);
  const script =
    "case $2 in ldap) echo ldap:x:7000: ;; 7001) echo ann:x:7001:7000 ;; none) exit 2 ;; *) exit 1 ;; esac";
  writeFileSync(join(directory, "getent"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { PATH } = process.env;
  process.env.PATH = directory;
  context.after(() => Object.assign(process.env, { PATH }));
  context.mock.method(process, "emitWarning", () => undefined);
  assert.deepEqual([await groupId("ldap"), await groupId("none"), await userName(7001)], [7000, undefined, "ann"]);
  const socket = join(directory, "ro.sock");
  const server = await listenAt(socket, READERS, () => undefined);
  context.after(() => server.close());
  assert.equal(fileMode(socket), 0o660);
});

test("other users cannot open the launcher's lock", (context) => {
  const lock = join(temporaryDirectory(context), "launcher.lock");
  execFileSync(join(PACKAGE_ROOT, "bin", "agent-launcher"), [lock], { input: "" });
  assert.equal(fileMode(lock), 0o600);
});

test("the daemon's directories are not writable by others", async (context) => {
  const directory = temporaryDirectory(context);
  chmodSync(directory, 0o777);
  await ensurePrivateDirectory(directory, 0o755);
  assert.equal(fileMode(directory), 0o755);
  chmodSync(directory, 0o1777);
  await assert.rejects(ensurePrivateDirectory(directory, 0o755), /shared with other users/);
});
