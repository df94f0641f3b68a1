/** One client connection on a slow socket. */
import assert from "node:assert/strict";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { IpcClient } from "../../../../src/daemon/ipc/ipc-client.js";
import { PROTOCOL } from "../../../../src/wire/frames.js";
import { FrameReader, frame } from "../../../../src/wire/framing.js";
import { clientFrameCodec, serverFrameCodec } from "../../../../src/wire/message-codecs.js";
import { clusterState } from "../../status/cluster-states.js";

test("a state update that was delayed by a pending response is sent afterwards", async () => {
  const written: (() => void)[] = [];
  const frameReader = new FrameReader();
  const socket = new Duplex({
    read: () => undefined,
    write: (chunk, _encoding, done) => {
      frameReader.push(chunk);
      written.push(done);
    },
  });
  new IpcClient(socket, false, {
    authenticate: () => ({ name: "root" }),
    onRefused: () => undefined,
    onRequest: (client, id) => client.answer(id, { kind: "done", message: "" }),
    onInvite: () => undefined,
    stateFor: () => clusterState(),
    schedule: (job) => job(),
    onBuffered: () => undefined,
    onClosed: () => undefined,
  });
  socket.push(frame(clientFrameCodec.encode({ kind: "hello", ...PROTOCOL })));
  socket.push(frame(clientFrameCodec.encode({ kind: "request", id: 1, request: { kind: "cleanup" } })));
  socket.push(frame(clientFrameCodec.encode({ kind: "watch", id: 2 })));
  const kinds: string[] = [];
  for (let turn = 0; turn < 4; turn++) {
    await new Promise(setImmediate);
    written.shift()?.();
    for (let bytes = frameReader.next(); bytes; bytes = frameReader.next()) {
      const decoded = serverFrameCodec.decode(bytes);
      if (decoded.ok) kinds.push(decoded.value.kind);
    }
  }
  assert.deepEqual(kinds, ["response", "state"]);
});
