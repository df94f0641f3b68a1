/**
 * After a stall long enough for its peers to evict it, a node must not act on its old view, whatever the first input.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { actingView } from "../../../../../src/core/cluster/membership/membership.js";
import type { View } from "../../../../../src/core/cluster/membership/view.js";
import type { Now } from "../../../../../src/core/model/step.js";
import { sameViewId } from "../../../../../src/core/model/view-id.js";
import { clusterState, type NodeState, nextDeadline, stepNode } from "../../../../../src/core/node/node.js";
import { suggestedToken } from "../../../../../src/core/node/peers/pause-detection.js";
import type { NodeEffect, NodeInput } from "../../../../../src/core/protocol/host-io.js";

const TOKEN_MS = 1000;

/** Three nodes: a is the DC and is about to fence c, after a delay; b is a member. */
function startCluster(): World<NodeState> {
  const options = { seed: 1, nodes: ["a", "b", "c"], tokenMs: TOKEN_MS, quorum: DEFAULT_QUORUM };
  const world = new World(productionCore, { ...options, bootMs: Number.POSITIVE_INFINITY });
  const agent = { class: "stonith", type: "fence_sim" } as const;
  const device = {
    kind: "primitive",
    id: "power",
    agent,
    params: optionsOf({ pcmk_delay_base: "1s" }),
    meta: [],
    operations: [],
  } as const;
  const configuration = {
    properties: [],
    nodes: {},
    resources: [device],
    constraints: [],
    fencingTopology: [],
    rscDefaults: [],
    opDefaults: [],
  };
  const version = { epoch: 0, number: 1 };
  const revision = { version, author: "root", time: 0, comment: "", configuration };
  for (const machine of world.machines) machine.disk.preload({ epoch: 0, revisions: [revision] });
  world.invariants.configured(configuration);
  for (const node of world.options.nodes) world.boot(node);
  world.runFor(5000);
  world.network.partition([["a", "b"], ["c"]]);
  world.runFor(1500);
  return world;
}

function requireNodeState(world: World<NodeState>, node: string): NodeState {
  const state = world.machine(node).daemon?.state;
  assert.ok(state);
  return state;
}

function requireActiveView(state: NodeState): View {
  const view = actingView(state.membership);
  assert.ok(view, "the node has an active view");
  return view;
}

const DC = requireNodeState(startCluster(), "a");
const MEMBER = requireNodeState(startCluster(), "b");
const VIEW = requireActiveView(DC);

function nowAfter(state: NodeState, ms: number): Now {
  return { mono: state.steppedAt + ms, wall: 1_800_000_000_000 };
}

const OPERATION_SUCCEEDED: NodeInput = {
  kind: "operation-finished",
  correlationId: 1,
  result: { kind: "exited", rc: 0, exitReason: "", execMs: 1, queueMs: 0 },
};
const INCARNATION = VIEW.members.find(({ node }) => node === "b")?.incarnation ?? 0;
const INPUTS: readonly NodeInput[] = [
  { kind: "time" },
  {
    kind: "message",
    from: "b",
    incarnation: INCARNATION,
    message: { kind: "acknowledge", view: VIEW.id, number: 1, error: "" },
  },
  { kind: "message", from: "b", incarnation: INCARNATION, message: { kind: "request-shutdown", view: VIEW.id } },
  {
    kind: "message",
    from: "b",
    incarnation: INCARNATION,
    message: {
      kind: "executed-fence",
      view: VIEW.id,
      correlationId: 1,
      result: { kind: "exited", rc: 0, output: "c", exitReason: "", execMs: 1 },
    },
  },
  { kind: "message", from: "b", incarnation: INCARNATION, message: { kind: "promise", view: VIEW.id, allSeen: true } },
  OPERATION_SUCCEEDED,
  {
    kind: "fence-agent-finished",
    correlationId: 1,
    result: { kind: "exited", rc: 0, output: "c", exitReason: "", execMs: 1 },
  },
  { kind: "persisted", correlationId: 1 },
  { kind: "process-exited", resource: "power" },
  { kind: "address-removed", resource: "power", description: "its address is gone" },
  { kind: "request", id: 1, author: "root", request: { kind: "fence", node: "b" } },
  { kind: "shutdown" },
];

/** Whether the effect depends on the given view still being active. */
function dependsOnView(view: View, effect: NodeEffect): boolean {
  switch (effect.kind) {
    case "send":
      return "view" in effect.message && sameViewId(effect.message.view, view.id);
    case "run-fence-agent":
    case "run-operation":
      return true;
    case "reply":
      return effect.response.kind === "done";
    default:
      return false;
  }
}

for (const [role, before] of [
  ["the DC", DC],
  ["a member", MEMBER],
] as const) {
  for (const input of INPUTS) {
    const inputName = input.kind === "message" ? `the message ${input.message.kind}` : input.kind;
    test(`after a stall, ${role} leaves its view before handling ${inputName}`, () => {
      // The time since the last step matters, even if the step is less than one token timeout late.
      for (const stallMs of [TOKEN_MS + 1, 1.5 * TOKEN_MS, 100 * TOKEN_MS]) {
        const { state, effects } = stepNode(before, input, nowAfter(before, stallMs));
        assert.equal(actingView(state.membership), undefined, `${stallMs} ms`);
        assert.deepEqual(
          effects.filter((effect) => dependsOnView(VIEW, effect)),
          [],
          `${stallMs} ms`,
        );
      }
    });
  }
}

test("a delayed fencing action that became due during a stall is not executed", () => {
  const phases = Object.values(DC.fencer.coordinator.attempts).map(({ phase }) => phase.kind);
  assert.deepEqual(phases, ["delayed"], "precondition: one fencing action is delayed");
  const { effects } = stepNode(DC, { kind: "time" }, nowAfter(DC, 2000));
  assert.equal(effects.filter(({ kind }) => kind === "run-fence-agent" || kind === "send").length, 0);
});

test("a stall shorter than the token timeout is reported and keeps the view", () => {
  const { state } = stepNode(DC, { kind: "time" }, nowAfter(DC, nextDeadline(DC) - DC.steppedAt + 700));
  assert.ok(actingView(state.membership));
  assert.deepEqual(clusterState(state).stalls, [
    { node: "a", lateMs: 700, time: 1_800_000_000_000, tokenMs: TOKEN_MS, suggestedTokenMs: 3500 },
  ]);
});

test("a delay of a quarter of the token timeout is not a stall", () => {
  const { state } = stepNode(DC, { kind: "time" }, nowAfter(DC, nextDeadline(DC) - DC.steppedAt + 250));
  assert.deepEqual(clusterState(state).stalls, []);
});

test("the longest stall is reported for ten minutes, then the next longest", () => {
  let state = DC;
  const stallFor = (ms: number) => {
    state = stepNode(state, { kind: "time" }, nowAfter(state, nextDeadline(state) - state.steppedAt + ms)).state;
    return clusterState(state).stalls.find(({ node }) => node === "a")?.lateMs;
  };
  assert.deepEqual([300, 600, 400].map(stallFor), [300, 600, 600]);
  const windowEnds = state.steppedAt + 600_000;
  assert.deepEqual([350, 260].map(stallFor), [600, 600]);
  while (state.steppedAt < windowEnds) stallFor(0);
  assert.equal(stallFor(0), 350, "the earlier stalls are more than ten minutes old");
});

test("the suggested token timeout is five times the longest stall, rounded up", () => {
  const cases: readonly (readonly [worst: number, token: number, suggested: number])[] = [
    [700, 1000, 3500],
    [710, 1000, 4000],
    [130, 500, 700],
    [131, 250, 700],
    [300, 5000, 5000],
    [4100, 1000, 25_000],
  ];
  for (const [longestStallMs, token, suggested] of cases)
    assert.equal(suggestedToken(longestStallMs, token), suggested, `${longestStallMs} ms`);
});
