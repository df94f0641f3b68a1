/**
 * Makes clients notice that their TCP connections to a failed host are gone, after this host has taken its address.
 *
 * Each client receives an empty ACK (a "tickle") and replies with its current sequence numbers. The local kernel does
 * not know the connection, and answers with a valid reset. Live connections are unaffected (RFC 5961, section 5).
 */
import { familyOf, RawSocket } from "./inet.js";
import type { Endpoint } from "./netlink/tcp-sockets.js";
import { ACK, IPPROTO_TCP, tcpHeader } from "./tcp-header.js";

/** Keeps one raw socket for each server address. Close it soon: such a socket gets a copy of each incoming segment. */
export class Tickler {
  private readonly sockets = new Map<string, RawSocket>();

  /** Throws if `server` is not a local address, or the packet cannot be sent. */
  send(server: Endpoint, client: Endpoint): void {
    const raw = this.sockets.get(server.address) ?? this.open(server.address);
    raw.send(tcpHeader(server, client, ACK, 0), client.address);
  }

  close(): void {
    for (const raw of this.sockets.values()) raw[Symbol.dispose]();
    this.sockets.clear();
  }

  private open(address: string): RawSocket {
    const raw = new RawSocket(familyOf(address), IPPROTO_TCP);
    try {
      raw.bind(address);
    } catch (error) {
      raw[Symbol.dispose]();
      throw error;
    }
    this.sockets.set(address, raw);
    return raw;
  }
}
