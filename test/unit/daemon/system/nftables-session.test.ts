import assert from "node:assert/strict";
import { test } from "node:test";
import { isOverdue, NftablesSession } from "../../../../src/daemon/system/nftables-session.js";
import { NetlinkSocket } from "../../../../src/linux/netlink/socket.js";

test("a session makes no call before the previous session has ended, and accepts none after its own end", async (context) => {
  const socket = { requestInThread: context.mock.fn(async () => []), closeInThread: async () => undefined };
  context.mock.method(NetlinkSocket, "openInThread", async () => socket);
  const previous = Promise.withResolvers<void>();
  const session = new NftablesSession(previous.promise);
  const call = session.run([]);
  assert.equal(await isOverdue(call, 20), true);
  const closed = session.close();
  await assert.rejects(session.run([]), /closed/);
  previous.resolve();
  await Promise.all([call, closed]);
  assert.equal(socket.requestInThread.mock.callCount(), 1);
});

test("an answer counts if the daemon was too busy to see it before the timeout", async (context) => {
  const answer = Promise.withResolvers<void>();
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const result = isOverdue(answer.promise, 60_000);
  context.mock.timers.tick(60_000);
  answer.resolve();
  assert.equal(await result, false);
});
