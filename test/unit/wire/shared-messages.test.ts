import assert from "node:assert/strict";
import { test } from "node:test";
import { publicText } from "../../../src/core/model/public-text.js";
import { peerMessageCodec, serverFrameCodec } from "../../../src/wire/message-codecs.js";
import { clusterState } from "../status/cluster-states.js";

function transmit(since: number) {
  const checks = { web: { state: "passing", since, reason: publicText`naïve` } } as const;
  const message = {
    kind: "conditions",
    view: { epoch: 1, node: "a", incarnation: 1 },
    problems: {},
    addresses: {},
    checks,
    round: 0,
  } as const;
  const decoded = peerMessageCodec.decode(new Uint8Array(peerMessageCodec.encode(message)));
  assert.ok(decoded.ok && decoded.value.kind === "conditions");
  assert.deepEqual(decoded.value, message);
  return decoded.value.checks.web;
}

test("a record that arrives again is the same object, and a changed one is not", () => {
  const first = transmit(1);
  assert.notEqual(transmit(2), first);
  assert.equal(transmit(1), first);
});

test("the revision of a state is encoded once, and a new one is not taken for it", () => {
  const state = clusterState();
  let reads = 0;
  const revision = Object.defineProperty({ ...state.revision }, "comment", { get: () => String(++reads) });
  const commentOf = (sent: typeof revision) => {
    const decoded = serverFrameCodec.decode(
      serverFrameCodec.encode({ kind: "state", id: 1, state: { ...state, revision: sent } }),
    );
    return decoded.ok && decoded.value.kind === "state" && decoded.value.state.revision.comment;
  };
  assert.deepEqual([revision, revision, { ...state.revision, comment: "new" }].map(commentOf), ["1", "1", "new"]);
});
