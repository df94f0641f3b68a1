import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { leaseMs, lifetimeUntil, runOutAfter } from "../../../../src/core/lease/lease.js";

const token = fc.integer({ min: 50, max: 10_000 });
/** From the sending of the heartbeat that proves it to the renewal; and from that sending to its arrival. */
const delay = fc.integer({ min: 0, max: 20_000 });

test("whoever counts from the arrival of the last heartbeat waits until the kernel has taken the address away", () => {
  fc.assert(
    fc.property(token, delay, delay, (tokenMs, renewedAfter, arrivedAfter) => {
      const seconds = lifetimeUntil(leaseMs(tokenMs), renewedAfter);
      const gone = seconds === 0 ? 0 : renewedAfter + 1000 * seconds + 50;
      assert.ok(gone < runOutAfter(arrivedAfter, tokenMs));
    }),
  );
});

test("with a token of a second it takes two seconds", () => {
  assert.equal(leaseMs(1000), 2000);
  assert.equal(runOutAfter(0, 1000), 2120);
  assert.equal(leaseMs(200), 1300);
  assert.equal(lifetimeUntil(2000, 899), 1);
  assert.equal(lifetimeUntil(2000, 901), 0);
});

test("at every token, a proof that is two heartbeats and a slow round trip old allows a renewal", () => {
  for (let tokenMs = 10; tokenMs <= 10_000; tokenMs += 10) {
    assert.ok(lifetimeUntil(leaseMs(tokenMs), 0.4 * tokenMs + 50) >= 1, `token ${tokenMs} ms`);
  }
});
