import assert from "node:assert/strict";
import { test } from "node:test";
import { withRequestedTest } from "../../../../../src/core/addresses/providers/access.js";
import { restrictedAddresses } from "../../../../../src/core/addresses/providers/assignments.js";
import { combineResults, type DriverResult } from "../../../../../src/core/addresses/providers/driver.js";
import { mustYield } from "../../../../../src/core/addresses/providers/phases.js";
import {
  beginCall,
  endCall,
  initialReconciler,
  nextCall,
  observe,
} from "../../../../../src/core/addresses/providers/reconciler.js";
import { reportOf } from "../../../../../src/core/addresses/providers/report.js";
import type { Facts, Reconciler } from "../../../../../src/core/addresses/providers/state.js";
import { withAccess } from "../../../../../src/core/addresses/providers/updates.js";

const SERVING: Facts = {
  now: 0,
  self: "a",
  candidates: ["a", "b"],
  servers: { a: "1", b: "2" },
  sighting: { owner: { kind: "node", node: "a" }, sequence: 1 },
  role: "holder",
  wasFound: false,
  mayAssign: true,
  rivals: [],
  company: "none",
  probe: "passing",
  isProbeDoubted: false,
  hasAlternative: false,
  lastTurn: 0,
  isAbandonedElsewhere: false,
  rivalDelivery: undefined,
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

test("the holder assigns only those of its addresses that no outside server has", () => {
  const results = ["2", "99"].map((server) => ({ kind: "server", server }) as const);
  const reading = combineResults(["198.19.0.1", "198.19.0.2"], results);
  const state = endCall(beginCall(observe(initialReconciler(0), SERVING), "owner", 0), reading, SERVING);
  assert.deepEqual(state.sighting?.owner, { kind: "outside", server: "99" });
  assert.equal(nextCall(state, SERVING)?.operation, "assign");
  assert.deepEqual(restrictedAddresses(state), ["198.19.0.1"]);
});

test("repeated requests for a test do not use up the provider's limit", () => {
  let state = initialReconciler(0);
  let calls = 0;
  for (let now = 0; now < 3_600_000; now += 1000) {
    const facts: Facts = { ...SERVING, now, role: "none" };
    state = observe(withRequestedTest(state, now), facts);
    const call = nextCall(state, facts);
    if (!call || call.at > now) continue;
    state = endCall(beginCall(state, call.operation, now), { kind: "unknown", reason: "down" }, facts);
    calls++;
  }
  assert.ok(calls > 60 && calls < 120, `${calls} calls`);
});

test("a holder stays if the API fails during its call, until no port answers", () => {
  const waiting: Facts = { ...SERVING, probe: "unknown" };
  const read = endCall(
    beginCall(observe(initialReconciler(0), waiting), "owner", 0),
    { kind: "server", server: "2" },
    waiting,
  );
  const called = endCall(beginCall(read, "assign", 0), { kind: "unknown", reason: "down" }, waiting);
  const state = failReading(called, waiting);
  assert.equal(reportOf(state, { ...waiting, now: 20_000 })?.isOverdue, undefined);
  assert.equal(reportOf(state, { ...waiting, now: 20_000, probe: "silent" })?.isOverdue, true);
});

test("the source of a move does not poll quickly if its own calls have kept failing", () => {
  const waiting: Facts = { ...SERVING, probe: "unknown" };
  const read = (state: Reconciler, facts: Facts) =>
    endCall(beginCall(state, "owner", facts.now), { kind: "server", server: "2" }, facts);
  const failAssign = (state: Reconciler) =>
    endCall(beginCall(read(state, waiting), "assign", 0), { kind: "unknown", reason: "locked" }, waiting);
  const failed = failAssign(failAssign(observe(initialReconciler(0), waiting)));
  const leaving: Facts = { ...waiting, now: 1000, role: "leaving" };
  const state = withAccess(read(observe(failed, leaving), leaving), { server: "1" });
  assert.deepEqual(nextCall(state, leaving), { operation: "owner", at: 3000 });
});

const SELF: DriverResult = { kind: "self" };
const PEER: DriverResult = { kind: "server", server: "2" };

function readAll(state: Reconciler, results: readonly DriverResult[], facts: Facts): Reconciler {
  return results.reduce((each, result) => endCall(beginCall(each, "owner", facts.now), result, facts), state);
}

test("a holder repairs only after a second reading, or if no port answers", () => {
  const confirmed = readAll(observe(initialReconciler(0), SERVING), [SELF], SERVING);
  const repairs = (results: readonly DriverResult[], facts: Facts) =>
    nextCall(readAll(confirmed, results, facts), facts)?.operation === "assign";
  assert.equal(repairs([PEER, SELF, PEER], SERVING), false);
  assert.equal(repairs([PEER, PEER], SERVING), true);
  assert.equal(repairs([PEER], { ...SERVING, probe: "silent" }), true);
});

test("a node that has just taken over in a split yields only after six readings in a row", () => {
  const split: Facts = { ...SERVING, company: "split", probe: "unknown" };
  const confirmed = readAll(observe(initialReconciler(0), split), [SELF], split);
  const yields = (count: number, now: number) =>
    mustYield(readAll(confirmed, Array(count).fill(PEER), { ...split, now }), split);
  assert.deepEqual([yields(5, 20_000), yields(6, 20_000)], [false, true]);
  assert.deepEqual([yields(1, 60_000), yields(2, 60_000)], [false, true]);
});

/** Returns the second in which a holder reports a lost turn, if the provider accepts its calls and never switches. */
function secondOfLostTurn(changes: Partial<Facts>, repairs: readonly number[] = []): number | undefined {
  const sighting = { owner: { kind: "node", node: "b" }, sequence: 1 } as const;
  const results = { assign: { kind: "accepted" }, owner: PEER, ready: { kind: "ready", server: "1" } } as const;
  let state: Reconciler = { ...initialReconciler(0), repairs };
  for (let now = 0; now < 200_000; now += 250) {
    const facts: Facts = { ...SERVING, sighting, probe: "unknown", hasAlternative: true, ...changes, now };
    state = observe(state, facts);
    if (reportOf(state, facts)?.lostTurn !== undefined) return Math.floor(now / 1000);
    const call = nextCall(state, facts);
    if (call && call.at <= now) state = endCall(beginCall(state, call.operation, now), results[call.operation], facts);
  }
  return undefined;
}

test("a turn lasts 40 s or switch_time, and doubles with each earlier one", () => {
  assert.equal(secondOfLostTurn({}), 40);
  assert.equal(secondOfLostTurn({ switchMs: 90_000 }), 90);
  assert.equal(secondOfLostTurn({ lastTurn: 2 }), 160);
});

test("a turn does not run out while clients are served, or while no other node could try", () => {
  assert.equal(secondOfLostTurn({ company: "source" }), undefined);
  assert.equal(secondOfLostTurn({ probe: "passing" }), undefined);
  assert.equal(secondOfLostTurn({ hasAlternative: false }), undefined);
});

test("a holder whose repairs keep being undone does not pass the fight on", () => {
  assert.equal(secondOfLostTurn({}, [0, 0, 0]), undefined);
});
