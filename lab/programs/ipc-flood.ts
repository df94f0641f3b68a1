/**
 * `ipc-flood.js SOCKET` floods a daemon's socket without authenticating until standard input ends, then prints the
 * number of bytes received. Each kind of request is sent on two connections: one reads the responses, and one does not.
 */
import { connect } from "node:net";
import { type ClientFrame, PROTOCOL } from "../../src/wire/frames.js";
import { frame } from "../../src/wire/framing.js";
import { clientFrameCodec } from "../../src/wire/message-codecs.js";

const BATCH_SIZE = 4000;
const RECONNECT_MS = 100;
const [path = ""] = process.argv.slice(2);
const encode = (message: ClientFrame) => frame(clientFrameCodec.encode(message));
let receivedBytes = 0;

function flood(batch: Buffer, readsResponses: boolean): void {
  const socket = connect(path).on("error", () => undefined);
  socket.on("close", () => setTimeout(() => flood(batch, readsResponses), RECONNECT_MS));
  if (readsResponses)
    socket.on("data", (chunk) => {
      receivedBytes += chunk.length;
    });
  socket.write(encode({ kind: "hello", ...PROTOCOL }));
  socket.write(encode({ kind: "watch", id: BATCH_SIZE }));
  const send = () => socket.write(batch, (error) => error ?? setImmediate(send));
  send();
}

for (const kind of ["get-state", "get-history", "get-journal", "cleanup"] as const) {
  const batch = Buffer.concat(
    Array.from({ length: BATCH_SIZE }, (_, id) => encode({ kind: "request", id, request: { kind } })),
  );
  for (const readsResponses of [true, false]) flood(batch, readsResponses);
}
process.stdin.resume().on("end", () => process.stdout.write(String(receivedBytes), () => process.exit()));
