/** Sees whether this host answers clients, with a packet socket (packet(7)) that receives only those answers. */
import { setTimeout as delay } from "node:timers/promises";
import { addressBytes, addressText } from "./inet.js";
import { bind, close, getsockopt, receive, SOCK_CLOEXEC, SOCK_DGRAM, socket } from "./libc.js";
import { LOOPBACK_INDEX } from "./netlink/links.js";
import type { Endpoint } from "./netlink/tcp-sockets.js";
import { AF_PACKET, ETH_P_IP, ETH_P_IPV6 } from "./packet-socket.js";
import {
  attachFilter,
  type Instruction,
  JUMP_IF_EQUAL,
  LOAD_HEADER_LENGTH,
  LOAD_INDEX,
  RETURN,
} from "./socket-filter.js";
import { ACK, IPPROTO_TCP, SYN } from "./tcp-header.js";

const ETH_P_ALL = 0x0003;
const IPPROTO_UDP = 17;
const SOL_PACKET = 263;
const PACKET_STATISTICS = 6;
const PACKET_OUTGOING = 4;
const IPV6_HEADER_BYTES = 40;
const TCP_FLAGS_OFFSET = 13;
/** Enough for the longest IPv4 header and the source port. */
const CAPTURED_BYTES = 64;
const MAX_PACKETS = 1024;
/** The filter has two instructions for each, and must fit into net.core.optmem_max. */
const MAX_ENDPOINTS = 256;

/** SKF_AD_PROTOCOL, SKF_AD_PKTTYPE and SKF_AD_IFINDEX: offsets that load facts about the packet (linux/filter.h). */
const PROTOCOL = 0xffff_f000;
const PACKET_TYPE = PROTOCOL + 4;
const INTERFACE = PROTOCOL + 8;
/** BPF_LD with BPF_ABS: A = the word or the byte at offset k. */
const LOAD_WORD_AT = 0x20;
const LOAD_BYTE_AT = 0x30;
/** BPF_LD with BPF_IND: A = the 16 bits or the byte at offset X + k. */
const LOAD_HALF_WORD = 0x48;
const LOAD_BYTE = 0x50;
/** BPF_ST: M[k] = A. */
const STORE = 0x02;
/** BPF_LDX | BPF_MEM: X = M[k]. */
const LOAD_STORED_INDEX = 0x61;
/** BPF_ALU: A &= k, and A ^= X. */
const AND = 0x54;
const XOR_INDEX = 0xac;
/** BPF_JMP | BPF_JA: skips k instructions. */
const JUMP = 0x05;

/** An answer is a SYN-ACK or a UDP datagram that leaves through an interface other than `lo`. */
export interface WatchedEndpoints<T> {
  readonly answering: readonly T[];
  /** Empty if a packet may have been missed. */
  readonly silent: readonly T[];
}

/** Resolves with the endpoints that answer during `waitMs`, and those that do not. Needs CAP_NET_RAW; rejects with a SystemError. */
export async function watchAnswers<T extends Endpoint>(
  endpoints: readonly T[],
  waitMs: number,
): Promise<WatchedEndpoints<T>> {
  const watched = endpoints.slice(0, MAX_ENDPOINTS);
  // With the protocol 0, nothing arrives before the filter is attached.
  const fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  try {
    attachFilter(fd, compileFilter(watched));
    // Only a socket for all protocols sees outgoing packets. This is a struct sockaddr_ll for all interfaces.
    const name = Buffer.alloc(20);
    name.writeUInt16LE(AF_PACKET);
    name.writeUInt16BE(ETH_P_ALL, 2);
    bind(fd, name, name.length);
    await delay(waitMs);
    const sources = receiveSources(fd);
    const answering = watched.filter(({ address, port }) =>
      sources.some((each) => each.address === address && each.port === port),
    );
    const isComplete = sources.length < MAX_PACKETS && countDrops(fd) === 0;
    return { answering, silent: isComplete ? watched.filter((each) => !answering.includes(each)) : [] };
  } finally {
    // Closing a packet socket takes many milliseconds.
    await close.inThread(fd);
  }
}

/** The program compares only the last word of the source address, combined with the port, so it may pass some others. */
function compileFilter(endpoints: readonly Endpoint[]): Instruction[] {
  const op = (code: number, k = 0, jt = 0, jf = 0): Instruction => ({ code, jt, jf, k });
  const drop = op(RETURN, 0);
  const dropUnless = (value: number) => [op(JUMP_IF_EQUAL, value, 1, 0), drop];
  const when = (value: number, then: readonly Instruction[], otherwise: readonly Instruction[]) => [
    op(JUMP_IF_EQUAL, value, 0, then.length + 1),
    ...then,
    op(JUMP, otherwise.length),
    ...otherwise,
  ];
  // Both leave the source's last word in M[0], the length of the header in X, and the next protocol in A.
  const ipv4 = [op(LOAD_WORD_AT, 12), op(STORE), op(LOAD_HEADER_LENGTH), op(LOAD_BYTE_AT, 9)];
  const ipv6 = [op(LOAD_WORD_AT, 20), op(STORE), op(LOAD_INDEX, IPV6_HEADER_BYTES), op(LOAD_BYTE_AT, 6)];
  const synAck = [op(LOAD_BYTE, TCP_FLAGS_OFFSET), op(AND, SYN | ACK), ...dropUnless(SYN | ACK)];
  const keyOf = ({ address, port }: Endpoint) => (addressBytes(address).subarray(-4).readUInt32BE() ^ port) >>> 0;
  return [
    ...[op(LOAD_WORD_AT, PACKET_TYPE), ...dropUnless(PACKET_OUTGOING)],
    ...[op(LOAD_WORD_AT, INTERFACE), ...when(LOOPBACK_INDEX, [drop], [])],
    ...[op(LOAD_WORD_AT, PROTOCOL), ...when(ETH_P_IP, ipv4, [...dropUnless(ETH_P_IPV6), ...ipv6])],
    ...when(IPPROTO_TCP, synAck, dropUnless(IPPROTO_UDP)),
    ...[op(LOAD_HALF_WORD), op(LOAD_STORED_INDEX), op(XOR_INDEX)],
    ...endpoints.flatMap((each) => [op(JUMP_IF_EQUAL, keyOf(each), 0, 1), op(RETURN, CAPTURED_BYTES)]),
    drop,
  ];
}

function receiveSources(fd: number): Endpoint[] {
  const sources: Endpoint[] = [];
  const packet = Buffer.alloc(CAPTURED_BYTES);
  while (sources.length < MAX_PACKETS && receive(fd, packet) !== undefined) {
    const isIpv4 = packet.readUInt8(0) >> 4 === 4;
    sources.push({
      address: addressText(isIpv4 ? packet.subarray(12, 16) : packet.subarray(8, 24)),
      port: packet.readUInt16BE(isIpv4 ? 4 * (packet.readUInt8(0) & 0x0f) : IPV6_HEADER_BYTES),
    });
  }
  return sources;
}

/** Returns `tp_drops` of struct tpacket_stats. */
function countDrops(fd: number): number {
  const statistics = new Uint32Array(2);
  getsockopt(fd, SOL_PACKET, PACKET_STATISTICS, statistics, Uint32Array.of(statistics.byteLength));
  return statistics[1] as number;
}
