import assert from "node:assert/strict";
import { test } from "node:test";
import { RequestError } from "../../../../src/cli/common/command-error.js";
import { Watcher } from "../../../../src/cli/operations/changes/watcher.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";

test("a watch outlasts a restart of the daemon, and judges nothing until that has rejoined", async () => {
  const rejoined = { quorate: true, dc: "lb2" };
  const replies = [undefined, { quorate: false, dc: "lb1" }, rejoined];
  const liveState = async () => {
    const reply = replies.shift();
    if (!reply) throw new RequestError("not-connected", "connection refused");
    return reply as ClusterState;
  };
  const judged: ClusterState[] = [];
  const watcher = new Watcher({ liveState, info: () => undefined }, new AbortController().signal);
  await watcher.waitFor((state) => void judged.push(state));
  assert.deepEqual(judged, [rejoined]);
});
