/** This test has a process of its own, because the results of getent are cached. */
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { ClusterClient } from "../../../src/client/cluster-client.js";
import { IpcServer } from "../../../src/daemon/ipc/ipc-server.js";
import { socketPath } from "../../../src/daemon/ipc/ipc-sockets.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";
import { stateWithActivity } from "./cluster-state.js";

test("a client that connects while the daemon creates its sockets gets a response", async (context) => {
  const run = temporaryDirectory(context);
  // A slow directory service delays the creation of the second socket.
  writeFileSync(join(run, "getent"), '#!/bin/sh\n[ "$1" != group ] || sleep 0.3\nexit 2\n', { mode: 0o755 });
  process.env.PATH = `${run}:${process.env.PATH}`;
  let server: IpcServer | undefined;
  const opening = IpcServer.open(run, {
    request: (id) => server?.reply(id, { kind: "done", message: "" }),
    refused: () => assert.fail("the request was refused"),
    invite: () => "",
    state: () => stateWithActivity("idle"),
  }).then((opened) => {
    server = opened;
  });
  context.after(() => opening.then(() => server?.close()));

  const socket = socketPath(run);
  while (!existsSync(socket)) await delay(1);
  const client = await ClusterClient.open({ socket });
  context.after(() => client.close());
  assert.equal((await client.request({ kind: "fence", node: "lb2" }, 20_000)).kind, "done");
});
