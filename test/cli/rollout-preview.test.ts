import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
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
