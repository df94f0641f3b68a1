/**
 * `ipc-flood.js SOCKET` floods a daemon's socket without authenticating until standard input ends, then prints the
 * number of bytes received. Each request is sent on one connection that reads the responses and one that does not.
 */
import { connect } from "node:net";
import { type ClientFrame, PROTOCOL } from "../../src/wire/frames.js";
import { frame } from "../../src/wire/framing.js";
import { clientFrameCodec } from "../../src/wire/message-codecs.js";

const BATCH = 4000;
const RECONNECT_MS = 100;
const [path = ""] = process.argv.slice(2);
const encode = (message: ClientFrame) => frame(clientFrameCodec.encode(message));
let receivedBytes = 0;

function flood(batch: Buffer, reads: boolean): void {
  const socket = connect(path).on("error", () => undefined);
  socket.on("close", () => setTimeout(() => flood(batch, reads), RECONNECT_MS));
  if (reads)
    socket.on("data", (piece) => {
      receivedBytes += piece.length;
    });
  socket.write(encode({ kind: "hello", ...PROTOCOL, user: "nobody", proof: "" }));
  socket.write(encode({ kind: "watch", id: BATCH }));
  const send = () => socket.write(batch, (error) => error ?? setImmediate(send));
  send();
}

for (const kind of ["get-state", "get-history", "get-journal", "cleanup"] as const) {
  const batch = Buffer.concat(
    Array.from({ length: BATCH }, (_, id) => encode({ kind: "request", id, request: { kind } })),
  );
  for (const reads of [true, false]) flood(batch, reads);
}
process.stdin.resume().on("end", () => process.stdout.write(String(receivedBytes), () => process.exit()));
