/**
 * Makes clients notice that their TCP connections to a failed host are gone, after this host has taken its address.
 *
 * Each client receives an empty ACK (a "tickle") and replies with its current sequence numbers. The local kernel does
 * not know the connection, and answers with a valid reset. Live connections are unaffected (RFC 5961, section 5).
 */
import { familyOf, RawSocket } from "./inet.js";
import type { Endpoint } from "./netlink/tcp-sockets.js";
import { ACK, IPPROTO_TCP, tcpHeader } from "./tcp-header.js";

/** Throws if `server` is not a local address, or the packet cannot be sent. */
export function tickle(server: Endpoint, client: Endpoint): void {
  const header = tcpHeader(server, client, ACK, 0);
  const raw = new RawSocket(familyOf(server.address), IPPROTO_TCP);
  try {
    raw.bind(server.address);
    raw.send(header, client.address);
  } finally {
    raw.close();
  }
}
