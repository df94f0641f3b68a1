/** TCP segments without options or data (RFC 9293, section 3.1). */
import { addressBytes, internetChecksum } from "./inet.js";
import type { Endpoint } from "./netlink/tcp-sockets.js";

export const IPPROTO_TCP = 6;
export const SYN = 0x02;
export const ACK = 0x10;
const HEADER_BYTES = 20;
const PROTOCOL_AND_LENGTH = Buffer.of(0, IPPROTO_TCP, 0, HEADER_BYTES);

export function tcpHeader(from: Endpoint, to: Endpoint, flags: number, sequence: number): Buffer {
  const header = Buffer.allocUnsafe(HEADER_BYTES).fill(0);
  header.writeUInt16BE(from.port, 0);
  header.writeUInt16BE(to.port, 2);
  header.writeUInt32BE(sequence, 4);
  header.set([(HEADER_BYTES / 4) << 4, flags], 12);
  header.writeUInt16BE(1024, 14);
  // The pseudo-headers of IPv4 and IPv6 differ only in zeros and in order, so they have the same sum.
  const pseudoHeader = [addressBytes(from.address), addressBytes(to.address), PROTOCOL_AND_LENGTH];
  header.writeUInt16BE(internetChecksum(Buffer.concat([...pseudoHeader, header])), 16);
  return header;
}
