import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { readText } from "../../../../src/cli/operations/configuration-text.js";
import { containsPassword } from "../../../../src/core/cib/secrets/secret-values.js";
import { KeyFile } from "../../../../src/daemon/config/cluster-key.js";
import {
  readKeyOrCopy,
  readPreviousSettings,
  removeRestartCopies,
  saveRestartCopies,
} from "../../../../src/daemon/config/previous-settings.js";
import { readCredentials } from "../../../../src/daemon/etcd/credentials.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

const KEY = Buffer.alloc(32, 1);

/** A node that has run before. The group can write to the directory of its configuration. */
function setUp(context: TestContext) {
  const top = temporaryDirectory(context);
  const at = (name: string) => join(top, "etc/quorate", name);
  mkdirSync(at("."), { recursive: true });
  chmodSync(at("."), 0o775);
  const text = `{ cluster: web, nodes: [{ name: a, id: 1, address: 127.0.0.1 }], key: ${at("key")}, state: ${top}, run: ${top} }`;
  for (const name of ["quorate.yaml", "quorate.yaml.last-valid"]) writeFileSync(at(name), text);
  writeFileSync(join(top, "epoch"), "precious");
  symlinkSync(join(top, "epoch"), at("link"));
  return { top, at, text };
}

test("an untrusted key is never used, but a node that was not stopped has a copy", async (context) => {
  const { at, text } = setUp(context);
  const parsed = parseQuorateYaml(text, "quorate.yaml");
  assert.ok(parsed.kind === "ok");
  writeFileSync(at("key"), "f".repeat(64), { mode: 0o600 });
  await saveRestartCopies({ text, config: parsed.config }, KEY);
  assert.deepEqual(await readKeyOrCopy(parsed.config), { ok: true, key: KEY });
  removeRestartCopies(parsed.config);
  assert.match(JSON.stringify(await readKeyOrCopy(parsed.config)), /is refused.*chmod go-w/);
});

test("the last valid copy must be trusted too", async (context) => {
  const { at, text } = setUp(context);
  assert.equal(await readPreviousSettings(at("quorate.yaml")), undefined);
  chmodSync(at("."), 0o755);
  assert.equal((await readPreviousSettings(at("quorate.yaml")))?.text, text);
});

test("a rotation does not write through another user's link", async (context) => {
  const { at } = setUp(context);
  const file = new KeyFile(at("link"), KEY, logLines().logger);
  file.update(Buffer.alloc(32, 2));
  await file.close();
  assert.equal(readFileSync(at("link"), "utf8"), "precious");
});

test("commands refuse the node's untrusted file, but read any other", async (context) => {
  const { top, at, text } = setUp(context);
  const { env } = process;
  process.env = { ...env, QUORATE_NODE_ROOT: top };
  context.after(() => Object.assign(process, { env }));
  await assert.rejects(readText(at("quorate.yaml")), /chmod go-w/);
  writeFileSync(at("draft.yaml"), text);
  assert.equal(await readText(at("draft.yaml")), text);
});

test("etcd's password may be in another user's directory, but not behind a link or in a FIFO", async (context) => {
  const { at } = setUp(context);
  const read = (name: string) =>
    readCredentials({ endpoints: [], prefix: "/", clusterId: "1", passwordFile: at(name) });
  writeFileSync(at("password"), "hunter2\n");
  execFileSync("mkfifo", [at("fifo")]);
  assert.equal((await read("password")).password, "hunter2");
  await assert.rejects(read("link"), /users other than root/);
  await assert.rejects(read("fifo"), /not a regular file/);
});

test("passwords are found in parameters and URLs", () => {
  for (const values of [{ passwd: "x" }, { check: "http://me:x@host/" }]) assert.ok(containsPassword([{ values }]));
  for (const values of [{ passwd: "lrm://" }, { password_script: "/x" }, { check: "http://host:80/a@b" }])
    assert.ok(!containsPassword([{ values }]));
});
