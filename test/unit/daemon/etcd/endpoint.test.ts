import assert from "node:assert/strict";
import { test } from "node:test";
import { nextLoginBackoff } from "../../../../src/daemon/etcd/endpoint.js";

test("the login backoff stays short while etcd rejects logins quickly", () => {
  assert.equal([80, 100, 5, 90].reduce(nextLoginBackoff, 0), 2500);
});

test("a slow rejection lengthens the login backoff up to a limit, and a quick one does not shorten it", () => {
  assert.equal([80, 1000, 80].reduce(nextLoginBackoff, 0), 25_000);
  assert.equal([80, 20_000, 80].reduce(nextLoginBackoff, 0), 60_000);
});
