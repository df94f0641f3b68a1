import assert from "node:assert/strict";
import { test } from "node:test";
import { NftablesSession } from "../../../../src/daemon/system/nftables-session.js";
import { NetlinkSocket } from "../../../../src/linux/netlink/socket.js";

test("a session behind a call that hangs in the kernel times out once, and stays failed", async () => {
  let finishCall = () => {};
  const timeouts: string[] = [];
  const session = new NftablesSession(new Promise<void>((resolve) => (finishCall = resolve)), (reason) =>
    timeouts.push(reason),
  );
  const problem = "the kernel did not answer within 50 ms";
  assert.deepEqual([await session.run([], 50), await session.run([], 50)], [problem, problem]);
  finishCall();
  assert.equal(await session.close(), undefined);
  assert.deepEqual(timeouts, [problem]);
});

test("an answer counts if the daemon was too busy to see it before the timeout", async (context) => {
  let answer = (_errors: []) => {};
  const socket = { requestInThread: () => new Promise((resolve) => (answer = resolve)) };
  context.mock.method(NetlinkSocket, "openInThread", async () => socket);
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const result = new NftablesSession(undefined, assert.fail).run([], 60_000);
  await new Promise(setImmediate);
  context.mock.timers.tick(60_000);
  answer([]);
  assert.equal(await result, undefined);
});
