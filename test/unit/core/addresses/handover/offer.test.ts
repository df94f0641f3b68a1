import assert from "node:assert/strict";
import { test } from "node:test";
import { offer, release } from "../../../../../src/core/addresses/handover/move.js";
import { formatOffer, MAX_OFFERED_CONNECTIONS, parseOffer } from "../../../../../src/core/addresses/handover/offer.js";
import { IDLE } from "../../../../../src/core/addresses/handover/state.js";

const DRAIN = { id: "a_0", node: "lb1", address: "fd00::100", nextHop: "fe80::1", remainingMs: 1000 };
const OFFER = { listeners: ["fd00::100 80"], drains: [{ ...DRAIN, connections: ["fd00::100 80 fd00::51 40000"] }] };

test("an offer is accepted only if it is complete and valid", () => {
  const text = formatOffer(OFFER);
  assert.deepEqual(parseOffer(text), OFFER);
  const olderVersion = "route 198.18.0.100 198.18.0.11\n198.18.0.100 80 198.18.0.51 40000\n";
  for (const invalid of ["", text.slice(0, -5), text.replace("40000", "1 }; flush ruleset"), olderVersion])
    assert.equal(parseOffer(invalid), undefined, invalid);
});

test("connections beyond the limit are left out, and the journal says so", () => {
  const placements = [{ address: "198.18.0.100", nic: "eth0", nextHop: "198.18.0.11" }];
  const move = { id: "a", self: "lb1", placements, drainTimeoutMs: 1000, listeners: [] };
  const connections = Array.from(
    { length: MAX_OFFERED_CONNECTIONS + 2 },
    (_, port) => `198.18.0.100 80 198.18.0.51 ${port}`,
  );
  const [written, fallback] = offer(release(IDLE, move, 0).state, move, connections, 0).effects;
  assert.ok(written?.kind === "write-offer");
  assert.equal(parseOffer(written.text)?.drains[0]?.connections.length, MAX_OFFERED_CONNECTIONS);
  assert.deepEqual(fallback, { kind: "fall-back", reason: "2 connections exceed the limit of 50000" });
});
