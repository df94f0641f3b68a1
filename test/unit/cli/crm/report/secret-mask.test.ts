/** Masking secret values in the files of a report. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { secretMask } from "../../../../../src/cli/crm/report/secret-mask.js";

test("passwords are masked in crm syntax, YAML, JSON, XML and environment variables", () => {
  const mask = secretMask([]);
  const cases: readonly (readonly [text: string, masked: string])[] = [
    ["params ip=192.0.2.1 password=s3cret lanplus=1", "params ip=192.0.2.1 password=****** lanplus=1"],
    ['passwd="a \\" b" x', 'passwd="******" x'],
    ["    password: s3cret\n    ip: 1", "    password: ******\n    ip: 1"],
    ['{"password": "a", "user": "b"}', '{"password": "******", "user": "b"}'],
    ['<nvpair name="passwd" value="s3cret"/>', '<nvpair name="passwd" value="******"/>'],
    ['chat: { webhook: "https://host/s3cret" }', 'chat: { webhook: "******" }'],
    ["attributes webhook_url=https://host/s3cret", "attributes webhook_url=******"],
    ["OCF_RESKEY_passwd='a b'", "OCF_RESKEY_passwd='******'"],
    [JSON.stringify({ line: 'set passwd="a b" x' }), JSON.stringify({ line: 'set passwd="******" x' })],
    [JSON.stringify({ line: "passwd=a" }), JSON.stringify({ line: "passwd=******" })],
    ["no password is known", "no password is known"],
  ];
  for (const [text, masked] of cases) assert.equal(mask(text), masked);
});

test("additional name patterns are masked, and invalid patterns are rejected", () => {
  const mask = secretMask(["usern.*", "token"]);
  assert.equal(mask("username=a token=b tokens=c"), "username=****** token=****** tokens=c");
  assert.throws(() => secretMask(["(a+)+$"]), /invalid name pattern/);
});

test("a hostile log does not hang the mask", () => {
  const text = "passw".repeat(200_000);
  assert.equal(secretMask([])(`${text} passwd=a`), `${text} passwd=******`);
});
