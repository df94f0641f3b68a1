import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { clusterState, createNode, type NodeState, stepNode } from "../../../../../src/core/node/node.js";
import type { NodeInput } from "../../../../../src/core/protocol/host-io.js";

const WRONG_KEY: NodeInput = { kind: "heartbeat-hint", from: "lb2", hint: { setting: "key" } };

function newNode(): NodeState {
  const entry = (id: number) => ({ id, addresses: [`198.18.0.${id}`], votes: 1 });
  const membership = { nodes: { lb1: entry(1), lb2: entry(2) }, quorum: DEFAULT_QUORUM };
  const settings = { cluster: "web", self: "lb1", version: "1", membership, incarnation: 1, tokenMs: 1000 };
  return createNode(settings, { epoch: 0, revisions: [] }, { mono: 0, wall: 0 }).state;
}

function heartbeat(tokenMs: number): NodeInput {
  const lists = { reachable: [], overdue: [], unreachable: [], downLinks: [] };
  const fields = { incarnation: 1, number: 1, inView: false, eligible: true, epoch: 0 };
  const peerInfo = { version: "1", clock: 0, tokenMs };
  const revision = { epoch: 0, number: 0 };
  return { kind: "heartbeat", from: "lb2", link: 0, heartbeat: { ...lists, ...fields, revision, peerInfo } };
}

function step(state: NodeState, input: NodeInput, mono = 1) {
  return stepNode(state, input, { mono, wall: mono });
}

function reported(state: NodeState): readonly string[] {
  return (clusterState(state).mismatches ?? []).map(({ node, setting }) => `${node} ${setting}`);
}

test("a rejected heartbeat changes only the display, and only for a while", () => {
  const { state, effects } = step(newNode(), WRONG_KEY);
  assert.deepEqual(effects, [{ kind: "changed" }]);
  assert.deepEqual(reported(state), ["lb2 key"]);
  assert.deepEqual(reported(step(state, { kind: "time" }, 6000).state), []);
});

test("forged datagrams cannot discredit a peer whose heartbeats arrive", () => {
  const { state } = step(newNode(), heartbeat(1000));
  assert.deepEqual(reported(step(state, WRONG_KEY).state), []);
});

test("a different token is reported", () => {
  assert.deepEqual(reported(step(newNode(), heartbeat(3000)).state), ["lb2 token"]);
});
