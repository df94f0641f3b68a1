import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_MEMORY, poll } from "../../../../../src/core/addresses/handover/drain.js";
import { IDLE, SETTLE_MS } from "../../../../../src/core/addresses/handover/state.js";

const drain = { id: "d", address: "198.18.0.100", nic: "eth0", deadline: 300_000 };
const local = "198.18.0.100 80 198.18.0.12 4000";
const remote = "198.18.0.100 80 198.18.0.51 4000";
const quiet = {
  reports: [],
  packets: { d: 0 },
  active: [],
  connections: [],
  connecting: [],
  misrouted: [],
  unresolved: [],
};
const forwards = [{ ...drain, node: "lb1", nextHop: "198.18.0.11", connections: [local, remote], keepUntil: 0 }];
const holds = [{ ...drain, since: 0, round: 0, baseline: 0 }];

test("a drain does not wait for a client that the new holder has reset", () => {
  const onNewHolder = { ...quiet, active: [drain.address], resetClients: { d: ["198.18.0.12"] } };
  const reports = poll({ ...IDLE, forwards }, NO_MEMORY, onNewHolder, 0).report;
  const pollOldHolder = (connections: string[]) =>
    poll({ ...IDLE, holds }, NO_MEMORY, { ...quiet, reports, connections }, SETTLE_MS);
  assert.equal(pollOldHolder([local, remote]).heldConnections, 1);
  assert.deepEqual(pollOldHolder([local]).state, IDLE);
});

test("the limit of a standby counts from when it is first seen, and ends with the standby", () => {
  const state = { ...IDLE, holds };
  const seen = { ...quiet, reports: undefined, connections: [remote] };
  const { memory, remainingMs } = poll(state, NO_MEMORY, { ...seen, standbyDrainMs: 30_000 }, 100_000);
  assert.equal(remainingMs, 30_000);
  assert.equal(poll(state, memory, { ...seen, standbyDrainMs: 30_000 }, 120_000).remainingMs, 10_000);
  assert.deepEqual(poll(state, memory, seen, 130_000).state, IDLE, "it also holds while the daemon is down");
  assert.deepEqual(poll(state, memory, { ...seen, standbyDrainMs: 0 }, 101_000).state, IDLE);
  assert.equal(poll(state, memory, { ...seen, standbyDrainMs: Infinity }, 130_000).remainingMs, 170_000);
  assert.equal(poll(state, memory, { ...seen, standbyDrainMs: 900_000 }, 130_000).remainingMs, 170_000);
});

for (const [side, state, seen] of [
  ["old", { ...IDLE, holds }, { ...quiet, connections: [remote] }],
  ["new", { ...IDLE, forwards }, { ...quiet, active: [drain.address] }],
] as const)
  test(`the ${side} holder ends a drain if its peer is silent, but not while its own daemon is down`, () => {
    const { memory } = poll(state, NO_MEMORY, seen, 0);
    assert.deepEqual(poll(state, memory, { ...seen, reports: [] }, 60_000).state, IDLE);
    assert.deepEqual(poll(state, memory, { ...seen, reports: undefined }, 60_000).state, state);
  });
