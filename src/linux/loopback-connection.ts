/** Connects to a listener of this host whose address another host has. No route or address is changed for that. */
import { Socket } from "node:net";
import { constants } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { AF_INET, socketAddress } from "./inet.js";
import {
  bind,
  close,
  connect,
  SOCK_CLOEXEC,
  SOCK_STREAM,
  SOL_SOCKET,
  SystemError,
  setSocketOption,
  socket,
  systemCall,
} from "./libc.js";
import type { Endpoint } from "./netlink/tcp-sockets.js";

const getpeername = systemCall<[fd: number, address: Buffer, length: Uint32Array]>(
  "int getpeername(int, void *, void *)",
);

/** libuv may have no name for this error. */
const IN_PROGRESS = ["EINPROGRESS", `E${constants.errno.EINPROGRESS}`];
const SOCK_NONBLOCK = 0x800;
const SO_BINDTOIFINDEX = 62;
const LOOPBACK_INDEX = 1;
const PORT_OFFSET = 2;
/** The kernel normally completes a local handshake within connect(2). */
const HANDSHAKE_MS = 10;

/**
 * Resolves with a connection from 127.0.0.1. A socket that is bound to the loopback interface sends to this host, whatever the
 * destination. Rejects with a SystemError unless the listener is IPv4 and has IP_TRANSPARENT (ip(7)), which it needs to reply.
 */
export async function connectOverLoopback({ address, port }: Endpoint): Promise<Socket> {
  const fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  try {
    setSocketOption(fd, SOL_SOCKET, SO_BINDTOIFINDEX, LOOPBACK_INDEX);
    const local = socketAddress("127.0.0.1", 0);
    bind(fd, local, local.length);
    const remote = socketAddress(address, 0);
    remote.writeUInt16BE(port, PORT_OFFSET);
    beginHandshake(fd, remote);
    await delay(HANDSHAKE_MS);
    getpeername(fd, remote, Uint32Array.of(remote.length));
    return new Socket({ fd, readable: true, writable: true });
  } catch (error) {
    close(fd);
    throw error;
  }
}

function beginHandshake(fd: number, remote: Buffer): void {
  try {
    connect(fd, remote, remote.length);
  } catch (error) {
    if (!(error instanceof SystemError) || !IN_PROGRESS.includes(error.code)) throw error;
  }
}
