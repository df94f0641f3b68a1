// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { StaleTokenError, serverError } from "../../../../src/daemon/etcd/failures.js";

const ENDPOINT = "https://etcd1:2379";
const ANONYMOUS = { endpoints: [ENDPOINT], prefix: "/quorate/", clusterId: "1" };
const WITH_USER = { ...ANONYMOUS, user: "quorate" };

test("an error of etcd has a cause, and tells whether the request may have been applied", () => {
  for (const [message, cause, mayBeApplied] of [
    ["authentication failed, invalid user ID or password", "authentication", false],
    ["permission denied", "permission", false],
    ["mvcc: database space exceeded", "no-space", false],
    ["requested lease not found", "lease-not-found", false],
    ["no leader", "no-leader", true],
    ["leader changed", "timeout", true],
    ["request timed out", "timeout", true],
    ["something new", "other", true],
  ] as const) {
    const error = serverError(`etcdserver: ${message}`, ENDPOINT, WITH_USER);
    assert.deepEqual([error.failureCause, error.mayBeApplied], [cause, mayBeApplied], message);
  }
});

test("only a configured user logs in again", () => {
  for (const message of ["invalid auth token", "user name is empty", "revision of auth store is old"])
    assert.ok(serverError(message, ENDPOINT, WITH_USER) instanceof StaleTokenError, message);
  assert.match(serverError("user name is empty", ENDPOINT, ANONYMOUS).message, /requires a login/);
});

test("text from the network is shortened, and loses its control characters", () => {
  assert.match(serverError(`a\u001b${"b".repeat(500)}`, ENDPOINT, ANONYMOUS).message, /: a b{198}$/);
});
