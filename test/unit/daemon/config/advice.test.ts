// Tags: isolated
import assert from "node:assert/strict";
import { chmodSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readClusterKey } from "../../../../src/daemon/config/cluster-key.js";
import { findLockHolder } from "../../../../src/daemon/store/state-lock.js";
import { quorated, setUpNode } from "../quorated-process.js";

test("before the first start, --check warns of a service that would not start and of a silent alert", async (context) => {
  const declarations = `setup:
  - service: { unit: wiki, vip: 198.18.0.80 }
configuration:
  alerts:
    mail: { path: /usr/lib/quorate/alert-agents/mail, attributes: { service: wikki } }
`;
  const setup = await setUpNode(context, (yaml) => yaml + declarations);
  const { code, output } = await quorated(context, ["--config", setup.config, "--check"]).exited;
  assert.match(output, /warning: wiki-unit needs fencing.*may-run-twice: true/);
  assert.match(output, /warning: the alert mail .*"wikki" does not exist/);
  assert.equal(code, 0);
});

test("a user who may not read the cluster key is told to become root", {
  skip: process.geteuid?.() !== 0 && "needs root",
}, async (context) => {
  const { directory } = await setUpNode(context);
  chmodSync(directory, 0o755);
  process.seteuid?.(65534);
  const result = await readClusterKey(join(directory, "key")).finally(() => process.seteuid?.(0));
  assert.match(result.ok ? "" : result.reason, /EACCES[^;]*; run the command as root$/);
});

test("a user who may not read the lock is not told to remove it", {
  skip: process.geteuid?.() !== 0 && "needs root",
}, async (context) => {
  const { directory } = await setUpNode(context);
  process.seteuid?.(65534);
  const holder = Promise.try(findLockHolder, directory).finally(() => process.seteuid?.(0));
  await assert.rejects(holder, /EACCES.*: run the command as root$/);
});

test("--stop reports an unreadable lock without a stack trace", async (context) => {
  const { directory, config } = await setUpNode(context);
  mkdirSync(join(directory, "state/lock"), { recursive: true, mode: 0o700 });
  const { code, output } = await quorated(context, ["--config", config, "--stop"]).exited;
  assert.match(output, /^quorated: cannot stop the daemon: cannot read .*lock .*\n$/);
  assert.equal(code, 71);
});
