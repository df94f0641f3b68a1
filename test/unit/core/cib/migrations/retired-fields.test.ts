import assert from "node:assert/strict";
import { test } from "node:test";
import type { PeerMessage } from "../../../../../src/core/protocol/peer-messages.js";
import { peerMessageCodec } from "../../../../../src/wire/message-codecs.js";
import { openFrozenState } from "../../../../compatibility/frozen-cluster.js";
import { FIRST_RELEASE } from "../../../../compatibility/releases.js";

test("a revision with a rollout that 84332516 has rolled back opens, and reaches a peer unchanged", async (context) => {
  const { disk } = await openFrozenState(context, FIRST_RELEASE, "lb1");
  const revision = disk.revisions.at(-1) ?? assert.fail("no revision");
  assert.match(JSON.stringify(revision.files?.results), /"hasFailedCanary":true/);
  const message: PeerMessage = { kind: "notify-revision", revision };
  assert.deepEqual(peerMessageCodec.decode(peerMessageCodec.encode(message)), { ok: true, value: message });
});
