import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { leaseExpiredAt, leaseMs, lifetimeUntil } from "../../../../src/core/lease/timing.js";

const anyTokenMs = fc.integer({ min: 50, max: 10_000 });
/** The time from sending the acknowledged heartbeat to the renewal, or to the heartbeat's arrival. */
const anyDelayMs = fc.integer({ min: 0, max: 20_000 });

test("the kernel removes the address before a peer considers the lease expired", () => {
  fc.assert(
    fc.property(anyTokenMs, anyDelayMs, anyDelayMs, (tokenMs, renewedAfter, arrivedAfter) => {
      const seconds = lifetimeUntil(leaseMs(tokenMs), renewedAfter);
      const addressRemovedAt = seconds === 0 ? 0 : renewedAfter + 1000 * seconds + 50;
      assert.ok(addressRemovedAt < leaseExpiredAt(arrivedAfter, tokenMs));
    }),
  );
});

test("a token timeout of one second gives a lease of two seconds", () => {
  assert.equal(leaseMs(1000), 2000);
  assert.equal(leaseExpiredAt(0, 1000), 2120);
  assert.equal(leaseMs(200), 1300);
  assert.equal(lifetimeUntil(2000, 899), 1);
  assert.equal(lifetimeUntil(2000, 901), 0);
});

test("with any token timeout, a lease can be renewed after two heartbeat intervals and a slow round trip", () => {
  for (let tokenMs = 10; tokenMs <= 10_000; tokenMs += 10) {
    assert.ok(lifetimeUntil(leaseMs(tokenMs), 0.4 * tokenMs + 50) >= 1, `token ${tokenMs} ms`);
  }
});
