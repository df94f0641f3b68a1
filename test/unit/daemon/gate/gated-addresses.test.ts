import assert from "node:assert/strict";
import { test } from "node:test";
import { type AppliedContents, GatedAddresses } from "../../../../src/daemon/gate/gated-addresses.js";

function leasedUntil(deadline: number, words = ["198.18.0.100"]): GatedAddresses {
  const gated = new GatedAddresses();
  gated.setAddresses(
    "vip",
    words.map((address) => ({ address })),
  );
  gated.setLease("vip", 1, deadline, 0);
  return gated;
}

/** Returns the contents of a gate that was updated at `now`, and closes `earlyMs` before the deadlines. */
function appliedAt(
  gated: GatedAddresses,
  now: number,
  earlyMs = 0,
  topUpAt = Number.POSITIVE_INFINITY,
): AppliedContents {
  return new Map(
    [...gated.wanted(now)].map(([key, lease]) => [key, { lease, closesAt: lease.openUntil - earlyMs, topUpAt }]),
  );
}

const ALL = () => true;

test("only distinct, valid addresses reach the kernel", () => {
  const gated = leasedUntil(100, ["FD00:0::1", "fd00::1", "fe80::1%eth0", "1.2.3.4 }; flush ruleset", ""]);
  assert.deepEqual([...gated.wanted(0).keys()], ["fd00::1"]);
});

test("each interface of a shared address follows its own lease, and a link-local address is gated only there", () => {
  const gated = new GatedAddresses();
  for (const [nic, deadline] of [
    ["eth0", 100],
    ["eth1", 200],
  ] as const) {
    gated.setAddresses(
      nic,
      ["198.18.0.100", "fe80::1"].map((address) => ({ address, nic })),
    );
    gated.setLease(nic, 1, deadline, 0);
  }
  const deadlines = () => Object.fromEntries([...gated.wanted(0)].map(([key, { openUntil }]) => [key, openUntil]));
  assert.deepEqual(deadlines(), {
    "198.18.0.100": 200,
    "198.18.0.100%eth0": 100,
    "198.18.0.100%eth1": 200,
    "fe80::1%eth0": 100,
    "fe80::1%eth1": 200,
  });
  gated.setAddresses("eth1", []);
  assert.deepEqual(deadlines(), { "198.18.0.100": 100, "fe80::1%eth0": 100 });
});

test("an expired address stays guarded while a renewal of its lifetime from before a freeze may add it again", () => {
  const gated = leasedUntil(100);
  gated.setLease("vip", 0, 60_000, 60_000);
  gated.setLease("vip", undefined, undefined, 60_000);
  const applied = appliedAt(gated, 61_100);
  assert.equal(applied.get("198.18.0.100")?.lease.openUntil, 0);
  assert.deepEqual(gated.changes(applied, ALL, gated.changes(applied, ALL, 61_100).nextAt).released, ["198.18.0.100"]);
});

test("an address that becomes permanent is released at once, even behind a closed gate", () => {
  const gated = leasedUntil(100);
  const applied = appliedAt(gated, 0);
  const nothing = { renewed: [], released: [], isComplete: true, nextAt: Number.POSITIVE_INFINITY };
  assert.deepEqual(gated.changes(applied, ALL, 200), nothing);
  gated.setLease("vip", Number.POSITIVE_INFINITY, undefined, 200);
  assert.deepEqual(gated.changes(applied, ALL, 200), { ...nothing, released: ["198.18.0.100"] });
});

test("a key is not released before the rules cover the key that replaces it", () => {
  const gated = leasedUntil(100, ["fe80::1"]);
  const applied = appliedAt(gated, 0);
  gated.setAddresses("vip", [{ address: "fe80::1", nic: "eth0" }]);
  const { renewed, released, isComplete } = gated.changes(applied, (key) => !key.includes("%"), 0);
  assert.deepEqual([renewed, released, isComplete], [[], [], false]);
  assert.deepEqual(gated.changes(applied, ALL, 0).released, ["fe80::1"]);
});

test("a top-up is due at its time, and a gate that closes for lack of one is reported", () => {
  const gated = leasedUntil(600);
  const applied = appliedAt(gated, 0, 100, 90);
  assert.equal(gated.changes(applied, ALL, 89).nextAt, 90);
  assert.equal(gated.changes(applied, ALL, 90).renewed.length, 1);
  assert.deepEqual(gated.lateRenewals(applied, {}, 550), { vip: 500 });
});

test("a renewal is late from the early closure of the gate, until an update has really opened it", () => {
  const gated = leasedUntil(600);
  const first = appliedAt(gated, 0, 200);
  assert.deepEqual(gated.lateRenewals(first, {}, 700), {}, "without a renewal, the core knows of the closure");
  gated.setLease("vip", 1, 800, 300);
  assert.deepEqual(gated.lateRenewals(first, {}, 399), {});
  const known = gated.lateRenewals(first, {}, 400);
  assert.deepEqual(known, { vip: 400 });
  assert.deepEqual(gated.lateRenewals(appliedAt(gated, 700, 200), known, 700), known);
  gated.setLease("vip", 1, 1400, 800);
  assert.deepEqual(gated.lateRenewals(appliedAt(gated, 800, 200), known, 800), {});
});
