import assert from "node:assert/strict";
import { test } from "node:test";
import type { Heartbeat } from "../../../../../src/core/cluster/membership/heartbeat.js";
import {
  buildHeartbeat,
  createMembership,
  type MembershipEffect,
  type MembershipInput,
  type MembershipState,
  stepMembership,
} from "../../../../../src/core/cluster/membership/membership.js";
import type { Member } from "../../../../../src/core/cluster/membership/view.js";

const TOKEN_MS = 1000;
const PREVIOUS_INCARNATION: Member = { node: "c", incarnation: 500 };

function newNode(incarnation: number): MembershipState {
  return createMembership({ self: "c", incarnation, tokenMs: TOKEN_MS, nodeIds: { a: 1, b: 2, c: 3 } }, 0, 0);
}

function heartbeat(overrides: Partial<Heartbeat>): Heartbeat {
  const sender = createMembership(
    { self: "a", incarnation: 100, tokenMs: TOKEN_MS, nodeIds: { a: 1, b: 2, c: 3 } },
    0,
    0,
  );
  const heartbeatFields = { number: 1, revision: { epoch: 0, number: 0 }, downLinks: [], stall: undefined };
  return { ...buildHeartbeat(sender, heartbeatFields), ...overrides };
}

/** Delivers the same heartbeat from `a` five times per token, from time 0 to `until`. */
function receiveHeartbeats(state: MembershipState, overrides: Partial<Heartbeat>, until: number) {
  const effects: MembershipEffect[] = [];
  let now = 0;
  const step = (input: MembershipInput) => {
    const result = stepMembership(state, input, now);
    state = result.state;
    effects.push(...result.effects);
  };
  for (; now <= until; now += TOKEN_MS / 5) {
    step({ kind: "heartbeat", from: "a", heartbeat: heartbeat(overrides) });
    step({ kind: "time" });
  }
  return {
    state,
    effects,
    errors: effects.filter((effect) => effect.kind === "trace" && effect.event.level === "error"),
  };
}

const persistedIncarnations = (effects: readonly MembershipEffect[]) =>
  effects.flatMap((effect) => (effect.kind === "persist-incarnation" ? effect.incarnation : []));

test("a node with a stale incarnation waits one token timeout, persists the higher incarnation and restarts", () => {
  assert.deepEqual(
    persistedIncarnations(
      receiveHeartbeats(newNode(3), { unreachable: [PREVIOUS_INCARNATION] }, 0.8 * TOKEN_MS).effects,
    ),
    [],
  );
  const { effects, state } = receiveHeartbeats(newNode(3), { unreachable: [PREVIOUS_INCARNATION] }, 3 * TOKEN_MS);
  assert.deepEqual(persistedIncarnations(effects), [500]);
  assert.ok(!effects.some((effect) => effect.kind === "persist-epoch"));
  const afterPersist = stepMembership(state, { kind: "incarnation-persisted" }, 3 * TOKEN_MS);
  assert.deepEqual(
    afterPersist.effects.map((effect) => effect.kind),
    ["restart"],
  );
  assert.deepEqual(stepMembership(afterPersist.state, { kind: "time" }, 4 * TOKEN_MS).effects, []);
});

test("a failed incarnation write is retried and does not cause a restart", () => {
  const { state } = receiveHeartbeats(newNode(3), { unreachable: [PREVIOUS_INCARNATION] }, 1.2 * TOKEN_MS);
  const failed = stepMembership(state, { kind: "incarnation-persisted", error: "no space" }, 1.2 * TOKEN_MS);
  assert.ok(!failed.effects.some((effect) => effect.kind === "restart"));
  const nextTick = stepMembership(failed.state, { kind: "time" }, 2.2 * TOKEN_MS);
  assert.deepEqual(persistedIncarnations(nextTick.effects), []);
  assert.deepEqual(
    persistedIncarnations(
      receiveHeartbeats(failed.state, { unreachable: [PREVIOUS_INCARNATION] }, 3 * TOKEN_MS).effects,
    ),
    [500],
  );
});

test("a lower or equal incarnation in peers' heartbeats is ignored", () => {
  assert.deepEqual(
    persistedIncarnations(
      receiveHeartbeats(newNode(501), { unreachable: [PREVIOUS_INCARNATION] }, 3 * TOKEN_MS).effects,
    ),
    [],
  );
  assert.deepEqual(
    persistedIncarnations(
      receiveHeartbeats(newNode(500), { unreachable: [PREVIOUS_INCARNATION] }, 3 * TOKEN_MS).effects,
    ),
    [],
  );
});

test("a daemon that finds a duplicate of itself logs an error and does not restart", () => {
  const { effects, errors } = receiveHeartbeats(newNode(3), { reachable: [PREVIOUS_INCARNATION] }, 4 * TOKEN_MS);
  assert.deepEqual(persistedIncarnations(effects), []);
  assert.equal(errors.length, 1);
});

test("a replayed heartbeat from a peer's earlier incarnation is ignored", () => {
  const { state } = receiveHeartbeats(newNode(3), {}, 0.6 * TOKEN_MS);
  const replayed = heartbeat({ incarnation: 50, unreachable: [PREVIOUS_INCARNATION] });
  const after = stepMembership(state, { kind: "heartbeat", from: "a", heartbeat: replayed }, 0.6 * TOKEN_MS).state;
  assert.deepEqual(persistedIncarnations(receiveHeartbeats(after, {}, 3 * TOKEN_MS).effects), []);
});
