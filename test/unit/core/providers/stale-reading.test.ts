import assert from "node:assert/strict";
import { test } from "node:test";
import { beginCall, endCall, initialReconciler, nextCall, observe } from "../../../../src/core/providers/reconciler.js";
import type { Facts, Reconciler } from "../../../../src/core/providers/state.js";

const SERVING: Facts = {
  now: 0,
  self: "a",
  candidates: ["a", "b"],
  servers: { a: "1", b: "2" },
  sighting: { owner: { kind: "node", node: "a" }, sequence: 1 },
  role: "holder",
  wasFound: false,
  mayAssign: true,
  company: "none",
  probe: "passing",
  worksElsewhere: false,
  testIntervalMs: 60_000,
  switchMs: 10_000,
};

function failReading(state: Reconciler, facts: Facts): Reconciler {
  return endCall(beginCall(state, "owner", facts.now), { kind: "unknown", reason: "down" }, facts);
}

test("a reading that failed before the address fell silent is repeated before the holder assigns", () => {
  const silent: Facts = { ...SERVING, now: 500, probe: "silent" };
  const state = observe(failReading(observe(initialReconciler(0), SERVING), SERVING), silent);
  assert.equal(nextCall(state, silent)?.operation, "owner");
  assert.equal(nextCall(failReading(state, silent), silent)?.operation, "assign");
});
