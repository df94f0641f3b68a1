import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { createNode, stepNode } from "../../../../../src/core/node/node.js";

test("a denied request is recorded without its values, even when there is no DC", () => {
  const membershipConfig = { nodes: { lb1: { id: 1, addresses: ["127.0.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM };
  const settings = {
    cluster: "web",
    self: "lb1",
    version: "1",
    membership: membershipConfig,
    incarnation: 1,
    tokenMs: 1000,
  };
  const now = { mono: 0, wall: 5000 };
  const { state } = createNode(settings, { epoch: 0, revisions: [] }, now);
  const edit = { kind: "resource-params", resource: "db", set: { password: "x" }, remove: [] } as const;
  const request = { kind: "edit", edit, comment: "" } as const;
  const stateAfter = stepNode(state, { kind: "refused", author: "eve", request, message: "no" }, now).state;
  assert.deepEqual(
    stateAfter.journal.notes.map(({ event }) => event),
    [
      {
        kind: "command",
        author: "eve",
        command: { request: "edit resource-params", resource: "db", names: ["password"], comment: "" },
        refused: { code: "not-permitted", message: "no" },
      },
    ],
  );
});
