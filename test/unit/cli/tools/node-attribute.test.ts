/** Attribute updates are retried while the membership changes. */
import assert from "node:assert/strict";
import { Socket } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { processTerminal } from "../../../../src/cli/common/terminal.js";
import { Session } from "../../../../src/cli/operations/session.js";
import { changeAttribute } from "../../../../src/cli/tools/node-attribute.js";
import type { RefusalCode } from "../../../../src/core/model/refusal.js";
import type { Response } from "../../../../src/core/protocol/client-api.js";
import { IpcServer } from "../../../../src/daemon/ipc/ipc-server.js";
import { stateWithActivity } from "../../client/cluster-state.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";

/** Sets an attribute on a daemon that first refuses with these codes. Returns the number of attempts. */
async function countAttempts(context: TestContext, ...refusals: readonly RefusalCode[]): Promise<number> {
  const run = temporaryDirectory(context);
  let count = 0;
  const answer = (): Response => {
    const code = refusals[count++];
    return code ? { kind: "refused", code, message: code } : { kind: "done", message: "" };
  };
  const server = await IpcServer.open(run, {
    request: (id, _author, { kind }) =>
      server.reply(id, kind === "get-state" ? { kind: "state", state: stateWithActivity("") } : answer()),
    refused: () => undefined,
    state: () => stateWithActivity(""),
    invite: () => "",
  });
  context.after(() => server.close());
  process.env.QUORATE_SOCKET = join(run, "quorated.sock");
  const session = new Session(processTerminal(), { force: false, yes: false, no: false, wait: false, colour: false });
  try {
    await changeAttribute(session, "lb1", "pingd", "reboot", "1000");
  } finally {
    session.close();
  }
  return count;
}

test("an update is retried while the membership changes", async (context) => {
  assert.equal(await countAttempts(context), 1);
  assert.equal(await countAttempts(context, "not-connected", "try-again"), 3);
});

test("any other error is reported immediately", async (context) => {
  await assert.rejects(countAttempts(context, "no-such-object"), { exitCode: 105 });
});

test("the connection is not retried if no daemon is running", async (context) => {
  process.env.QUORATE_SOCKET = "/nonexistent/quorated.sock";
  const session = new Session(processTerminal(), { force: false, yes: false, no: false, wait: false, colour: false });
  const connect = context.mock.method(Socket.prototype, "connect");
  await assert.rejects(changeAttribute(session, "lb1", "pingd", "reboot", "1000"), { exitCode: 102 });
  // The second connection asks whether a daemon is waiting for its address.
  assert.equal(connect.mock.callCount(), 2);
});
