/** IP addresses in the forms that the kernel uses, and raw IP sockets (raw(7), ipv6(7)). */
import { bind, close, MSG_DONTWAIT, SOCK_CLOEXEC, SOCK_RAW, sendto, socket, systemCall } from "./libc.js";

export const AF_INET = 2;
export const AF_INET6 = 10;
export type Family = typeof AF_INET | typeof AF_INET6;

const inetPton = systemCall<[family: number, text: string, bytes: Buffer]>("int inet_pton(int, const char *, void *)");
const inetNtop = systemCall<[family: number, bytes: Buffer, text: Buffer, size: number]>(
  "intptr_t inet_ntop(int, const void *, void *, uint)",
);

export function familyOf(address: string): Family {
  return address.includes(":") ? AF_INET6 : AF_INET;
}

export function isFamily(family: number): family is Family {
  return family === AF_INET || family === AF_INET6;
}

/** Returns the prefix length of a single address: 32 or 128. */
export function hostPrefix(address: string): number {
  return familyOf(address) === AF_INET ? 32 : 128;
}

/** Returns the 4 or 16 bytes of an address. Throws if the text is not an address. */
export function addressBytes(address: string): Buffer {
  const bytes = Buffer.allocUnsafe(hostPrefix(address) / 8);
  if (inetPton(familyOf(address), address, bytes) !== 1) throw new Error(`${address} is not an IP address`);
  return bytes;
}

/** INET6_ADDRSTRLEN bytes. Allocating them would cost more than the conversion. */
const ADDRESS_TEXT = Buffer.alloc(46);

/** Returns the address as `ip` prints it (RFC 5952). Throws unless there are 4 or 16 bytes. */
export function addressText(bytes: Buffer): string {
  if (bytes.length === 4) return ipv4Text(bytes, 0);
  if (bytes.length !== 16) throw new RangeError(`an IP address cannot have ${bytes.length} bytes`);
  inetNtop(AF_INET6, bytes, ADDRESS_TEXT, ADDRESS_TEXT.length);
  return ADDRESS_TEXT.toString("latin1", 0, ADDRESS_TEXT.indexOf(0));
}

/** Returns the IPv4 address whose four bytes begin at `offset`. */
export function ipv4Text(bytes: Buffer, offset: number): string {
  return `${bytes[offset]}.${bytes[offset + 1]}.${bytes[offset + 2]}.${bytes[offset + 3]}`;
}

export function isInNetwork(address: string, network: string, prefix: number): boolean {
  const own = addressBytes(address);
  const other = addressBytes(network);
  const mask = (index: number) => 0xff00 >> Math.min(8, Math.max(0, prefix - 8 * index));
  return (
    own.length === other.length && own.every((byte, index) => ((byte ^ other.readUInt8(index)) & mask(index)) === 0)
  );
}

/** Returns a sockaddr_in or sockaddr_in6 without a port. `index` is the interface of a link-local address. */
export function socketAddress(address: string, index: number): Buffer {
  const family = familyOf(address);
  const result = Buffer.allocUnsafe(family === AF_INET ? 16 : 28).fill(0);
  result.writeUInt16LE(family);
  addressBytes(address).copy(result, family === AF_INET ? 4 : 8);
  if (family === AF_INET6) result.writeUInt32LE(index, 24);
  return result;
}

/** A socket that sends packets of one protocol, to which the kernel adds the IP header. Needs CAP_NET_RAW. */
export class RawSocket {
  readonly fd: number;

  constructor(family: Family, protocol: number) {
    this.fd = socket(family, SOCK_RAW | SOCK_CLOEXEC, protocol);
  }

  /** Chooses the source address, which must be local. */
  bind(address: string, index = 0): void {
    const name = socketAddress(address, index);
    bind(this.fd, name, name.length);
  }

  send(packet: Buffer, to: string, index = 0): void {
    const name = socketAddress(to, index);
    sendto(this.fd, packet, packet.length, MSG_DONTWAIT, name, name.length);
  }

  [Symbol.dispose](): void {
    close(this.fd);
  }
}

/** Returns the checksum of RFC 1071, for an even number of bytes. */
export function internetChecksum(bytes: Buffer): number {
  let sum = 0;
  for (let offset = 0; offset < bytes.length; offset += 2)
    sum += ((bytes[offset] ?? 0) << 8) | (bytes[offset + 1] ?? 0);
  while (sum > 0xffff) sum = (sum >>> 16) + (sum & 0xffff);
  return ~sum & 0xffff;
}
