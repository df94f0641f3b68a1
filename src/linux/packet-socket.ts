/** Sends frames on a link, past routing and the host's firewall (packet(7)). Needs CAP_NET_RAW. */
import { MSG_DONTWAIT, SOCK_CLOEXEC, SOCK_DGRAM, SOL_SOCKET, sendto, setSocketOption, socket } from "./libc.js";

export const AF_PACKET = 17;
export const ETH_P_IP = 0x0800;
export const ETH_P_ARP = 0x0806;
export const ETH_P_IPV6 = 0x86dd;
/** The index of `lo` in every network namespace. */
export const LOOPBACK_INDEX = 1;

const SO_MARK = 36;
const SOL_PACKET = 263;
const PACKET_QDISC_BYPASS = 20;

/** Returns a struct sockaddr_ll, extended for the longer addresses of InfiniBand. */
export function linkAddress(index: number, protocol: number, hardwareAddress: Buffer): Buffer {
  const destination = Buffer.alloc(12 + Math.max(8, hardwareAddress.length));
  destination.writeUInt16LE(AF_PACKET);
  destination.writeUInt16BE(protocol, 2);
  destination.writeUInt32LE(index, 4);
  destination.writeUInt8(hardwareAddress.length, 11);
  hardwareAddress.copy(destination, 12);
  return destination;
}

/** The sockets stay open, because closing one takes many milliseconds. */
let plain: number | undefined;
let marking: { readonly fd: number; mark?: number } | undefined;

/** Sends a packet to a `linkAddress`. The kernel adds the header of the link. */
export function sendFrame(destination: Buffer, packet: Buffer): void {
  plain ??= open();
  sendto(plain, packet, packet.length, MSG_DONTWAIT, destination, destination.length);
}

/** Like `sendFrame`, but the frame has a firewall mark, and does not wait in a queue of traffic control. */
export function sendMarkedFrame(destination: Buffer, packet: Buffer, mark: number): void {
  if (!marking) {
    marking = { fd: open() };
    setSocketOption(marking.fd, SOL_PACKET, PACKET_QDISC_BYPASS, 1);
  }
  if (marking.mark !== mark) setSocketOption(marking.fd, SOL_SOCKET, SO_MARK, mark);
  marking.mark = mark;
  sendto(marking.fd, packet, packet.length, MSG_DONTWAIT, destination, destination.length);
}

/** With protocol 0, the socket receives nothing. */
function open(): number {
  return socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
}
