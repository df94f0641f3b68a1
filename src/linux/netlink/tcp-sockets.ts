/** Lists and aborts this host's TCP sockets (sock_diag(7), struct inet_diag_req_v2 and struct inet_diag_msg). */
import { AF_INET, AF_INET6, addressBytes, addressText, type Family, familyOf, hostPrefix, ipv4Text } from "../inet.js";
import { Attributes, attribute, type Message, message, NLM_F_DUMP, uint32 } from "./message.js";
import { type Dump, NETLINK_SOCK_DIAG, sharedSocket } from "./socket.js";

const SOCK_DIAG_BY_FAMILY = 20;
const SOCK_DESTROY = 21;
const IPPROTO_TCP = 6;
const IPPROTO_UDP = 17;
const SOCKET_ID_BYTES = 48;
const REPLY_BYTES = 72;
const INET_DIAG_INFO = 2;
/** Offsets in struct tcp_info. */
const TCPI_LAST_DATA_SENT = 44;
const TCPI_LAST_DATA_RECV = 52;
const TIME_WAIT_MS = 60_000;
const INET_DIAG_SKV6ONLY = 11;
const INET_DIAG_REQ_BYTECODE = 1;
/** INET_DIAG_BC_JMP, _S_GE, _S_LE, _S_COND and _D_COND. The source is the local end. */
const BC_JUMP = 1;
const BC_PORT_AT_LEAST = 2;
const BC_PORT_AT_MOST = 3;
const BC_LOCAL_IN = 7;
const BC_PEER_IN = 8;
/** Three lists of this length stay below the 64 KiB of an attribute. No query has all four. */
const MAX_ALTERNATIVES = 700;

/** The kernel's TCP states, from 1, named as in ss(8). */
const STATES = [
  ...["established", "syn-sent", "syn-recv", "fin-wait-1", "fin-wait-2", "time-wait"],
  ...["closed", "close-wait", "last-ack", "listening", "closing"],
] as const;
export type TcpState = (typeof STATES)[number];

/** The states of a connection that may still carry data or acknowledgements. */
export const OPEN_STATES = STATES.filter((state) => !["time-wait", "closed", "listening"].includes(state));

export interface Endpoint {
  /** An IPv4 client of an IPv6 socket has its IPv4 address here. */
  readonly address: string;
  readonly port: number;
}

export interface TcpSocket {
  readonly state: TcpState;
  readonly local: Endpoint;
  readonly peer: Endpoint;
  /** The user who created the socket. 0 in the states syn-recv and time-wait. */
  readonly uid: number;
  readonly inode: number;
  /** For a listener, the number of connections that wait to be accepted. */
  readonly queued: number;
  /** With `asksForAge`, a lower bound for the age of a connection. The kernel does not keep the age itself. */
  readonly minAgeMs: number;
  /** A listener on `::` that accepts no IPv4 connections. */
  readonly isIpv6Only: boolean;
  /** The request that aborts the socket, and resets its connection. It needs CONFIG_INET_DIAG_DESTROY. */
  readonly abort: Message;
}

export interface SocketQuery {
  readonly states: readonly TcpState[];
  /** Local addresses, in canonical form. `0.0.0.0` and `::` match only sockets that are bound to that wildcard. */
  readonly addresses?: readonly string[];
  /** Local ports, or inclusive ranges of them. */
  readonly ports?: readonly (number | readonly [first: number, last: number])[];
  /** Remote addresses, in canonical form. */
  readonly peers?: readonly string[];
  /** Leaves out connections whose peer is in one of these networks. Only the first 700 networks count. */
  readonly exceptPeers?: readonly { readonly address: string; readonly prefix: number }[];
  /** Lists UDP sockets instead. One that is not connected has the state `closed`. */
  readonly isUdp?: boolean;
  /** Fills in `minAgeMs`, for which the kernel sends some hundred bytes more for each socket. */
  readonly asksForAge?: boolean;
  /** The most sockets of one user other than root. All such users together get 16 times as many. */
  readonly maxPerUser?: number;
}

/**
 * Returns the matching sockets of both families. Other users decide how many sockets there are, so the kernel applies
 * the filter. An empty list of addresses or ports matches nothing.
 */
export function listTcpSockets(query: SocketQuery): TcpSocket[] {
  if ([query.addresses, query.ports, query.peers].some((list) => list?.length === 0)) return [];
  const socket = sharedSocket(NETLINK_SOCK_DIAG);
  return ([AF_INET, AF_INET6] as const).flatMap((family) => socket.dump(tcpSockets(family, query)));
}

export function tcpSockets(family: Family, query: SocketQuery): Dump<TcpSocket> {
  const mask = query.states.reduce((bits, state) => bits | (2 << STATES.indexOf(state)), 0);
  const extensions = query.asksForAge ? 1 << (INET_DIAG_INFO - 1) : 0;
  const header = Buffer.from([family, query.isUdp ? IPPROTO_UDP : IPPROTO_TCP, extensions, 0]);
  const request = (type: number, flags: number, ...parts: Buffer[]) =>
    message(type, flags, header, uint32(mask), ...parts);
  const addresses = query.addresses && new Set(query.addresses);
  const peers = query.peers && new Set(query.peers);
  const ranges = query.ports?.map((port) => (typeof port === "number" ? ([port, port] as const) : port));
  const filter = compileFilter(
    [
      ranges?.map(portTests),
      query.addresses?.map((address) => [networkTest(BC_LOCAL_IN, address)]),
      query.peers?.map((address) => [networkTest(BC_PEER_IN, address)]),
    ],
    query.exceptPeers?.map(({ address, prefix }) => networkTest(BC_PEER_IN, address, prefix)) ?? [],
  );
  const quota = new UserQuota(query.maxPerUser ?? Number.POSITIVE_INFINITY);
  return {
    request: request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, Buffer.alloc(SOCKET_ID_BYTES), ...filter),
    decode: (payload) => {
      const uid = payload.readUInt32LE(64);
      if (quota.isSpent(uid)) return undefined;
      const address = decodeAddress(family, payload, 8);
      const port = payload.readUInt16BE(4);
      const state = decodeState(payload);
      if (!state || addresses?.has(address) === false) return undefined;
      if (ranges?.some(([first, last]) => first <= port && port <= last) === false) return undefined;
      const peer = { address: decodeAddress(family, payload, 24), port: payload.readUInt16BE(6) };
      if (peers?.has(peer.address) === false) return undefined;
      quota.spend(uid);
      return {
        state,
        local: { address, port },
        peer,
        uid,
        queued: payload.readUInt32LE(56),
        inode: payload.readUInt32LE(68),
        minAgeMs: query.asksForAge ? decodeMinAge(state, payload) : 0,
        isIpv6Only:
          (state === "listening" || state === "closed") &&
          new Attributes(payload, REPLY_BYTES).get(INET_DIAG_SKV6ONLY)?.[0] === 1,
        abort: request(SOCK_DESTROY, 0, payload.subarray(4, 4 + SOCKET_ID_BYTES)),
      };
    },
  };
}

/** Returns the longest time for which the connection has not sent or not received, or for which it has been closed. */
function decodeMinAge(state: TcpState, payload: Buffer): number {
  if (state === "time-wait") return Math.max(0, TIME_WAIT_MS - payload.readUInt32LE(52));
  const info = new Attributes(payload, REPLY_BYTES).get(INET_DIAG_INFO);
  return info ? Math.max(info.readUInt32LE(TCPI_LAST_DATA_SENT), info.readUInt32LE(TCPI_LAST_DATA_RECV)) : 0;
}

/** Returns the state of a socket in a dump of `tcpSockets`. */
export function decodeState(payload: Buffer): TcpState | undefined {
  return STATES[payload.readUInt8(1) - 1];
}

/** Keeps one user's sockets from crowding out another's. The total matters because a user can have subordinate ids. */
export class UserQuota {
  private readonly counts = new Map<number, number>();
  private total = 0;

  constructor(private readonly maxPerUser: number) {}

  isSpent(uid: number): boolean {
    return uid !== 0 && (this.total >= 16 * this.maxPerUser || (this.counts.get(uid) ?? 0) >= this.maxPerUser);
  }

  spend(uid: number): void {
    if (uid === 0) return;
    this.counts.set(uid, (this.counts.get(uid) ?? 0) + 1);
    this.total++;
  }
}

/** A struct inet_diag_bc_op without its jumps, and its operand. */
type Test = readonly [code: number, operand: Buffer];

function portTests([first, last]: readonly [number, number]): Test[] {
  return [
    [BC_PORT_AT_LEAST, uint32(first * 0x10000)],
    [BC_PORT_AT_MOST, uint32(last * 0x10000)],
  ];
}

/** Returns a struct inet_diag_hostcond for any port. An IPv4 address also matches its mapped form. */
function networkTest(code: number, address: string, prefix = hostPrefix(address)): Test {
  const header = Buffer.from([familyOf(address), prefix, 0, 0]);
  return [code, Buffer.concat([header, uint32(0xffffffff), addressBytes(address)])];
}

/**
 * Returns the bytecode for "in each clause, some alternative passes all its tests, and no exception passes", as a list
 * of at most one attribute. A socket matches if the program ends exactly at its end, so a jump beyond that rejects it.
 * The program is built backwards, because all jumps lead forwards. A clause that would not fit is left to the decoder.
 */
function compileFilter(clauses: readonly (readonly Test[][] | undefined)[], exceptions: readonly Test[]): Buffer[] {
  const program: Buffer[] = [];
  let length = 0;
  /**
   * Adds a test to the front of the program. `target` is where a failed test continues, in bytes before the end. A jump
   * always fails.
   */
  const prepend = ([code, operand]: Test, target: number) => {
    length += 4 + operand.length;
    const operation = Buffer.from([code, 4 + operand.length, 0, 0]);
    operation.writeUInt16LE(length - target, 2);
    program.unshift(operation, operand);
  };
  const jump: Test = [BC_JUMP, Buffer.alloc(0)];
  const rejected = -4;
  for (const exception of exceptions.slice(0, MAX_ALTERNATIVES)) {
    const next = length;
    prepend(jump, rejected);
    prepend(exception, next);
  }
  for (const alternatives of clauses) {
    if (!alternatives || alternatives.length > MAX_ALTERNATIVES) continue;
    const nextClause = length;
    prepend(jump, rejected);
    for (const tests of alternatives) {
      const nextAlternative = length;
      prepend(jump, nextClause);
      for (const each of tests) prepend(each, nextAlternative);
    }
  }
  return length > 0 ? [attribute(INET_DIAG_REQ_BYTECODE, Buffer.concat(program))] : [];
}

/** Returns only the two ends of a socket in a dump of `tcpSockets`, which is several times faster than its decoder. */
export function decodeEndpoints(family: Family, payload: Buffer): Pick<TcpSocket, "local" | "peer"> {
  return {
    local: { address: decodeAddress(family, payload, 8), port: payload.readUInt16BE(4) },
    peer: { address: decodeAddress(family, payload, 24), port: payload.readUInt16BE(6) },
  };
}

function decodeAddress(family: Family, payload: Buffer, offset: number): string {
  if (payload.length < REPLY_BYTES) throw new RangeError("a socket description is truncated");
  if (family === AF_INET) return ipv4Text(payload, offset);
  const isMapped = payload.readUInt32BE(offset + 8) === 0xffff && payload.readBigUInt64BE(offset) === 0n;
  return isMapped ? ipv4Text(payload, offset + 12) : addressText(payload.subarray(offset, offset + 16));
}
