// Tags: full
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { AS_ROOT, openCluster, WEB } from "./support/proxy-file.js";

test("if every node holds an address, the dry run promises no standby", AS_ROOT, async (context) => {
  const others = [2, 3].map(
    (n) => `primitive vip${n} ocf:quorate:vip params ip=198.18.0.8${n}
colocation with-proxy${n} inf: vip${n} proxies
location home${n} vip${n} 100: lb${n}`,
  );
  const { push } = await openCluster(context, [WEB, ...others].join("\n"));
  const preview = await push("deaf", "--dry-run");
  assert.match(preview, /no standby can test/);
  assert.doesNotMatch(preview, /a standby tests/);
});

test("an expired certificate needs --force to become the first of a bundle", AS_ROOT, async (context) => {
  const { push } = await openCluster(context, WEB);
  const valid = readFileSync("test/fixtures/valid.crt", "utf8");
  const expired = readFileSync("test/fixtures/expired.crt", "utf8");
  assert.match(await push(valid + expired), /^0 /);
  assert.match(await push(expired + valid, "--dry-run"), /^107 .*expired on 2020-01-31.*--force/);
});

test("a source that another user can change is used, with one warning", AS_ROOT, async (context) => {
  const { runner, directory, push } = await openCluster(context, WEB);
  assert.doesNotMatch(await push("good too", "--dry-run"), /another user/);
  const open = `${directory}/open`;
  mkdirSync(open);
  chmodSync(open, 0o777);
  for (const name of ["a", "b"]) writeFileSync(`${open}/${name}`, "good");
  for (const command of ["push /proxy.cfg", "add /a.map /b.map"]) {
    const args = ["file", ...command.split(" "), "--from", `${open}/a`, "--from", `${open}/b`];
    const { exitCode, stderr } = await runner.run("crm", args);
    assert.equal(exitCode, 0, stderr);
    assert.equal(stderr.match(/WARNING: another user can change \S+open,/g)?.length, 1, stderr);
  }
});
