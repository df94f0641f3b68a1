import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import {
  claimExpiredAt,
  gatedClaimMs,
  leaseExpiredAt,
  leaseMs,
  lifetimeClaimMs,
  lifetimeWithinClaim,
} from "../../../../../src/core/cluster/lease/timing.js";

const anyTokenMs = fc.integer({ min: 50, max: 10_000 });
/** The time from sending the acknowledged heartbeat to the renewal. */
const anyDelayMs = fc.integer({ min: 0, max: 20_000 });
/** The rates of clocks that chrony slews as fast as it may. */
const SLOW = 11 / 12;
const FAST = 13 / 12;

test("a slow kernel that postpones its check removes the address before a fast peer considers the lease expired", async () => {
  await fc.assert(
    fc.property(anyTokenMs, anyDelayMs, (tokenMs, renewedAfter) => {
      const seconds = lifetimeWithinClaim(lifetimeClaimMs(leaseMs(tokenMs)), renewedAfter);
      const addressRemovedAt = seconds === 0 ? 0 : renewedAfter + 1000 * seconds + 1050;
      assert.ok(addressRemovedAt / SLOW < leaseExpiredAt(0, tokenMs) / FAST);
    }),
  );
});

test("a slow gate closes before a fast peer considers the claim expired", async () => {
  await fc.assert(
    fc.property(anyTokenMs, (tokenMs) => {
      assert.ok(gatedClaimMs(tokenMs) / SLOW < claimExpiredAt(0, gatedClaimMs(tokenMs)) / FAST);
    }),
  );
});

test("with the default token, the allowance for drift does not delay a takeover behind a gate", () => {
  assert.equal(Math.round(claimExpiredAt(0, gatedClaimMs(1000))), 1012);
});

test("with any token timeout, a lease can be renewed after two heartbeat intervals and a slow round trip", () => {
  for (let tokenMs = 10; tokenMs <= 10_000; tokenMs += 10) {
    assert.ok(lifetimeWithinClaim(lifetimeClaimMs(leaseMs(tokenMs)), 0.4 * tokenMs + 50) >= 1, `token ${tokenMs} ms`);
  }
});
