/**
 * Tests a TCP port without the server noticing. A raw socket sends the SYN, so the kernel knows no such connection, and
 * answers the SYN-ACK with a reset. Unlike a connection whose ACK is merely delayed, it stays half-open even if this process stalls.
 */

import { randomInt } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { owned } from "./descriptor.js";
import { AF_INET, addressText, familyOf, RawSocket, socketAddress } from "./inet.js";
import { bind, connect, receive, SOCK_CLOEXEC, SOCK_DGRAM, SOCK_STREAM, socket, systemCall } from "./libc.js";
import type { Endpoint } from "./netlink/tcp-sockets.js";
import { acceptOnly } from "./socket-filter.js";
import { IPPROTO_TCP, SYN, tcpHeader } from "./tcp-header.js";

const getsockname = systemCall<[fd: number, address: Buffer, length: Uint32Array]>(
  "int getsockname(int, void *, void *)",
);

const ACKNOWLEDGEMENT_OFFSET = 8;
const FLAGS_OFFSET = 13;
/** The SYN is repeated after each of these shares of the time limit, in case a packet is lost. */
const WAITS = [0.025, 0.175, 0.3, 0.5];

/** An ICMP error counts as no answer. */
type HandshakeOutcome = "accepted" | "refused" | "unanswered";

/** Resolves with the server's reaction to a SYN. Rejects with a SystemError if it cannot be sent. Needs CAP_NET_RAW. */
export async function tryHandshake(source: string, server: Endpoint, waitMs: number): Promise<HandshakeOutcome> {
  const family = familyOf(server.address);
  using raw = new RawSocket(family, IPPROTO_TCP);
  const sequence = randomInt(2 ** 32 - 1);
  acceptOnly(raw.fd, { hasIpv4Header: family === AF_INET, offset: ACKNOWLEDGEMENT_OFFSET, word: sequence + 1 });
  // The socket is not connected, because it would then fail on the ICMP errors about any port of the server.
  raw.bind(source);
  // A bound socket keeps real connections from using the same source port.
  using reservation = owned(socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const local = socketAddress(source, 0);
  bind(reservation.fd, local, local.length);
  const syn = tcpHeader(localEndpoint(reservation.fd), server, SYN, sequence);
  for (const share of WAITS) {
    raw.send(syn, server.address);
    await delay(share * waitMs);
    const outcome = readAnswer(raw.fd, family === AF_INET, sequence + 1);
    if (outcome) return outcome;
  }
  return "unanswered";
}

/**
 * Returns whether the SYN was accepted or refused, or undefined if no answer has arrived. The queue may begin with
 * other packets, which arrived before the filter was attached.
 */
function readAnswer(fd: number, hasIpv4Header: boolean, acknowledgement: number): HandshakeOutcome | undefined {
  const packet = Buffer.alloc(128);
  while (receive(fd, packet) !== undefined) {
    const segment = packet.subarray(hasIpv4Header ? 4 * (packet.readUInt8(0) & 0x0f) : 0);
    if (segment.readUInt32BE(ACKNOWLEDGEMENT_OFFSET) === acknowledgement)
      return segment.readUInt8(FLAGS_OFFSET) & SYN ? "accepted" : "refused";
  }
  return undefined;
}

/** Returns the address from which this host reaches `address`, without sending. Throws a SystemError if it has no route. */
export function sourceAddress(address: string): string {
  using probe = owned(socket(familyOf(address), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const remote = socketAddress(address, 0);
  connect(probe.fd, remote, remote.length);
  return localEndpoint(probe.fd).address;
}

function localEndpoint(fd: number): Endpoint {
  const name = Buffer.alloc(28);
  getsockname(fd, name, Uint32Array.of(name.length));
  const bytes = name.readUInt16LE() === AF_INET ? name.subarray(4, 8) : name.subarray(8, 24);
  return { address: addressText(bytes), port: name.readUInt16BE(2) };
}
