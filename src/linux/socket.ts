/** The features of Unix sockets (unix(7)) that Node.js lacks: the credentials of a peer, and datagrams. */

import type { Socket } from "node:net";
import { owned } from "./descriptor.js";
import { getsockopt, MSG_DONTWAIT, SOCK_CLOEXEC, SOCK_DGRAM, SOL_SOCKET, sendto, socket } from "./libc.js";

const AF_UNIX = 1;
const SO_PEERCRED = 17;

/** Returns the descriptor of a socket, or undefined if it is destroyed. Node.js has no public way to get it. */
export function descriptorOf(socket: Socket): number | undefined {
  return (socket as Socket & { _handle: { fd: number } | null })._handle?.fd;
}

/**
 * Returns the process that connected, listened or created the pair at the other end, and its effective user at that
 * time.
 */
export function peerCredentials(fd: number): { readonly pid: number; readonly uid: number } {
  const ucred = new Uint32Array(3);
  getsockopt(fd, SOL_SOCKET, SO_PEERCRED, ucred, Uint32Array.of(ucred.byteLength));
  return { pid: ucred[0] as number, uid: ucred[1] as number };
}

/**
 * Sends a datagram to a Unix socket. A `path` that begins with @ is an abstract name. Throws EAGAIN instead of waiting
 * for a full queue.
 */
export function sendDatagram(path: string, text: string): void {
  const address = Buffer.concat([Buffer.of(AF_UNIX, 0), Buffer.from(path.replace(/^@/, "\0"))]);
  const data = Buffer.from(text);
  using sender = owned(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sendto(sender.fd, data, data.length, MSG_DONTWAIT, address, address.length);
}
