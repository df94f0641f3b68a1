/** One request over a TCP connection (tcp(7)). For frequent health checks: a socket of Node.js costs far more time. */
import { familyOf, socketAddress } from "./inet.js";
import { close, nonBlockingCall, SOCK_CLOEXEC, socket, watchDescriptor } from "./libc.js";

const SOCK_STREAM = 1;
const SOCK_NONBLOCK = 0x800;
const MSG_NOSIGNAL = 0x4000;

const connect = nonBlockingCall<[fd: number, address: Buffer, length: number]>("int connect(int, const void *, uint)");
const send = nonBlockingCall<[fd: number, data: Buffer, length: number, flags: number]>(
  "long send(int, const void *, size_t, int)",
);
const read = nonBlockingCall<[fd: number, data: Buffer, length: number]>("long read(int, void *, size_t)");
const buffer = Buffer.allocUnsafe(64 * 1024);

export interface ReplyListener {
  /** The connection is established, and the request has been sent. */
  readonly sent?: () => void;
  /** The next bytes of the reply, as Latin-1. Empty at its end. */
  readonly received: (text: string) => void;
  readonly failed: (error: Error) => void;
}

/** Returns a function that closes the connection, which the caller must call once. Throws if it cannot get a socket. */
export function sendRequest(address: string, port: number, request: Buffer, listener: ReplyListener): () => void {
  const name = socketAddress(address, 0);
  name.writeUInt16BE(port, 2);
  const fd = socket(familyOf(address), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  let watch: { close(): void } | undefined;
  let rest = request;
  const guarded = (step: () => void) => () => {
    try {
      step();
    } catch (error) {
      watch?.close();
      listener.failed(error as Error);
    }
  };
  const receive = () => {
    const length = read(fd, buffer, buffer.length);
    if (length === 0) watch?.close();
    if (length !== undefined) listener.received(buffer.toString("latin1", 0, length));
  };
  // Even an empty send tells whether the connection is still pending, or why it has failed.
  const flush = () => {
    const length = send(fd, rest, rest.length, MSG_NOSIGNAL);
    if (length !== rest.length) {
      rest = rest.subarray(length ?? 0);
      watch ??= watchDescriptor(fd, { writable: true }, guarded(flush));
      return;
    }
    watch?.close();
    if (request.length > 0) watch = watchDescriptor(fd, { readable: true }, guarded(receive));
    listener.sent?.();
  };
  guarded(() => {
    connect(fd, name, name.length);
    flush();
  })();
  return () => {
    watch?.close();
    close(fd);
  };
}
