/**
 * Makes clients notice that their TCP connections to a failed host are gone, after this host has taken its address.
 *
 * Each client receives an empty ACK (a "tickle") and replies with its current sequence numbers. The local kernel does
 * not know the connection, and answers with a valid reset. Live connections are unaffected (RFC 5961, section 5).
 */
import { addressBytes, familyOf, internetChecksum, RawSocket } from "./inet.js";
import type { Endpoint } from "./netlink/tcp-sockets.js";

const IPPROTO_TCP = 6;
const HEADER_BYTES = 20;
const ACK = 0x10;

/** Throws if `server` is not a local address, or the packet cannot be sent. */
export function tickle(server: Endpoint, client: Endpoint): void {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(server.port, 0);
  header.writeUInt16BE(client.port, 2);
  header.set([(HEADER_BYTES / 4) << 4, ACK], 12);
  header.writeUInt16BE(1024, 14);
  // The pseudo-headers of IPv4 and IPv6 differ only in zeros and in order, so they have the same sum.
  const addresses = [addressBytes(server.address), addressBytes(client.address)];
  const checksum = internetChecksum(
    Buffer.concat([...addresses, Buffer.from([0, IPPROTO_TCP, 0, HEADER_BYTES]), header]),
  );
  header.writeUInt16BE(checksum, 16);
  const raw = new RawSocket(familyOf(server.address), IPPROTO_TCP);
  try {
    raw.bind(server.address);
    raw.send(header, client.address);
  } finally {
    raw.close();
  }
}
