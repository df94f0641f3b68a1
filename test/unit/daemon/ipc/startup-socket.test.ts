import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { ClusterClient } from "../../../../src/client/cluster-client.js";
import { explainWait } from "../../../../src/daemon/ipc/startup-socket.js";
import { temporaryDirectory } from "../temporary-directory.js";

test("a command learns what the daemon is waiting for, but only during the wait", async (context) => {
  const directory = temporaryDirectory(context);
  const connect = () => ClusterClient.open({ socket: join(directory, "quorated.sock") });
  await explainWait(directory, "waiting for the address 198.18.0.9", () =>
    assert.rejects(connect, /quorated is running, but is waiting for the address 198.18.0.9$/),
  );
  await assert.rejects(connect, /start it with `crm cluster start`/);
});
