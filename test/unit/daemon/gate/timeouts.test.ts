// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { extendedClaimMs, lifetimeBehindGate } from "../../../../src/core/cluster/lease/timing.js";
import { MAX_TOKEN_MS } from "../../../../src/core/model/timing.js";
import { GatedAddresses } from "../../../../src/daemon/gate/gated-addresses.js";
import { planRenewal, unconfirmed } from "../../../../src/daemon/gate/timeouts.js";

const NONCE_MS = 12;
const until = (openUntil: number) => ({ openUntil, guardedUntil: openUntil + 3100 });

test("the gate closes by the deadline, and after its top-ups at most 44 ms before it", () => {
  for (let deadline = 0; deadline < 125_000; deadline += 1 + deadline / 50) {
    const lease = until(deadline);
    for (let now = 0, renewal = planRenewal(lease, undefined, now, NONCE_MS); ;) {
      assert.ok(renewal.openMs === 0 || (renewal.openMs >= 10 && now + NONCE_MS + renewal.openMs <= deadline));
      assert.ok(now + renewal.guardedMs >= lease.guardedUntil);
      if (!Number.isFinite(renewal.topUpAt)) {
        assert.ok(deadline - renewal.closesAt <= (deadline < 400 ? 24 : 44), `${deadline}: ${renewal.closesAt}`);
        break;
      }
      assert.ok(renewal.topUpAt <= now + renewal.openMs / 2);
      now = renewal.topUpAt + 1;
      renewal = planRenewal(lease, renewal, now, NONCE_MS);
    }
  }
});

test("the leases of the default and the fast profile need no top-up", () => {
  for (let deadline = 0; deadline <= 850; deadline = deadline === 120 ? 420 : deadline + 1)
    assert.equal(planRenewal(until(deadline), undefined, 0, NONCE_MS).topUpAt, Number.POSITIVE_INFINITY, `${deadline}`);
});

test("the longest lease of the longest token is guarded to its end", () => {
  const gated = new GatedAddresses();
  const deadline = extendedClaimMs(MAX_TOKEN_MS);
  gated.setAddresses("vip", [{ address: "198.18.0.100" }]);
  gated.setLease("vip", lifetimeBehindGate(deadline, 0), deadline, 0);
  const [lease = assert.fail()] = gated.wanted(0).values();
  assert.ok(planRenewal(lease, undefined, 0, NONCE_MS).guardedMs >= lease.guardedUntil);
});

test("the elements are replaced only when they may have been created with a shorter timeout", () => {
  const first = planRenewal(until(800), undefined, 0, NONCE_MS);
  const shorter = planRenewal(until(500), first, 200, NONCE_MS);
  assert.deepEqual([first.isFresh, shorter.isFresh], [true, false]);
  assert.equal(planRenewal(until(1100), shorter, 300, NONCE_MS).isFresh, false);
  assert.equal(planRenewal(until(20_000), shorter, 300, NONCE_MS).isFresh, true);
  assert.equal(planRenewal(until(500), unconfirmed(shorter), 300, NONCE_MS).isFresh, true);
  const afterLapse = planRenewal(until(900), shorter, 600, NONCE_MS);
  assert.equal(planRenewal(until(1500), afterLapse, 700, NONCE_MS).isFresh, true);
});
