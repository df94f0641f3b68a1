import assert from "node:assert/strict";
import { test } from "node:test";
import { NftablesSession } from "../../../../src/daemon/system/nftables-session.js";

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
