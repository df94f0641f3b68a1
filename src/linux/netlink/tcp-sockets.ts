/** Lists and aborts this host's TCP sockets (sock_diag(7), struct inet_diag_req_v2 and struct inet_diag_msg). */
import { AF_INET, AF_INET6, addressText, type Family } from "../inet.js";
import { Attributes, type Message, message, NLM_F_DUMP, uint32 } from "./message.js";
import { type Dump, NETLINK_SOCK_DIAG, sharedSocket } from "./socket.js";

const SOCK_DIAG_BY_FAMILY = 20;
const SOCK_DESTROY = 21;
const IPPROTO_TCP = 6;
const SOCKET_ID_BYTES = 48;
const REPLY_BYTES = 72;
const INET_DIAG_SKV6ONLY = 11;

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
  readonly inode: number;
  /** A listener on `::` that accepts no IPv4 connections. */
  readonly isIpv6Only: boolean;
  /** The request that aborts the socket, and resets its connection. It needs CONFIG_INET_DIAG_DESTROY. */
  readonly abort: Message;
}

/** The sockets of both families that are in one of the states, and whose local address passes `isWanted`. */
export function listTcpSockets(states: readonly TcpState[], isWanted: (local: string) => boolean): TcpSocket[] {
  const socket = sharedSocket(NETLINK_SOCK_DIAG);
  return ([AF_INET, AF_INET6] as const).flatMap((family) => socket.dump(tcpSockets(family, states, isWanted)));
}

export function tcpSockets(
  family: Family,
  states: readonly TcpState[],
  isWanted: (local: string) => boolean,
): Dump<TcpSocket> {
  const mask = states.reduce((bits, state) => bits | (2 << STATES.indexOf(state)), 0);
  const request = (type: number, flags: number, id: Buffer) =>
    message(type, flags, Buffer.from([family, IPPROTO_TCP, 0, 0]), uint32(mask), id);
  return {
    request: request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, Buffer.alloc(SOCKET_ID_BYTES)),
    decode: (payload) => {
      const address = decodeAddress(family, payload, 8);
      const state = STATES[payload.readUInt8(1) - 1];
      if (!state || !isWanted(address)) return undefined;
      return {
        state,
        local: { address, port: payload.readUInt16BE(4) },
        peer: { address: decodeAddress(family, payload, 24), port: payload.readUInt16BE(6) },
        inode: payload.readUInt32LE(68),
        isIpv6Only: state === "listening" && new Attributes(payload, REPLY_BYTES).get(INET_DIAG_SKV6ONLY)?.[0] === 1,
        abort: request(SOCK_DESTROY, 0, payload.subarray(4, 4 + SOCKET_ID_BYTES)),
      };
    },
  };
}

const IPV4_MAPPED = Buffer.from("00000000000000000000ffff", "hex");

function decodeAddress(family: Family, payload: Buffer, offset: number): string {
  if (payload.length < REPLY_BYTES) throw new RangeError("a socket description is truncated");
  if (family === AF_INET) return addressText(payload.subarray(offset, offset + 4));
  const isMapped = IPV4_MAPPED.compare(payload, offset, offset + 12) === 0;
  return addressText(payload.subarray(isMapped ? offset + 12 : offset, offset + 16));
}
