import assert from "node:assert/strict";
import { test } from "node:test";
import {
  obscureUrlPasswords,
  obscureWebhooks,
  webhookSecrets,
} from "../../../../../src/core/cib/secrets/url-secrets.js";

test("the password of a URL is masked, even if it is not escaped", () => {
  for (const password of ["x", "a@b", "a:b", 'a"b', "a/b", "1a/b", "1234"])
    assert.equal(obscureUrlPasswords(`GET http://me:${password}@host/a`), "GET http://me:******@host/a");
  for (const text of ["http://host:80/@me", "http://[::1]:80/@me", "tcp://host:25 me@host"])
    assert.equal(obscureUrlPasswords(text), text);
});

test("only the host of a webhook is shown", () => {
  for (const url of ["https://host/token", "https://host?key=token", "https://token@host"])
    assert.equal(obscureWebhooks(`curl '${url}'`), "curl 'https://host/******'");
});

test("an alert's password needs no scheme", () => {
  assert.equal(
    obscureWebhooks("smtp_server=me:secret@host:25 from=me@host"),
    "smtp_server=me:******@host:25 from=me@host",
  );
  assert.deepEqual(webhookSecrets("me:secret@host"), ["secret"]);
});
