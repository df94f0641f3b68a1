/** ICMP echo requests (RFC 792 and RFC 4443). */
import { randomBytes } from "node:crypto";
import { AF_INET, familyOf, internetChecksum, RawSocket } from "./inet.js";
import { receive, watchReadable } from "./libc.js";
import { acceptOnly } from "./socket-filter.js";

const IPV4 = { protocol: 1, request: 8, reply: 0 };
const IPV6 = { protocol: 58, request: 128, reply: 129 };
/** The offset of the identifier and the sequence number in an echo message. */
const TOKEN_OFFSET = 4;
/** Packets that arrive before the filter is attached must not keep the caller from its other work. */
const MAX_PACKETS_PER_TURN = 512;

/**
 * Resolves with true if the host answers within `waitMs`. `index` is the interface of a link-local address. Throws if
 * this process may not open a raw socket.
 */
export function ping(address: string, index: number, waitMs: number): Promise<boolean> {
  const isIpv4 = familyOf(address) === AF_INET;
  const { protocol, request, reply } = isIpv4 ? IPV4 : IPV6;
  const raw = new RawSocket(familyOf(address), protocol);
  // The reply is the packet that repeats the identifier, sequence number and data.
  const token = randomBytes(12);
  const packet = Buffer.concat([Buffer.from([request, 0, 0, 0]), token]);
  if (isIpv4) packet.writeUInt16BE(internetChecksum(packet), 2);
  const buffer = Buffer.alloc(128);

  /**
   * Returns whether the echo reply has arrived. IPv4 packets arrive with their IP header, so the reply is found from
   * the end.
   */
  const hasReply = () => {
    for (let count = 0; count < MAX_PACKETS_PER_TURN; count++) {
      const end = receive(raw.fd, buffer);
      if (end === undefined) break;
      if (buffer[end - packet.length] === reply && token.equals(buffer.subarray(end - token.length, end))) return true;
    }
    return false;
  };

  return new Promise((resolve) => {
    const finish = (hasAnswered: boolean) => {
      clearTimeout(timer);
      watch.close();
      raw[Symbol.dispose]();
      resolve(hasAnswered);
    };
    const timer = setTimeout(() => finish(hasReply()), waitMs);
    const watch = watchReadable(raw.fd, () => hasReply() && finish(true));
    try {
      // A raw socket receives all ICMP packets. Any user could fill its queue with them, and the reply would be lost.
      acceptOnly(raw.fd, { hasIpv4Header: isIpv4, offset: TOKEN_OFFSET, word: token.readUInt32BE() });
      // The queue may be full already.
      hasReply();
      raw.send(packet, address, index);
    } catch {
      // There is no route, or the firewall has dropped the request.
      finish(false);
    }
  });
}
