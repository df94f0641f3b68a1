import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import type { MembershipState } from "../../../../../src/core/cluster/membership/state.js";
import { beginStep, createNode } from "../../../../../src/core/node/node.js";

const NOW = { mono: 0, wall: 0 };
const MEMBERSHIP = { nodes: { lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM };
const SETTINGS = { cluster: "web", self: "lb1", version: "1", membership: MEMBERSHIP, incarnation: 1, tokenMs: 1000 };
const VIEW = { epoch: 1, node: "lb1", incarnation: 1 };

/** Whether a reply in VIEW leaves a node whose membership is in this state. */
function isSent(changes: Pick<MembershipState, "acting" | "promised">): boolean {
  const { state } = createNode(SETTINGS, { epoch: 0, revisions: [] }, NOW);
  const membership = { ...state.membership, view: { id: VIEW, members: [] }, ...changes };
  const context = beginStep({ ...state, membership }, NOW);
  context.send(["lb2"], { kind: "chunks", view: VIEW, id: 1, chunks: [] });
  return context.effects.some(({ kind }) => kind === "send");
}

test("a message is sent only while the node may act in its view", () => {
  assert.ok(isSent({ acting: true, promised: 1 }));
  assert.ok(!isSent({ acting: false, promised: 1 }), "after a stall");
  assert.ok(!isSent({ acting: true, promised: 2 }), "after a promise");
});
